package core

import (
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
)

const (
	// maxOpenProposals bounds the open proposals of one author, a registrar or an operator. It
	// leaves room for two days of a large TLD's registrations, and for the parts of a list of a
	// million labels.
	maxOpenProposals = 10_000
	// tickLapseLimit bounds the proposals that lapse in one tick.
	tickLapseLimit = 200
)

// addProposal numbers and keeps a new proposal, unless its author has too many open ones.
func (r *Context) addProposal(p *registry.Proposal) error {
	if r.tx.OpenProposalsOfAuthor(p) >= maxOpenProposals {
		return Refuse(registry.CodeParameterPolicy, "author", p.Author,
			"%d of your requests are already waiting for a decision, which is the limit: send this one again when some are decided", maxOpenProposals)
	}
	r.tx.AddProposal(p, maxProposals)
	return nil
}

// endProposal records how an open proposal ended. code says why it failed or is void. It does
// nothing if the proposal has already ended, or below registry.LevelProposalLife.
func (r *Context) endProposal(number uint64, state registry.ProposalState, code registry.Code) {
	if r.tx.FeatureLevel() < registry.LevelProposalLife {
		return
	}
	if p, found := r.tx.Proposal(number); found && p.IsOpen() {
		r.moveProposal(p, state, code)
	}
}

// moveProposal gives a proposal another state, and records who did so and when.
func (r *Context) moveProposal(p *registry.Proposal, state registry.ProposalState, code registry.Code) {
	p.State, p.Code, p.DecidedBy, p.DecidedAt = state, code, r.actor.GetId(), r.tx.LeaderNow()
	if r.actor.GetKind() == fsmpb.ActorKind_ACTOR_KIND_SYSTEM {
		p.DecidedBy = ""
	}
	if !p.IsOpen() {
		p.Bindings = nil // their digests are derived from personal data
		r.forgetData(p)
	}
	r.tx.PutProposal(p)
}

// lapseProposals ends the staff proposals whose time is over, and reports whether there may be
// more. A registrar's proposal instead ends together with the pending request of its domain.
func (r *Context) lapseProposals() bool {
	var lapsed []*registry.Proposal
	r.tx.EachOpenProposal(store.QueueOfStaff, 0, func(p *registry.Proposal) bool {
		if !HasLapsed(&r.tx.ReadTx, p) {
			return false
		}
		if !IsExecuting(&r.tx.ReadTx, p) {
			lapsed = append(lapsed, p)
		}
		return len(lapsed) < tickLapseLimit
	})
	for _, p := range lapsed {
		r.endUndecided(p, registry.ProposalLapsed, p.Code)
	}
	return len(lapsed) == tickLapseLimit
}

// ProposalLapsed is the subject in the audit log of the change that ends a proposal without a decision.
const ProposalLapsed = "lapsed proposal"

// endUndecided ends a proposal of staff that nobody has decided, and puts that into the history.
func (r *Context) endUndecided(p *registry.Proposal, state registry.ProposalState, code registry.Code) {
	r.moveProposal(p, state, code)
	if r.Has(registry.LevelAllEffects) {
		r.tx.RecordProposal(ProposalLapsed, p.Number)
	}
}

// voidProposalsOf ends the open proposals of an operator who has been revoked. Urgent commands,
// which have already taken effect, still have to be settled.
func (r *Context) voidProposalsOf(operator string) {
	if r.tx.FeatureLevel() < registry.LevelProposalLife {
		return
	}
	r.tx.EachOpenProposal(store.QueueOfStaff, 0, func(p *registry.Proposal) bool {
		if p.Author == operator && !IsExecuting(&r.tx.ReadTx, p) {
			r.endUndecided(p, registry.ProposalVoid, registry.CodeAuthentication)
		}
		return true
	})
}

func (r *Context) forgetData(p *registry.Proposal) {
	if p.Method != "" {
		return
	}
	command := r.rules.Proposed(p)
	if forget := command.row.Second.Forget; forget != nil {
		forget(command.Command)
		p.Command = Marshal(command)
	}
}
