package rdap

import (
	"net/http"
	"strings"

	"cadastre/registry"
)

// countActivity counts an answered query for the monthly reports. path must have passed the
// routing, which checks its length.
func (s *Server) countActivity(r *http.Request, path []string) {
	meter := s.cfg.Meter
	switch path[0] {
	case "domain":
		meter.Count(registry.ActivityRDAP, "", path[1])
	case "nameserver":
		meter.CountShared(registry.ActivityRDAP, path[1])
	case "domains", "nameservers":
		meter.CountShared(registry.ActivityRDAP, r.URL.Query().Get("name"))
	case "entity", "entities", "help":
		meter.CountShared(registry.ActivityRDAP)
	case "lookup":
		if name := strings.TrimSpace(r.URL.Query().Get("name")); name != "" {
			meter.Count(registry.ActivityWebWHOIS, "", name)
		}
	}
}
