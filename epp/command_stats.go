package epp

import (
	"sync"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"cadastre/epp/eppxml"
	"cadastre/internal/buckets"
)

// maxCountedVerbs is above the number of EPP's verbs; whatever else a frame may claim to be
// is counted together.
const maxCountedVerbs = 24

// otherVerb stands for frames that are no command.
const otherVerb eppxml.Verb = "none"

// CommandStats is what a server has answered to one verb.
type CommandStats struct {
	Verb eppxml.Verb
	// Results counts answers by result code (RFC 5730 section 3).
	Results map[int]uint64
	// Seconds are the times from frame to answer.
	Seconds prometheus.Histogram
}

// NewCommandSeconds returns an empty histogram for the durations of one verb's commands.
func NewCommandSeconds(verb eppxml.Verb) prometheus.Histogram {
	return prometheus.NewHistogram(prometheus.HistogramOpts{
		Name:        "cadastre_epp_command_seconds",
		Help:        "Time from an EPP command's frame to its answer.",
		ConstLabels: prometheus.Labels{"verb": string(verb)},
		Buckets:     buckets.Seconds(),
	})
}

// commandStats counts answers by verb.
type commandStats struct {
	mu    sync.Mutex
	verbs map[eppxml.Verb]*verbStats
}

type verbStats struct {
	results map[int]uint64
	seconds prometheus.Histogram
}

func (s *commandStats) note(verb eppxml.Verb, code int, took time.Duration) {
	if verb == "" {
		verb = otherVerb
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.verbs[verb] == nil && len(s.verbs) >= maxCountedVerbs {
		verb = otherVerb
	}
	v := s.verbs[verb]
	if v == nil {
		if s.verbs == nil {
			s.verbs = make(map[eppxml.Verb]*verbStats)
		}
		v = &verbStats{results: make(map[int]uint64), seconds: NewCommandSeconds(verb)}
		s.verbs[verb] = v
	}
	v.results[code]++
	v.seconds.Observe(took.Seconds())
}

// snapshot returns the counts of every verb, in no order.
func (s *commandStats) snapshot() []CommandStats {
	s.mu.Lock()
	defer s.mu.Unlock()
	var list []CommandStats
	for verb, v := range s.verbs {
		c := CommandStats{Verb: verb, Results: make(map[int]uint64, len(v.results)), Seconds: v.seconds}
		for code, n := range v.results {
			c.Results[code] = n
		}
		list = append(list, c)
	}
	return list
}
