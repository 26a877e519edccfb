package simulation_test

import (
	"slices"

	"google.golang.org/protobuf/proto"

	"cadastre/fsm/core"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
)

// event is a command that succeeded, and all that it changed.
type event struct {
	command *fsmpb.Command
	verb    string
	result  *fsmpb.Result
	// proposal is the one that the command names, as it was before, and decided as it is
	// afterwards.
	proposal, decided *registry.Proposal
	made              []*registry.Proposal
	// executed is the command that takes effect: the proposed one at an approval, and none if the
	// command waits for a second person. does is its verb, by its registrar and staff its operator.
	executed *fsmpb.Command
	does     string
	by       registry.RegistrarID
	staff    string
	// approver is who agreed to the executed command.
	approver string
	// ofPlan is the proposal of the plan whose step this is, if it had one.
	ofPlan *registry.Proposal

	tx       *store.ReadTx // only while it is judged
	was, is  *state
	objects  []object
	domains  []change[registry.Domain]
	hosts    []change[registry.Host]
	contacts []change[registry.Contact]
	rows     []store.LedgerRow
	messages []*registry.PollMessage
	touched  []touch
	// limited is how many of the names have counted towards a change limit so far.
	limited int
	// bound is the lowered bound on the work of one command, 0 if the usual ones hold.
	bound int
}

// object names a domain, a case or the like.
type object struct {
	kind registry.ObjectKind
	key  string
}

// change has two versions of an object; one is nil where it begins or ends.
type change[T any] struct{ old, next *T }

// changesOf pairs the rows that differ by their identifiers, so that a renamed host is one change.
func changesOf[T any](was, is table[T], roid func(*T) registry.ROID) (changes []change[T]) {
	for i, old := range was.rows {
		if (i >= len(is.rows) || is.rows[i] != old) && !slices.Contains(is.rows, old) {
			changes = append(changes, change[T]{old: old})
		}
	}
	for i, next := range is.rows {
		if (i < len(was.rows) && was.rows[i] == next) || slices.Contains(was.rows, next) {
			continue
		}
		if at := slices.IndexFunc(changes, func(c change[T]) bool { return c.old != nil && roid(c.old) == roid(next) }); at >= 0 {
			changes[at].next = next
		} else {
			changes = append(changes, change[T]{next: next})
		}
	}
	return changes
}

// observe reads what the command has changed.
func (w *world) observe(tx *store.ReadTx, e *event) {
	next := *w.is
	next.now = tx.Now()
	e.tx, e.is, w.is = tx, &next, &next
	if e.proposal != nil {
		e.decided = orNil(tx.Proposal(e.proposal.Number))
	}
	if w.startedBy != nil {
		e.asPlannedCommand(w.startedBy)
	}
	e.findDeed()
	var changes []store.Change
	tx.ChangesFrom(w.index, func(_ uint64, ofEntry []store.Change) bool { changes = ofEntry; return false })
	for _, c := range slices.Backward(changes) {
		switch c.Kind {
		case 0:
			continue
		case registry.KindApplication:
			next.read(tx, c.Kind, string(c.ROID))
		case registry.KindHost:
			next.read(tx, c.Kind, c.Key)
			followRename(tx, &next, c.ROID)
		default:
			next.read(tx, c.Kind, c.Key)
		}
		e.objects = append(e.objects, object{c.Kind, c.Key})
	}
	if e.verb == "tick" { // a host that moved in an earlier one loses its old name without a new version
		for _, h := range next.hosts.rows {
			if h.FormerName != "" && next.host(h.FormerName) != nil {
				followRename(tx, &next, h.ROID)
			}
		}
	}
	next.readSettings(tx, e.does)
	for uint64(len(w.proposed)) < tx.NumberFloor().Floor { // numbers that a restore has skipped
		w.proposed = append(w.proposed, 0)
	}
	if len(e.objects) > 0 || e.result.GetProposal() != 0 || e.result.GetCode() == uint32(registry.CodeOKPending) {
		for p, found := tx.Proposal(uint64(len(w.proposed) + 1)); found; p, found = tx.Proposal(p.Number + 1) {
			e.made, w.proposed = append(e.made, p), append(w.proposed, w.index)
		}
	}
	if e.verb == "delegation_report" { // it changes no object
		w.readMessages(tx, e)
	}
	if len(e.objects) == 0 && e.verb != "tick" && !e.isBilling() {
		return
	}
	e.domains = changesOf(e.was.domains, next.domains, func(d *registry.Domain) registry.ROID { return d.ROID })
	e.hosts = changesOf(e.was.hosts, next.hosts, func(h *registry.Host) registry.ROID { return h.ROID })
	e.contacts = changesOf(e.was.contacts, next.contacts, func(c *registry.Contact) registry.ROID { return c.ROID })
	e.findEffects()
	for row, found := tx.LedgerRow(tx.LedgerNumberAfter(w.lastRow)); found; row, found = tx.LedgerRow(tx.LedgerNumberAfter(w.lastRow)) {
		if w.lastRow = row.Number; !row.IsOfCustomer() { // checkCustomersMoney sees to those
			e.rows = append(e.rows, *row)
		}
	}
	isOfRegistrar := e.command.GetActor().GetKind() == fsmpb.ActorKind_ACTOR_KIND_REGISTRAR
	if len(e.objects) > 0 && (!isOfRegistrar || e.command.GetDomainTransferApprove() != nil) {
		w.readMessages(tx, e)
	}
}

