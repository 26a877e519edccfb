package probe

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"cadastre/fsm/fsmpb"
	"cadastre/internal/pause"
	"cadastre/registry"
	"cadastre/store"
	"cadastre/zone"
)

const (
	// trialGap is how often a node looks for changes that are due for a test.
	trialGap = 2 * time.Second
	// trialRetryGap is the time after which a test is repeated if it could not be completed, or if
	// its result could not be committed, for example while there is no leader.
	trialRetryGap = 5 * time.Second
	// maxTrials bounds the changes that a node watches. It is far above the number of changes that
	// a node can make in registry.DSTrialTime.
	maxTrials = 20_000
	// maxTrialTests bounds the tests under way, and trialTimeout each of them.
	maxTrialTests = 32
	trialTimeout  = 15 * time.Second
	// maxReasonBytes bounds the description of a failure, to leave room in the reason of a command.
	maxReasonBytes = 800
)

// trialTests returns the times after an automatic change of DS records at which a node tests the
// domain. isOwn is true for the node that made the change. The other nodes test once, which covers
// the first minute if the node that made the change is gone.
func trialTests(isOwn bool) []time.Duration {
	if isOwn {
		return []time.Duration{4 * time.Second, 20 * time.Second, 40 * time.Second, 2 * time.Minute, 8 * time.Minute}
	}
	return []time.Duration{30 * time.Second}
}

type trialKey struct {
	name registry.DomainName
	atMs int64
}

// trial is an automatic change of DS records that this node watches, in order to undo it if it
// breaks the domain.
type trial struct {
	change *registry.DSChange
	// due holds the times of the tests to come, on this machine's clock.
	due []time.Time
	// isUnsettled is set by a test that has to be repeated.
	isUnsettled atomic.Bool
}

// Watch tests the domains whose DS records were just changed automatically, and undoes a change
// that breaks a domain, until ctx ends. The changes are recorded in the state, so a node that
// restarts continues to watch them.
func (f *Follower) Watch(ctx context.Context) {
	var tests sync.WaitGroup
	defer tests.Wait()
	places := make(chan struct{}, maxTrialTests)
	var trials map[trialKey]*trial
	for pause.For(ctx, trialGap) == nil {
		now := time.Now()
		trials = f.trials(trials, now)
		for _, t := range trials {
			if t.isUnsettled.Swap(false) {
				t.due = append(t.due, now.Add(trialRetryGap))
				slices.SortFunc(t.due, time.Time.Compare)
			}
			if len(t.due) == 0 || t.due[0].After(now) {
				continue
			}
			select {
			case places <- struct{}{}:
				t.due = slices.DeleteFunc(t.due, func(at time.Time) bool { return !at.After(now) })
				tests.Go(func() {
					defer func() { <-places }()
					if !f.try(ctx, t.change) {
						t.isUnsettled.Store(true)
					}
				})
			default: // it stays due
			}
		}
	}
}

// trials returns the changes that can still be undone. A change that is in known keeps its times
// for tests.
func (f *Follower) trials(known map[trialKey]*trial, now time.Time) map[trialKey]*trial {
	trials := make(map[trialKey]*trial, len(known))
	err := f.State.View(func(tx *store.ReadTx) error {
		tx.EachDSChange(tx.Now().Add(-registry.DSTrialTime), func(c *registry.DSChange) bool {
			key := trialKey{c.Name, c.At.UnixMilli()}
			if trials[key] = known[key]; trials[key] == nil {
				trials[key] = &trial{change: c}
				for _, after := range trialTests(c.Node == f.NodeID) {
					trials[key].due = append(trials[key].due, now.Add(after-tx.Now().Sub(c.At)))
				}
			}
			return len(trials) < maxTrials
		})
		return nil
	})
	if err != nil { // the state is being replaced
		return known
	}
	return trials
}

// try tests a domain, and undoes the change if it has broken the domain. isSettled is false if the
// test has to be repeated.
func (f *Follower) try(ctx context.Context, watched *registry.DSChange) (isSettled bool) {
	var err error
	defer f.Panics.Catch(&err, "part", "prober", "domain", watched.Name)
	var c *child
	var before []registry.DelegationSigner
	var digest []byte
	err = f.State.View(func(tx *store.ReadTx) error {
		d, found := tx.Domain(watched.Name)
		if !found || !d.IsTestable() || !d.AutomaticDSAt.Equal(watched.At) { // a later change has its own trial
			return nil
		}
		tld, hasTLD := tx.TLD(d.TLD)
		if change, found := tx.DSChange(d); hasTLD && found && change.IsOnTrial(d, tx.Now()) {
			c = &child{Session: f.Client.Session(tld, registry.Urgent), Delegation: zone.DelegationOf(tx, d), now: time.Now()}
			before, digest = zone.DelegationSigners(&registry.Domain{Name: d.Name, DS: change.DS, Keys: change.Keys}), d.DelegationDigest()
		}
		return nil
	})
	if c == nil {
		return err == nil
	}
	asking, cancel := context.WithTimeout(ctx, trialTimeout)
	defer cancel()
	why, isComplete := c.brokenSince(asking, before)
	if why == "" {
		return isComplete
	}
	reason := strings.ToValidUTF8(why[:min(len(why), maxReasonBytes)], "")
	return f.propose(ctx, c.Name, "DS", &fsmpb.Command{
		Reason: fmt.Sprintf("the new DS records broke the name, as seen from node %s: %s", f.NodeID, reason),
		Body:   &fsmpb.Command_DsRollback{DsRollback: &fsmpb.DSRollback{Name: string(c.Name), Digest: digest}},
	})
}

// brokenSince returns how a server fails under the present DS records, provided that all servers
// that answer would work under the DS records in before. Otherwise it returns "", because going
// back would not help. isComplete is false if a problem of this node kept it from asking a server.
func (c *child) brokenSince(ctx context.Context, before []registry.DelegationSigner) (why string, isComplete bool) {
	isComplete = true
	for _, r := range askEach(ctx, c, func(at server) (*signedZone, error) { return c.signedZone(ctx, at) }) {
		if r.err != nil {
			isComplete = isComplete && (!IsLocal(r.err) || errors.Is(r.err, ErrNoIPv6))
			continue
		}
		if _, err := r.value.trusted(before, false); err != nil && len(before) > 0 {
			return "", true
		}
		if _, err := r.value.trusted(c.DS, false); err != nil {
			why = fmt.Sprintf("%s: %v", r.from, err)
		}
	}
	return why, isComplete
}
