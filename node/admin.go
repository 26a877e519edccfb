package node

import "cadastre/cluster"

// newAdminService returns the operators' API, from the same parts as n.server.
func (n *node) newAdminService() *cluster.RegistryService {
	return cluster.NewRegistryService(n.server, cluster.RegistryConfig{
		NodeID:      n.cfg.NodeID,
		Raft:        n.raft,
		Store:       n.store,
		Forwarder:   n.forwarder,
		Peers:       n.peers,
		Custodian:   n.custodian,
		Recorder:    &n.recorder,
		Secondaries: n.secondaries,
		Escrow:      n.escrowConfig(),
		Reports:     n.reportConfig(),
		Log:         n.logger.With("service", "grpc"),
	})
}
