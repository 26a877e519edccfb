package console

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode"

	"cadastre/fsm"
	"cadastre/fsm/core"
	"cadastre/fsm/fsmpb"
	"cadastre/query/history"
	"cadastre/query/listing"
	"cadastre/registry"
	"cadastre/store"
)

// maxAuditRead is the history.Query.MaxRead of a page, which takes some tens of milliseconds to reach.
const maxAuditRead = 30_000

func auditRoutes() []route {
	staff := access{Staff: registry.ViewerRole}
	return []route{
		{Path: "/audit", Access: recordKinds[0].readers(), List: listChanges},
		{Path: "/audit/disclosures", Access: staff, List: listDisclosures},
		{Path: "/audit/roles", Access: staff, List: listPastRoles},
		{Path: "/audit/policy", Access: access{Staff: registry.ViewerRole, Scoped: true}, List: listPolicyChanges},
	}
}

// auditTabs returns the tabs of the audit pages, which cover the questions that an auditor asks.
// Only staff get them.
func (req *request) auditTabs() []link {
	if !req.isStaff() {
		return nil
	}
	tabs := []link{
		{Text: "Changes", URL: "/audit"}, {Text: "Who approved", URL: "/approvals?show=decided"}, {Text: "Who saw personal data", URL: "/audit/disclosures"},
		{Text: "Locks without a case", URL: "/domains?status=" + lockedWithoutCase}, {Text: "Roles as of a date", URL: "/audit/roles"},
		{Text: "Policy then and now", URL: "/audit/policy"}, {Text: "Refused logins", URL: "/people/refused"},
	}
	for i := range tabs {
		tabs[i].Main = tabs[i].URL == req.r.URL.Path
	}
	return tabs
}

var auditedKinds = []registry.ObjectKind{
	registry.KindDomain, registry.KindHost, registry.KindContact, registry.KindOrg, registry.KindRegistrar, registry.KindTLD, registry.KindCase,
}

// kindOption returns the option for a kind of object: the value is its name on the command line,
// and the label is for people. Kind 0 stands for changes that affect no object.
func kindOption(kind registry.ObjectKind) option {
	if kind == 0 {
		return option{"cluster", "other"}
	}
	return option{kind.String(), cmp.Or(map[registry.ObjectKind]string{registry.KindOrg: "organisation", registry.KindTLD: "TLD"}[kind], kind.String())}
}

func listChanges(req *request) (*list, error) {
	kinds := []option{{Label: "Any"}}
	for _, kind := range auditedKinds {
		kinds = append(kinds, kindOption(kind))
	}
	l := &list{
		Head: head{Title: "Audit log", Subtitle: "Every change that you may see, the latest first. Times are " + req.zone.name() + "."},
		Tabs: req.auditTabs(), NewestFirst: true, Empty: "No change fits.",
		Filters: []field{
			{Name: "actor", Label: "Person or registrar"}, {Name: "object", Label: "Object or case"}, {Name: "since", Label: "From", Kind: fieldDay},
			{Name: "until", Label: "Until", Kind: fieldDay}, {Name: "q", Label: "Any words"},
			{Name: "kind", Label: "Kind", Kind: fieldSelect, Options: append(kinds, kindOption(0))},
		},
		Columns: []column{
			{Name: "at", Label: "Time"}, {Name: "actor", Label: "Person"},
			{Name: "deed", Label: "Action"}, {Name: "kind", Label: "Kind"}, {Name: "name", Label: "Object"},
			{Name: "reason", Label: "Reason"}, {}, {}, {Name: "roid"}, {Name: "raft_index"}, {Label: "Undo"},
		},
		Each: req.eachChange,
	}
	if req.value("object") != "" {
		l.Empty += " People, nodes, notes and lists of names are found under “Any words”."
	}
	if req.isStaff() {
		l.Columns[6] = column{Name: "approver", Label: "Approved by"}
		l.Columns[7] = column{Name: "node", Label: "Node"}
		l.Filters = append(l.Filters, field{Name: "node", Label: "Node"})
	}
	return l, req.view(func(tx *store.ReadTx) error {
		object := storedName(req.value("object"))
		if first := req.importedVersion(tx, registry.KindDomain, string(object)); first != nil {
			l.Head.Subtitle += " The history of " + first.Key + " begins with its import on " + req.zone.day(first.At) + "."
		}
		if !tx.IsAuditComplete() {
			l.Head.Subtitle += " Changes from before the last upgrade are still being indexed: some are missing."
		}
		return nil
	})
}

