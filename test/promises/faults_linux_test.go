package promises

import (
	"errors"
	"strings"
)

// fault is what goes wrong with a node during one step. The zero value means that nothing does.
type fault struct {
	what, node string
	isDown     bool
	begin, end func() error
}

// chooseFault has every other step go wrong, more often for the leader than for another node.
func (s *story) chooseFault() fault {
	if s.chance(50) {
		return fault{}
	}
	c := s.cluster
	leader, err := c.Leader(s.t.Context(), longestPause, "")
	s.hold(othersCarryOn, err == nil, "the nodes", "%v", err)
	id := pick(s, leader, leader, pick(s, c.Others(leader, false)...))
	others, start := c.Others(id, false), func() error { return c.StartNode(id) }
	f := pick(s,
		fault{"is killed", id, true, func() error { return c.Kill(id) }, start},
		fault{"loses power", id, true, func() error { return c.CutPower(id) }, start},
		fault{"loses power with the others, which return", id, true, func() error {
			return errors.Join(c.CutPower(id, others[0], others[1]), c.StartNode(others[0]), c.StartNode(others[1]))
		}, start},
		fault{"loses its disk", id, true, func() error { return c.Kill(id) }, func() error {
			return errors.Join(c.Rebuild(s.t.Context(), id, others[0]), c.WaitVotes(s.t.Context()))
		}},
		fault{"is cut off", id, false, func() error { return c.CutBoth(id, others...) }, c.Heal},
		fault{"is not heard", id, false, func() error { return errors.Join(c.Cut(id, others[0]), c.Cut(id, others[1])) }, c.Heal},
		fault{"has a stalled disk", id, false, func() error { return c.Freeze(id) }, func() error { return c.Thaw(id) }})
	s.note("fault", id, f.what)
	return f
}

// endFault waits until the registry reports the fault, has staff change something, and then ends the fault.
func (s *story) endFault(f fault) {
	s.holdSoon(dnsIsTrue, f.node, func() error {
		if out, _ := s.operate("status"); !strings.Contains(out, "2 of 3 voters") { // its exit status tells of the fault too
			return errors.New("the status does not report it: " + out)
		}
		return nil
	})
	s.awaitFinding(`^Node\w+/` + f.node)
	s.changePrices()
	s.require(f.end())
	s.failed = nil
	s.awaitNodes()
}

func (s *story) awaitNodes() {
	for _, n := range s.cluster.Info().Nodes {
		err := s.cluster.WaitReady(s.t.Context(), n.ID)
		s.hold(othersCarryOn, err == nil, n.ID, "%v", err)
	}
}
