package core

import (
	"fmt"
	"path"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
)

// Some admin calls do more than propose one command. When such a call needs approval, its request
// is stored in the proposal. After the approval, the approver's node makes the call and reports the
// outcome.

// maxCallBytes is far above the request of any call that changes the cluster.
const maxCallBytes = 64 << 10

// callPropose stores an admin call as a proposal for a second person to approve.
func (r *Context) callPropose(c *fsmpb.CallPropose) (*fsmpb.Result, error) {
	rules := r.tx.ApprovalRules()
	group := registry.ApprovalGroup(min(c.GetGroup(), 255))
	if !rules.Asks(group) {
		return nil, Refuse(registry.CodeConflict, "group", group.String(), "this no longer needs a second person's approval: send the command again")
	}
	p := &registry.Proposal{
		Group: group, State: registry.ProposalWaits, Author: r.actor.GetId(), Reason: r.reason, At: r.tx.LeaderNow(), Command: c.GetRequest(), Method: c.GetMethod(),
		NodeID: c.GetNodeId(), TLD: registry.DomainName(c.GetTld()),
	}
	p.Seen = versionOfCall(&r.tx.ReadTx, p)
	if c.GetUrgent() {
		p.State = registry.ProposalUrgent
	}
	if err := r.addProposal(p); err != nil {
		return nil, err
	}
	result := OK()
	result.Proposal = p.Number
	return result, nil
}

// callEnd records the outcome of an approved call. A call that failed can be approved again. For an
// urgent call, callEnd records that the call failed and did nothing.
func (r *Context) callEnd(c *fsmpb.CallEnd) (*fsmpb.Result, error) {
	p, found := r.tx.Proposal(c.GetNumber())
	number := fmt.Sprint(c.GetNumber())
	switch {
	case found && p.State == registry.ProposalUrgent && p.Method != "":
		if err := r.requireUrgentFailure(p, registry.Code(c.GetCode())); err != nil {
			return nil, err
		}
	case !found || p.State != registry.ProposalRunning:
		return nil, Refuse(registry.CodeStatusProhibits, "proposal", number, "the proposal is not running")
	case p.DecidedBy != r.actor.GetId():
		return nil, Refuse(registry.CodeAuthorization, "proposal", number, "the proposal is already running for %s", p.DecidedBy)
	}
	if code := registry.Code(c.GetCode()); code.IsSuccess() {
		r.moveProposal(p, registry.ProposalApproved, registry.CodeOK)
	} else {
		r.moveProposal(p, registry.ProposalFailed, code)
	}
	result := OK()
	result.Proposal = p.Number
	return result, nil
}

// requireUrgentFailure allows an urgent call to be ended only if the node that made the call for
// its author reports a refusal. Every other outcome is left to a second person. Operators cannot
// send such a report themselves: see MayExecute.
func (r *Context) requireUrgentFailure(p *registry.Proposal, code registry.Code) error {
	number := fmt.Sprint(p.Number)
	switch {
	case p.Author != r.actor.GetId():
		return Refuse(registry.CodeAuthorization, "proposal", number, "the proposal is already running for %s", p.Author)
	case code.IsSuccess(), code == registry.CodeOutcomeUnknown, versionOfCall(&r.tx.ReadTx, p) != p.Seen:
		return Refuse(registry.CodeStatusProhibits, "proposal", number, "the call may have taken effect, so a second person has to confirm it")
	}
	return nil
}

// endRunningRemoval marks a running proposal to remove the node as approved. If the removed node
// makes that call itself, it cannot report the outcome afterwards.
func (r *Context) endRunningRemoval(nodeID string) {
	r.tx.EachOpenProposal(store.QueueOfStaff, 0, func(p *registry.Proposal) bool {
		if p.State == registry.ProposalRunning && p.NodeID == nodeID && path.Base(p.Method) == "Remove" {
			p.State = registry.ProposalApproved
			r.tx.PutProposal(p)
		}
		return true
	})
}

func (k *Checker) callPropose(c *fsmpb.CallPropose) {
	k.Text("method", c.GetMethod())
	k.Require(c.GetMethod() != "" && len(c.GetRequest()) <= maxCallBytes, "request",
		"", "a proposed call needs a method and a request of at most %d bytes", maxCallBytes)
	k.Text("node", c.GetNodeId())
	k.Text("tld", c.GetTld())
}

func (k *Checker) callEnd(c *fsmpb.CallEnd) {
	k.Require(c.GetCode() <= 255, "code", fmt.Sprint(c.GetCode()), "there is no such code")
}
