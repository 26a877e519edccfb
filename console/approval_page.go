package console

import (
	"cmp"
	"fmt"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"google.golang.org/protobuf/proto"

	"cadastre/cluster/clusterpb"
	"cadastre/fsm"
	"cadastre/fsm/fsmpb"
	"cadastre/query/history"
	"cadastre/registry"
	"cadastre/store"
)

// shownProposal is a proposal with how it stands.
type shownProposal struct {
	*registry.Proposal
	says                    proto.Message
	title, state, about     string
	effects                 []difference
	isUndecided, isOutdated bool
	isBeingMade, mayDecide  bool
	// agreed lists the people who have approved so far, where a TLD requires several.
	agreed []string
}

func (v *visit) readProposal() (*shownProposal, error) {
	shown := &shownProposal{}
	return shown, v.view(func(tx *store.ReadTx) error {
		number, err := strconv.ParseUint(v.path("number"), 10, 64)
		p, found := tx.Proposal(number)
		if err != nil || !found || !v.seesProposal(tx, p) {
			return notFound("There is no such proposal")
		}
		verb, says := history.Proposed(p)
		*shown = shownProposal{
			Proposal: p, says: says, title: proposalTitle(verb, says), state: proposalState(tx, p).Text, isUndecided: isUndecided(tx, p), isOutdated: fsm.IsOutdated(tx, p),
			isBeingMade: fsm.IsBeingMade(tx, p), mayDecide: fsm.MayDecide(tx, v.Name, p),
		}
		if shown.isUndecided && p.State == registry.ProposalWaits {
			shown.effects = effectsOf(tx, says)
		} else { // the state of today is not the one that it was to change
			shown.effects = fieldDifferences(nil, says)
		}
		for _, name := range history.ProposedSecrets(p) {
			shown.effects = append(shown.effects, difference{What: secretInWords(name), After: "Set; the value is not shown"})
		}
		for _, kind := range auditedKinds {
			if strings.HasPrefix(verb, kind.String()+"_") {
				shown.about = objectAddress(kind, subjectIn(says))
			}
		}
		if d, found := tx.Domain(registry.DomainName(subjectIn(says))); found && d.Pending != nil && d.Pending.Proposal == number {
			shown.agreed = d.Pending.ApprovedBy
		}
		return nil
	})
}

func secretInWords(field string) string {
	if strings.HasPrefix(field, "auth_") {
		return "Transfer code"
	}
	return keyInWords(field)
}

// obstacle returns the reason why the viewer cannot make this decision, or "". The same is judged
// again where the decision is applied.
func (p *shownProposal) obstacle(v *visit, approves bool) string {
	switch {
	case !p.isUndecided:
		return "It can no longer be decided."
	case p.isBeingMade:
		return "Wait for its outcome."
	case p.IsUnsettled() && v.isAuthorOf(p.Proposal):
		return "Somebody else has to decide on it."
	case approves && p.isOutdated:
		return "It cannot be approved: look at the record, and propose again."
	case approves && (v.isAuthorOf(p.Proposal) || slices.Contains(p.agreed, v.Name)):
		return "Somebody else has to approve it."
	case !p.mayDecide && !v.isAuthorOf(p.Proposal):
		return "Deciding needs the " + strings.Trim(fmt.Sprint(fsm.RolesToDecide(p.Proposal)), "[]") + " role for all TLDs."
	default:
		return ""
	}
}

// anew returns the form that proposes the same again, filled in; where there is none, the page of
// the object.
func (p *shownProposal) anew() string {
	form, query := "", url.Values{"reason": {p.Reason}, "preview": {"1"}}
	switch c := p.says.(type) {
	case *fsmpb.DomainServerTransfer:
		form, query["to"], query["registrant"] = "/transfer", []string{c.GetTo()}, []string{c.GetRegistrant()}
	case *fsmpb.DomainServerDelete:
		form, query["now"] = "/delete", []string{fmt.Sprint(c.GetNow())}
	case *fsmpb.DomainServerSet:
		if form = "/set"; c.Registrant != nil {
			query.Set("registrant", c.GetRegistrant())
		}
		if c.GetNameServers() != nil {
			query.Set("ns", strings.Join(c.GetNameServers().GetNames(), "\n"))
		}
		if c.GetDs() != nil {
			query.Set("ds", strings.Join(signerLines(signersIn(c.GetDs().GetRecords())), "\n"))
		}
	case interface {
		GetAddStatuses() []string
		GetRemoveStatuses() []string
	}:
		form, query["add"], query["remove"] = "/status", c.GetAddStatuses(), c.GetRemoveStatuses()
	default:
		return p.about
	}
	return addressWith(p.about+form, query)
}