// followRename reads the name that a host had before, which its new version does not tell.
func followRename(tx *store.ReadTx, s *state, roid registry.ROID) {
	for _, h := range s.hosts.rows {
		if h.ROID == roid && !tx.HasHost(h.Name) {
			s.read(tx, registry.KindHost, string(h.Name))
		}
	}
}

func (w *world) readMessages(tx *store.ReadTx, e *event) {
	for _, r := range w.is.registrars.rows {
		queue := tx.PollQueue(r.ID)
		for {
			n := max(queue.Head, tx.PollSequenceAfter(r.ID, w.lastSeen[r.ID]))
			m, found := tx.PollMessage(r.ID, n)
			if !found {
				break
			}
			e.messages, w.lastSeen[r.ID] = append(e.messages, m), n
		}
	}
}

func (e *event) findDeed() {
	e.executed = e.portalOrder()
	switch p := e.proposal; {
	case e.command.GetApprovalDecide().GetApprove() && p.State == registry.ProposalWaits && p.Method == "":
		e.executed, e.approver = proposedCommand(p), e.sender()
	case p == nil && e.sender() != "" && e.result.GetProposal() != 0 && e.result.GetCode() == uint32(registry.CodeOKPending):
		e.executed = nil
		return
	}
	e.does = core.Verb(e.executed)
	switch actor := e.executed.GetActor(); actor.GetKind() {
	case fsmpb.ActorKind_ACTOR_KIND_REGISTRAR:
		e.by = registry.RegistrarID(actor.GetId())
	case fsmpb.ActorKind_ACTOR_KIND_OPERATOR:
		e.staff = actor.GetId()
	}
}

// sender returns the operator who sent the command, "" if none did.
func (e *event) sender() string {
	if actor := e.command.GetActor(); actor.GetKind() == fsmpb.ActorKind_ACTOR_KIND_OPERATOR {
		return actor.GetId()
	}
	return ""
}

// cause names the command in a breach.
func (e *event) cause() string {
	if e.approver != "" {
		return "approved " + e.does
	}
	return e.verb
}

func (e *event) isImport() bool { return e.does == "domain_import" || e.does == "object_import" }

func proposedCommand(p *registry.Proposal) *fsmpb.Command {
	c := &fsmpb.Command{}
	must(0, proto.Unmarshal(p.Command, c))
	return c
}

// proposalOf returns the number of the proposal that the command names, 0 for none.
func proposalOf(c *fsmpb.Command) uint64 {
	return c.GetApprovalDecide().GetNumber() + c.GetCallEnd().GetNumber()
}

// withProposal returns the command for another proposal.
func withProposal(c *fsmpb.Command, number uint64) *fsmpb.Command {
	c = proto.CloneOf(c)
	body := bodyOf(c)
	body.Set(body.Descriptor().Fields().ByName("number"), valueOf(number))
	return c
}
