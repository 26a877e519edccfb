package dnsedge

import (
	"errors"
	"fmt"
	"slices"
	"time"
)

// expiryMargin is how long before the end of its signatures a zone had better be asked for elsewhere: resolvers keep
// what they get for a while.
const expiryMargin = time.Hour

// StillLoading is the reason that health checks give while IsLoading.
const StillLoading = "the name server is still loading its zones"

// IsLoading reports whether the server has not yet begun to answer after its start.
func (s *Server) IsLoading() bool {
	select {
	case <-s.loaded:
		return false
	default:
		return true
	}
}

// HasZones reports whether the server answers for at least one zone. It does not ask the source.
func (s *Server) HasZones() bool {
	view := s.view.Load()
	return !s.IsLoading() && view != nil && len(view.zones) > 0
}

// Answerer returns a function that answers queries as over TCP, from the zones as they are served now. Those
// answers are neither limited nor counted.
func (s *Server) Answerer() func(query []byte) []byte {
	view := s.view.Load()
	return func(query []byte) []byte { return s.responder.Respond(nil, query, view, Client{Transport: TCP}) }
}

// Unfit lists why resolvers should be led to another server, nothing if they need not: what steers anycast asks this. The
// server answers all the same.
func (s *Server) Unfit(now time.Time) []string {
	if s.IsLoading() {
		return []string{StillLoading}
	}
	view := s.view.Load()
	if view == nil || len(view.zones) == 0 {
		return []string{"no zone is served"}
	}
	var reasons []string
	if s.followFailure() != nil {
		reasons = append(reasons, "the published zones cannot be followed")
	}
	for _, z := range view.zones {
		reasons = append(reasons, s.signatureProblems(z, now)...)
	}
	return reasons
}

// UnfitFor is Unfit for one zone: problems of the others do not count.
func (s *Server) UnfitFor(tld string, now time.Time) []string {
	if s.IsLoading() {
		return []string{StillLoading}
	}
	view := s.view.Load()
	if view == nil || view.Zone(tld) == nil {
		return []string{fmt.Sprintf("the zone %s is not served", tld)}
	}
	reasons := s.signatureProblems(view.Zone(tld), now)
	err := s.followFailure()
	if some, isOfSome := errors.AsType[*zonesBehindError](err); err != nil && (!isOfSome || slices.Contains(some.tlds, tld)) {
		reasons = append(reasons, fmt.Sprintf("the published zone %s cannot be followed", tld))
	}
	return reasons
}

// followFailure returns the error of the last attempt to follow the source, if that failed.
func (s *Server) followFailure() error {
	if err := s.lastFollow.Load(); err != nil {
		return *err
	}
	return nil
}

func (s *Server) signatureProblems(z *Zone, now time.Time) []string {
	switch end, err := s.cfg.Source.FirstExpiry(z.tld); {
	case err != nil:
		return []string{fmt.Sprintf("the signatures of %s cannot be looked at: %v", z.tld, err)}
	case end.IsZero():
	case !end.After(now):
		return []string{fmt.Sprintf("signatures of %s have ended, the first at %s; they are being renewed if there is a leader", z.tld, end.UTC().Format(time.RFC3339))}
	case end.Sub(now) < expiryMargin:
		return []string{fmt.Sprintf("the first signature of %s ends at %s", z.tld, end.UTC().Format(time.RFC3339))}
	}
	return nil
}
