package admin

import (
	"context"

	"cadastre/cluster"
	"cadastre/cluster/clusterpb"
	"cadastre/fsm/core"
	"cadastre/query/namestate"
	"cadastre/query/visible"
	"cadastre/registry"
	"cadastre/store"
)

// caseNamesPage is the number of a case's names in one response.
const caseNamesPage = 1000

// ListCases lists the cases that the request asks for, by id.
func (s *Service) ListCases(ctx context.Context, req *clusterpb.ListCasesRequest) (*clusterpb.ListCasesResponse, error) {
	out := &clusterpb.ListCasesResponse{}
	err := s.readVisible(ctx, func(v *visible.View) error {
		if req.GetId() != "" {
			if c, found := v.Case(req.GetId()); found && c.ID > req.GetAfter() && (!req.GetOpenOnly() || c.ClosedAt.IsZero()) {
				out.Cases = append(out.Cases, caseMessage(v, c))
			}
			return nil
		}
		for c := range v.Cases(visible.CaseFilter{After: req.GetAfter(), OnlyOpen: req.GetOpenOnly()}) {
			out.Cases = append(out.Cases, caseMessage(v, c))
			if len(out.GetCases()) == int(req.GetLimit()) {
				break
			}
		}
		return ctx.Err()
	})
	return out, err
}

func caseMessage(v *visible.View, c *visible.Case) *clusterpb.CaseFile {
	message := &clusterpb.CaseFile{
		Id: c.ID, Type: c.Type, Secret: c.IsSecret, Reason: v.Read(c.Reason),
		OpenedBy: c.OpenedBy, OpenedAtMs: cluster.UnixMilli(c.OpenedAt), ReviewAtMs: cluster.UnixMilli(c.ReviewAt),
		ClosedAtMs: cluster.UnixMilli(c.ClosedAt), Locks: c.Locks, Holds: c.Holds, Renews: c.Renews, Names: c.Names,
	}
	if c.Redirect != nil {
		message.Redirect = names(c.Redirect.NameServers)
	}
	return message
}

// CaseNames returns a page of the names of a case, each with its current state.
func (s *Service) CaseNames(ctx context.Context, req *clusterpb.CaseNamesRequest) (*clusterpb.CaseNamesResponse, error) {
	out := &clusterpb.CaseNamesResponse{}
	err := s.ReadNewest(ctx, func(tx *store.ReadTx) error {
		v := s.visibleTo(ctx, tx)
		c, found := v.Case(req.GetId())
		if !found {
			return cluster.Refuse(registry.CodeObjectDoesNotExist, "id", req.GetId(), "there is no such case; see: cadastre case list")
		}
		names := v.CaseNames(c, registry.DomainName(req.GetAfter()), caseNamesPage)
		for _, name := range names {
			message := &clusterpb.CaseName{Name: string(name), SkipsRenewal: true}
			if d, found := tx.Domain(name); found {
				message.Sponsor, message.Delegated = string(d.Sponsor), d.IsDelegated() || store.IsDelegation(tx.Withheld(d.TLD, name))
				message.RemainingHosts = namestate.RemainingHosts(tx, d)
				message.SkipsRenewal = !core.IsRenewableByCase(d, tx.FeatureLevel(), tx.Now())
				for _, status := range d.Shown().Statuses {
					message.Statuses = append(message.Statuses, string(status))
				}
			}
			out.Names = append(out.Names, message)
		}
		out.More = len(names) == caseNamesPage
		return nil
	})
	return out, err
}
