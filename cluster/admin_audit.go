package cluster

import (
	"cmp"
	"context"
	"slices"
	"time"

	"cadastre/cluster/clusterpb"
	"cadastre/fsm"
	"cadastre/registry"
	"cadastre/store"
)

const (
	defaultAuditLimit = 100
	maxAuditLimit     = 10000
)

// Audit tells who changed what, the latest changes that fit the request.
func (s *adminService) Audit(ctx context.Context, req *clusterpb.AuditRequest) (*clusterpb.AuditResponse, error) {
	limit := int(req.GetLimit())
	if limit == 0 {
		limit = defaultAuditLimit
	}
	if limit > maxAuditLimit {
		return nil, refuse(registry.CodeParameterRange, "limit", "", "at most 10000 changes are told at once")
	}
	out := &clusterpb.AuditResponse{}
	err := s.readNewest(ctx, func(tx *store.ReadTx) error {
		out.Incomplete = !tx.IsAuditComplete()
		add := func(c *store.Change) bool {
			if err := ctx.Err(); err != nil || !isAsked(req, c) {
				return err == nil
			}
			if len(out.GetChanges()) == limit {
				out.More = true
				return false
			}
			out.Changes = append(out.Changes, auditedChange(c))
			return true
		}
		if req.GetObject() != "" {
			return auditObject(tx, req, add)
		}
		since, until := uint64(0), ^uint64(0)
		if req.GetSinceMs() != 0 {
			since = tx.EntryAfter(time.UnixMilli(req.GetSinceMs()))
		}
		if req.GetUntilMs() != 0 {
			until = tx.EntryAfter(time.UnixMilli(req.GetUntilMs()))
		}
		tx.ChangesBack(until, func(c *store.Change) bool { return c.Index >= since && add(c) })
		return ctx.Err()
	})
	slices.Reverse(out.Changes)
	return out, err
}

func isAsked(req *clusterpb.AuditRequest, c *store.Change) bool {
	return (req.GetActor() == "" || req.GetActor() == c.Actor || req.GetActor() == c.Person) &&
		(req.GetKind() == 0 || req.GetKind() == uint32(c.Kind)) && (!req.GetCluster() || c.Kind == 0)
}

// auditObject tells of all objects that ever had the name.
func auditObject(tx *store.ReadTx, req *clusterpb.AuditRequest, add func(*store.Change) bool) error {
	var changes []store.Change
	for _, o := range historyObjects(tx, req.GetObject()) {
		tx.History(o.roid, func(v *store.Version) bool {
			at := v.At.UnixMilli()
			if (req.GetSinceMs() == 0 || at > req.GetSinceMs()) && (req.GetUntilMs() == 0 || at <= req.GetUntilMs()) {
				changes = append(changes, store.Change{Cause: v.Cause, Index: v.Index, InEntry: v.InEntry, Kind: v.Kind, Key: v.Key, ROID: o.roid, Deleted: v.Deleted})
			}
			return true
		})
	}
	slices.SortStableFunc(changes, func(a, b store.Change) int {
		return cmp.Or(cmp.Compare(b.Index, a.Index), cmp.Compare(b.InEntry, a.InEntry))
	})
	for i := range changes {
		if !add(&changes[i]) {
			break
		}
	}
	return nil
}

func auditedChange(c *store.Change) *clusterpb.AuditedChange {
	return &clusterpb.AuditedChange{
		Index: c.Index, InEntry: c.InEntry, AtMs: unixMilli(c.At), ActorKind: c.ActorKind, Actor: c.Actor, Person: c.Person, Verb: fsm.VerbOf(&c.Cause),
		Reason: c.Reason, Cltrid: c.CLTRID, Kind: uint32(c.Kind), Name: c.Key, Roid: string(c.ROID), Deleted: c.Deleted,
	}
}
