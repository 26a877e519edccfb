package cluster

import (
	"context"

	"cadastre/cluster/clusterpb"
	"cadastre/registry"
)

// Validators are what the nodes know of the secondaries that validate zones.
type Validators []*clusterpb.ZoneSecondary

// AskValidators asks all members, since each has secondaries of its own. One that does not answer is left out.
func (s *Server) AskValidators(ctx context.Context) (all Validators) {
	servers, _ := s.raft.Servers() // none before Raft has started
	var others []string
	for _, server := range servers {
		if server.ID != s.nodeID {
			others = append(others, server.ID)
		}
	}
	own := &clusterpb.StatusResponse{}
	s.tell(own)
	for _, status := range append(s.peers.Statuses(ctx, others), own) {
		all = append(all, status.GetValidators()...)
	}
	return all
}

// Lagging returns the name of one that no node has seen serve the zone at the serial or a later one, or "".
func (all Validators) Lagging(zone registry.DomainName, serial uint32) string {
	serves := map[string]bool{}
	for _, v := range all {
		if v.GetZone() == string(zone) && v.GetHeldAtMs() != 0 && int32(v.GetHeld()-serial) >= 0 {
			serves[v.GetAddress()] = true
		}
	}
	for _, v := range all {
		if (v.GetZone() == string(zone) || v.GetZone() == "") && !serves[v.GetAddress()] {
			return v.GetName()
		}
	}
	return ""
}
