package probe

import (
	"cmp"
	"context"
	"log/slog"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"cadastre/fsm/fsmpb"
	"cadastre/internal/panics"
	"cadastre/internal/shares"
	"cadastre/registry"
	"cadastre/store"
)

const (
	// maxRequests bounds the domains that wait for a visit out of turn.
	maxRequests = 4096
	// maxRequestsOfRegistrar leaves room for other registrars when one registrar's name servers
	// send notifications for all their zones.
	maxRequestsOfRegistrar = maxRequests / 4
	// testTimeout bounds a test whose caller has set no earlier deadline. Most of this time is for
	// waiting behind other background tests.
	testTimeout = 5 * time.Minute
)

// State is the node's copy of the registry; *store.Store is one.
type State interface {
	View(fn func(tx *store.ReadTx) error) error
}

// Proposer commits commands through the leader.
type Proposer interface {
	Propose(ctx context.Context, command *fsmpb.Command) (*fsmpb.Result, error)
}

// Peers are the nodes that have a prober.
type Peers interface {
	// Live returns the ids of the nodes that answer now, including this node.
	Live(ctx context.Context) []string
	TestOn(ctx context.Context, nodeID string, d *registry.Delegation, urgency registry.Urgency) (*registry.DelegationTest, error)
}

// Options are what a Prober works with. All are required.
type Options struct {
	NodeID   string
	Client   *Client
	State    State
	Proposer Proposer
	Peers    Peers
	// Dir is an existing directory for the two files in which the prober notes how far it has come.
	// Losing them delays results by a week at most.
	Dir    string
	Log    *slog.Logger
	Panics *panics.Guard
}

// Prober is the part of a node that asks name servers: on request, and for all domains in turn.
type Prober struct {
	Options
	health *health
	jobs   []Job
	// urgent limits the number of concurrent urgent tests. More tests at once would only share the
	// node's queries, so that none would end in time.
	urgent   *shares.Semaphore
	requests chan registry.DomainName

	mu sync.Mutex
	// requested has the names in requests, with their registrars.
	requested map[registry.DomainName]registry.RegistrarID
	places    *shares.Places[registry.RegistrarID]
	live      []string
	liveAt    time.Time

	visits atomic.Uint64
	lag    atomic.Int64
}

// New returns a prober that does the weekly tests and the further jobs once it runs.
func New(options Options, jobs ...Job) *Prober {
	p := &Prober{
		Options: options, urgent: shares.NewSemaphore(options.Client.limiter.perSecond / 10),
		requests: make(chan registry.DomainName, maxRequests), requested: map[registry.DomainName]registry.RegistrarID{},
		places: shares.New[registry.RegistrarID](maxRequests, maxRequestsOfRegistrar, maxRequests),
	}
	p.health = &health{Prober: p, suspects: map[registry.DomainName]suspect{}}
	p.jobs = append([]Job{p.health}, jobs...)
	return p
}

// Test tests a delegation under one of the registry's TLDs.
func (p *Prober) Test(ctx context.Context, d *registry.Delegation, urgency registry.Urgency) (*registry.DelegationTest, error) {
	var tld *registry.TLD
	err := p.State.View(func(tx *store.ReadTx) error {
		var found bool
		if tld, found = tx.TLDOf(d.Name); !found {
			return &registry.Error{Code: registry.CodeObjectDoesNotExist, Field: "name", Value: string(d.Name), Reason: "the name is not under any TLD of this registry"}
		}
		return nil
	})
	if err != nil {
		return nil, err
	}
	ctx, cancel := context.WithTimeout(ctx, testTimeout)
	defer cancel()
	if urgency == registry.Urgent {
		if !p.admit(ctx, d.AskedBy) {
			return &registry.DelegationTest{
				Node: p.NodeID, Findings: []registry.Finding{{Fault: registry.FaultNotTested, Server: d.Name, Got: "the prober is busy"}},
			}, nil
		}
		defer p.urgent.Release()
	}
	test := p.Client.Session(tld, urgency).Test(ctx, d)
	test.Node = p.NodeID
	if urgency == registry.Urgent {
		test.Findings = append(test.Findings, p.ungranted(ctx, tld, d)...)
		slices.SortStableFunc(test.Findings, func(a, b registry.Finding) int { return cmp.Compare(a.Fault.Severity(), b.Fault.Severity()) })
	}
	return test, nil
}

// admit waits for room for an urgent test, and reports whether it got it. It gives up after half of
// the test's time: under a flood, tests that began later would use up the queries and all end
// without a result.
func (p *Prober) admit(ctx context.Context, party registry.RegistrarID) bool {
	deadline, _ := ctx.Deadline()
	ctx, cancel := context.WithTimeout(ctx, time.Until(deadline)/2)
	defer cancel()
	return p.urgent.Acquire(ctx, string(party)) == nil
}

// Request has this node visit a domain as soon as it can, whichever node's turn it would be. It
// reports whether there was room. A name that is waiting already is visited once.
func (p *Prober) Request(name registry.DomainName) bool {
	var sponsor registry.RegistrarID
	err := p.State.View(func(tx *store.ReadTx) error {
		if d, found := tx.Domain(name); found {
			sponsor = d.Sponsor
		}
		return nil
	})
	p.mu.Lock()
	defer p.mu.Unlock()
	if _, isWaiting := p.requested[name]; isWaiting {
		return true
	}
	if err != nil || len(p.requested) == maxRequests || !p.places.Take(sponsor) {
		return false
	}
	p.requested[name] = sponsor
	p.requests <- name
	return true
}

// Stats are a prober's figures for monitoring.
type Stats struct {
	Queries, Unanswered uint64
	// Visits counts the pieces of work that jobs have done.
	Visits uint64
	// Suspects are the domains that have failed, but not yet for long enough to be recorded.
	Suspects int
	// Lag is how far the scan is behind its schedule.
	Lag time.Duration
}

// Stats returns the present figures.
func (p *Prober) Stats() Stats {
	s := Stats{Visits: p.visits.Load(), Suspects: p.health.count(), Lag: time.Duration(p.lag.Load())}
	s.Queries, s.Unanswered = p.Client.Counts()
	return s
}
