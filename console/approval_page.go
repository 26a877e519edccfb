package console

import (
	"cmp"
	"fmt"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"google.golang.org/protobuf/proto"

	"cadastre/admin/plans"
	"cadastre/cluster/clusterpb"
	"cadastre/fsm"
	"cadastre/fsm/core"
	"cadastre/fsm/fsmpb"
	"cadastre/query/history"
	"cadastre/registry"
	"cadastre/store"
)

// proposalView is a proposal with its current state, as the viewer may see it.
type proposalView struct {
	*registry.Proposal
	reason, obstacle        string
	body                    proto.Message
	title, state, subject   string
	effects                 []difference
	isUndecided, isOutdated bool
	isBeingMade, mayDecide  bool
	// agreed lists the people who have approved so far, where a TLD requires several.
	agreed []string
}

func (req *request) readProposal() (*proposalView, error) {
	view := &proposalView{}
	return view, req.view(func(tx *store.ReadTx) error {
		number, err := strconv.ParseUint(req.path("number"), 10, 64)
		v := req.visibleIn(tx)
		seen, found := v.Proposal(number)
		if err != nil || !found {
			return notFound("There is no such proposal")
		}
		p := seen.Proposal
		verb, body := v.Proposed(seen)
		*view = proposalView{
			Proposal: p, reason: v.Read(seen.Reason), body: body, title: proposalTitle(p.Method, verb, body), state: proposalState(req.zone, tx, p).Text,
			isUndecided: v.IsUndecided(seen), isOutdated: fsm.Rules().IsOutdated(tx, p),
			isBeingMade: core.IsExecuting(tx, p), mayDecide: fsm.Rules().MayDecide(tx, req.Name, p), obstacle: core.Obstacle(tx, p),
		}
		if view.isUndecided && p.State == registry.ProposalWaits {
			view.effects = commandEffects(req.zone, tx, v, body)
		} else { // Today's state is not the state that the proposal was to change, so no comparison is shown.
			view.effects = fieldDifferences(req.zone, nil, body)
		}
		for _, name := range history.ProposedSecrets(p) {
			view.effects = append(view.effects, difference{Subject: secretText(name), After: "Set; the value is not shown"})
		}
		if kind := fsm.Rules().Describe(verb).Kind; slices.Contains(auditedKinds, kind) {
			view.subject = objectAddress(kind, subjectIn(body))
		}
		if start, isPlan := body.(*fsmpb.PlanStart); isPlan {
			view.subject = planURL(start.GetPlan())
			view.effects = []difference{{Subject: counted(int(start.GetObjects()), "object", "objects"), After: upperFirst(plans.ActionText(start.GetAction()))}}
		}
		if d, found := tx.Domain(registry.DomainName(subjectIn(body))); found && d.Pending != nil && d.Pending.Proposal == number {
			view.agreed = d.Pending.ApprovedBy
		}
		return nil
	})
}

func secretText(field string) string {
	if strings.HasPrefix(field, "auth_") {
		return "Transfer code"
	}
	return keyText(field)
}

// blockingReason returns the reason why the viewer cannot make this decision, or "". The state
// machine checks the same again when it applies the decision.
func (p *proposalView) blockingReason(req *request, approves bool) string {
	switch {
	case !p.isUndecided:
		return "It can no longer be decided."
	case p.isBeingMade:
		return "Wait for its outcome."
	case p.IsUnsettled() && req.isAuthorOf(p.Proposal):
		return "Somebody else has to decide on it."
	case approves && p.isOutdated:
		return "It cannot be approved: look at the record, and propose again."
	case approves && p.obstacle != "":
		return "It cannot be approved now: " + p.obstacle + "."
	case approves && (req.isAuthorOf(p.Proposal) || slices.Contains(p.agreed, req.Name)):
		return "Somebody else has to approve it."
	case approves && core.IsSender(p.Proposal, req.Name):
		return "Somebody else has to approve it, because you created the API token with which it was proposed."
	case !p.mayDecide && !req.isAuthorOf(p.Proposal):
		return "Deciding needs the " + strings.Trim(fmt.Sprint(fsm.Rules().RolesToDecide(p.Proposal)), "[]") + " role for all TLDs."
	default:
		return ""
	}
}

// resubmitURL returns the URL of a filled-in form that proposes the same change again. If there is
// no such form, it returns the URL of the object's page.
func (p *proposalView) resubmitURL() string {
	form := ""
	query := url.Values{"reason": {p.reason}, "preview": {"1"}}
	switch c := p.body.(type) {
	case *fsmpb.DomainServerTransfer:
		form = "/transfer"
		query["to"] = []string{c.GetTo()}
		query["registrant"] = []string{c.GetRegistrant()}
	case *fsmpb.DomainServerDelete:
		form = "/delete"
		query["now"] = []string{fmt.Sprint(c.GetNow())}
	case *fsmpb.DomainServerSet:
		form = "/set"
		if c.Registrant != nil {
			query.Set("registrant", c.GetRegistrant())
		}
		for _, set := range c.GetContacts() {
			query.Set(set.GetRole(), strings.Join(set.GetIds(), ", "))
		}
		if c.GetNameServers() != nil {
			query.Set("ns", strings.Join(c.GetNameServers().GetNames(), "\n"))
		}
		if c.GetDs() != nil {
			query.Set("ds", strings.Join(signerLines(signersIn(c.GetDs().GetRecords())), "\n"))
		}
		if c.PriceClass != nil {
			query.Set("price-class", c.GetPriceClass())
		}
	case interface {
		GetAddStatuses() []string
		GetRemoveStatuses() []string
	}:
		form = "/status"
		query["add"] = c.GetAddStatuses()
		query["remove"] = c.GetRemoveStatuses()
	default:
		return p.subject
	}
	return addressWith(p.subject+form, query)
}

