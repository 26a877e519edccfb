package cluster

import (
	"context"
	"slices"

	"cadastre/cluster/clusterpb"
	"cadastre/registry"
)

// Validators are what the nodes know of the secondaries that validate zones.
type Validators struct {
	known []*clusterpb.ZoneSecondary
	// silent are the members that did not answer. Each of them may feed a validator that no other
	// member knows.
	silent []string
}

// AskValidators asks all members for their validators, since each member has secondaries of its
// own.
func (s *Server) AskValidators(ctx context.Context) Validators {
	servers, _ := s.raft.Servers() // none before Raft has started
	var others []string
	for _, server := range servers {
		if server.ID != s.nodeID {
			others = append(others, server.ID)
		}
	}
	own := &clusterpb.StatusResponse{}
	s.tell(own)
	return validatorsOf(others, append(s.peers.Statuses(ctx, others), own))
}

func validatorsOf(asked []string, answers []*clusterpb.StatusResponse) Validators {
	all := Validators{silent: slices.Clone(asked)}
	for _, status := range answers {
		all.known = append(all.known, status.GetValidators()...)
		all.silent = slices.DeleteFunc(all.silent, func(id string) bool { return id == status.GetNodeId() })
	}
	return all
}

// Of returns the name of a validator of the zone, or "".
func (all Validators) Of(zone registry.DomainName) string {
	for _, v := range all.known {
		if v.GetZone() == string(zone) || v.GetZone() == "" {
			return v.GetName()
		}
	}
	return ""
}

// Lagging returns the name of a validator that no node has seen serve the zone at the given serial
// or a later one, or "" if there is none. If a member did not answer, it may have such a validator,
// and Lagging returns words that describe it in place of a name.
func (all Validators) Lagging(zone registry.DomainName, serial uint32) string {
	serves := map[string]bool{}
	for _, v := range all.known {
		if v.GetZone() == string(zone) && v.GetHeldAtMs() != 0 && int32(v.GetHeld()-serial) >= 0 {
			serves[v.GetAddress()] = true
		}
	}
	for _, v := range all.known {
		if (v.GetZone() == string(zone) || v.GetZone() == "") && !serves[v.GetAddress()] {
			return v.GetName()
		}
	}
	if len(all.silent) > 0 {
		return "of node " + all.silent[0] + ", which does not answer and may have one,"
	}
	return ""
}
