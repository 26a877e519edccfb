package admin

import (
	"context"
	"slices"
	"time"

	"cadastre/cluster/clusterpb"
	"cadastre/registry"
	"cadastre/store"
	"cadastre/zone/dnssec"
)

// Overview returns the registry's status, from this node's state and the latest replies of the
// others. It needs no leader.
func (s *Service) Overview(ctx context.Context, req *clusterpb.OverviewRequest) (*clusterpb.OverviewResponse, error) {
	leaderID, _ := s.raft.Leader()
	latest, err := s.surveys.current(ctx, leaderID)
	if err != nil {
		return nil, err
	}
	out := &clusterpb.OverviewResponse{Keys: map[string]*clusterpb.KeyListResponse{}}
	if req.GetTld() == "" {
		out.Members, out.Hours = latest.members, slices.Clone(latest.hours)
		for i, hour := range out.GetHours() {
			if hour.GetNodeId() == s.nodeID { // what was done a moment ago shows at once
				own := s.recorder.Hour(time.Now())
				own.NodeId, own.Figures, own.Heard, own.HeardAtMs = s.nodeID, hour.GetFigures(), hour.GetHeard(), hour.GetHeardAtMs()
				out.Hours[i] = own
			}
		}
		if s.secondaries != nil {
			out.Secondaries = s.secondaries()
		}
	}
	err = s.store.View(func(tx *store.ReadTx) error {
		leftOut := dnssec.LeftOut(tx)
		for _, tld := range tx.TLDs() {
			if req.GetTld() != "" && req.GetTld() != string(tld.Name) {
				continue
			}
			status := zoneStatus(tx, tld, leftOut[tld.Name])
			out.Zones = append(out.Zones, status)
			if tld.Policy.Signing.Denial == registry.DenialNone {
				continue
			}
			input, err := dnssec.ReadRolloverInput(tx, tld)
			if err != nil {
				return err
			}
			out.Keys[status.GetTld()] = keyList(&input, &latest.keys)
			addKeyProblems(status, &input)
		}
		return nil
	})
	return out, err
}
