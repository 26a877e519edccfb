package simulation_test

import (
	"context"
	"fmt"
	"strings"
	"time"

	gocmp "github.com/google/go-cmp/cmp"

	"cadastre/escrow"
	"cadastre/fsm"
	"cadastre/registry"
	"cadastre/store"
)

// The daily jobs that read only what has changed must do what a walk over everything would.

// dayJobs is what a node keeps of those jobs.
type dayJobs struct {
	memory escrow.Cache
	// days counts the steps that began a new day, and fromChanges the deposits that read no whole TLD.
	days, fromChanges int
}

// depositEvery is on how many of those days deposits are compared, unless the world is thorough.
const depositEvery = 3

// passDays is pass, with the checks of the daily jobs if a midnight lies between.
func (w *world) passDays(target time.Time) {
	var began time.Time
	var hadCases bool
	w.view(func(tx *store.ReadTx) { began, hadCases = tx.Now(), tx.HasOpenCases() })
	w.pass(target)
	w.view(func(tx *store.ReadTx) {
		midnight := tx.Now().Truncate(day)
		if !midnight.After(began) || fsm.Rules().HasWork(tx) {
			return
		}
		if !hadCases { // one that ends after the walk has kept its contacts for today
			w.checkRetainedHistory(tx)
		}
		if w.jobs.days++; w.jobs.days%depositEvery != 0 && !w.checksAlways {
			return
		}
		for _, tld := range tx.TLDs() {
			// The day of the last commands has the most changes. The memory then goes on over the others.
			first := began.Truncate(day).Add(day)
			if w.checkDifferential(tx, tld.Name, first); midnight.After(first) {
				w.checkDifferential(tx, tld.Name, midnight)
			}
		}
	})
}

// checkDifferential compares a deposit that may be made from the changes with one from all objects.
func (w *world) checkDifferential(tx *store.ReadTx, tld registry.DomainName, midnight time.Time) {
	write := func(memory *escrow.Cache) string {
		var text strings.Builder
		request := &escrow.Request{TLD: tld, Type: escrow.Diff, At: midnight, AllRegistrars: len(tld)%2 == 1, Cache: memory}
		summary, err := escrow.Write(context.Background(), tx, request, &text)
		if err != nil {
			return err.Error()
		}
		if summary.IsFromChanges {
			w.jobs.fromChanges++
		}
		summary.IsFromChanges = false
		return fmt.Sprintln(text.String(), *summary)
	}
	before := w.jobs.fromChanges
	if got := write(&w.jobs.memory); w.jobs.fromChanges > before {
		if want := write(nil); got != want {
			w.books.fail(deposits, "", "the differential deposit of %s for %v differs when it is made from the changes: %s", tld, midnight, gocmp.Diff(want, got))
		}
	}
}

// checkRetainedHistory wants no version left that the day's walk should have erased. It allows for
// the hours since the walk, and for a leap day.
func (w *world) checkRetainedHistory(tx *store.ReadTx) {
	period := tx.Retention().History
	if !period.IsSet() || tx.HasOpenCases() {
		return
	}
	period.Days += 2
	if old := tx.CountOldData(&registry.Retention{History: period}, func() bool { return true }); old.ContactsWithOldVersions > 0 {
		w.books.fail(history, "", "%d contacts have versions that are older than the retention period", old.ContactsWithOldVersions)
	}
}
