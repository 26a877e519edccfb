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
	"cadastre/fsm/core"
	"cadastre/fsm/fsmpb"
	"cadastre/query/history"
	"cadastre/query/visible"
	"cadastre/registry"
	"cadastre/store"
)

// proposalView is a proposal with its current state, as the viewer may see it.
type proposalView struct {
	*registry.Proposal
	reason, obstacle string
	body             proto.Message
	title, state     string
	object           link
	effects          []difference
	// counts sums up a list of which effects has only the first rows.
	counts   string
	warnings []string
	// waits is set if the change is neither made nor given up. before heads the column of the values that it replaces, if they are known.
	waits                   bool
	before                  string
	isUndecided, isOutdated bool
	isBeingMade, mayDecide  bool
	// openParts are the numbers of the later parts of a list that wait with the proposal.
	openParts []uint64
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
		view.object, view.waits = objectOfProposal(p, verb, body), view.isUndecided && p.State == registry.ProposalWaits
		view.describeEffects(req.zone, tx, v)
		if d, found := tx.Domain(registry.DomainName(subjectIn(body))); found && d.Pending != nil && d.Pending.Proposal == number {
			view.agreed = d.Pending.ApprovedBy
		}
		return nil
	})
}

func (p *proposalView) describeEffects(tz timeZone, tx *store.ReadTx, v *visible.View) {
	if p.waits {
		p.before, p.warnings = "Now", commandWarnings(tx, v, p.body)
	}
	var seen *registry.TLD
	put, isPolicy := p.body.(*fsmpb.TLDPut)
	if isPolicy {
		seen = v.PolicyBefore(p.Proposal)
	}
	switch labels := labelChangeOf(tx, p.body); {
	case seen != nil && (!p.waits || p.isOutdated): // a policy is sent whole, and only the one that it was made from shows what its author changed
		p.before, p.effects = "Then", policyRows(tz, seen, proposedPolicy(seen, put), p.At)
	case labels != nil && p.waits:
		p.effects, _, p.counts = labels.compare(tx)
		if load, isLoad := p.body.(*fsmpb.ReservedLoad); isLoad && load.GetWithSecondLevels() {
			p.counts += " " + describeReach(listLevels(tx.TLDs(), labels.tld.Name))
		}
	default:
		p.effects = p.rowsOf(tz, tx, v, p.body)
	}
	for _, name := range history.ProposedSecrets(p.Proposal) {
		p.effects = append(p.effects, difference{Subject: secretText(name), After: "Set; the value is not shown"})
	}
	if p.waits && addsHold(p.body) {
		p.warnings = append(p.warnings, holdWarning)
	}
	parts, _ := core.LaterParts(tx, p.Proposal)
	for _, part := range parts {
		if part.IsOpen() {
			p.openParts = append(p.openParts, part.Number)
		}
	}
	if p.State != registry.ProposalApproved && slices.ContainsFunc(parts, func(part *registry.Proposal) bool { return part.State == registry.ProposalApproved }) {
		p.warnings = append(p.warnings, "An approval was broken off, so a part of this list is in force.")
	}
}

// readWholeProposal is readProposal with the rows that take further calls.
func (req *request) readWholeProposal() (*proposalView, error) {
	p, err := req.readProposal()
	if start, isPlan := p.body.(*fsmpb.PlanStart); err == nil && isPlan {
		p.addPlanRows(req, start)
	}
	return p, err
}

func (p *proposalView) crumbs() []link {
	return append(approvalCrumbs(), link{Text: fmt.Sprint("Proposal ", p.Number), URL: proposalAddress(p.Number)})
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
	case *fsmpb.TLDPut:
		if p.before == "" || p.Seen == core.NoObject {
			return "/tlds/-/new"
		}
		form = "/again"
		query.Set("proposal", fmt.Sprint(p.Number))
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
	case lockChanges:
		form = "/status"
		query["add"] = c.GetAddStatuses()
		query["remove"] = c.GetRemoveStatuses()
	default:
		return p.object.URL
	}
	return addressWith(p.object.URL+form, query)
}

func showProposal(req *request) error {
	p, err := req.readWholeProposal()
	if err != nil {
		return err
	}
	h := head{Title: p.title, Crumbs: approvalCrumbs(), Subtitle: p.state + "."}
	if p.isUndecided {
		h.Subtitle, h.IsMessage = p.state+". "+p.blockingReason(req, true), p.obstacle != ""
	}
	if p.blockingReason(req, true) == "" {
		h.Actions = append(h.Actions, link{Text: "Approve", URL: proposalAddress(p.Number) + "/approve", Main: true})
	}
	if p.blockingReason(req, false) == "" {
		h.Actions = append(h.Actions, link{Text: p.refusing(req), URL: proposalAddress(p.Number) + "/refuse"})
	}
	cameToNothing := p.State != registry.ProposalApproved && p.State != registry.ProposalRefused && (p.isOutdated || !p.isUndecided)
	if cameToNothing && p.object.URL != "" && p.Method == "" && p.Group != registry.ApproveRegistration {
		h.Actions = append(h.Actions, link{Text: "Propose again", URL: p.resubmitURL()})
	}
	attrs := []recordAttribute{
		textAttribute("Proposed", req.zone.minute(p.At)+" by "+p.Author),
		textAttribute("Why", cmp.Or(p.reason, "not said")), textAttribute("Rule", ruleText(p.Group)),
	}
	if p.object.URL != "" && req.hasPageOf(p) {
		attrs = append(attrs, recordAttribute{Label: "Record", Value: phrase{req.allowedLink(p.object.Text, p.object.URL)}})
	}
	if len(p.agreed) > 0 {
		attrs = append(attrs, textAttribute("Agreed so far", strings.Join(p.agreed, ", ")))
	}
	if p.DecidedBy != "" {
		attrs = append(attrs, textAttribute("Decided", req.zone.minute(p.DecidedAt)+" by "+p.DecidedBy))
	}
	return req.render("proposal.html", h, struct {
		Warnings []string
		Sections []recordSection
	}{p.warnings, []recordSection{{Title: fmt.Sprint("Proposal ", p.Number), Attributes: attrs}, p.effectsSection()}})
}

