package fsm

import (
	"fmt"
	"slices"
	"time"

	"google.golang.org/protobuf/proto"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
)

const (
	// maxProposals is how many were kept, open or not, below registry.LevelProposalLife.
	maxProposals = 10_000
	// defaultLapseDays is how long a proposal waits unless the rules say otherwise, maxLapseDays the most that they can say.
	defaultLapseDays, maxLapseDays = 7, 90
)

// approvalRules sets for what a second person is asked.
func (r *applier) approvalRules(c *fsmpb.ApprovalRules) (*fsmpb.Result, error) {
	rules := &registry.ApprovalRules{ListRows: c.GetListRows(), MoneyMinor: c.GetMoneyMinor(), LapseDays: c.GetLapseDays()}
	for _, given := range c.GetGroups() {
		group := registry.ApprovalGroup(min(given, 255))
		if !slices.Contains(registry.ApprovalGroups(), group) {
			return nil, refuse(registry.CodeParameterRange, "second_person", fmt.Sprint(given), "there is no such group of commands")
		}
		if !rules.Asks(group) {
			rules.Groups = append(rules.Groups, group)
		}
	}
	if err := requireSecond(r.tx.People(), rules); err != nil {
		return nil, err
	}
	r.tx.PutApprovalRules(rules)
	return ok(), nil
}

// requireSecond refuses what would leave a rule without two people who could follow it. Where staff has no roles, or others have the role too,
// the registry cannot count them.
func requireSecond(people []*registry.Person, rules *registry.ApprovalRules) error {
	staff := slices.DeleteFunc(slices.Clone(people), func(p *registry.Person) bool { return p.Registrar != "" })
	others := slices.IndexFunc(staff, func(p *registry.Person) bool { return p.Name == registry.Others })
	if others < 0 {
		return nil
	}
	for _, group := range rules.Groups {
		able := 0
		for _, p := range staff {
			if p.Has(group.Role()) && len(p.TLDs) == 0 {
				able++
			}
		}
		if able < 2 && !staff[others].Has(group.Role()) {
			return refuse(registry.CodeStatusProhibits, "second_person", group.String(), "fewer than two people have the role %s, which this takes: give it to another one first", group.Role())
		}
	}
	return nil
}

// callPropose keeps a call that does more than a command for a second person.
func (r *applier) callPropose(c *fsmpb.CallPropose) (*fsmpb.Result, error) {
	rules, group := r.tx.ApprovalRules(), registry.ApprovalGroup(min(c.GetGroup(), 255))
	if !rules.Asks(group) {
		return nil, refuse(registry.CodeConflict, "group", group.String(), "no second person is asked for this any more: send it again")
	}
	p := &registry.Proposal{
		Group: group, State: registry.ProposalWaits, Author: r.actor.GetId(), Reason: r.reason, At: r.tx.LeaderNow(), Command: c.GetRequest(), Method: c.GetMethod(),
	}
	if c.GetUrgent() {
		p.State = registry.ProposalUrgent
	}
	if err := r.addProposal(p); err != nil {
		return nil, err
	}
	result := ok()
	result.Proposal = p.Number
	return result, nil
}

// approvalDecide approves or refuses a proposal. Whoever may send a command may decide on it, except its author, who may take it back.
func (r *applier) approvalDecide(c *fsmpb.ApprovalDecide) (*fsmpb.Result, error) {
	number := fmt.Sprint(c.GetNumber())
	p, found := r.tx.Proposal(c.GetNumber())
	if !found {
		return nil, refuse(registry.CodeObjectDoesNotExist, "proposal", number, "there is no such proposal; see: cadastre approval list")
	}
	lapsesAt := LapsesAt(&r.tx.ReadTx, p)
	switch {
	case p.State == registry.ProposalRefused, p.State == registry.ProposalApproved && (p.Method == "" || !c.GetApprove()): // a call can fail, and be approved again
		return nil, refuse(registry.CodeStatusProhibits, "proposal", number, "%s has decided on it already", p.DecidedBy)
	case c.GetApprove() && p.Author == r.actor.GetId():
		return nil, refuse(registry.CodeAuthorization, "proposal", number, "it takes a second person: its author is %s", p.Author)
	case p.State == registry.ProposalWaits && p.Group != registry.ApproveRegistration && !r.tx.LeaderNow().Before(lapsesAt):
		return nil, refuse(registry.CodeStatusProhibits, "proposal", number, "it lapsed at %s: send the command again", lapsesAt.Format(time.RFC3339))
	}
	if err := r.requireRoleOf(p); err != nil {
		return nil, err
	}
	result := ok()
	if p.Group == registry.ApproveRegistration {
		if isDecided, err := r.decideRegistration(p, c.GetApprove()); err != nil || !isDecided {
			return result, err
		}
		if ended, _ := r.tx.Proposal(p.Number); !ended.IsOpen() {
			result.Proposal = p.Number
			return result, nil
		}
	}
	isConfirmed := c.GetApprove() && p.State == registry.ProposalUrgent
	if c.GetApprove() && p.State == registry.ProposalWaits && p.Method == "" && p.Group != registry.ApproveRegistration {
		var err error
		if result, err = r.applyProposed(p); err != nil {
			return nil, err
		}
	}
	p.State = registry.ProposalRefused
	if c.GetApprove() {
		p.State = registry.ProposalApproved
	}
	p.DecidedBy, p.DecidedAt = r.actor.GetId(), r.tx.LeaderNow()
	r.tx.PutProposal(p)
	result.Proposal, result.Confirmed = p.Number, isConfirmed
	return result, nil
}

