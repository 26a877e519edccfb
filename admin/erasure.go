package admin

import (
	"context"

	"cadastre/cluster"
	"cadastre/cluster/clusterpb"
	"cadastre/fsm"
	"cadastre/fsm/privacy"
	"cadastre/query/person"
	"cadastre/registry"
	"cadastre/store"
)

// ErasurePlan says what an erasure would do, or why it would be refused.
func (s *Service) ErasurePlan(ctx context.Context, req *clusterpb.ErasurePlanRequest) (*clusterpb.ErasurePlanResponse, error) {
	if err := requireAllTLDs(ctx); err != nil {
		return nil, err
	}
	out := &clusterpb.ErasurePlanResponse{}
	err := s.ReadNewest(ctx, func(tx *store.ReadTx) error {
		plan, err := person.SuggestErasure(tx, req.GetErase(), req.GetTake())
		if err != nil {
			return err
		}
		v := s.visibleTo(ctx, tx)
		for _, p := range plan.Contacts {
			var who string
			if req.GetWithPeople() {
				if who, err = v.WhoIsErased(&p); err != nil {
					return err
				}
			}
			out.Contacts = append(out.Contacts, &clusterpb.PlannedErasure{
				Id: string(p.ID), Roid: string(p.ROID), Sponsor: string(p.Sponsor), IsDeleted: p.IsDeleted, Stays: p.Stays,
				Extent: string(p.Extent), Summary: p.Summary(), Person: who, Money: v.MoneyOfErased(&p),
			})
		}
		out.Command, out.LastNumber, out.UnrelatedQuotes = plan.Command, tx.CountErasures(), privacy.CountUnrelatedQuotes(fsm.Rules(), tx, plan.Contacts)
		return nil
	})
	return out, err
}

// requireAllTLDs refuses staff whose roles are limited to some TLDs, because contacts do not belong
// to any one TLD.
func requireAllTLDs(ctx context.Context) error {
	if len(cluster.CallerTLDs(ctx)) > 0 {
		return cluster.Refuse(registry.CodeAuthorization, "tld", "", "your roles are for some TLDs only, and contacts belong to all of them")
	}
	return nil
}

// Erasures lists the erasures that staff has ordered, the oldest first.
func (s *Service) Erasures(ctx context.Context, req *clusterpb.ErasuresRequest) (*clusterpb.ErasuresResponse, error) {
	if err := requireAllTLDs(ctx); err != nil {
		return nil, err
	}
	out := &clusterpb.ErasuresResponse{}
	err := s.ReadNewest(ctx, func(tx *store.ReadTx) error {
		out.ClusterId = tx.ClusterID()
		tx.EachErasure(req.GetAfter(), func(r *store.ErasureRecord) bool {
			out.Erasures = append(out.Erasures, &clusterpb.ErasureRecord{
				Number: r.Number, Erasure: privacy.ErasureToProto(&r.Erasure), By: r.By, DoneAtMs: cluster.UnixMilli(r.DoneAt), Left: tx.LeftOf(r.ROID),
			})
			return true
		})
		return nil
	})
	return out, err
}

// Retention returns how long personal data is kept. For a dry run it counts what is older than the
// proposed periods, which reads all contacts.
func (s *Service) Retention(ctx context.Context, req *clusterpb.RetentionRequest) (*clusterpb.RetentionResponse, error) {
	out := &clusterpb.RetentionResponse{}
	err := s.ReadNewest(ctx, func(tx *store.ReadTx) error {
		periods, err := privacy.ChangedRetention(tx.Retention(), req.GetDryRun())
		out.Periods = privacy.RetentionToProto(periods)
		if err != nil || req.GetDryRun() == nil {
			return err
		}
		if err := requireAllTLDs(ctx); err != nil {
			return err
		}
		if !tx.KnowsFormerUses() {
			return cluster.Refuse(registry.CodeConflict, "dry_run", "",
				"counting needs the latest feature level, and the indexing of history that follows cadastre cluster raise-level")
		}
		goesOn := func() bool { return ctx.Err() == nil }
		old := tx.CountOldData(&periods, goesOn)
		out.ContactsWithOldVersions = old.ContactsWithOldVersions
		out.Disclosures = old.Disclosures
		out.Messages = old.Messages
		now := tx.Now()
		tx.EachContactFrom("", "", func(c *registry.Contact) bool {
			if _, isDue := privacy.UnusedUntil(tx, c, periods.UnusedContacts, now); isDue {
				out.UnusedContacts++
			}
			return periods.UnusedContacts.IsSet() && goesOn()
		})
		return ctx.Err()
	})
	return out, err
}
