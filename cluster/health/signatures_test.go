package health

import (
	"testing"
	"time"
)

func TestSignaturesAreJudgedByTheClockThatMadeThem(t *testing.T) {
	past := testNow().AddDate(-5, 0, 0)
	future := testNow().AddDate(5, 0, 0)
	for name, test := range map[string]struct {
		manualNow, firstExpiry time.Time
		want                   int
	}{
		"good for a week":          {time.Time{}, testNow().Add(7 * day), 0},
		"ending tomorrow":          {time.Time{}, testNow().Add(day), 1},
		"good in a past trial":     {past, past.Add(7 * day), 0},
		"ending in a future trial": {future, future.Add(day), 1},
	} {
		r := wellReading()
		r.ManualNow = test.manualNow
		r.Zones[0].FirstExpiryMs = test.firstExpiry.UnixMilli()
		if found := r.Findings(testNow()); len(found) != test.want {
			t.Errorf("%s: %+v, want %d findings", name, found, test.want)
		}
	}
}
