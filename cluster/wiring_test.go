package cluster_test

import (
	"context"
	"testing"

	"cadastre/admin"
	"cadastre/cluster"
)

// TestMain gives the servers of the tests the whole Admin service, as a node does. It is in the
// external test package because package admin imports this one.
func TestMain(m *testing.M) {
	cluster.RunTests(m, func(server *cluster.Server, cfg cluster.ServerConfig) func(context.Context) error {
		service := admin.New(server, admin.Config{
			NodeID: cfg.NodeID, Raft: cfg.Raft, Store: cfg.Store, Forwarder: cfg.Forwarder, Peers: cfg.Peers,
			KeyReplicator: cfg.KeyReplicator, Recorder: cfg.Recorder, Log: cfg.Log,
		})
		server.SetAdmin(service, service.InvalidateSurvey)
		return func(ctx context.Context) error { return service.RunSurveys(ctx, false) }
	})
}
