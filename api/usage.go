package api

import (
	"maps"
	"sync"
	"time"
)

// Use is a kind of request for the statistics: an operation of the OpenAPI file, and its result,
// which is "ok" or the code of a problem.
type Use struct{ Operation, Result string }

// Tally is how many requests there were, and how long they took together.
type Tally struct {
	Requests uint64
	Took     time.Duration
}

type usage struct {
	mu      sync.Mutex
	tallies map[Use]Tally
}

func (u *usage) note(operation string, err error, took time.Duration) {
	use := Use{Operation: operation, Result: "ok"}
	if err != nil {
		use.Result = problemOf(err).Code
	}
	u.mu.Lock()
	defer u.mu.Unlock()
	if u.tallies == nil {
		u.tallies = map[Use]Tally{}
	}
	before := u.tallies[use]
	u.tallies[use] = Tally{Requests: before.Requests + 1, Took: before.Took + took}
}

// Usage returns the tallies of the requests answered since the start, and the number of requests in
// progress.
func (s *Server) Usage() (answered map[Use]Tally, underWay int) {
	s.limits.mu.Lock()
	underWay = s.limits.total
	s.limits.mu.Unlock()
	s.usage.mu.Lock()
	defer s.usage.mu.Unlock()
	return maps.Clone(s.usage.tallies), underWay
}
