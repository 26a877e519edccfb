package observe

import (
	"context"
	"fmt"
	"reflect"
	"slices"
	"time"

	"github.com/miekg/dns"

	"cadastre/cluster/clusterpb"
	"cadastre/cluster/health"
	"cadastre/fsm/fsmpb"
	"cadastre/store"
)

const (
	// parentInterval is how often a parent is asked about a zone that has not changed.
	parentInterval = 10 * time.Minute
	// repairInterval is how often it is asked while the zone does not resolve. So a repair shows soon, and
	// no outdated referral makes anything urgent.
	repairInterval = time.Minute
	// retryInterval is how soon a failed call is repeated. With the wait for the next check, that is
	// within a minute.
	retryInterval = 30 * time.Second
	// maxParentSilence is how long a parent may give no answer before that is a warning.
	maxParentSilence = 24 * time.Hour
)

// parentAdvice is for a parent that does not answer.
const parentAdvice = "check signing.parent_server in the TLD's policy, and that the voters can reach it over TCP"

// watchedZone is a zone to which the leader walks from its parent.
type watchedZone struct {
	child Child
	// server is the setting signing.parent_server that holds for it.
	server string
	// above is its TLD, if its parent is a zone of this cluster. The delegation then comes from the state.
	above     *watchedZone
	mayBeLive bool
	stored    store.ZoneWalk

	// delegation is the parent's latest answer, or nil.
	delegation *Delegation
	// askedAt is by the machine's clock, and askedAtWorld by worldTime.
	askedAt, askedAtWorld time.Time
	// failure is why there has been no answer since silentSince.
	failure     error
	silentSince time.Time

	// isOutdated is set from a change of the zone or its delegation until the next walk.
	isOutdated bool
	// compared are the findings about the delegation.
	compared []*clusterpb.NodeFinding
	servers  servers
	// isFailureInherited is set if the zone failed under the leader before. Its cause may lie in the
	// delegation, so a walk without one cannot end it.
	isFailureInherited bool
	// workedElsewhereAt is when the DS records last validated a zone that is not this registry's.
	workedElsewhereAt time.Time
}

// newWatchedZone goes on where the leader before has stopped.
func newWatchedZone(server string, stored store.ZoneWalk, registryNow time.Time) *watchedZone {
	w := &watchedZone{server: server, isOutdated: true}
	w.servers = servers{isLive: stored.IsLive(), answered: stored.Answered, walkedAt: time.Now()}
	if !stored.FailingSince.IsZero() {
		w.servers.failingSince = w.servers.walkedAt.Add(-registryNow.Sub(stored.FailingSince))
		w.isFailureInherited = true
	}
	return w
}

// setChild has the parent asked again after a change of the zone, since an earlier answer then proves nothing.
func (w *watchedZone) setChild(child Child) {
	if !reflect.DeepEqual(w.child, child) {
		w.child = child
		w.askedAt = time.Time{}
		w.isOutdated = true
		w.compared = nil
	}
}

func (w *watchedZone) setDelegation(d *Delegation) {
	if w.delegation == nil || !slices.Equal(digestsOf(w.delegation.DS), digestsOf(d.DS)) {
		w.workedElsewhereAt = time.Time{}
		w.isOutdated = true
	}
	w.delegation = d
}

func digestsOf(records []dns.RR) (digests []string) {
	for _, ds := range recordsOfType[*dns.DS](records) {
		digests = append(digests, ds.Digest)
	}
	slices.Sort(digests)
	return digests
}

func (w *watchedZone) hasWrongDS() bool {
	return slices.ContainsFunc(w.compared, func(f *clusterpb.NodeFinding) bool { return f.GetUrgency() == health.Now })
}

func (w *watchedZone) isFailing() bool { return !w.servers.failingSince.IsZero() }

func (w *watchedZone) isParentDue(now time.Time) bool {
	interval := parentInterval
	switch {
	case w.failure != nil:
		interval = retryInterval
	case w.isFailing(), w.hasWrongDS():
		interval = repairInterval
	}
	return w.above == nil && max(time.Since(w.askedAt), now.Sub(w.askedAtWorld)) >= interval
}

func (w *watchedZone) noteParent(delegation *Delegation, err error, now time.Time) {
	w.askedAt = time.Now()
	w.askedAtWorld = now
	if w.failure == nil {
		w.silentSince = now
	}
	w.failure = err
	if err == nil {
		w.setDelegation(delegation)
		w.isOutdated = true
	}
}

// isWalkDue reports whether the servers are to be asked. A zone that fails is asked at each check. No zone
// becomes live while its parent is silent, or is a zone of this cluster that is not live.
func (w *watchedZone) isWalkDue() bool {
	hasStart := w.delegation != nil && (w.above == nil || w.above.servers.isLive)
	isDue := w.isOutdated || w.isFailing() || time.Since(w.servers.walkedAt) >= serverInterval
	return isDue && (hasStart || w.servers.isLive)
}

