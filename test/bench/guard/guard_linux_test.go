package guard

import (
	"context"
	"path/filepath"
	"testing"

	"cadastre/test/bench/load"
)

func TestChangelogNamesLastRelease(t *testing.T) {
	version, commit, err := lastRelease("../../../CHANGELOG.md")
	if err != nil {
		t.Fatal(err)
	}
	if kept, _ := filepath.Glob("../../../testdata/upgrade/" + commit + "*"); len(kept) != 1 {
		t.Errorf("release %s has the commit %s, whose data is not kept", version, commit)
	}
}

func TestRatiosAreOfTheSameRound(t *testing.T) {
	order := ""
	system := func(name string, rates ...float64) load.Turn {
		return func(context.Context) (load.Rate, error) {
			rate := rates[0]
			order, rates = order+name, rates[1:]
			return load.Rate{PerSecond: rate, PerCPUSecond: 1, LatencyMicros: 1 / rate, MemoryMB: rate}, nil
		}
	}
	rates, err := load.Alternate(t.Context(), 4, system("a", 5, 90, 6, 80), system("b", 10, 100, 10, 100))
	if err != nil || order != "abbaabba" {
		t.Fatalf("order %s, %v", order, err)
	}
	const want = "| creates | 43 | 55 | 0.70 (0.50 to 0.90), always worse | 1.00 (1.00 to 1.00) | 0.70 (0.50 to 0.90), always worse | 1.46 (1.11 to 2.00) |"
	if got := row("creates", rates[0], rates[1]); got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}
