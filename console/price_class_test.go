package console_test

import "testing"

func TestPriceClassMustBeOnTheListOfPremiumNames(t *testing.T) {
	preview := sample(t).as(t, "operator").get("/domains/meadow.example/set").submit("Show", "price-class", "tier-9")
	preview.refusesAt("price-class").has("not on the list of premium names", "tier-9")
}
