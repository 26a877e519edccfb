package node

import (
	"math/rand/v2"
	"testing"
	"time"
)

// TestSerialAfterARestore restores two backups of a week in either order. Each serial must be a later
// one by RFC 1982 than all that twenty publications a second can have brought.
func TestSerialAfterARestore(t *testing.T) {
	const week, runs = 7 * 86_400, 10_000
	random, straddling := rand.New(rand.NewPCG(1, 2)), 0
	seconds := func(n uint32) time.Duration { return time.Duration(n) * time.Second }
	for range runs {
		now, serial := time.Unix(1_800_000_000+random.Int64N(1e9), 0), random.Uint32()
		age, otherAge, later := random.Uint32N(week), random.Uint32N(week), 1+random.Uint32N(week)
		first := serialAfter(serial-age, seconds(age), now) // one publication a second
		second := serialAfter(serial-otherAge, seconds(otherAge+later), now.Add(seconds(later)))
		if int32(first-(serial-age+20*age)) < 0 || int32(first-(serial-age)) < 0 {
			t.Fatalf("serial %d, %d s old, became %d at %s", serial-age, age, first, now)
		}
		if int32(second-(first+20*later)) < 0 {
			straddling++
		}
	}
	// The backups are 2.3 days apart on average, the moment comes every 621 days, and one order of the two fails.
	if straddling > runs/300 {
		t.Errorf("the second restore was behind in %d of %d runs", straddling, runs)
	}
	if step := serialAfter(0, 10*365*24*time.Hour, time.Unix(0, 0).Add(-time.Second)); step >= 1<<31-1<<24 {
		t.Errorf("after ten years the serial grows by %d, which with the next publications is a step back", step)
	}
}
