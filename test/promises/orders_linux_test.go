package promises

import (
	"context"
	"fmt"
	"maps"
	"math"
	"net/http"
	"slices"
	"strings"
	"sync"
	"time"

	"cadastre/epp/eppxml"
	"cadastre/internal/devcluster"
	"cadastre/test/bench/load"
)

// racePrefix begins the names that were won in a race. Nobody renews, transfers or deletes them, so that time acts on some names.
const racePrefix = "race"

// order is what somebody sends while others do. send may not change the story, and settle judges its answer afterwards.
type order struct {
	send   func() answer
	settle func(answer)
}

// request is one part of an order.
type request struct {
	who, line string
	body      object
}

// sendOrders sends a step's orders at once, at most one for each name. A fault, if any, begins when some have their answer.
// The further orders are settled last.
func (s *story) sendOrders(beginFault func() error, further ...order) {
	orders := []order{s.register(), s.register(), s.race(), s.tryOut()}
	for _, text := range slices.Sorted(maps.Keys(s.names)) {
		if n := s.names[text]; s.chance(1200/(len(s.names)+20)) || !n.deletedAt.IsZero() {
			orders = append(orders, s.orderFor(text, n))
		}
	}
	orders = slices.DeleteFunc(append(orders, further...), func(o order) bool { return o.send == nil })
	answers, answered := make([]answer, len(orders)), make(chan struct{}, len(orders))
	var senders sync.WaitGroup
	for i, o := range orders {
		senders.Go(func() {
			answers[i] = o.send()
			answered <- struct{}{}
		})
	}
	for range s.random.IntN(len(orders) + 1) {
		<-answered
	}
	var err error
	if beginFault != nil {
		err = beginFault()
	}
	senders.Wait()
	s.require(err)
	for i, o := range orders {
		s.hold(othersCarryOn, answers[i].status != 0, "an order", "no answer: %s", answers[i].body)
		o.settle(answers[i])
	}
}

// carryOut sends one order by itself, and reports whether it was not empty.
func (s *story) carryOut(o order) bool {
	if o.send != nil {
		o.settle(o.send())
	}
	return o.send != nil
}

// anyNodes returns all nodes from a random one on. Registrars do not know which has failed.
func (s *story) anyNodes() []devcluster.Node {
	nodes := s.cluster.Info().Nodes
	first := s.random.IntN(len(nodes))
	return slices.Concat(nodes[first:], nodes[:first])
}

// inTurn returns a function that sends the requests until one is refused, and returns the last answer.
func (s *story) inTurn(requests ...request) func() answer {
	nodes := s.anyNodes()
	return func() (a answer) {
		for _, r := range requests {
			if a = s.send(nodes, r.who, r.line, r.body); !a.isOK() {
				break
			}
		}
		return a
	}
}

// change is an order that must succeed.
func (s *story) change(event, text, who string, after name, price amount, send func() answer) order {
	return order{send, func(a answer) {
		s.hold(othersCarryOn, a.isOK(), text, "%s %s it, and gets %v", who, event, a)
		s.confirm(event, text, who, after, price)
	}}
}

// confirm notes what a change has made of a name, and requires who as its author.
func (s *story) confirm(event, text, who string, after name, price amount) {
	s.note(event, text, who)
	if before := s.names[text].holder; before != 0 && before != after.holder {
		s.formerHolders = append(s.formerHolders, before)
	}
	s.names[text] = after
	s.charge(after.sponsor, text, price)
	s.holdAuthor(text, who, s.now)
}

// refusal is an order that would break a promise.
func (s *story) refusal(p promise, event, text, how string, send func() answer) order {
	return order{send, func(a answer) {
		s.note(event, text, how)
		s.hold(p, a.isRefusalFor(p), text, "%s gets %v", how, a)
	}}
}

// isRefusalFor reports whether an order was refused for the sake of the promise, and not for a mistake in its form.
func (a answer) isRefusalFor(p promise) bool {
	switch p {
	case onlyOwnersChange: // what belongs to others may be hidden
		return a.status == http.StatusForbidden || a.status == http.StatusNotFound || member(a.body, "code") == "wrong_transfer_code"
	case chargedOnce:
		return !a.isOK() && a.status < http.StatusInternalServerError && strings.Contains(a.body, "fee")
	}
	return a.status == http.StatusConflict
}

func (s *story) refusedRequest(p promise, event, text string, r request) order {
	return s.refusal(p, event, text, r.who+" "+r.line, s.inTurn(r))
}

func fee(price amount) object { return object{"amount": price.String(), "currency": "EUR"} }

func (s *story) newName(prefix, tld string) string {
	s.counts["names"]++
	return fmt.Sprintf("%s%d.%s", prefix, s.counts["names"], tld)
}

