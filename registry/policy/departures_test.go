package policy_test

import (
	"testing"
	"time"

	"cadastre/registry"
	"cadastre/registry/policy"
)

func TestLargeLoss(t *testing.T) {
	day := func(n int) time.Time { return time.Date(2027, 3, n, 0, 0, 0, 0, time.UTC) }
	var counts []registry.Departures
	for _, d := range []registry.Departures{
		{Day: day(1), Cause: registry.DepartureExpiry, Names: 40, Delegations: 1000},
		{Day: day(2), Cause: registry.DepartureClientHold, Names: 30, Delegations: 960},
		{Day: day(3), Cause: registry.DepartureClientHold, Names: 30, Delegations: 930},
	} {
		counts = policy.AddDepartures(counts, d)
	}
	loss := policy.LargeLoss(counts, 900, day(8).Add(-time.Second))
	if loss.Lost != 100 || loss.Before != 1000 || len(loss.Causes) != 2 || loss.Causes[0].Names != 60 {
		t.Errorf("a tenth within a week: %+v", loss)
	}
	for name, loss := range map[string]policy.ZoneLoss{
		"one name is back":      policy.LargeLoss(counts, 901, day(3)),
		"the zone has grown":    policy.LargeLoss(counts, 2000, day(3)),
		"the first day is over": policy.LargeLoss(counts, 900, day(8)),
		"a zone of 99":          policy.LargeLoss([]registry.Departures{{Day: day(1), Names: 99, Delegations: 99}}, 0, day(1)),
	} {
		if loss.Lost != 0 {
			t.Errorf("%s: %+v", name, loss)
		}
	}
	if counts = policy.AddDepartures(counts, registry.Departures{Day: day(9)}); len(counts) != 2 {
		t.Errorf("old days are kept: %+v", counts)
	}
}
