package promises

import (
	"fmt"
	"maps"
	"slices"
	"time"
)

// steal has a thief with a registrar's login redirect or delete some names, one of which staff then hold or release.
// It returns the order that undoes the theft. The clock must have moved since the registrar's own last change.
func (s *story) steal() order {
	id, at, wanted := pick(s, registrarA, registrarB), s.now.Format(time.RFC3339), map[string]name{}
	for _, text := range slices.Sorted(maps.Keys(s.names)) {
		n := s.names[text]
		if n.sponsor != id || !n.deletedAt.IsZero() || !n.transfersAt.IsZero() || n.paidUntil.Before(s.now.Add(day)) || !s.chance(100/(1+2*len(wanted))) {
			continue
		}
		wanted[text] = n
		n.isStolen = true
		s.note("steals", text)
		if s.now.Sub(n.createdAt) > addGrace && s.chance(30) {
			s.carryOut(s.delete(text, n))
		} else {
			s.carryOut(s.update(text, n))
		}
	}
	if len(wanted) == 0 {
		return order{}
	}
	stolen := slices.Sorted(maps.Keys(wanted))
	s.carryOut(s.toggleHold(stolen[0], s.names[stolen[0]]))
	s.setClock(s.now.Add(time.Second))
	s.auditNames()

	undo := object{"action": "undo", "actor": "registrar:" + id, "since": at, "until": at}
	undo["digest"] = member(s.must("POST /plans/preview", undo), "digest")
	undo["reason"] = "a stolen login"
	return order{s.inTurn(request{staff, "POST /plans", undo}), func(a answer) {
		s.hold(othersCarryOn, a.isOK(), id, "the undo gets %v", a)
		s.awaitPlans()
		for _, text := range stolen {
			n := wanted[text]
			n.isHeld = s.names[text].isHeld
			s.confirm("undoes", text, staff, n, 0)
		}
	}}
}

func (s *story) awaitPlans() {
	type plan struct{ State string }
	s.holdSoon(othersCarryOn, "the plans", func() error {
		if plans := list[plan](s, "/plans?"); slices.Contains(plans, plan{"running"}) {
			return fmt.Errorf("they are %v", plans)
		}
		return nil
	})
}
