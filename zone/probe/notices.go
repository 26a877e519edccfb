package probe

import (
	"context"
	"net/netip"
	"slices"
	"sync"
	"time"

	"cadastre/internal/pause"
	"cadastre/internal/prefixlimit"
	"cadastre/registry"
	"cadastre/store"
)

const (
	// noticeGap is how often waiting notifications are passed on, and noticesPerGap how many of them
	// at a time.
	noticeGap     = 200 * time.Millisecond
	noticesPerGap = 2
	// minVisitGap is the least time between two visits of a domain, however many notifications come.
	minVisitGap = 5 * time.Second
	// revisitGap is the time after which a domain is visited a second time, because its secondary
	// servers may not have had the change at the first visit.
	revisitGap = 30 * time.Second
	// maxNotices bounds the domains that wait to about as many as are passed on in a few minutes.
	maxNotices = 2000
	// noticesPerSecond and noticeBurst limit how many visits one sender may cause.
	noticesPerSecond = 2
	noticeBurst      = 100
	// requestTimeout bounds the time to pass a request on to a node with a prober.
	requestTimeout = 3 * time.Second
)

// Notices turns the notifications of DNS operators (RFC 9859) into visits. Anybody can send a
// notification, so it only says when to look at a domain, and notifications are limited by sender,
// by domain and in total. A domain whose notification is dropped waits for its daily visit.
type Notices struct {
	state   State
	request func(context.Context, registry.DomainName) error
	senders *prefixlimit.Limiter

	mu      sync.Mutex
	waiting map[registry.DomainName]*notice
}

// notice is a domain that waits for a visit, or has just had one.
type notice struct {
	name registry.DomainName
	// visits is the number of visits that are still to come. If it is 0, the notice is deleted at
	// the time due.
	visits         int
	due, visitedAt time.Time
}

// NewNotices returns a Notices whose Run calls request for each domain that is to be visited.
func NewNotices(state State, request func(context.Context, registry.DomainName) error) *Notices {
	return &Notices{
		state: state, request: request, waiting: map[registry.DomainName]*notice{},
		senders: prefixlimit.New(prefixlimit.Config{PerSecond: noticesPerSecond, Burst: noticeBurst}),
	}
}

// Add takes a notification, and reports whether the domain's TLD accepts them for it.
func (n *Notices) Add(domain string, from netip.Addr) (isAccepted bool) {
	name, err := registry.ParseDomainName(domain)
	if err != nil {
		return false
	}
	_ = n.state.View(func(tx *store.ReadTx) error { // it fails while the state is replaced
		if tld, found := tx.TLD(name.Parent()); found && tld.Policy.Automation.DSYNC {
			d, found := tx.Domain(name)
			isAccepted = found && d.IsTestable()
		}
		return nil
	})
	if isAccepted {
		n.add(name, from, time.Now())
	}
	return isAccepted
}

func (n *Notices) add(name registry.DomainName, from netip.Addr, now time.Time) {
	if isAllowed, _ := n.senders.Allow(from, 1, now); !isAllowed {
		return
	}
	n.mu.Lock()
	defer n.mu.Unlock()
	switch waiting := n.waiting[name]; {
	case waiting == nil && len(n.waiting) < maxNotices:
		n.waiting[name] = &notice{name: name, visits: 2, due: now}
	case waiting != nil && waiting.visits < 2:
		waiting.visits, waiting.due = 2, waiting.visitedAt.Add(minVisitGap)
	}
}

// take returns the domains to visit now. First visits come before second ones.
func (n *Notices) take(now time.Time) (names []registry.DomainName) {
	n.mu.Lock()
	defer n.mu.Unlock()
	var due []*notice
	for name, waiting := range n.waiting {
		switch {
		case waiting.due.After(now):
		case waiting.visits == 0:
			delete(n.waiting, name)
		default:
			due = append(due, waiting)
		}
	}
	slices.SortFunc(due, func(a, b *notice) int {
		if a.visits != b.visits {
			return b.visits - a.visits
		}
		return a.due.Compare(b.due)
	})
	for _, waiting := range due[:min(len(due), noticesPerGap)] {
		names = append(names, waiting.name)
		waiting.visitedAt, waiting.due = now, now.Add(revisitGap)
		if waiting.visits--; waiting.visits == 0 {
			waiting.due = now.Add(minVisitGap)
		}
	}
	return names
}

// Run passes notifications on until ctx ends.
func (n *Notices) Run(ctx context.Context) {
	for pause.For(ctx, noticeGap) == nil {
		for _, name := range n.take(time.Now()) {
			requesting, cancel := context.WithTimeout(ctx, requestTimeout)
			_ = n.request(requesting, name) // if it fails, the second visit or the daily one makes up for it
			cancel()
		}
	}
}
