package node

import (
	"net/http"
	"net/http/pprof"
)

// MetricsConfig is about what watches a node.
type MetricsConfig struct {
	Listen   string `toml:"listen" is:"address" doc:"The node serves metrics and health checks at this address. An empty value turns them off."`
	Profiles bool   `toml:"profiles" doc:"If true, anybody who can reach the metrics port can record CPU and memory profiles of the node."`
}

// handleProfiles answers `go tool pprof` where that is allowed. The program's arguments are
// not told.
func (c *MetricsConfig) handleProfiles(mux *http.ServeMux) {
	if !c.Profiles {
		return
	}
	mux.HandleFunc("GET /debug/pprof/", pprof.Index)
	mux.HandleFunc("GET /debug/pprof/profile", pprof.Profile)
	mux.HandleFunc("GET /debug/pprof/trace", pprof.Trace)
}