func showProposal(req *request) error {
	p, err := req.readProposal()
	if err != nil {
		return err
	}
	h := head{Title: p.title, Crumbs: []link{{Text: "Approvals", URL: "/approvals"}}, Subtitle: p.state + ". " + p.blockingReason(req, true)}
	if p.blockingReason(req, true) == "" {
		h.Actions = append(h.Actions, link{Text: "Approve", URL: proposalAddress(p.Number) + "/approve", Main: true})
	}
	if p.blockingReason(req, false) == "" {
		h.Actions = append(h.Actions, link{Text: p.refusing(req), URL: proposalAddress(p.Number) + "/refuse"})
	}
	cameToNothing := p.State != registry.ProposalApproved && p.State != registry.ProposalRefused && (p.isOutdated || !p.isUndecided)
	if cameToNothing && p.subject != "" && p.Group != registry.ApproveRegistration {
		h.Actions = append(h.Actions, link{Text: "Propose again", URL: p.resubmitURL()})
	}
	attrs := []recordAttribute{
		textAttribute("Proposed", req.zone.minute(p.At)+" by "+p.Author),
		textAttribute("Why", cmp.Or(p.reason, "not said")), textAttribute("Rule", ruleText(p.Group)),
	}
	if p.subject != "" {
		attrs = append(attrs, recordAttribute{Label: "Record", Value: phrase{req.allowedLink(subjectIn(p.body), p.subject)}})
	}
	if len(p.agreed) > 0 {
		attrs = append(attrs, textAttribute("Agreed so far", strings.Join(p.agreed, ", ")))
	}
	if p.DecidedBy != "" {
		attrs = append(attrs, textAttribute("Decided", req.zone.minute(p.DecidedAt)+" by "+p.DecidedBy))
	}
	effects := table{Label: "Before and after", Columns: []column{{Label: "What"}, {}, {Label: "Proposed"}}}
	if p.isUndecided && p.State == registry.ProposalWaits {
		effects.Columns[1].Label = "Now"
	}
	for _, d := range p.effects {
		effects.Rows = append(effects.Rows, row{Cells: []cell{{Text: d.Subject}, valueCell(d.Before), valueCell(d.After)}})
	}
	return req.render("sections.html", h,
		[]recordSection{{Title: fmt.Sprint("Proposal ", p.Number), Attributes: attrs}, {Title: "What it changes", Tables: []table{effects}}})
}

// ruleText returns the reason why a proposal waits.
func ruleText(group registry.ApprovalGroup) string {
	if group == registry.ApproveRegistration {
		return "The TLD's policy, or the registrar's limit, requires manual review"
	}
	return "A second person approves " + cmp.Or(map[registry.ApprovalGroup]string{
		registry.ApproveUnlock: "lifting a lock", registry.ApproveHold: "taking a name out of the DNS", registry.ApproveNames: "decisions about names",
		registry.ApproveTLD: "changes of a policy", registry.ApproveLists: "long lists of names", registry.ApproveMoney: "large amounts",
		registry.ApprovePeople: "changes of people and of these rules, and under any rule invitations of staff",
		registry.ApproveKeys:   "work on keys", registry.ApproveNodes: "work on nodes and certificates",
	}[group], group.String())
}

func valueCell(text string) cell {
	if text == "" {
		return cell{Text: "none", Class: "soft", Blank: true}
	}
	return cell{Text: text, Class: "brk"}
}

func (p *proposalView) refusing(req *request) string {
	if req.isAuthorOf(p.Proposal) {
		return "Take back"
	}
	return "Refuse"
}

func decidingProposal(approves bool) func(*request) (*change, error) {
	return func(req *request) (*change, error) {
		p, err := req.readProposal()
		if err != nil {
			return nil, err
		}
		number := fmt.Sprint(p.Number)
		address := proposalAddress(p.Number)
		decision := &plan{Button: "Approve proposal " + number, Rows: p.effects, Dangerous: true, Lines: []string{req.reasoned("approval", "approve", number)}}
		if !approves {
			decision = &plan{
				Button: p.refusing(req) + " proposal " + number,
				Rows:   []difference{{Subject: p.title, Before: "Proposed", After: "Refused"}}, Lines: []string{req.reasoned("approval", "refuse", number)},
			}
		}
		if approves && addsHold(p.body) {
			decision.Warnings = []string{holdWarning}
		}
		var fields []field
		if p.IsUnsettled() {
			decision.Notes = []string{"It is done already, and stays so whatever you decide."}
		}
		if p.IsUnsettled() && !approves {
			decision.Notes = append(decision.Notes, "Refused, it stays on the list until it is undone. A hold leaves the list when it is lifted.")
			fields = []field{{Name: "undone", Label: "Undone", Kind: fieldTicks, Options: []option{{"true", "What it did has been undone"}}, Late: true}}
		}
		decision.Do = func() (*outcome, error) {
			_, err := req.admin.DecideProposal(req.ctx,
				&clusterpb.DecideProposalRequest{Number: p.Number, Approve: approves, Reason: req.reason(), Undone: req.value("undone") != ""})
			return &outcome{Message: "Your decision is on record."}, err
		}
		return &change{
			Head: head{
				Title: p.title, Subtitle: p.Author + " proposed it: " + cmp.Or(p.reason, "no reason given"),
				Crumbs: []link{{Text: "Approvals", URL: "/approvals"}, {Text: "Proposal " + number, URL: address}},
			},
			Back: address, Fields: fields,
			Plan: func() (*plan, error) {
				if blockedBy := p.blockingReason(req, approves); blockedBy != "" {
					return nil, conflicting(p.state + ". " + blockedBy)
				}
				return decision, nil
			},
		}, nil
	}
}
