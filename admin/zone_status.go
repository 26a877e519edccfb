package admin

import (
	"context"
	"time"

	"cadastre/cluster"
	"cadastre/cluster/clusterpb"
	"cadastre/fsm/core"
	"cadastre/fsm/zone"
	"cadastre/registry"
	"cadastre/registry/policy"
	"cadastre/store"
	"cadastre/zone/dnssec"
)

// ZoneStatus tells how far zones are published.
func (s *Service) ZoneStatus(ctx context.Context, req *clusterpb.ZoneStatusRequest) (*clusterpb.ZoneStatusResponse, error) {
	out := &clusterpb.ZoneStatusResponse{}
	signed := make(map[int]dnssec.RolloverInput) // by place in the answer
	err := s.ReadNewest(ctx, func(tx *store.ReadTx) error {
		leftOut := dnssec.LeftOut(tx)
		for _, tld := range tx.TLDs() {
			if req.GetTld() != "" && req.GetTld() != string(tld.Name) {
				continue
			}
			if tld.Policy.Signing.Denial != registry.DenialNone {
				input, err := dnssec.ReadRolloverInput(tx, tld)
				if err != nil {
					return err
				}
				signed[len(out.GetZones())] = input
			}
			out.Zones = append(out.Zones, zoneStatus(tx, tld, leftOut[tld.Name]))
		}
		if req.GetTld() != "" && len(out.GetZones()) == 0 {
			return cluster.Refuse(registry.CodeObjectDoesNotExist, "tld", req.GetTld(), "there is no such TLD here")
		}
		return nil
	})
	if err != nil || len(signed) == 0 {
		return out, err
	}
	where, err := s.lookForKeys(ctx)
	if err != nil {
		return nil, err
	}
	for i, input := range signed {
		where.tell(&input)
		addKeyProblems(out.GetZones()[i], &input)
	}
	return out, nil
}

func addKeyProblems(status *clusterpb.ZoneStatus, input *dnssec.RolloverInput) {
	for _, p := range dnssec.Problems(input) {
		status.KeyTroubles = append(status.KeyTroubles, p.String())
		status.KeyProblems = append(status.KeyProblems, &clusterpb.KeyProblem{Id: p.ID, Text: p.Text, Step: p.Step, CanWait: p.CanWait})
	}
}

func zoneStatus(tx *store.ReadTx, tld *registry.TLD, leftOut []string) *clusterpb.ZoneStatus {
	state, guard := tx.ZoneState(tld.Name), tx.ZoneGuard(tld.Name)
	missing, most := core.MissingNames(tx, tld)
	if tx.FeatureLevel() < registry.LevelWithheldRemovals {
		missing, most = zone.RemovalsAtLevel7(tx, tld)
	}
	out := &clusterpb.ZoneStatus{
		Tld: string(tld.Name), Serial: state.Serial, Publications: state.Publications, SignedAs: state.SignedAs,
		Delegations: guard.Delegations, Counted: guard.IsCounted, Limit: guard.Limit, Removed: missing, MaxRemoved: most,
		HeldAtMs: milliseconds(guard.HeldAt), DsGoneAtMs: milliseconds(guard.DSGoneAt), LiveSinceMs: milliseconds(guard.Walk.LiveSince),
		FirstExpiryMs: milliseconds(tx.FirstExpiry(tld.Name)), Waiting: tx.CountDirty(tld.Name) + tx.CountZoneMoves(tld.Name, store.MoveWithheld), LeftOut: leftOut,
	}
	if loss := policy.LargeLoss(guard.Departures, guard.Delegations, tx.Now()); loss.Lost > 0 {
		out.Loss = &clusterpb.ZoneLoss{Lost: loss.Lost, Before: loss.Before}
		for _, d := range loss.Causes {
			out.Loss.Causes = append(out.Loss.Causes, &clusterpb.ZoneLoss_Cause{Cause: uint32(d.Cause), Names: d.Names, Example: string(d.Example)})
		}
	}
	out.HasWaiting = out.GetWaiting() > 0
	if tx.Now().Before(guard.ReleasedUntil) {
		out.ReleasedUntilMs = milliseconds(guard.ReleasedUntil)
	}
	return out
}

func milliseconds(t time.Time) int64 {
	if t.IsZero() {
		return 0
	}
	return t.UnixMilli()
}
