package admin

import (
	"cmp"
	"context"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/sync/errgroup"

	"cadastre/cluster"
	"cadastre/cluster/clusterpb"
	"cadastre/cluster/health"
	"cadastre/registry"
)

const (
	// surveyInterval is how often a node with a console surveys the other nodes without being asked
	// to, so that it has the last figures of a node that fails.
	surveyInterval = 10 * time.Second
	// surveyMaxAge is how long a survey is reused, so that many viewers cost the other nodes no
	// more than one viewer does.
	surveyMaxAge = time.Second
	// surveyWait is how long a page waits for a new survey while it has an older one. Distant and
	// dead nodes take longer to answer.
	surveyWait = 20 * time.Millisecond
	// surveyStale is the age from which a survey is too old to fall back on after surveyWait, so
	// that a page waits for the new survey to finish.
	surveyStale = 2 * surveyInterval
)

// survey holds what all nodes replied, at one time, when asked for their status, their figures of
// the last hour and their keys. A survey is not changed once it is made.
type survey struct {
	at      time.Time
	members *clusterpb.MembersResponse
	hours   []*clusterpb.NodeHour
	keys    keyLocations
}

// surveys holds the latest survey, and lets only one survey be made at a time.
type surveys struct {
	latest atomic.Pointer[survey]
	wanted chan struct{} // of capacity one: wakes RunSurveys

	mu   sync.Mutex
	next chan struct{} // closed when a survey that has not begun yet is done
	// outdatedAt is when this node last changed something that a survey reports.
	outdatedAt time.Time
}

func newSurveys() *surveys {
	return &surveys{wanted: make(chan struct{}, 1), next: make(chan struct{})}
}

func (v *surveys) outdate() {
	v.mu.Lock()
	defer v.mu.Unlock()
	v.outdatedAt = time.Now()
}

// current returns a survey that is as new as it can be without keeping the caller waiting.
func (v *surveys) current(ctx context.Context, leaderID string) (*survey, error) {
	v.mu.Lock()
	last := v.latest.Load()
	next := v.next
	outdatedAt := v.outdatedAt
	v.mu.Unlock()
	// This is time for two surveys, since an earlier one may still be running.
	timeout := 2*cluster.StatusTimeout + 2*cluster.DialTimeout
	if last != nil && last.at.After(outdatedAt) && last.members.GetLeaderId() == leaderID && time.Since(last.at) < surveyStale {
		timeout = surveyWait
		if time.Since(last.at) < surveyMaxAge {
			return last, nil
		}
	}
	select {
	case v.wanted <- struct{}{}:
	default:
	}
	select {
	case <-next:
	case <-ctx.Done():
	case <-time.After(timeout):
	}
	if last = v.latest.Load(); last == nil {
		return nil, cluster.Refuse(registry.CodeUnavailable, "", "", "the nodes have not been asked yet; try again")
	}
	return last, nil
}

// RunSurveys surveys all nodes whenever Overview asks for it, until ctx ends. If regularly is true,
// it also does so every surveyInterval.
func (s *Service) RunSurveys(ctx context.Context, regularly bool) error {
	var due <-chan time.Time
	if regularly {
		due = time.Tick(surveyInterval)
	}
	for v := s.surveys; ; {
		select {
		case <-ctx.Done():
			return nil
		case <-due:
		case <-v.wanted:
		}
		v.mu.Lock()
		done := v.next
		v.next = make(chan struct{})
		v.mu.Unlock()
		if result, err := s.survey(ctx, v.latest.Load()); err == nil {
			v.latest.Store(result)
		} else if ctx.Err() == nil {
			s.log.Warn("the nodes could not be asked how they are", "error", err)
		}
		close(done)
	}
}

func (s *Service) survey(ctx context.Context, before *survey) (result *survey, err error) {
	defer s.PanicGuard().Catch(&err, "work", "survey")
	ctx, cancel := context.WithTimeout(ctx, s.TimeoutForAll(cluster.StatusTimeout))
	defer cancel()
	known, err := s.KnownMembers("")
	if err != nil {
		return nil, err
	}
	result = &survey{at: time.Now()}
	reported := make([]*clusterpb.NodeHour, len(known))
	var group errgroup.Group
	group.SetLimit(cluster.MaxStatusCalls)
	group.Go(func() (err error) {
		result.members, err = s.Members(ctx, &clusterpb.MembersRequest{})
		return err
	})
	group.Go(func() (err error) {
		result.keys, err = s.lookForKeys(ctx)
		return err
	})
	for i, m := range known {
		group.Go(func() error {
			reported[i] = s.askHour(ctx, m.GetId())
			return nil
		})
	}
	if err := group.Wait(); err != nil {
		return nil, err
	}
	for _, m := range result.members.GetMembers() {
		result.hours = append(result.hours, s.hourAfter(before, m, findNodeHour(reported, m.GetId()), result.at))
	}
	return result, nil
}

// askHour asks a node for its statistics and events of the last hour. It returns nil if the node
// does not answer, or runs a program that keeps no figures.
func (s *Service) askHour(ctx context.Context, nodeID string) *clusterpb.NodeHour {
	var hour *clusterpb.NodeHour
	if nodeID == s.nodeID {
		hour = s.recorder.Hour(time.Now())
	} else if client, err := s.peers.Client(ctx, nodeID); err != nil {
		return nil
	} else if hour, err = client.LastHour(ctx, &clusterpb.LastHourRequest{}); err != nil {
		return nil
	}
	hour = health.Bounded(hour)
	hour.NodeId = nodeID
	return hour
}

func findNodeHour(hours []*clusterpb.NodeHour, nodeID string) *clusterpb.NodeHour {
	for _, hour := range hours {
		if hour.GetNodeId() == nodeID {
			return hour
		}
	}
	return nil
}

// hourAfter returns a member's latest statistics: the ones it has just reported, or else the ones
// in the survey before. It records an event if the member has fallen silent or has come back since
// that survey.
func (s *Service) hourAfter(before *survey, m *clusterpb.Member, reported *clusterpb.NodeHour, now time.Time) *clusterpb.NodeHour {
	var last *clusterpb.NodeHour
	if before != nil {
		last = findNodeHour(before.hours, m.GetId())
	}
	if lastContact := last.GetHeardAtMs(); lastContact != 0 && (lastContact == before.at.UnixMilli()) != m.GetReachable() {
		kind := clusterpb.Event_SILENT
		if m.GetReachable() {
			kind = clusterpb.Event_BACK
		}
		s.recorder.Record(&clusterpb.Event{AtMs: now.UnixMilli(), Kind: kind, About: m.GetId()})
	}
	reported = cmp.Or(reported, last)
	hour := &clusterpb.NodeHour{
		NodeId: m.GetId(), Figures: reported.GetFigures(), Events: reported.GetEvents(), Heard: last.GetHeard(), HeardAtMs: last.GetHeardAtMs(),
	}
	if m.GetReachable() {
		hour.Heard, hour.HeardAtMs = m, now.UnixMilli()
	}
	return hour
}