func (req *request) auditQuery(after string) (q *history.Query, err error) {
	actor, err := req.actorIn("actor")
	if err != nil {
		return nil, err
	}
	q = &history.Query{Actor: actor, Object: req.value("object"), OfCluster: req.value("kind") == "cluster", MaxRead: maxAuditRead}
	if req.isStaff() {
		q.Node = req.value("node")
	}
	if name, err := registry.ParseTypedName(q.Object); err == nil && strings.Contains(string(name), "xn--") {
		q.Object = string(name)
	}
	for _, kind := range auditedKinds {
		if kind.String() == req.value("kind") {
			q.Kind = kind
		}
	}
	if _, err := fmt.Sscanf(cmp.Or(after, "0.0"), "%d.%d", &q.After.Index, &q.After.Count); err != nil {
		return nil, invalid("after", "The address names no place in this list")
	}
	if q.Since, err = req.dayFilter("since", time.Time{}); err != nil {
		return nil, err
	}
	if !q.Since.IsZero() {
		q.Since = q.Since.Add(-time.Millisecond) // include the first instant of the day
	}
	q.Until, err = req.endOfDay("until")
	return q, err
}

func (req *request) eachChange(after string, yield func(row) bool) error {
	q, err := req.auditQuery(after)
	if err != nil {
		return err
	}
	cursor := func(p history.Place) string { return fmt.Sprintf("%d.%d", p.Index, p.Count) }
	search := strings.ToLower(req.value("q"))
	return req.view(func(tx *store.ReadTx) error {
		a := &auditReader{v: req, tx: tx}
		view := req.visibleIn(tx)
		q.MayShow = func(t *store.ChangeTraits) (bool, store.TextTest) {
			return a.maySee(t, q.Actor != ""), textTestOf(t, search)
		}
		shows := func(c *store.Change) bool {
			if isSeen := a.sees(c, q.Actor != ""); !isSeen || search == "" {
				return isSeen
			}
			return strings.Contains(strings.ToLower(a.actionCell(c).Text+" "+listing.WithWrittenNames(c.Key)), search) || view.ExplanationOfChange(c).Contains(search)
		}
		stop, err := q.Each(req.ctx, tx, shows, func(c *store.Change, place history.Place) bool {
			action := a.actionCell(c)
			reason := view.ExplanationOfChange(c)
			action.Class = "wide"
			kind := kindOption(c.Kind)
			object := objectCell(c.Kind, c.Key)
			if c.Kind == 0 { // some of these are about an instant
				object.Text = req.zone.withReadableTimes(object.Text)
			}
			undo := a.undoCell(c)
			if p := a.planOf(c); p != nil {
				object.URL = planURL(p.Number)
			}
			if a.hasLeft(c) {
				object.URL = ""
				undo = cell{Text: "Not yours any more", Class: "soft"}
			}
			return yield(row{Cursor: cursor(place), Cells: []cell{
				req.zone.minuteCell(c.At), {Text: req.doerOf(tx, &c.Cause)}, action,
				{Text: kind.Label, Value: kind.Value, Class: "soft"}, object, {Text: view.Read(reason)},
				{Text: c.Approver}, {Text: c.Node, Class: "m"}, {Text: string(c.ROID)}, {Text: strconv.FormatUint(c.Index, 10)}, undo,
			}})
		})
		if stop != nil {
			return &scanStop{Cursor: cursor(stop.Place), Message: "Read as many changes as one search may, back to " + req.zone.minute(stop.At) + "."}
		}
		return err
	})
}

// auditReader builds the cells that describe the changes in the audit log, within one read
// transaction.
type auditReader struct {
	v  *request
	tx *store.ReadTx
	// registrar caches the last result of registrarStepOf.
	registrar *registrarStep
}

// actionCell returns the cell that describes what was done or proposed. A registrar is not told
// that a change was made for a case.
func (a *auditReader) actionCell(c *store.Change) cell {
	switch verb, step := core.CauseVerb(&c.Cause), a.roleStepOf(c); {
	case c.Proposal != 0 && verb == "approval_decide":
		return cell{Text: fmt.Sprint("Decided on proposal ", c.Proposal), URL: proposalAddress(c.Proposal)}
	case c.Proposal != 0 && verb == "call_end":
		return cell{Text: fmt.Sprint("Recorded the outcome of proposal ", c.Proposal), URL: proposalAddress(c.Proposal)}
	case c.Proposal != 0 && c.Key == core.ProposalLapsed:
		return cell{Text: fmt.Sprint("Ended proposal ", c.Proposal, " without a decision"), URL: proposalAddress(c.Proposal)}
	case c.Proposal != 0:
		return cell{Text: fmt.Sprint("Made proposal ", c.Proposal), URL: proposalAddress(c.Proposal)}
	case !a.v.isStaff() && fsm.Rules().Describe(verb).Kind == registry.KindCase:
		return cell{Text: "Changed"}
	case step != nil:
		return cell{Text: step.action()}
	case c.Kind == registry.KindCase:
		return cell{Text: caseStepName(a.tx, c.ROID, c.Content)}
	case c.Kind == registry.KindRegistrar && !c.Deleted:
		return cell{Text: cmp.Or(a.registrarStepOf(c).action(), actionName(verb, c.Kind))}
	case verb == "case_act" && c.Kind == registry.KindDomain && !c.Deleted:
		return cell{Text: cmp.Or(caseAction(a.tx, c.Content, c.ROID), actionName(verb, c.Kind))}
	case verb == "domain_server_update" && c.Kind == registry.KindDomain && !c.Deleted:
		return cell{Text: cmp.Or(holdAction(a.tx, c), actionName(verb, c.Kind))}
	default:
		return cell{Text: cmp.Or(actionByDifference(a.v.zone, a.tx, c), actionName(verb, c.Kind))}
	}
}

