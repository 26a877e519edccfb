package cluster

import (
	"context"
	"os"
	"testing"

	"cadastre/test/clustertest"
)

// attachAdmin gives a server the whole Admin service, and returns the loop that Overview needs.
var attachAdmin func(*Server, ServerConfig) (survey func(context.Context) error)

// newTestServer returns a server with the whole Admin service.
func newTestServer(cfg ServerConfig) (server *Server, survey func(context.Context) error) {
	server = NewServer(cfg)
	cfg.KeyReplicator, cfg.Recorder = server.replicator, server.recorder
	return server, attachAdmin(server, cfg)
}

// RunTests is the body of TestMain. It also lets the test binary be a node of its own, which a test
// can kill.
func RunTests(m *testing.M, attach func(*Server, ServerConfig) func(context.Context) error) {
	attachAdmin = attach
	if settings := os.Getenv(childEnv); settings != "" {
		os.Exit(runChild(settings))
	}
	clustertest.Main(m)
}
