package node

import (
	"path/filepath"

	"cadastre/admin"
)

func (c *Config) ledgerSumsFile() string { return filepath.Join(c.DataDir, "ledger-sums") }

// newAdminService returns the operators' API, from the same parts as n.server.
func (n *node) newAdminService() *admin.Service {
	return admin.New(n.server, admin.Config{
		NodeID:        n.cfg.NodeID,
		Raft:          n.raft,
		Store:         n.store,
		Forwarder:     n.forwarder,
		Peers:         n.peers,
		Probers:       n.probers,
		KeyReplicator: n.replicator,
		Recorder:      &n.recorder,
		Secondaries:   n.secondaries,
		Escrow:        n.escrowConfig(),
		Ledger:        &n.ledger,
		Reports:       n.reportConfig(),
		TestMail:      n.mailTester(),
		Exchange:      n.houseOrder,
		WebhookKey:    n.webhooks.Key,
		Log:           n.logger.With("service", "grpc"),
	})
}