func (s *story) register() order {
	text, id, years := s.newName("name", pick(s, renewingTLD, lapsingTLD)), pick(s, registrarA, registrarB), pick(s, 1, 1, 1, 2)
	n := name{sponsor: id, holder: s.newPerson(id), server: pick(s, nameServers()...), createdAt: s.now, paidUntil: addYears(s.now, years)}
	n.keyTag = s.anyKeyTag()
	price := s.prices["create"] * amount(years)
	return s.change("registers", text, id, n, price, s.inTurn(request{id, "POST /contacts", n.holder.contact()}, request{id, "POST /domains", object{
		"name": text, "years": years, "registrant": n.holder.id(), "name_servers": []object{{"name": n.server}}, "fee": fee(price + pick[amount](s, 0, 0, 5_00)),
		"dnssec": n.dnssec(),
	}}))
}

// anyKeyTag leaves every other name unsigned.
func (s *story) anyKeyTag() int { return pick(s, 0, 1+s.random.IntN(math.MaxUint16)) }

// tryOut has a registrar delete a name in its add grace period, which frees the name and refunds its price.
func (s *story) tryOut() order {
	text, id, price := s.newName("trial", pick(s, renewingTLD, lapsingTLD)), pick(s, registrarA, registrarB), s.prices["create"]
	return order{s.inTurn(request{id, "POST /domains", object{"name": text}}, request{id, "DELETE /domains/" + text, nil}), func(a answer) {
		s.note("tries out", text, id)
		s.hold(othersCarryOn, a.isOK(), text, "%s gets %v", id, a)
		s.charge(id, text, price)
		s.charge(id, text, -price)
	}}
}

// race has both registrars send the same create over EPP.
func (s *story) race() order {
	text, server := s.newName(racePrefix, []string{lapsingTLD, renewingTLD}[s.counts["races"]%2]), pick(s, nameServers()...)
	registrars, nodes := s.cluster.Info().Registrars, [][]devcluster.Node{s.anyNodes(), s.anyNodes()}
	var answers [2]answer
	return order{func() answer {
		var racers sync.WaitGroup
		for i, r := range registrars {
			racers.Go(func() { answers[i] = s.createOverEPP(nodes[i], r.ID, text, server) })
		}
		racers.Wait()
		return slices.MinFunc(answers[:], func(a, b answer) int { return a.status - b.status })
	}, func(answer) {
		s.note("races", text, answers)
		s.hold(soldOnce, answers[0].isOK() != answers[1].isOK(), text, "the registrars got %v", answers)
		winner := registrars[slices.IndexFunc(answers[:], answer.isOK)].ID
		n := name{sponsor: winner, server: server, createdAt: s.now, paidUntil: addYears(s.now, 1)}
		s.confirm("wins", text, winner, n, s.prices["create"])
	}}
}

// overEPP sends a command to the nodes in turn until one answers. Its result code is the body, and isRepeated reports whether an
// earlier attempt may have been carried out.
func (r *registry) overEPP(nodes []devcluster.Node, id string, command eppxml.Body) (a answer, isRepeated bool) {
	const authorizationError, commandFailed = 2201, 2400
	info := r.cluster.Info()
	registrar := info.Registrars[slices.IndexFunc(info.Registrars, func(r devcluster.Registrar) bool { return r.ID == id })]
	err := retry(func(attempt int) error {
		ctx, cancel := context.WithTimeout(context.Background(), attemptTimeout)
		defer cancel()
		session := load.NewSession(info, registrar, nodes[attempt%len(nodes)].EPP)
		defer session.Close()
		if err := session.Connect(ctx); err != nil {
			return err
		}
		response, err := session.Do(ctx, command)
		if err != nil || response.Code() >= commandFailed {
			isRepeated = true
			return fmt.Errorf("%v, %w", response, err)
		}
		if a = (answer{http.StatusConflict, fmt.Sprint(response.Code())}); response.OK() {
			a.status = http.StatusOK
		} else if response.Code() == authorizationError {
			a.status = http.StatusForbidden
		}
		return nil
	})
	if err != nil {
		return answer{body: err.Error()}, isRepeated
	}
	return a, isRepeated
}

// createOverEPP follows the registrars' manual: if a create got no answer, the name's sponsor says whether it was done.
func (r *registry) createOverEPP(nodes []devcluster.Node, id, text, server string) answer {
	a, isRepeated := r.overEPP(nodes, id, &eppxml.DomainCreate{Name: text, NS: &eppxml.NameServers{HostObjs: []string{server}}, AuthInfo: &eppxml.AuthInfo{}})
	if isRepeated && a.status == http.StatusConflict && member(r.send(nodes, staff, "GET /domains/"+text, nil).body, "sponsor") == id {
		a.status = http.StatusOK
	}
	return a
}

