package gcpace

import (
	"runtime/debug"
	"runtime/metrics"
	"testing"
)

func TestOnlySmallHeapsGetMoreRoom(t *testing.T) {
	for live, want := range map[uint64]int{0: 400, 8 << 20: 400, 32 << 20: 400, 64 << 20: 200, 128 << 20: 100, 4 << 30: 100} {
		if got := percentFor(live); got != want {
			t.Errorf("a heap of %d MB may grow by %d%%, want %d%%", live>>20, got, want)
		}
	}
}

func TestStartYieldsToGOGCAndStopRestoresTheSetting(t *testing.T) {
	const own = 150
	defer debug.SetGCPercent(debug.SetGCPercent(own))
	setting := func() uint64 {
		sample := []metrics.Sample{{Name: "/gc/gogc:percent"}}
		metrics.Read(sample)
		return sample[0].Value.Uint64()
	}
	for variable, want := range map[string]uint64{"150": own, "": maxPercent} {
		t.Setenv("GOGC", variable)
		stop := Start(1 << 30)
		during := setting()
		stop()
		if after := setting(); during != want || after != own {
			t.Errorf("with GOGC=%q the setting was %d and then %d, want %d and %d", variable, during, after, want, own)
		}
	}
}

func TestLimitGivesWayToWhatIsInUse(t *testing.T) {
	for live, want := range map[uint64]int64{0: 1024, 800: 1024, 1024: 1024 + 128 + 96, 8192: 8192 + 1024 + 96} {
		if got := limitFor(live<<20, 1<<30); got != want<<20 {
			t.Errorf("with %d MB in use the limit is %d MB, want %d", live, got>>20, want)
		}
	}
}

func TestStartYieldsToGOMEMLIMITAndStopRestoresTheLimit(t *testing.T) {
	const own, given = 3 << 30, 1 << 30
	defer debug.SetMemoryLimit(debug.SetMemoryLimit(own))
	for variable, want := range map[string]int64{"3GiB": own, "": given} {
		t.Setenv("GOMEMLIMIT", variable)
		stop := Start(given)
		during := debug.SetMemoryLimit(-1)
		stop()
		if after := debug.SetMemoryLimit(-1); during != want || after != own {
			t.Errorf("with GOMEMLIMIT=%q the limit was %d and then %d, want %d and %d", variable, during, after, want, own)
		}
	}
}

func TestRoomIsReleasedOnlyAtRest(t *testing.T) {
	const mb = 1 << 20
	for name, c := range map[string]struct {
		live, held, perInterval uint64
		want                    int
	}{
		"at rest":                   {20 * mb, 100 * mb, mb / 10, 3},
		"busy":                      {20 * mb, 100 * mb, 10 * mb, 0},
		"a large heap, little room": {1000 * mb, 1100 * mb, mb / 10, 0},
	} {
		var rest restWatch
		heap := heapSizes{live: c.live, held: c.held}
		releases := 0
		for range 3 * restIntervals {
			heap.allocated += c.perInterval
			if rest.shouldRelease(heap) {
				releases++
			}
		}
		if releases != c.want {
			t.Errorf("%s: %d releases, want %d", name, releases, c.want)
		}
	}
}
