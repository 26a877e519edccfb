package admin

import (
	"context"
	"fmt"
	"net/netip"
	"slices"
	"time"

	"cadastre/cluster"
	"cadastre/cluster/clusterpb"
	"cadastre/cluster/health"
	"cadastre/cluster/observe"
	"cadastre/registry"
	"cadastre/store"
	"cadastre/zone/dnssec"
)

// catchUpTimeout is how long a fresh overview waits for the changes that the leader has committed.
const catchUpTimeout = cluster.DialTimeout + cluster.StatusTimeout

// Overview returns the registry's status and its findings, from this node's state and the latest
// replies of the others. It needs no leader.
func (s *Service) Overview(ctx context.Context, req *clusterpb.OverviewRequest) (*clusterpb.OverviewResponse, error) {
	asked := time.Now()
	unread := map[string]error{}
	if req.GetFresh() {
		if err := s.catchUp(ctx); err != nil {
			unread["changes"] = fmt.Errorf("%s cannot catch up with its leader: %w", s.nodeID, err)
		}
		s.surveys.outdate()
	}
	leaderID, _ := s.raft.Leader()
	latest, err := s.surveys.current(ctx, leaderID)
	if err != nil {
		return nil, err
	}
	if req.GetFresh() && latest.at.Before(asked) {
		return nil, cluster.Refuse(registry.CodeUnavailable, "", "", "the node could not ask the others in time")
	}
	if time.Since(latest.at) > 2*surveyStale {
		unread["nodes"] = fmt.Errorf("%s last asked them at %s", s.nodeID, latest.at.UTC().Format(time.RFC3339))
	}
	out := &clusterpb.OverviewResponse{Keys: map[string]*clusterpb.KeyListResponse{}}
	err = s.store.View(func(tx *store.ReadTx) error {
		err := addZones(out, tx, req.GetTld(), &latest.keys)
		if req.GetTld() != "" {
			return err
		}
		if err != nil {
			unread["keys"] = err
		}
		out.Members = latest.members
		out.Hours = s.hoursOf(latest)
		out.Secondaries = health.SecondariesOf(latest.members, latest.at)
		out.Escrow = escrowStatus(tx, tx.TLDs(), &clusterpb.EscrowStatusRequest{})
		reading := health.ReadingOf(out)
		reading.Retired = retiredServers(tx)
		reading.Ends = readEnds(tx, asked)
		reading.Unwatched = observe.Unwatched(tx)
		for _, tld := range tx.TLDs() {
			if tld.IsFollowing() {
				reading.Following = append(reading.Following, string(tld.Name))
			}
		}
		reading.Unread = unread
		if tx.ClockMode() == registry.ClockManual {
			reading.ManualNow = tx.Now()
		}
		reading.Judge(out, time.Now())
		return nil
	})
	return out, err
}

// catchUp waits until this node has applied what the leader has committed. Without a leader it
// returns at once.
func (s *Service) catchUp(ctx context.Context) error {
	if leaderID, _ := s.raft.Leader(); leaderID == "" {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, catchUpTimeout)
	defer cancel()
	return s.forwarder.Linearizable(ctx)
}

// hoursOf returns each node's statistics and events of the last hour from a survey. This node's own
// events are read afresh, so that what it did a moment ago shows at once.
func (s *Service) hoursOf(latest *survey) []*clusterpb.NodeHour {
	hours := slices.Clone(latest.hours)
	for i, hour := range hours {
		if hour.GetNodeId() == s.nodeID {
			own := s.recorder.Hour(time.Now())
			own.NodeId = s.nodeID
			own.Figures = hour.GetFigures()
			own.Heard = hour.GetHeard()
			own.HeardAtMs = hour.GetHeardAtMs()
			hours[i] = own
		}
	}
	return hours
}

// addZones adds the zone named by only, or all zones if only is empty, with their keys. If the keys
// of a zone cannot be read, it continues with the next zone and returns the error at the end.
func addZones(out *clusterpb.OverviewResponse, tx *store.ReadTx, only string, where *keyLocations) (failure error) {
	leftOut := dnssec.LeftOut(tx)
	for _, tld := range tx.TLDs() {
		if only != "" && only != string(tld.Name) {
			continue
		}
		status := zoneStatus(tx, tld, leftOut[tld.Name])
		out.Zones = append(out.Zones, status)
		if tld.Policy.Signing.Denial == registry.DenialNone {
			continue
		}
		input, err := dnssec.ReadRolloverInput(tx, tld)
		if err != nil {
			failure = fmt.Errorf("read the keys of %s: %w", tld.Name, err)
			continue
		}
		out.Keys[status.GetTld()] = keyList(&input, where)
		addKeyProblems(status, &input)
	}
	return failure
}

// retiredServers returns the addresses of the TLDs' apex name servers that are retired and that no
// node serves.
func retiredServers(tx *store.ReadTx) (all []health.RetiredServer) {
	isServed := map[netip.Addr]bool{}
	for _, n := range tx.Nodes() {
		for _, address := range n.DNSAddresses {
			isServed[address] = true
		}
	}
	for _, tld := range tx.TLDs() {
		for _, server := range tld.Policy.ApexServers {
			for _, address := range server.Addresses {
				if _, isRetired := tx.AddressRetiredAt(address); isRetired && !isServed[address] {
					all = append(all, health.RetiredServer{TLD: string(tld.Name), Name: string(server.Name), Address: address})
				}
			}
		}
	}
	return all
}