func showProposal(v *visit) error {
	p, err := v.readProposal()
	if err != nil {
		return err
	}
	h := head{Title: p.title, Crumbs: []link{{Text: "Approvals", URL: "/approvals"}}, How: p.state + ". " + p.obstacle(v, true)}
	if p.obstacle(v, true) == "" {
		h.Actions = append(h.Actions, link{Text: "Approve", URL: proposalAddress(p.Number) + "/approve", Main: true})
	}
	if p.obstacle(v, false) == "" {
		h.Actions = append(h.Actions, link{Text: p.refusing(v), URL: proposalAddress(p.Number) + "/refuse"})
	}
	cameToNothing := p.State != registry.ProposalApproved && p.State != registry.ProposalRefused && (p.isOutdated || !p.isUndecided)
	if cameToNothing && p.about != "" && p.Group != registry.ApproveRegistration {
		h.Actions = append(h.Actions, link{Text: "Propose again", URL: p.anew()})
	}
	facts := []recordFact{plainFact("Proposed", formatMinute(p.At)+" by "+p.Author), plainFact("Why", cmp.Or(p.Reason, "not said")), plainFact("Rule", ruleInWords(p.Group))}
	if p.about != "" {
		facts = append(facts, recordFact{Label: "Record", Says: phrase{v.offer(subjectIn(p.says), p.about)}})
	}
	if len(p.agreed) > 0 {
		facts = append(facts, plainFact("Agreed so far", strings.Join(p.agreed, ", ")))
	}
	if p.DecidedBy != "" {
		facts = append(facts, plainFact("Decided", formatMinute(p.DecidedAt)+" by "+p.DecidedBy))
	}
	effects := table{Label: "Before and after", Columns: []column{{Label: "What"}, {}, {Label: "Proposed"}}}
	if p.isUndecided && p.State == registry.ProposalWaits {
		effects.Columns[1].Label = "Now"
	}
	for _, d := range p.effects {
		effects.Rows = append(effects.Rows, row{Cells: []cell{{Text: d.What}, valueCell(d.Before), valueCell(d.After)}})
	}
	return v.render("sections.html", h, []recordSection{{Title: fmt.Sprint("Proposal ", p.Number), Facts: facts}, {Title: "What it changes", Tables: []table{effects}}})
}

// ruleInWords returns the reason why a proposal waits.
func ruleInWords(group registry.ApprovalGroup) string {
	if group == registry.ApproveRegistration {
		return "The TLD's policy, or the registrar's limit, requires manual review"
	}
	return "A second person approves " + cmp.Or(map[registry.ApprovalGroup]string{
		registry.ApproveUnlock: "lifting a lock", registry.ApproveHold: "taking a name out of the DNS", registry.ApproveNames: "decisions about names",
		registry.ApproveTLD: "changes of a policy", registry.ApproveLists: "long lists of names", registry.ApproveMoney: "large amounts",
		registry.ApprovePeople: "changes of people and of these rules", registry.ApproveKeys: "work on keys", registry.ApproveNodes: "work on nodes and certificates",
	}[group], group.String())
}

func valueCell(text string) cell {
	if text == "" {
		return cell{Text: "none", Class: "soft", Blank: true}
	}
	return cell{Text: text, Class: "brk"}
}

func (p *shownProposal) refusing(v *visit) string {
	if v.isAuthorOf(p.Proposal) {
		return "Take back"
	}
	return "Refuse"
}

func decidingProposal(approves bool) func(*visit) (*change, error) {
	return func(v *visit) (*change, error) {
		p, err := v.readProposal()
		if err != nil {
			return nil, err
		}
		number, address := fmt.Sprint(p.Number), proposalAddress(p.Number)
		decision := &plan{Button: "Approve proposal " + number, Rows: p.effects, Dangerous: true, Lines: []string{v.reasoned("approval", "approve", number)}}
		if !approves {
			decision = &plan{
				Button: p.refusing(v) + " proposal " + number, Rows: []difference{{What: p.title, Before: "Proposed", After: "Refused"}}, Lines: []string{v.reasoned("approval", "refuse", number)},
			}
		}
		if approves && addsHold(p.says) {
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
			_, err := v.admin.DecideProposal(v.ctx, &clusterpb.DecideProposalRequest{Number: p.Number, Approve: approves, Reason: v.reason(), Undone: v.value("undone") != ""})
			return &outcome{Sentence: "Your decision is on record."}, err
		}
		return &change{
			Head: head{
				Title: p.title, How: p.Author + " proposed it: " + cmp.Or(p.Reason, "no reason given"), Crumbs: []link{{Text: "Approvals", URL: "/approvals"}, {Text: "Proposal " + number, URL: address}},
			},
			Back: address, Fields: fields,
			Plan: func() (*plan, error) {
				if obstacle := p.obstacle(v, approves); obstacle != "" {
					return nil, conflicting(p.state + ". " + obstacle)
				}
				return decision, nil
			},
		}, nil
	}
}
