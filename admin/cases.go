package admin

import (
	"context"

	"cadastre/cluster"
	"cadastre/cluster/clusterpb"
	"cadastre/fsm"
	"cadastre/registry"
	"cadastre/store"
)

// caseNamesPage is the number of a case's names in one response.
const caseNamesPage = 1000

// ListCases lists the cases that the request asks for, by id.
func (s *Service) ListCases(ctx context.Context, req *clusterpb.ListCasesRequest) (*clusterpb.ListCasesResponse, error) {
	out := &clusterpb.ListCasesResponse{}
	err := s.ReadNewest(ctx, func(tx *store.ReadTx) error {
		texts := s.texts(ctx, tx)
		tx.EachCaseFileFrom(max(req.GetId(), req.GetAfter()), func(c *store.CaseFile) bool {
			if req.GetId() != "" && c.ID != req.GetId() {
				return false
			}
			if c.ID == req.GetAfter() || req.GetOpenOnly() && !c.ClosedAt.IsZero() || !fsm.SeesCase(tx, cluster.Caller(ctx).Name, cluster.CallerTLDs(ctx), c) {
				return true
			}
			message := &clusterpb.CaseFile{
				Id: c.ID, Type: c.Type, Secret: c.IsSecret, Reason: texts.Show(tx, registry.KindCase, c.ID, c.Reason),
				OpenedBy: c.OpenedBy, OpenedAtMs: cluster.UnixMilli(c.OpenedAt), ReviewAtMs: cluster.UnixMilli(c.ReviewAt),
				ClosedAtMs: cluster.UnixMilli(c.ClosedAt), Locks: c.Locks, Holds: c.Holds, Renews: c.Renews, Names: c.Names,
			}
			if c.Redirect != nil {
				for _, name := range c.Redirect.NameServers {
					message.Redirect = append(message.Redirect, string(name))
				}
			}
			out.Cases = append(out.Cases, message)
			return len(out.GetCases()) != int(req.GetLimit())
		})
		return nil
	})
	return out, err
}

// CaseNames returns a page of the names of a case, with how they stand.
func (s *Service) CaseNames(ctx context.Context, req *clusterpb.CaseNamesRequest) (*clusterpb.CaseNamesResponse, error) {
	out := &clusterpb.CaseNamesResponse{}
	err := s.ReadNewest(ctx, func(tx *store.ReadTx) error {
		if file, found := tx.CaseFile(req.GetId()); !found || !fsm.SeesCase(tx, cluster.Caller(ctx).Name, cluster.CallerTLDs(ctx), file) {
			return cluster.Refuse(registry.CodeObjectDoesNotExist, "id", req.GetId(), "there is no such case; see: cadastre case list")
		}
		names := tx.CaseNamesAfter(req.GetId(), registry.DomainName(req.GetAfter()), caseNamesPage)
		for _, n := range names {
			message := &clusterpb.CaseName{Name: string(n.Name)}
			if d, found := tx.Domain(n.Name); found {
				message.Sponsor, message.Delegated = string(d.Sponsor), d.IsDelegated()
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