// requireRoleOf says whether the acting operator could have made the proposal.
func (r *applier) requireRoleOf(p *registry.Proposal) error {
	if p.Method != "" {
		person, found := r.tx.StaffPerson(r.actor.GetId())
		switch {
		case found && !person.Has(p.Group.Role()):
			return refuse(registry.CodeAuthorization, "role", p.Group.Role().String(), "this needs the role %s, which %s does not have", p.Group.Role(), r.actor.GetId())
		case found && len(person.TLDs) > 0: // calls are about the whole cluster
			return refuse(registry.CodeAuthorization, "role", p.Group.Role().String(), "the roles of %s are for %s only, and this reaches further", r.actor.GetId(), joinTLDs(person.TLDs))
		}
		return nil
	}
	command := proposedCommand(p)
	if p.Group == registry.ApproveRegistration {
		return r.requireRole(command, forSupport)
	}
	return r.requireRole(command, rowOf(command).from)
}

func proposedCommand(p *registry.Proposal) *fsmpb.Command {
	command := &fsmpb.Command{}
	if err := proto.Unmarshal(p.Command, command); err != nil {
		panic(&store.Fault{Op: "read a proposal", Err: err})
	}
	return command
}

// applyProposed does what the author wanted, in the author's name, unless the object has changed since.
func (r *applier) applyProposed(p *registry.Proposal) (*fsmpb.Result, error) {
	command := proposedCommand(p)
	if seen := versionOf(&r.tx.ReadTx, command); seen != p.Seen {
		return nil, refuse(registry.CodeConflict, "proposal", fmt.Sprint(p.Number), "%s has changed since it was proposed: refuse it, look again, and send the command anew", subjectOf(command))
	}
	cause := r.tx.Cause()
	defer r.tx.SetCause(cause)
	cause.Approver, cause.Actor, cause.Reason = r.actor.GetId(), p.Author, p.Reason
	causeVerb(&cause, command, r.tx.FeatureLevel())
	r.tx.SetCause(cause)
	approver, reason := r.actor, r.reason
	defer func() { r.actor, r.reason, r.behalf = approver, reason, "" }()
	r.actor, r.reason = command.GetActor(), command.GetReason()
	known := rowOf(command)
	if err := r.admit(command, known.from); err != nil { // the author's rights count when it takes effect
		return nil, err
	}
	return known.body.apply(r)
}

func (k *checker) approvalRules(c *fsmpb.ApprovalRules) {
	k.count("second_person", len(c.GetGroups()), len(registry.ApprovalGroups()))
	k.require(c.GetMoneyMinor() >= 0, "money", "", "an amount is not negative")
	k.require(c.GetLapseDays() <= maxLapseDays, "lapse_days", fmt.Sprint(c.GetLapseDays()), "a proposal waits for at most %d days", maxLapseDays)
}

// maxCallOctets is far above the request of any call that changes the cluster.
const maxCallOctets = 64 << 10

func (k *checker) callPropose(c *fsmpb.CallPropose) {
	k.text("method", c.GetMethod())
	k.require(c.GetMethod() != "" && len(c.GetRequest()) <= maxCallOctets, "request", "", "a proposed call has a method and a request of at most %d octets", maxCallOctets)
}
