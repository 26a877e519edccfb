package cluster

import (
	"context"
	"time"

	"cadastre/cluster/clusterpb"
)

// clockTimeout is the time that a node has to report its clock, in addition to the time for the
// link. It is short, because a new leader serves nothing while it waits.
const clockTimeout = time.Second

// Clock asks node nodeID for the time of its machine's clock.
func (p *Peers) Clock(ctx context.Context, nodeID string) (time.Time, error) {
	ctx, cancel := p.withTimeout(ctx, clockTimeout, nodeID)
	defer cancel()
	status, err := p.Status(ctx, nodeID)
	if err != nil {
		return time.Time{}, err
	}
	return time.UnixMilli(status.GetClockMs()), nil
}

// ClockConfirm makes registry time follow this node's clock. It works only on the leader.
func (s *AdminService) ClockConfirm(ctx context.Context, _ *clusterpb.ClockConfirmRequest) (*clusterpb.ClockConfirmResponse, error) {
	moved, err := s.raft.ConfirmClock()
	if err != nil {
		return nil, err
	}
	s.log.Warn("registry time follows this node's clock", "operator", Caller(ctx).Name, "moved_seconds", moved.Seconds())
	return &clusterpb.ClockConfirmResponse{MovedMs: moved.Milliseconds()}, nil
}
