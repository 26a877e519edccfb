package cluster

import (
	"cmp"
	"context"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"cadastre/cluster/clusterpb"
	"cadastre/cluster/health"
	"cadastre/internal/pause"
	"cadastre/raftnode"
	"cadastre/registry"
)

const (
	// DefaultMoveAfter is how long another voter must be better placed before the leader hands over
	// to it: longer than a restart or a route's flap.
	DefaultMoveAfter = time.Minute
	// placementInterval is how often the voters ask each other where they are.
	placementInterval = 2 * time.Second
	// minPlacementLooks is the least number of times that the leader compares the voters within
	// MoveAfter. It shortens the interval if MoveAfter is set to a short time.
	minPlacementLooks = 4
	// chosenFor is how long a node stays leader after an operator has chosen it. That leaves time
	// for some maintenance.
	chosenFor = time.Hour
)

// PlacementSettings are what an operator says about a node's place.
type PlacementSettings struct {
	Site string
	// Priority ranks voters with equal contact for leading, the highest first; distance decides among equals.
	Priority uint32
	// MoveAfter is DefaultMoveAfter if it is 0.
	MoveAfter time.Duration
	// Stay keeps this node from handing over to a better placed voter. It still hands over if it lacks
	// contact with a majority, or keys.
	Stay bool
}

// placement is what the server keeps for RunPlacement.
type placement struct {
	// contacts is the report of the latest round, or nil while this node makes none.
	contacts atomic.Pointer[contactReport]
	callers  callers

	mu       sync.Mutex
	settings PlacementSettings
	chosenAt time.Time // when an operator named this node as leader; zero if none did
}

// SetPlacement replaces the settings. It may be called at any time.
func (s *Server) SetPlacement(settings PlacementSettings) {
	s.placement.mu.Lock()
	defer s.placement.mu.Unlock()
	s.placement.settings = settings
}

// get returns the settings that hold now.
func (p *placement) get() PlacementSettings {
	p.mu.Lock()
	defer p.mu.Unlock()
	settings := p.settings
	settings.MoveAfter = cmp.Or(settings.MoveAfter, DefaultMoveAfter)
	settings.Stay = settings.Stay || (!p.chosenAt.IsZero() && time.Since(p.chosenAt) < chosenFor)
	return settings
}

func (p *placement) setChosen(at time.Time) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.chosenAt = at
}

// location is what this node tells others about its place.
func (s *Server) location() *clusterpb.Location {
	settings := s.placement.get()
	l := &clusterpb.Location{Site: settings.Site, LeaderPriority: settings.Priority, RoundTripMicroseconds: map[string]uint64{}}
	for id, took := range s.raft.RoundTrips() {
		l.RoundTripMicroseconds[id] = uint64(max(1, took.Microseconds()))
	}
	return l
}

// RunPlacement keeps the leadership on the best placed voter, until ctx ends. The leader ranks the
// voters and hands over to a better one. The other voters adopt the leader's ranking for the next
// election. Because each voter asks all others, it also has a connection to whichever leads next.
func (s *Server) RunPlacement(ctx context.Context) error {
	defer s.placement.contacts.Store(nil)
	var (
		watch   contactWatch
		timer   moveTimer
		retreat retreatTimer
		ledTerm uint64 // the term that this node led in the previous round, or 0
	)
	for pause.For(ctx, min(placementInterval, s.placement.get().MoveAfter/minPlacementLooks)) == nil {
		servers, err := s.raft.Servers()
		voters := voterIDs(servers)
		if err != nil || !slices.Contains(voters, s.nodeID) {
			s.placement.contacts.Store(nil)
			continue
		}
		report := s.findContacts(ctx, &watch, voters)
		hasMajority := isMajority(len(report.contacts.GetInContact()), len(voters))
		if hasMajority {
			retreat = retreatTimer{}
		}
		if !s.raft.IsLeader() {
			if ledTerm != 0 {
				s.placement.setChosen(time.Time{})
			}
			ledTerm = 0
			leaderID, _ := s.raft.Leader()
			retreat.follow(leaderID, s.nodeID)
			if succession := report.told[leaderID].GetSuccession(); len(succession) > 0 {
				s.raft.SetSuccession(succession)
			}
			continue
		}
		if term := s.raft.Term(); term != ledTerm {
			ledTerm = term
			timer.beginTerm(time.Now())
		}
		ranked := s.contenders(ctx, report)
		rank(ranked)
		s.raft.SetSuccession(contenderIDs(ranked))
		if !hasMajority {
			if successor, isDue := retreat.look(time.Now(), s.nodeID, ranked); isDue {
				s.retreat(ctx, successor, report)
				continue
			}
		}
		s.placeLeader(ctx, &timer, ranked)
	}
	return nil
}

// findContacts asks all voters once, and keeps the report for this node's status.
func (s *Server) findContacts(ctx context.Context, watch *contactWatch, voters []string) *contactReport {
	began := time.Now()
	answers := s.askVoters(ctx, voters)
	report := watch.report(s.nodeID, callRound{
		began: began, ended: time.Now(), answers: answers, raftUnreached: s.raft.Unanswered(), calledAt: s.placement.callers.latest(),
	})
	s.placement.contacts.Store(report)
	return report
}

