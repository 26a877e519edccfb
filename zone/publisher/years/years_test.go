package years_test

import (
	"flag"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"cadastre/store"
)

var (
	seeds     = flag.Int("seeds", 2, "how many runs")
	firstSeed = flag.Uint64("seed", 1, "of the first run; a seed always gives the same run")
	years     = flag.Int("years", 1, "how long each run is in simulated years")
)

// TestYears runs worlds by their seeds: few and short ones here, two thousand years with make
// zone-years.
func TestYears(t *testing.T) {
	for seed := *firstSeed; seed < *firstSeed+uint64(*seeds); seed++ {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			t.Parallel()
			w := newWorld(t, seed)
			startedAt, start := w.at, time.Now()
			w.run(startedAt.AddDate(*years, 0, 0))
			t.Logf("%s simulated in %s: %d steps, %d entries", w.at.Sub(startedAt).Round(24*time.Hour), time.Since(start).Round(time.Millisecond), w.step, w.index)
		})
	}
}

// toolsEvery is after how many steps real validators look, some three years.
const toolsEvery = 300

// maxStepsADay is beyond what two zones ever need.
const maxStepsADay = 10

// run lets the world go on until a time.
func (w *world) run(until time.Time) {
	start := w.at
	for _, z := range w.zones {
		w.every(120*day, z.operate)
		w.every(80*day, z.register)
	}
	w.every(250*day, w.move)
	w.every(900*day, w.outage)
	for w.at.Before(until) {
		if w.step++; w.step > maxStepsADay*int(w.at.Sub(start)/day+10) {
			w.fail("there is always something to do at once")
		}
		w.catchUp()
		before := w.index
		w.happen()
		for _, z := range w.zones {
			z.parent.look()
			z.parent.tell()
		}
		if w.index != before || w.recovers {
			w.catchUp()
		}
		w.recovers = false
		for _, z := range w.zones {
			if !z.isStopped() {
				z.inspect()
			}
		}
		w.shines()
		if w.step%toolsEvery == 0 && !slices.ContainsFunc(w.zones, (*zone).isStopped) {
			w.tools()
		}
		if w.after != nil {
			w.after()
		}
		w.at = w.next()
	}
}

// catchUp does all that can be done now.
func (w *world) catchUp() {
	for range maxRounds / 10 {
		more := w.tick()
		if err := w.work(); err != nil && !slices.ContainsFunc(w.zones, (*zone).isStopped) {
			w.fail("nothing is published: %v\n%s", err, w.describe())
		}
		if !more {
			return
		}
	}
	var due []store.Due
	w.view(func(tx *store.ReadTx) { due = tx.DueUntil(w.at, 5) })
	w.fail("what is due never ends: %v", due)
}

// TestSeedsRepeat runs a world twice.
func TestSeedsRepeat(t *testing.T) {
	var first []string
	for range 2 {
		w := newWorld(t, 5)
		w.run(w.at.AddDate(0, 5, 0))
		told := append(w.events, w.describe(), fmt.Sprint(w.step, w.index))
		if first == nil {
			first = told
		} else if !slices.Equal(first, told) {
			t.Errorf("the same seed led to\n%s\nand to\n%s", strings.Join(first, "\n"), strings.Join(told, "\n"))
		}
	}
}
