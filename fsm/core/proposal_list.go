package core

import (
	"fmt"
	"slices"

	"google.golang.org/protobuf/proto"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
)

// A long list does not fit into one entry of the log, so it arrives as several commands, and each
// waits as a proposal of its own. They are one decision all the same. The first proposal stands for
// the list, and the later ones name it. The node that gets the decision proposes it for each part,
// the first last, so that a decision that is broken off leaves the list open and can be repeated.

// LaterParts returns the other parts of the list that p stands for, in their order, and whether all
// have arrived. Any other proposal has none, and is complete.
func LaterParts(tx *store.ReadTx, p *registry.Proposal) (parts []*registry.Proposal, isComplete bool) {
	left := p.PartsLeft
	if left == 0 || p.FirstPart != 0 {
		return nil, true
	}
	tx.ProposalsAfter(p.Number, func(next *registry.Proposal) bool {
		if next.FirstPart == p.Number && next.PartsLeft == left-1 {
			parts = append(parts, next)
			left--
		}
		return left > 0
	})
	return parts, left == 0
}

// FirstPartOf returns the proposal that stands for the list of which p is a part, and otherwise p.
func FirstPartOf(tx *store.ReadTx, p *registry.Proposal) *registry.Proposal {
	if first, found := tx.Proposal(p.FirstPart); found {
		return first
	}
	return p
}

// listObstacle says why the list that p stands for cannot be approved, "" if its parts allow that.
func listObstacle(tx *store.ReadTx, p *registry.Proposal) string {
	parts, isComplete := LaterParts(tx, p)
	hasEnded := func(part *registry.Proposal) bool { return !part.IsOpen() && part.State != registry.ProposalApproved }
	switch {
	case !isComplete:
		return "only a part of the list has arrived; if the rest does not follow, refuse it and send the list again"
	case slices.ContainsFunc(parts, hasEnded):
		return "a part of the list can no longer be carried out; refuse it and send the list again"
	}
	return ""
}

// hasOutdatedPart reports whether a later part of the list that p stands for is outdated.
func (rules *Rules) hasOutdatedPart(tx *store.ReadTx, p *registry.Proposal) bool {
	parts, _ := LaterParts(tx, p)
	return slices.ContainsFunc(parts, func(part *registry.Proposal) bool { return rules.IsOutdated(tx, part) })
}

// requireTurnOfPart refuses to approve a part of a list out of its turn.
func requireTurnOfPart(tx *store.ReadTx, p *registry.Proposal) error {
	if first, found := tx.Proposal(p.FirstPart); p.FirstPart != 0 && (!found || !first.IsOpen()) {
		return Refuse(registry.CodeStatusProhibits, "proposal", fmt.Sprint(p.Number), "it is a part of proposal %d, which has ended", p.FirstPart)
	}
	parts, isComplete := LaterParts(tx, p)
	if !isComplete || slices.ContainsFunc(parts, func(part *registry.Proposal) bool { return part.State != registry.ProposalApproved }) {
		return Refuse(registry.CodeStatusProhibits, "proposal", fmt.Sprint(p.Number), "a list is approved as a whole, and not all of its parts are approved")
	}
	return nil
}

// listToJoin returns the waiting proposal whose list the command continues, nil if it continues none.
func (r *Context) listToJoin(command Command) (*registry.Proposal, error) {
	part := command.GetListPart()
	if part.GetFirstProposal() == 0 {
		return nil, nil
	}
	first, found := r.tx.Proposal(part.GetFirstProposal())
	if !found || first.State != registry.ProposalWaits || !IsAuthor(first, r.actor.GetId()) || first.FirstPart != 0 ||
		first.PartsLeft <= part.GetPartsLeft() || !proto.Equal(withoutLists(r.rules.Proposed(first).body), withoutLists(command.body)) {
		return nil, Refuse(registry.CodeConflict, "proposal", fmt.Sprint(part.GetFirstProposal()),
			"no proposal of yours waits for this part of a list: send the whole list again")
	}
	return first, nil
}

// withoutLists returns a copy of a command's body that has only what all parts of a list share.
func withoutLists(body proto.Message) proto.Message {
	shared := proto.Clone(body).ProtoReflect()
	fields := shared.Descriptor().Fields()
	for i := range fields.Len() {
		if fields.Get(i).IsList() {
			shared.Clear(fields.Get(i))
		}
	}
	return shared.Interface()
}

func (k *Checker) listPart(part *fsmpb.ListPart, takesParts bool) {
	k.Require(part == nil || takesParts, "list_part", "", "this command does not come in parts")
	k.Require(part.GetPartsLeft() < maxOpenProposals, "list_part", "", "a list has at most %d parts", maxOpenProposals)
}
