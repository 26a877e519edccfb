package admin

import (
	"context"
	"slices"
	"time"

	"cadastre/cluster"
	"cadastre/cluster/clusterpb"
	"cadastre/fsm/core"
	"cadastre/query/history"
	"cadastre/registry"
	"cadastre/store"
)

const (
	defaultAuditLimit = 100
	maxAuditLimit     = 10000
)

// Audit returns the latest changes that match the request, with their authors.
func (s *Service) Audit(ctx context.Context, req *clusterpb.AuditRequest) (*clusterpb.AuditResponse, error) {
	limit := int(req.GetLimit())
	if limit == 0 {
		limit = defaultAuditLimit
	}
	if limit > maxAuditLimit {
		return nil, cluster.Refuse(registry.CodeParameterRange, "limit", "", "at most 10000 changes can be listed at once")
	}
	out := &clusterpb.AuditResponse{}
	err := s.ReadNewest(ctx, func(tx *store.ReadTx) error {
		v := s.visibleTo(ctx, tx)
		out.Incomplete = !tx.IsAuditComplete()
		_, err := auditQuery(req).Each(ctx, tx, nil, func(c *store.Change, _ history.Place) bool {
			out.More = len(out.GetChanges()) == limit
			if !out.GetMore() {
				out.Changes = append(out.Changes, auditedChange(c, v.Read(v.ReasonOfChange(c))))
			}
			return !out.GetMore()
		})
		return err
	})
	slices.Reverse(out.Changes)
	return out, err
}

func auditQuery(req *clusterpb.AuditRequest) *history.Query {
	q := &history.Query{Actor: req.GetActor(), Object: req.GetObject(), Kind: registry.ObjectKind(min(req.GetKind(), 255)), OfCluster: req.GetCluster()}
	if req.GetSinceMs() != 0 {
		q.Since = time.UnixMilli(req.GetSinceMs())
	}
	if req.GetUntilMs() != 0 {
		q.Until = time.UnixMilli(req.GetUntilMs())
	}
	return q
}

func auditedChange(c *store.Change, reason string) *clusterpb.AuditedChange {
	return &clusterpb.AuditedChange{
		Index: c.Index, InEntry: c.InEntry, AtMs: cluster.UnixMilli(c.At), ActorKind: c.ActorKind, Actor: c.Actor, Person: c.Person, Verb: core.CauseVerb(&c.Cause),
		Reason: reason, Cltrid: c.CLTRID, Kind: uint32(c.Kind), Name: c.Key, Roid: string(c.ROID), Deleted: c.Deleted, Proposal: c.Proposal, Node: c.Node,
	}
}
