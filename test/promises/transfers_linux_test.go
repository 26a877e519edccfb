package promises

import "time"

// timedRules is the author that the history gives for what a published period does.
const timedRules = "ticker"

// transfer has the other registrar ask with the name's code. The sponsor approves at once, or leaves that to time.
func (s *story) transfer(text string, n name) order {
	from, to, path, price, nodes := n.sponsor, otherThan(n.sponsor), "POST /domains/"+text+"/transfer", s.prices["transfer"], s.anyNodes()
	ask := func() answer {
		a := s.send(nodes, from, path+"-code", nil)
		if member(a.body, "code") == "secret_shown" { // the first answer was lost
			a = s.send(nodes, from, path+"-code", nil)
		}
		if !a.isOK() {
			return a
		}
		return s.send(nodes, to, path, object{"code": member(a.body, "code"), "fee": fee(price)})
	}
	if s.isTimeFor("transfers by itself", 50) && n.paidUntil.After(s.now.Add(2*transferPending)) {
		n.transfersAt, n.reserved = s.now.Add(transferPending), price
		return s.change("asks for", text, to, n, 0, ask)
	}
	return s.change("transfers", text, from, n.transferred(), price, func() answer {
		if a := ask(); !a.isOK() {
			return a
		}
		return s.send(nodes, from, path+"/approve", nil)
	})
}

// reject has the sponsor end a pending transfer.
func (s *story) reject(text string, n name) order {
	n.transfersAt, n.reserved = time.Time{}, 0
	return s.change("keeps", text, n.sponsor, n, 0, s.inTurn(request{n.sponsor, "POST /domains/" + text + "/transfer/reject", nil}))
}

func (n name) transferred() name {
	n.sponsor, n.paidUntil, n.transfersAt, n.reserved = otherThan(n.sponsor), addYears(n.paidUntil, 1), time.Time{}, 0
	n.keptUntil = time.Time{}
	return n
}

// auditTransfer lets a pending transfer end by itself once the sponsor has had its time, at the price that was stated.
func (s *story) auditTransfer(node, text string, d domain) {
	if n := s.names[text]; !n.transfersAt.IsZero() && d.Sponsor == otherThan(n.sponsor) {
		s.note("transfers by itself", text)
		s.hold(onlyOwnersChange, !s.now.Before(n.transfersAt), text, "%s has transferred it before %s", node, n.transfersAt)
		s.holdAuthor(text, timedRules, n.transfersAt)
		s.names[text] = n.transferred()
		s.charge(d.Sponsor, text, n.reserved)
	}
}

// reservedBy returns what is set aside for the transfers that a registrar has asked for.
func (s *story) reservedBy(id string) (sum amount) {
	for _, n := range s.names {
		if n.sponsor != id {
			sum += n.reserved
		}
	}
	return sum
}