// askVoters returns the status of each voter that answers, this node included.
func (s *Server) askVoters(ctx context.Context, ids []string) map[string]*clusterpb.StatusResponse {
	answers := askEach(ids, func(id string) *clusterpb.StatusResponse {
		if id == s.nodeID {
			return &clusterpb.StatusResponse{Location: s.location()}
		}
		ctx, cancel := s.peers.withTimeout(ctx, StatusTimeout, id)
		defer cancel()
		// A voter that does not answer gets a nil status, and so is not fit to lead.
		status, _ := s.peers.Status(ctx, id)
		return status
	})
	told := make(map[string]*clusterpb.StatusResponse, len(ids))
	for i, id := range ids {
		told[id] = answers[i]
	}
	return told
}

// contenders describes how well each voter is suited to lead. It returns them in their present
// order of succession.
func (s *Server) contenders(ctx context.Context, report *contactReport) (voters []contender) {
	leader, err := s.raft.Status()
	if err != nil {
		return nil // it has just stopped
	}
	told := report.told
	keepsUp := func(id string) bool { return id == s.nodeID || raftProblem(&leader, raftnode.Server{ID: id}) == nil }
	order := s.raft.Succession()
	locations := health.Locations{}
	var answering []string
	for _, id := range order {
		if told[id] != nil && keepsUp(id) {
			answering = append(answering, id)
			locations[id] = told[id].GetLocation()
		}
	}
	held := s.keysInUseAt(ctx, answering)
	for _, id := range order {
		// A voter is not fit if it is short of disk space, because it would hand leadership back.
		isHealthy := slices.Contains(answering, id) && len(told[id].GetUnready()) == 0 && diskOfStatus(told[id]) == diskAmple
		voters = append(voters, contender{
			id: id, isFit: isHealthy || id == s.nodeID, keepsUp: keepsUp(id), keys: held[id], isDiskLow: told[id].GetDiskLow(),
			contacts: report.countContacts(id, s.nodeID), tellsContacts: told[id].GetContacts() != nil,
			priority: locations[id].GetLeaderPriority(), toMajority: locations.ToMajority(id, answering, len(order)),
		})
	}
	judgeKeys(voters, held[s.nodeID])
	return voters
}

func contenderIDs(voters []contender) []string {
	ids := make([]string, len(voters))
	for i, c := range voters {
		ids[i] = c.id
	}
	return ids
}

// keysInUseAt returns which of the keys in use each voter has. One that does not answer has none.
func (s *Server) keysInUseAt(ctx context.Context, voters []string) map[string][]string {
	now, err := s.replicator.ReadKeyState()
	if err != nil {
		return nil // the state is being replaced
	}
	now.keys = slices.DeleteFunc(now.keys, func(k registry.ZoneKey) bool { return k.State == registry.KeyStandby || k.State == registry.KeyRemoved })
	if len(now.keys) == 0 {
		return nil
	}
	holders, _ := s.replicator.AskHolders(ctx, &now, voters)
	held := map[string][]string{}
	for _, k := range now.keys {
		for _, id := range holders[k.ID] {
			held[id] = append(held[id], k.ID)
		}
	}
	return held
}

// placeLeader hands over to a better placed voter if the time has come. The voters are ranked.
func (s *Server) placeLeader(ctx context.Context, timer *moveTimer, voters []contender) {
	settings := s.placement.get()
	target := timer.look(time.Now(), s.nodeID, voters, settings.MoveAfter)
	if target == "" {
		return
	}
	order := contenderIDs(voters)
	from, to := voters[slices.Index(order, s.nodeID)], voters[slices.Index(order, target)]
	if settings.Stay && from.hasKeys {
		return
	}
	s.log.Info("handing leadership to a better placed voter", "to", target, "lacks_keys", !from.hasKeys, "contacts", to.contacts, "own_contacts", from.contacts,
		"priority", to.priority, "own_priority", from.priority,
		"majority_ms", to.toMajority.Milliseconds(), "own_majority_ms", from.toMajority.Milliseconds())
	if err := s.raft.TransferLeadership(ctx, target); err != nil && ctx.Err() == nil {
		s.log.Warn("leadership was not handed over", "error", err)
		timer.failed(time.Now())
		return
	}
	timer.movedAt = time.Now()
}

// tellChosen tells a voter that an operator has named it as leader, by asking it to hand over to
// itself. It need not lead yet.
func (s *Server) tellChosen(ctx context.Context, nodeID string) {
	if nodeID == s.nodeID {
		s.placement.setChosen(time.Now())
		return
	}
	ctx, cancel := s.peers.withTimeout(ctx, StatusTimeout, nodeID)
	defer cancel()
	// If the node does not get the message, it may hand over leadership again.
	_ = s.peers.transferLeader(ctx, nodeID, nodeID)
}