// hasPageOf reports whether the link to the proposal's object leads somewhere. A registrar's person
// whom it adds, or has removed, has no page.
func (req *request) hasPageOf(p *proposalView) (found bool) {
	person, isPerson := p.body.(interface {
		GetName() string
		GetRegistrar() string
	})
	if !isPerson || person.GetRegistrar() == "" || !strings.HasPrefix(p.object.URL, "/people/") {
		return true
	}
	err := req.view(func(tx *store.ReadTx) error {
		_, found = tx.Person(registry.RegistrarID(person.GetRegistrar()), person.GetName())
		return nil
	})
	return err == nil && found
}

func (p *proposalView) effectsSection() recordSection {
	section := recordSection{Title: "What it changes"}
	effects := table{Label: "Before and after", Columns: []column{{Label: "What"}, {Label: p.before}, {Label: "Proposed"}}}
	for _, d := range p.effects {
		effects.Rows = append(effects.Rows, row{Cells: effectCells(d)})
	}
	if len(effects.Rows) > 0 {
		section.Tables = []table{effects}
	}
	if p.counts != "" {
		section.Text = phrase{{Text: p.counts}}
	}
	if names := listLength(p.body); names > 0 {
		section.Aside = link{Text: "The whole list of " + counted(names, "name", "names"), URL: proposalAddress(p.Number) + "/names"}
	}
	return section
}

// shortValueBytes is the length up to which a value stays in one piece beside a long one.
const shortValueBytes = 12

func valueCell(text string) cell {
	if text == "" {
		return cell{Text: "none", Class: "soft", Blank: true}
	}
	if len(text) <= shortValueBytes {
		return cell{Text: text, Class: "nw"}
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
		p, err := req.readWholeProposal()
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
		if approves {
			decision.Warnings = p.warnings
		}
		if approves && p.counts != "" {
			decision.Notes = []string{p.counts}
		}
		var fields []field
		if p.IsUnsettled() {
			decision.Notes = []string{"It is done already, and stays so whatever you decide."}
		}
		if p.IsUnsettled() && !approves {
			decision.Notes = append(decision.Notes, "Refused, it stays on the list until it is undone. A hold leaves the list when it is lifted.")
			fields = []field{{Name: "undone", Label: "Undone", Kind: fieldTicks, Options: []option{{"true", "What it did has been undone"}}, Late: true}}
		}
		for _, part := range append(p.openParts, p.Number) { // they are tried in the order in which the node decides them
			decide := &fsmpb.ApprovalDecide{Number: part, Approve: approves}
			decision.Commands = append(decision.Commands, &fsmpb.Command{Body: &fsmpb.Command_ApprovalDecide{ApprovalDecide: decide}})
		}
		decision.Do = func() (*outcome, error) {
			_, err := req.admin.DecideProposal(req.ctx,
				&clusterpb.DecideProposalRequest{Number: p.Number, Approve: approves, Reason: req.reason(), Undone: req.value("undone") != ""})
			return &outcome{Message: "Your decision is on record."}, err
		}
		return &change{
			Head: head{
				Title: p.title, Subtitle: p.Author + " proposed it: " + cmp.Or(p.reason, "no reason given"),
				Crumbs: p.crumbs(),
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

// rowsOf returns the rows of the proposal's body, or of a part of it. While the proposal waits, they
// are the rows that its author saw, with the present values. Afterwards the state is no longer the
// one that it was to change, so they have only its own values.
func (p *proposalView) rowsOf(tz timeZone, tx *store.ReadTx, v *visible.View, body proto.Message) []difference {
	if p.waits {
		return commandEffects(tz, tx, v, body)
	}
	return commandValues(tz, tx, body)
}

// listProposedNames lists all names of a proposal, of which its page shows only the first.
func listProposedNames(req *request) (*list, error) {
	p, err := req.readProposal()
	if err != nil {
		return nil, err
	}
	l := &list{
		Head:  head{Title: p.title, Crumbs: p.crumbs(), Subtitle: p.state + ". " + p.counts},
		Empty: "The proposal changes no list of names.", Columns: []column{{Name: "name", Label: "Name"}, {}, {Name: "proposed", Label: "Proposed"}},
	}
	if p.waits {
		l.Columns[1] = column{Name: "now", Label: "Now"}
	}
	l.Each = func(after string, yield func(row) bool) error {
		first, err := strconv.Atoi(cmp.Or(after, "0"))
		if err != nil || first < 0 {
			return invalid("after", "The address names no place in this list")
		}
		return req.view(func(tx *store.ReadTx) error {
			v := req.visibleIn(tx)
			for i := first; i < listLength(p.body); i++ {
				rows := p.rowsOf(req.zone, tx, v, withOneName(p.body, i))
				if len(rows) > 0 && !yield(row{Cursor: fmt.Sprint(i + 1), Cells: effectCells(rows[0])}) {
					break
				}
			}
			return nil
		})
	}
	return l, nil
}
