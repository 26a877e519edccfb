package raftnode

import (
	"errors"
	"slices"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"
)

// A call is stalled from when it has made no progress for its bound until it ends, and its result
// counts however late it comes.
func TestWatchdogReportsCallsWithoutProgress(t *testing.T) {
	const bound, second = 10 * time.Second, time.Second
	for name, test := range map[string]struct {
		steps []time.Duration // each ends with progress
		want  []time.Duration // the beginning and the end of the stall
	}{
		"in time":          {steps: []time.Duration{9 * second}},
		"late":             {steps: []time.Duration{90 * second}, want: []time.Duration{bound, 90 * second}},
		"long, but moving": {steps: slices.Repeat([]time.Duration{8 * second}, 100)},
		"moving, then not": {steps: []time.Duration{4500 * time.Millisecond, 30500 * time.Millisecond}, want: []time.Duration{15 * second, 35 * second}},
	} {
		synctest.Test(t, func(t *testing.T) {
			began := time.Now()
			var got []time.Duration
			note := func() { got = append(got, time.Since(began)) }
			w := &watchdog{fatal: func(err error) { t.Error(err) }, stalled: func(string) func() { note(); return note }}
			var progress atomic.Uint64
			err := w.guardProgress("write", bound, progress.Load, func() error {
				for _, step := range test.steps {
					<-time.After(step)
					progress.Add(1)
				}
				return nil
			})
			<-time.After(2 * bound)
			if err != nil || !slices.Equal(got, test.want) {
				t.Errorf("%s: stalled %v, want %v; error %v", name, got, test.want, err)
			}
		})
	}
}

func TestWatchdogMakesAFailureFinal(t *testing.T) {
	var fatals []error
	w := &watchdog{fatal: func(err error) { fatals = append(fatals, err) }}
	want := errors.New("no space left")
	if err := w.guardLog("append", func() error { return want }); !errors.Is(err, want) {
		t.Errorf("failed write: %v", err)
	}
	if err := w.guardLog("append", func() error { t.Error("it ran"); return nil }); !errors.Is(err, want) {
		t.Errorf("a write after the failure: %v", err)
	}
	w.fail(errors.New("another"))
	if len(fatals) != 1 || !errors.Is(fatals[0], want) {
		t.Errorf("fatal with %v", fatals)
	}
}

// TestCountdownTakesAPauseForOneSlice: a timer that is late, as after a pause of the process,
// uses up one slice and no more.
func TestCountdownTakesAPauseForOneSlice(t *testing.T) {
	c := startCountdown(time.Hour, func() uint64 { return 0 }, func() func() { t.Error("the bound is over after one slice"); return nil })
	defer c.stop()
	if c.step(); c.left != countdownSlices-1 {
		t.Errorf("after one late slice %d are left", c.left)
	}
}
