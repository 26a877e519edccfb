package jsondoc

import (
	"cadastre/cluster/clusterpb"
	"cadastre/query/history"
	"cadastre/registry"
)

// Proposal is the JSON form of a proposal.
type Proposal struct {
	Number    uint64 `json:"number"`
	State     string `json:"state"`
	Rule      string `json:"rule"`
	Author    string `json:"author"`
	At        string `json:"at"`
	Reason    string `json:"reason"`
	Verb      string `json:"verb"`
	Details   string `json:"details"`
	DecidedBy string `json:"decided_by"`
	DecidedAt string `json:"decided_at"`
	// Cause says why the proposal failed or is void.
	Cause string `json:"cause,omitempty"`
	// Obstacle says why an approval would be refused now, if a rule on labels is in its way.
	Obstacle string `json:"obstacle,omitempty"`
	// Warning is what staff have to know before they approve.
	Warning string `json:"warning,omitempty"`
}

// ProposalOf converts a proposal.
func ProposalOf(p *clusterpb.Proposal) Proposal {
	state := registry.ProposalState(p.GetState())
	d := Proposal{
		Number: p.GetNumber(), State: state.String(), Rule: registry.ApprovalGroup(p.GetGroup()).String(), Author: p.GetAuthor(),
		At: Time(p.GetAtMs()), Reason: p.GetReason(), Verb: p.GetVerb(), Details: p.GetDetails(), DecidedBy: p.GetDecidedBy(), DecidedAt: Time(p.GetDecidedAtMs()),
		Cause: history.WhyEnded(state, registry.Code(p.GetCode())), Obstacle: p.GetObstacle(), Warning: p.GetWarning(),
	}
	switch state {
	case registry.ProposalUrgent:
		d.State = "done, to be confirmed"
	case registry.ProposalDisputed:
		d.State = "done, refused, to be undone"
	}
	return d
}
