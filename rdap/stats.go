package rdap

import (
	"net/http"
	"strconv"
	"sync/atomic"

	"cadastre/internal/places"
)

// counters count since the start.
type counters struct {
	domains, hosts, entities, helps                          atomic.Uint64
	domainSearches, hostSearches                             atomic.Uint64
	entitySearches, reverseSearches                          atomic.Uint64
	limited, redirected, truncated                           atomic.Uint64
	notFound, badRequest, faults, unavailable, otherFailures atomic.Uint64
	disclosed, webLookups                                    atomic.Uint64
}

func (c *counters) failed(status int) {
	switch status {
	case http.StatusNotFound:
		c.notFound.Add(1)
	case http.StatusBadRequest:
		c.badRequest.Add(1)
	case http.StatusTooManyRequests: // in limited
	case http.StatusInternalServerError:
		c.faults.Add(1)
	case http.StatusServiceUnavailable:
		c.unavailable.Add(1)
	default:
		c.otherFailures.Add(1)
	}
}

// Stats counts since the start, by what the monthly report of a registry asks for.
type Stats struct {
	// Lookups are by class of object: domain, nameserver, entity, help. Searches are by what is
	// searched for: domains, nameservers, entities, reverse.
	Lookups, Searches map[string]uint64
	// WebLookups are domains that people asked for on the pages.
	WebLookups uint64
	// Limited were refused because their network asked too often, Redirected came over plain HTTP,
	// Truncated are searches that found more than was shown.
	Limited, Redirected, Truncated uint64
	// Refused are connections that were turned away or gave way to others, because there were too many.
	Refused uint64
	// Crawlers are networks that asked too often, each once in ten minutes.
	Crawlers uint64
	// Failures are by HTTP status, "other" for the rare ones; Disclosed are answers to authorised
	// requesters with personal data.
	Failures  map[string]uint64
	Disclosed uint64
	// Panics are questions that a fault of the program ended.
	Panics uint64
}

// PortStats returns the counters of the connections.
func (s *Server) PortStats() places.Stats { return s.admission.Stats() }

// Stats returns the counters.
func (s *Server) Stats() Stats {
	c := &s.counters
	return Stats{
		Lookups: map[string]uint64{"domain": c.domains.Load(), "nameserver": c.hosts.Load(), "entity": c.entities.Load(), "help": c.helps.Load()},
		Searches: map[string]uint64{"domains": c.domainSearches.Load(), "nameservers": c.hostSearches.Load(), "entities": c.entitySearches.Load(),
			"reverse": c.reverseSearches.Load()},
		WebLookups: c.webLookups.Load(), Limited: c.limited.Load(), Redirected: c.redirected.Load(), Truncated: c.truncated.Load(), Crawlers: s.limiter.CrawlersSeen(), Refused: s.PortStats().Refused,
		Failures: map[string]uint64{strconv.Itoa(http.StatusNotFound): c.notFound.Load(), strconv.Itoa(http.StatusBadRequest): c.badRequest.Load(),
			strconv.Itoa(http.StatusInternalServerError): c.faults.Load(), strconv.Itoa(http.StatusServiceUnavailable): c.unavailable.Load(),
			"other": c.otherFailures.Load()},
		Disclosed: c.disclosed.Load(), Panics: s.panics.Count(),
	}
}
