package console_test

import "testing"

func TestPriceClassIsShownBeforeItIsSet(t *testing.T) {
	preview := sample(t).as(t, "operator").get("/domains/meadow.example/set").submit("Show", "price-class", "tier-9")
	preview.has("Price class", "tier-9", "cadastre domain set meadow.example --price-class tier-9")
	preview.submit("Change meadow.example", "reason", "contract").has("not on the list of premium names")
}