// sees reports whether the viewer may see a change. They may if they can see the object as the
// change left it, or if they lost the object by that change.
//
// isActorRequested is set if the list is filtered by actor. A registrar then sees only its own
// changes, so it cannot ask who else made a change. Of the changes to the registrar itself and to
// its people, managers see all, and other people see their own.
func (a *auditReader) sees(c *store.Change, isActorRequested bool) bool {
	w := a.v.viewer
	if w.seesEverything() {
		return true
	}
	isOwn := c.Actor == string(w.Registrar) && fsmpb.ActorKind(c.ActorKind) == fsmpb.ActorKind_ACTOR_KIND_REGISTRAR
	isInformed := w.has(registry.ManagerRole) || (isOwn && c.Person == w.Name)
	switch {
	case c.Kind == registry.KindTLD:
		return w.isStaff() && w.seesTLD(registry.DomainName(c.Key))
	case w.isStaff() && c.Kind == registry.KindDomain:
		return w.seesTLD(registry.DomainName(c.Key).Parent())
	case !w.isStaff() && !isOwn && isActorRequested:
		return false
	case !w.isStaff() && c.Kind == registry.KindRegistrar:
		return c.Key == string(w.Registrar) && isInformed
	case !w.isStaff() && c.Kind == 0:
		return isInformed && (isOwn || c.Employer == w.Registrar)
	case !c.Deleted && w.seesRecord(newRecord(c.Content)):
		return true
	case c.IsFirst || c.Kind == 0 || (!c.Deleted && !describeCause(&c.Cause).Has(core.MayChangeSponsor)):
		return false
	default:
		return w.seesRecord(newRecord(a.tx.VersionBefore(c)))
	}
}

// differenceWords has every word of the actions that are told from the difference between two
// versions of a record, such as by actionByDifference, and of the dates in them. A test compares it
// with those texts.
const differenceWords = `a again and another asked automatically back be because by can change changed deleted dns ended expired extended
failed for force from in into lapsed lift lifted lock locked manual not of out permanently put redirected register registrant registrar
registry removed renew renewed request requested restore restored review submitted taken the time to transfer under until
verification verified was went withdrawn without case names
act could its kept longer over report waited jan feb mar apr may jun jul aug sep oct nov dec`

// maySee reports false if sees refuses all changes with the traits.
func (a *auditReader) maySee(t *store.ChangeTraits, isActorRequested bool) bool {
	w, cause := a.v.viewer, t.Cause()
	if w.isStaff() {
		return w.seesEverything() || (t.Kind != registry.KindContact && t.Kind != registry.KindOrg && t.Kind != 0)
	}
	isOwn := cause.Actor == string(w.Registrar) && fsmpb.ActorKind(cause.ActorKind) == fsmpb.ActorKind_ACTOR_KIND_REGISTRAR
	return (isOwn || !isActorRequested) && (!t.HasSponsor() || t.Sponsor == w.Registrar || t.FormerSponsor == w.Registrar)
}

// textTestOf returns what the name or the reason of a change with the traits must have to be found
// by search, which is in lower case: each of its words that cannot be in the text of actionCell.
func textTestOf(t *store.ChangeTraits, search string) (test store.TextTest) {
	if !t.HasSponsor() { // few changes, with many texts
		return test
	}
	verb := core.CauseVerb(t.Cause())
	action := strings.ToLower(actionName(verb, t.Kind) + " " + describeCause(t.Cause()).Title + " Changed")
	if slices.Contains([]string{"tick", "contact_verification_request", "case_act", "domain_server_update"}, verb) {
		action += " " + differenceWords
	}
	test.InReason = search
	for _, word := range strings.FieldsFunc(search, func(r rune) bool { return !unicode.IsLetter(r) && !unicode.IsDigit(r) }) {
		mayBeOfDate := verb == "tick" && len(word) <= len("2006") && strings.Trim(word, "0123456789") == ""
		if !mayBeOfDate && !strings.Contains(action, word) {
			test.InName = append(test.InName, word)
		}
	}
	return test
}
