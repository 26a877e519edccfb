package api

import (
	"cmp"
	"fmt"
	"net/http"
	"sync"
	"time"

	"golang.org/x/time/rate"

	"cadastre/internal/prefixlimit"
	"cadastre/internal/webserver"
	"cadastre/registry"
)

const (
	// DefaultRequestsPerSecond is the sustained rate of requests that one person may make at one
	// node.
	DefaultRequestsPerSecond = 100
	// burstSeconds is how many seconds' worth of requests may come at once after a rest.
	burstSeconds = 10
	// maxRequests bounds the requests in progress, and with them the bodies in memory.
	// maxRequestsOfParty bounds those of one party, which is one registrar or one member of staff.
	maxRequests, maxRequestsOfParty = 512, 32
	// strangersPerSecond and strangersAtOnce bound the requests from one address without credentials.
	strangersPerSecond, strangersAtOnce = 10, 200
	// maxBodyBytes has room for the longest list of names.
	maxBodyBytes = 256 << 10
	// bodyTimeout bounds an upload, so that a request does not outlast its token by much.
	bodyTimeout = 15 * time.Second
	// leaderTimeout is how long a request waits for an election to end.
	leaderTimeout = 5 * time.Second
	// requestTimeout bounds the work for one request.
	requestTimeout = 2 * time.Minute
)

// limits keeps one caller from using up a node's capacity. Its maps have at most one entry for each
// person.
type limits struct {
	perSecond int
	strangers *prefixlimit.Limiter

	mu      sync.Mutex
	rates   map[string]*rate.Limiter
	running map[string]int
	total   int
}

func newLimits(perSecond int) *limits {
	return &limits{
		perSecond: perSecond, rates: map[string]*rate.Limiter{}, running: map[string]int{},
		strangers: prefixlimit.New(prefixlimit.Config{PerSecond: strangersPerSecond, Burst: strangersAtOnce}),
	}
}

// admitStranger applies the rate limit for an address whose request has no valid credentials.
func (l *limits) admitStranger(r *http.Request) error {
	if isAllowed, _ := l.strangers.Allow(webserver.ClientAddr(r.RemoteAddr), 1, time.Now()); !isAllowed {
		return tooMany(fmt.Sprintf("an address may make %d requests a second without valid credentials", strangersPerSecond))
	}
	return nil
}

// enter checks the person's limits, and counts a request as in progress until leave is called.
func (l *limits) enter(p *registry.Person) (leave func(), err error) {
	person := string(p.Registrar) + "/" + p.Name
	party := cmp.Or(string(p.Registrar), person)
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.rates[person] == nil {
		l.rates[person] = rate.NewLimiter(rate.Limit(l.perSecond), l.perSecond*burstSeconds)
	}
	switch {
	case l.running[party] >= maxRequestsOfParty:
		return nil, tooMany(fmt.Sprintf("you may have %d requests under way at one node", maxRequestsOfParty))
	case l.total >= maxRequests && p.Registrar != "":
		// Staff are exempt from this limit, so that registrars cannot keep them out.
		return nil, errOverloaded()
	case !l.rates[person].Allow():
		return nil, tooMany(fmt.Sprintf("a person may make %d requests a second at one node", l.perSecond))
	}
	l.running[party]++
	l.total++
	return func() {
		l.mu.Lock()
		defer l.mu.Unlock()
		l.running[party]--
		l.total--
	}, nil
}

func errOverloaded() error {
	return refuse(registry.CodeOverloaded, "", "", "this node is answering too many requests; try again, or ask another node")
}

func tooMany(detail string) error {
	return &Problem{Status: http.StatusTooManyRequests, Code: "too_many_requests", Detail: detail}
}
