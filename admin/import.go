package admin

import (
	"context"

	"cadastre/cluster"
	"cadastre/cluster/clusterpb"
	"cadastre/fsm"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
)

// checkImports returns the outcome that importing the objects would have. Nothing of them gets into
// the log.
func (s *Service) checkImports(ctx context.Context, req *clusterpb.ZoneImportRequest) (*clusterpb.ZoneImportResponse, error) {
	for _, c := range req.GetCommands() {
		if c.GetObjectImport() == nil {
			return nil, cluster.Refuse(registry.CodeParameterPolicy, "check", "", "a zone file import has no dry run")
		}
		if err := fsm.Validate(&fsmpb.Command{Reason: req.GetReason(), Body: c.GetBody()}); err != nil {
			return nil, err
		}
	}
	out := &clusterpb.ZoneImportResponse{}
	err := s.ReadNewest(ctx, func(tx *store.ReadTx) error {
		if tx.FeatureLevel() < registry.LevelObjectImport {
			return cluster.Refuse(registry.CodeFeatureLevel, "command", "object_import", "this needs feature level 5: see cadastre cluster raise-level")
		}
		if person, found := tx.StaffPerson(cluster.CallerActor(ctx).GetId()); found && len(person.TLDs) > 0 {
			return cluster.Refuse(registry.CodeAuthorization, "tld", "", "your roles are for some TLDs only, and contacts, hosts and registrars belong to all")
		}
		for _, c := range req.GetCommands() {
			out.Results = append(out.Results, fsm.CheckImport(tx, c.GetObjectImport()))
		}
		return nil
	})
	return out, err
}
