package api

import (
	"fmt"

	"cadastre/admin/jsondoc"
	"cadastre/cluster/calls"
	"cadastre/cluster/clusterpb"
	"cadastre/query/visible"
	"cadastre/registry"
)

func approvalRoutes() []route {
	readers := calls.AccessTo(clusterpb.Admin_ListProposals_FullMethodName)
	deciders := calls.AccessTo(clusterpb.Admin_DecideProposal_FullMethodName)
	const rule = "It needs the roles that the proposed command needs, and nobody approves their own proposal."
	return []route{
		handle("GET /v1/approvals", "listApprovals", "List what waits for a second person, the oldest first", readers, listApprovals),
		handle("GET /v1/approvals/{number}", "getApproval", "Show a proposal", readers, getApproval),
		handle("POST /v1/approvals/{number}/approve", "approveProposal", "Approve a proposal, which carries it out", deciders, decideProposal(true)).
			explained(rule),
		handle("POST /v1/approvals/{number}/refuse", "refuseProposal", "Refuse a proposal, or withdraw one's own", deciders, decideProposal(false)).
			explained(rule),
	}
}

type proposalPath struct {
	Number uint64 `path:"number" example:"1"`
}

type listApprovalsInput struct {
	All bool `query:"all" doc:"List those that have ended too."`
	paging
}

func listApprovals(c *call, in *listApprovalsInput) (*Page[jsondoc.Proposal], error) {
	after, err := in.number()
	if err != nil {
		return nil, err
	}
	response, err := c.admin().ListProposals(c.ctx, &clusterpb.ListProposalsRequest{Paged: true, After: after, OpenOnly: !in.All})
	page := &pager[jsondoc.Proposal]{size: in.size()}
	for _, p := range response.GetProposals() {
		page.add(p.GetNumber(), jsondoc.ProposalOf(p))
	}
	if page.Next == "" && response.GetNextAfter() != 0 {
		page.Next = cursorOf(response.GetNextAfter())
	}
	return &page.Page, err
}

func getApproval(c *call, in *proposalPath) (*jsondoc.Proposal, error) {
	response, err := c.admin().ListProposals(c.ctx, &clusterpb.ListProposalsRequest{Number: in.Number, RulesOnly: in.Number == 0})
	if err != nil {
		return nil, err
	}
	if len(response.GetProposals()) == 0 {
		return nil, notFound("proposal", fmt.Sprint(in.Number))
	}
	return new(jsondoc.ProposalOf(response.GetProposals()[0])), nil
}

type decisionInput struct {
	proposalPath
	Reason string `json:"reason,omitempty" example:"checked by phone"`
}

// decideProposal returns the handler that approves or refuses a proposal. Proposals about nodes or
// keys are made by an admin call. The handler leaves them to the command line and the console.
func decideProposal(approves bool) func(*call, *decisionInput) (*Outcome, error) {
	return func(c *call, in *decisionInput) (*Outcome, error) {
		err := c.readVisible(func(v *visible.View) error {
			if p, found := v.Proposal(in.Number); found && (p.Group == registry.ApproveNodes || p.Group == registry.ApproveKeys) {
				return forbidden("proposals about nodes and keys are decided on the command line or in the console")
			}
			return nil
		})
		if err != nil {
			return nil, err
		}
		if _, err := c.admin().DecideProposal(c.ctx, &clusterpb.DecideProposalRequest{Number: in.Number, Approve: approves, Reason: in.Reason}); err != nil {
			return nil, err
		}
		result, err := c.firstResult() // DecideProposal has waited until this node applied the command.
		if err != nil {
			return nil, err
		}
		if result.GetProposal() != 0 { // the first command of the decision on a list is about one of its later parts
			result.Proposal = in.Number
		}
		return c.outcomeOf(result)
	}
}
