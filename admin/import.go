package admin

import (
	"context"
	"time"

	"cadastre/cluster"
	"cadastre/cluster/clusterpb"
	"cadastre/fsm"
	"cadastre/fsm/fsmpb"
	"cadastre/query/followed"
	"cadastre/registry"
	"cadastre/store"
)

// checkImports returns the outcome that importing the objects would have. It writes nothing to the
// Raft log.
func (s *Service) checkImports(ctx context.Context, req *clusterpb.ZoneImportRequest) (*clusterpb.ZoneImportResponse, error) {
	for _, c := range req.GetCommands() {
		if c.GetObjectImport() == nil {
			return nil, cluster.Refuse(registry.CodeParameterPolicy, "check", "", "only imports of objects can be checked")
		}
		if err := fsm.Lookup(&fsmpb.Command{Reason: req.GetReason(), Body: c.GetBody()}).Validate(); err != nil {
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
		check := fsm.Rules().CheckImport
		if req.GetReadBack() {
			check = fsm.Rules().ReadBackImport
		}
		for _, c := range req.GetCommands() {
			out.Results = append(out.Results, check(tx, c.GetObjectImport()))
		}
		return nil
	})
	return out, err
}

// ListFollowed returns a page of the contents of a following TLD, which is a TLD that copies
// another registry until it goes live.
func (s *Service) ListFollowed(ctx context.Context, req *clusterpb.ListFollowedRequest) (out *clusterpb.ListFollowedResponse, err error) {
	err = s.ReadNewest(ctx, func(tx *store.ReadTx) error {
		page, err := followed.Read(tx, &followed.Request{
			TLD: registry.DomainName(req.GetTld()), List: followed.List(req.GetList()), After: req.GetAfter(),
			AsOf: time.UnixMilli(req.GetAsOfMs()), ROID: registry.ROID(req.GetRoid()), ForZoneFile: req.GetForZoneFile(),
		})
		if err == nil {
			out = &clusterpb.ListFollowedResponse{Items: page.Items, Next: page.Next, Names: page.Names}
		}
		return err
	})
	return out, err
}

func followingMessage(f *registry.Following) *clusterpb.Following {
	if f == nil {
		return nil
	}
	return &clusterpb.Following{
		SinceMs: cluster.UnixMilli(f.Since), Run: f.Run, RunAsOfMs: cluster.UnixMilli(f.RunAsOf), AsOfMs: cluster.UnixMilli(f.AsOf),
		Deposit: f.Deposit, Resend: f.Resend, Misfits: f.Misfits, Transient: f.Transient,
	}
}
