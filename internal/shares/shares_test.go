package shares_test

import (
	"testing"

	"cadastre/internal/shares"
)

func TestNoPartyTakesAllPlaces(t *testing.T) {
	const staff = ""
	p := shares.New[string](3, 2, 4)
	take := func(party string, want int) {
		t.Helper()
		got := 0
		for got < 10 && p.Take(party) {
			got++
		}
		if got != want {
			t.Errorf("%q gets %d places, want %d", party, got, want)
		}
	}
	take("a", 2)
	take("b", 1)
	take("c", 0)
	p.Release("a")
	take("c", 1)
	take(staff, 4)
}
