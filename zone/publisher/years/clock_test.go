package years_test

import (
	"time"

	"cadastre/registry"
	"cadastre/store"
	"cadastre/zone/dnssec"
)

// planned is something that happens at a time.
type planned struct {
	at time.Time
	do func()
}

// in has something happen after a while.
func (w *world) in(delay time.Duration, do func()) {
	w.planned = append(w.planned, planned{at: w.at.Add(delay).Truncate(time.Millisecond), do: do})
}

// every has something happen again and again, after spans of the given length in the middle.
func (w *world) every(usual time.Duration, do func()) {
	w.in(time.Duration(w.random.Int64N(int64(2*usual))), func() {
		do()
		w.every(usual, do)
	})
}

// happen does what is planned for now, in the order in which it was planned.
func (w *world) happen() {
	for i := 0; i < len(w.planned); i++ {
		if p := w.planned[i]; !p.at.After(w.at) {
			w.planned = append(w.planned[:i], w.planned[i+1:]...)
			i--
			p.do()
		}
	}
}

// renewalsTogether is how long signatures that are due wait for others, so that a run has fewer
// steps.
const renewalsTogether = 4 * day

// next is when something happens next: by plan, by the registry's calendar, or because a wait of a
// key is over.
func (w *world) next() time.Time {
	next := w.at.Add(60 * day)
	sooner := func(at time.Time) {
		if !at.IsZero() && at.Before(next) {
			next = at
		}
	}
	for _, p := range w.planned {
		sooner(p.at)
	}
	w.view(func(tx *store.ReadTx) {
		for _, due := range tx.DueUntil(next, 1) {
			sooner(due.At)
		}
		for _, tld := range tx.TLDs() {
			if tld.Policy.Signing.Denial == registry.DenialNone {
				continue
			}
			if at := tx.NextResign(tld.Name); !at.IsZero() && !w.zone(string(tld.Name)).isStopped() {
				sooner(at.Add(renewalsTogether))
			}
			input, err := dnssec.ReadRolloverInput(tx, tld)
			if err != nil {
				w.fail("read the keys of %s: %v", tld.Name, err)
			}
			for _, wait := range dnssec.PlanKeys(&input).Waits {
				if wait.Until.After(w.at) {
					sooner(wait.Until)
				}
			}
		}
	})
	if !next.After(w.at) {
		return w.at.Add(time.Second)
	}
	return next
}
