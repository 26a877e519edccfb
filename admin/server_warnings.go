package admin

import (
	"context"
	"fmt"

	"cadastre/cluster"
	"cadastre/cluster/clusterpb"
	"cadastre/fsm/core"
	"cadastre/registry"
	"cadastre/store"
)

// maxServersAsked is far above the name servers that a zone can have.
const maxServersAsked = 1000

// ServerWarnings tells which of a zone's servers lie under a customer's name on another level.
func (s *Service) ServerWarnings(ctx context.Context, req *clusterpb.ServerWarningsRequest) (*clusterpb.ServerWarningsResponse, error) {
	if len(req.GetServers()) > maxServersAsked {
		return nil, cluster.Refuse(registry.CodeParameterRange, "apex_servers", "", fmt.Sprintf("give at most %d name servers", maxServersAsked))
	}
	var servers []registry.DomainName
	for _, text := range req.GetServers() {
		if server, err := registry.ParseDomainName(text); err == nil { // the policy's own check refuses the others
			servers = append(servers, server)
		}
	}
	out := &clusterpb.ServerWarningsResponse{}
	err := s.ReadNewest(ctx, func(tx *store.ReadTx) error {
		out.Warnings = core.ServerWarnings(tx, registry.DomainName(req.GetTld()), servers)
		return nil
	})
	return out, err
}