// trespass has somebody without the right try to change a name.
func (s *story) trespass(text string, n name, renewal object) order {
	path, other, server := "/domains/"+text, otherThan(n.sponsor), s.otherServer(n)
	if s.chance(50) {
		nodes, command := s.anyNodes(), pick[eppxml.Body](s, &eppxml.DomainDelete{Name: text}, &eppxml.DomainRenew{Name: text, CurExpDate: n.paidUntil},
			&eppxml.DomainUpdate{Name: text, Add: &eppxml.DomainAddRem{NS: &eppxml.NameServers{HostObjs: []string{server}}}})
		return s.refusal(onlyOwnersChange, "trespasses", text, fmt.Sprintf("%s %T", other, command), func() answer {
			a, _ := s.overEPP(nodes, other, command)
			return a
		})
	}
	return s.refusedRequest(onlyOwnersChange, "trespasses", text, pick(s,
		request{other, "PATCH " + path, object{"name_servers": []object{{"name": server}}}},
		request{other, "DELETE " + path, nil},
		request{other, "POST " + path + "/renew", renewal},
		request{other, "POST " + path + "/transfer-code", nil},
		request{other, "POST " + path + "/transfer", object{"code": "A-guessed-code-123456789"}},
		request{viewer, "POST " + path + "/server-statuses", object{"add": []string{"serverUpdateProhibited"}, "reason": "a try"}}))
}

// orderFor chooses what somebody does to a registered name. The order is empty if the choice does not suit the name.
func (s *story) orderFor(text string, n name) order {
	path, other, age := "/domains/"+text, otherThan(n.sponsor), s.now.Sub(n.createdAt)
	renewal := object{"expires_at": n.paidUntil.Format(time.RFC3339), "years": 1, "fee": fee(s.prices["renew"])}
	take := request{other, "POST /domains", object{"name": text}}
	choice := pick(s, "take", "trespass", "trespass", "underpay", "renew", "update", "update", "hand over", "hand over", "transfer", "transfer", "hold", "delete")
	switch {
	case n.isStolen: // its order is the undo
		return order{}
	case !n.transfersAt.IsZero():
		return s.reject(text, n)
	case !n.deletedAt.IsZero():
		if n.sponsor == house || !s.now.Before(n.deletedAt.Add(redemption)) || !s.now.Before(n.paidUntil) || s.chance(70) {
			return s.refusedRequest(periodsAreKept, "tries to take", text, take)
		}
		n.deletedAt = time.Time{}
		return s.change("restores", text, n.sponsor, n, s.prices["restore"], s.inTurn(
			request{n.sponsor, "POST " + path + "/restore", object{"fee": fee(s.prices["restore"])}},
			request{n.sponsor, "POST " + path + "/restore-report", object{"cause": "deleted by mistake"}}))
	case choice == "take":
		return s.refusedRequest(soldOnce, "tries to take", text, take)
	case choice == "trespass":
		return s.trespass(text, n, renewal)
	case choice == "hold":
		return s.toggleHold(text, n)
	case n.sponsor == house || !s.now.Before(n.paidUntil):
		return order{}
	case choice == "underpay":
		renewal["fee"] = fee(s.prices["renew"] - 1)
		return s.refusedRequest(chargedOnce, "states too little", text, request{n.sponsor, "POST " + path + "/renew", renewal})
	case choice == "update":
		return s.update(text, n)
	case choice == "hand over":
		n.holder = s.newPerson(n.sponsor)
		return s.change("hands over", text, n.sponsor, n, 0, s.inTurn(
			request{n.sponsor, "POST /contacts", n.holder.contact()}, request{n.sponsor, "PATCH " + path, object{"registrant": n.holder.id()}}))
	case strings.HasPrefix(text, racePrefix):
		return order{}
	case age < 2*addGrace || n.paidUntil.After(addYears(s.now, 8)): // no refund, and no term above ten years
		return order{}
	case choice == "renew":
		n.paidUntil = addYears(n.paidUntil, 1)
		return s.change("renews", text, n.sponsor, n, s.prices["renew"], s.inTurn(request{n.sponsor, "POST " + path + "/renew", renewal}))
	case choice == "transfer":
		return s.transfer(text, n)
	}
	return s.delete(text, n)
}

func (s *story) toggleHold(text string, n name) order {
	n.isHeld = !n.isHeld
	body := object{map[bool]string{true: "add", false: "remove"}[n.isHeld]: []string{"serverHold"}, "reason": "a complaint"}
	return s.change("holds or releases", text, staff, n, 0, s.inTurn(request{staff, "POST /domains/" + text + "/server-statuses", body}))
}

func (s *story) update(text string, n name) order {
	n.server, n.keyTag = s.otherServer(n), s.anyKeyTag()
	body := object{"name_servers": []object{{"name": n.server}}, "dnssec": n.dnssec()}
	return s.change("updates", text, n.sponsor, n, 0, s.inTurn(request{n.sponsor, "PATCH /domains/" + text, body}))
}

func (s *story) delete(text string, n name) order {
	n.deletedAt = s.now
	return s.change("deletes", text, n.sponsor, n, 0, s.inTurn(request{n.sponsor, "DELETE /domains/" + text, nil}))
}

func (s *story) otherServer(n name) string {
	return pick(s, slices.DeleteFunc(nameServers(), func(server string) bool { return server == n.server })...)
}