// walk asks the zone's name servers, and judges them and the delegation.
func (w *watchedZone) walk(ctx context.Context, network Network, state *store.Store, clocks ...time.Time) error {
	began := time.Now()
	var d Delegation
	if w.delegation != nil {
		d = *w.delegation
	}
	visits := network.Walk(ctx, &w.child, &d, w.servers.answered, clocks...)
	if err := ctx.Err(); err != nil {
		return err
	}
	return state.View(func(tx *store.ReadTx) error { // it is now as new as any answer
		data := readOwnData(tx, w.child.Name)
		if data == nil {
			return nil
		}
		reachesOwn := w.servers.note(&w.child, data, visits, began)
		w.servers.isLive = w.mayBeLive && (w.servers.isLive || reachesOwn)
		works := w.servers.works
		if works && !reachesOwn {
			w.workedElsewhereAt = began
		}
		if w.above == nil && (w.failure == nil || w.compared != nil) {
			w.compared = w.child.Compare(&d, Reach{
				IsLive:   w.servers.isLive,
				IsServed: slices.ContainsFunc(visits, Visit.HasZone),
				Works:    works || began.Sub(w.workedElsewhereAt) < maxFailure, // one lost answer wakes nobody
			})
		}
		switch {
		case w.isFailureInherited && w.delegation == nil:
		case works, !w.servers.isLive, w.hasWrongDS(), w.servers.mayBeBehindNAT(tx):
			w.servers.failingSince = time.Time{}
		case !w.isFailing():
			w.servers.failingSince = began
		}
		w.isOutdated = false
		return nil
	})
}

// news returns the command that brings the stored state up to date, or nil.
func (w *watchedZone) news() *fsmpb.ZoneWalked {
	wasFailing := !w.stored.FailingSince.IsZero()
	isStored := w.stored.IsLive() && wasFailing == w.isFailing() && slices.Equal(w.stored.Answered, w.servers.answered)
	if !w.servers.isLive || isStored {
		return nil
	}
	walked := &fsmpb.ZoneWalked{Tld: string(w.child.Name), Fails: w.isFailing()}
	for _, server := range w.servers.answered {
		walked.Answered = append(walked.Answered, &fsmpb.ServerAddress{Name: string(server.Name), Address: server.Address})
	}
	return walked
}

func (w *watchedZone) findings(now time.Time) (findings, coming []*clusterpb.NodeFinding) {
	if !w.hasWrongDS() { // which fails at every server, and is the cause
		findings, coming = w.servers.findings(w.child.Name)
	}
	for _, finding := range findings {
		if finding.GetKind() == KindZoneUnreachable && w.servers.works { // an inherited failure, which only the parent can end
			finding.Text = "resolvers got the zone from none of its name servers; those of apex_servers now answer, " +
				"but whether resolvers reach them is unknown until the parent's server " + w.server + " answers"
			finding.Command = parentAdvice
		}
	}
	return slices.Concat(w.compared, findings, w.silence(now), w.withoutReferral()), slices.Concat(coming, w.undecided())
}

// undecided returns the findings that the leader before may have had, and that only the parent's
// answer can end.
func (w *watchedZone) undecided() []*clusterpb.NodeFinding {
	if w.delegation != nil {
		return nil
	}
	zone := string(w.child.Name)
	return []*clusterpb.NodeFinding{
		{Kind: KindParentDS, About: zone},
		{Kind: KindParentServers, About: zone},
		{Kind: KindNameServers, About: zone, Detail: []string{string(faultFails)}},
	}
}

// silence notes a failed call at once, since the other findings then rest on an old delegation, or on none.
func (w *watchedZone) silence(now time.Time) []*clusterpb.NodeFinding {
	if w.failure == nil {
		return nil
	}
	urgency := health.Note
	if now.Sub(w.silentSince) >= maxParentSilence && !w.child.IsFollowing {
		urgency = health.Soon
	}
	return []*clusterpb.NodeFinding{{
		Kind: KindParentSilent, Urgency: urgency, About: string(w.child.Name),
		Text: fmt.Sprintf("its parent's server %s has given no usable answer since %s: %v",
			w.server, w.silentSince.UTC().Format(time.RFC3339), w.failure),
		Command: parentAdvice,
	}}
}

func (w *watchedZone) withoutReferral() []*clusterpb.NodeFinding {
	if w.above != nil || w.delegation == nil || w.delegation.HasServers {
		return nil
	}
	return []*clusterpb.NodeFinding{{
		Kind: "ParentUnwatched", Urgency: health.Note, About: string(w.child.Name),
		Text:    w.server + " gives no referral, so nobody checks the parent's NS records and glue",
		Command: "set signing.parent_server to a name server of the parent that does not serve this zone too",
	}}
}
