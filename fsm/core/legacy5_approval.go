package core

import (
	"fmt"
	"time"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
)

// approvalDecideAtLevel5 is approvalDecide below registry.LevelProposalLife.
func (r *Context) approvalDecideAtLevel5(c *fsmpb.ApprovalDecide) (*fsmpb.Result, error) {
	number := fmt.Sprint(c.GetNumber())
	p, found := r.tx.Proposal(c.GetNumber())
	if !found {
		return nil, Refuse(registry.CodeObjectDoesNotExist, "proposal", number, "there is no such proposal; see: cadastre approval list")
	}
	lapsesAt := LapsesAt(&r.tx.ReadTx, p)
	switch {
	// a call can fail, and be approved again
	case p.State == registry.ProposalRefused, p.State == registry.ProposalApproved && (p.Method == "" || !c.GetApprove()):
		return nil, Refuse(registry.CodeStatusProhibits, "proposal", number, "%s has already decided on this proposal", p.DecidedBy)
	case c.GetApprove() && p.Author == r.actor.GetId():
		return nil, Refuse(registry.CodeAuthorization, "proposal", number, "a second person must decide, because the proposal's author is %s", p.Author)
	case p.State == registry.ProposalWaits && p.Group != registry.ApproveRegistration && !r.tx.LeaderNow().Before(lapsesAt):
		return nil, Refuse(registry.CodeStatusProhibits, "proposal", number, "the proposal expired at %s: send the command again", lapsesAt.Format(time.RFC3339))
	}
	if err := r.rules.requireRoleToDecide(&r.tx.ReadTx, r.actor.GetId(), p); err != nil {
		return nil, err
	}
	result := OK()
	if p.Group == registry.ApproveRegistration {
		if isDecided, err := r.decideRegistration(p, c.GetApprove()); err != nil || !isDecided {
			return result, err
		}
	}
	isConfirmed := c.GetApprove() && p.State == registry.ProposalUrgent
	if c.GetApprove() && p.State == registry.ProposalWaits && p.Method == "" && p.Group != registry.ApproveRegistration {
		if command := r.rules.Proposed(p); baseVersion(&r.tx.ReadTx, command) != p.Seen {
			return nil, Refuse(registry.CodeConflict, "proposal", number,
				"%s has changed since it was proposed: refuse the proposal, review the object and send the command again", command.Target())
		}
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
	result.Proposal = p.Number
	result.Confirmed = isConfirmed
	return result, nil
}

// versionAtLevel5 is baseVersion below registry.LevelProposalLife, where only some commands had a
// base version.
func versionAtLevel5(tx *store.ReadTx, command Command) string {
	switch command.GetBody().(type) {
	case *fsmpb.Command_DomainServerUpdate, *fsmpb.Command_DomainServerTransfer, *fsmpb.Command_DomainServerDelete, *fsmpb.Command_DomainServerSet,
		*fsmpb.Command_HostServerUpdate, *fsmpb.Command_ContactServerUpdate, *fsmpb.Command_OrgServerUpdate, *fsmpb.Command_RegistrarUpdate,
		*fsmpb.Command_RegistrarMove, *fsmpb.Command_CaseAct, *fsmpb.Command_TldPut, *fsmpb.Command_TldRemove:
		if roid := roidOfTarget(tx, command); roid != "" {
			return LastVersionOf(tx, roid)
		}
	}
	return ""
}
