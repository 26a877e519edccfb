package console

import (
	"cmp"
	"fmt"
	"strconv"
	"strings"
	"time"

	"cadastre/fsm"
	"cadastre/fsm/fsmpb"
	"cadastre/query/disclose"
	"cadastre/query/history"
	"cadastre/registry"
	"cadastre/store"
)

func auditRoutes() []route {
	staff := access{Staff: registry.ViewerRole}
	return []route{
		{Path: "/audit", Who: recordKinds[0].readers(), List: listChanges},
		{Path: "/audit/disclosures", Who: staff, List: listDisclosures},
		{Path: "/audit/roles", Who: staff, List: listPastRoles},
		{Path: "/audit/policy", Who: access{Staff: registry.ViewerRole, Scoped: true}, List: listPolicyChanges},
	}
}

// auditTabs lead to all that an auditor asks.
func (v *visit) auditTabs() []link {
	if !v.isStaff() {
		return nil
	}
	tabs := []link{
		{Text: "Changes", URL: "/audit"}, {Text: "Who approved", URL: "/approvals?show=decided"}, {Text: "Who saw personal data", URL: "/audit/disclosures"},
		{Text: "Locks without a case", URL: "/domains?status=" + lockedWithoutCase}, {Text: "Roles as of a date", URL: "/audit/roles"},
		{Text: "Policy then and now", URL: "/audit/policy"}, {Text: "Refused logins", URL: "/people/refused"},
	}
	for i := range tabs {
		tabs[i].Main = tabs[i].URL == v.r.URL.Path
	}
	return tabs
}

var auditedKinds = []registry.ObjectKind{registry.KindDomain, registry.KindHost, registry.KindContact, registry.KindOrg, registry.KindRegistrar, registry.KindTLD, registry.KindCase}

// kindOption has a kind of object as the command line names it, and in words. 0 stands for what
// changes no object.
func kindOption(kind registry.ObjectKind) option {
	if kind == 0 {
		return option{"cluster", "other"}
	}
	return option{kind.String(), cmp.Or(map[registry.ObjectKind]string{registry.KindOrg: "organisation", registry.KindTLD: "TLD"}[kind], kind.String())}
}

func listChanges(v *visit) (*list, error) {
	kinds := []option{{Label: "Any"}}
	for _, kind := range auditedKinds {
		kinds = append(kinds, kindOption(kind))
	}
	l := &list{
		Head: head{Title: "Audit log", How: "Every change that you may see, the latest first. Times are UTC."}, Tabs: v.auditTabs(), NewestFirst: true, Empty: "No change fits.",
		Filters: []field{
			{Name: "actor", Label: "Person or registrar"}, {Name: "object", Label: "Object or case"}, {Name: "since", Label: "From", Hint: "YYYY-MM-DD"},
			{Name: "until", Label: "Until", Hint: "YYYY-MM-DD"}, {Name: "q", Label: "Any words"},
			{Name: "kind", Label: "Kind", Kind: fieldSelect, Options: append(kinds, kindOption(0))},
		},
		Columns: []column{
			{Name: "at", Label: "Time"}, {Name: "actor", Label: "Person"}, {Name: "deed", Label: "Action"}, {Name: "kind", Label: "Kind"}, {Name: "name", Label: "Object"},
			{Name: "reason", Label: "Reason"}, {}, {}, {Name: "roid"}, {Name: "raft_index"}, {Label: "Undo"},
		},
		Each: v.eachChange,
	}
	if v.value("object") != "" {
		l.Empty += " People, nodes, notes and lists of names are found under “Any words”."
	}
	if v.isStaff() {
		l.Columns[6], l.Columns[7] = column{Name: "approver", Label: "Approved by"}, column{Name: "node", Label: "Node"}
		l.Filters = append(l.Filters, field{Name: "node", Label: "Node"})
	}
	return l, v.view(func(tx *store.ReadTx) error {
		if !tx.IsAuditComplete() {
			l.Head.How += " Changes from before the last upgrade are still being indexed: some are missing."
		}
		return nil
	})
}

func (v *visit) auditQuery(after string) (q *history.Query, err error) {
	q = &history.Query{Actor: v.value("actor"), Object: v.value("object"), OfCluster: v.value("kind") == "cluster", MaxRead: maxScannedRows}
	if v.isStaff() {
		q.Node = v.value("node")
	}
	if !v.seesEverything() {
		q.MaxRead /= 2 // each change is read with its object
	}
	if name, err := disclose.ParseName(q.Object); err == nil && strings.Contains(string(name), "xn--") {
		q.Object = string(name)
	}
	for _, kind := range auditedKinds {
		if kind.String() == v.value("kind") {
			q.Kind = kind
		}
	}
	if _, err := fmt.Sscanf(cmp.Or(after, "0.0"), "%d.%d", &q.After.Index, &q.After.Count); err != nil {
		return nil, invalid("after", "The address names no place in this list")
	}
	if q.Since, err = v.dayFilter("since", time.Time{}); err != nil {
		return nil, err
	}
	if !q.Since.IsZero() {
		q.Since = q.Since.Add(-time.Millisecond) // the day's first instant belongs to it
	}
	q.Until, err = v.endOfDay("until")
	return q, err
}

func (v *visit) eachChange(after string, yield func(row) bool) error {
	q, err := v.auditQuery(after)
	if err != nil {
		return err
	}
	cursor := func(p history.Place) string { return fmt.Sprintf("%d.%d", p.Index, p.Count) }
	search := strings.ToLower(v.value("q"))
	return v.view(func(tx *store.ReadTx) error {
		a := &auditReader{v: v, tx: tx, words: newDeedWords()}
		stop, err := q.Each(v.ctx, tx, func(c *store.Change, place history.Place) bool {
			if !a.sees(c, q.Actor != "") {
				return true
			}
			deed, reason := a.deedOf(c), v.reasonOf(&c.Cause)
			deed.Class = "wide"
			if search != "" && !strings.Contains(strings.ToLower(deed.Text+" "+c.Key+" "+reason), search) {
				return true
			}
			kind, object, undo := kindOption(c.Kind), objectCell(c.Kind, c.Key), a.undoCell(c)
			if a.hasLeft(c) {
				object.URL, undo = "", cell{Text: "Not yours any more", Class: "soft"}
			}
			return yield(row{Cursor: cursor(place), Cells: []cell{
				minuteCell(c.At), {Text: v.doerOf(tx, &c.Cause)}, deed, {Text: kind.Label, Value: kind.Value, Class: "soft"}, object, {Text: reason},
				{Text: c.Approver}, {Text: c.Node, Class: "m"}, {Text: string(c.ROID)}, {Text: strconv.FormatUint(c.Index, 10)}, undo,
			}})
		})
		if stop != nil {
			return &scanStop{Cursor: cursor(stop.Place), Sentence: "Read as many changes as one search may, back to " + formatMinute(stop.At) + "."}
		}
		return err
	})
}

// auditReader words the changes that one view of the state has.
type auditReader struct {
	v     *visit
	tx    *store.ReadTx
	words deedWords
	// registrar is the last change of a registrar that was read.
	registrar *registrarStep
}

// deedOf returns the cell that describes what was done or proposed. A registrar is not told that it
// was for a case.
func (a *auditReader) deedOf(c *store.Change) cell {
	switch verb, step := fsm.VerbOf(&c.Cause), a.roleStepOf(c); {
	case c.Proposal != 0 && verb == "approval_decide":
		return cell{Text: fmt.Sprint("Decided on proposal ", c.Proposal), URL: proposalAddress(c.Proposal)}
	case c.Proposal != 0 && verb == "call_end":
		return cell{Text: fmt.Sprint("Recorded the outcome of proposal ", c.Proposal), URL: proposalAddress(c.Proposal)}
	case c.Proposal != 0:
		return cell{Text: fmt.Sprint("Made proposal ", c.Proposal), URL: proposalAddress(c.Proposal)}
	case !a.v.isStaff() && strings.HasPrefix(verb, "case_"):
		return cell{Text: "Changed"}
	case step != nil:
		return cell{Text: step.deed()}
	case c.Kind == registry.KindCase:
		return cell{Text: a.words.ofCase(a.tx, c.ROID, c.Content)}
	case c.Kind == registry.KindRegistrar && !c.Deleted:
		return cell{Text: cmp.Or(a.registrarStepOf(c).deed(), a.words.of(verb, c.Kind))}
	default:
		return cell{Text: a.words.of(verb, c.Kind)}
	}
}

// sees reports whether the viewer sees the object as the change left it, or lost it by that change.
// A registrar cannot ask for who else made it. Of changes to the registrar itself and to its
// people, managers see all and the others their own.
func (a *auditReader) sees(c *store.Change, isActorAsked bool) bool {
	w := a.v.viewer
	if w.seesEverything() {
		return true
	}
	isOwn := c.Actor == string(w.Registrar) && fsmpb.ActorKind(c.ActorKind) == fsmpb.ActorKind_ACTOR_KIND_REGISTRAR
	isInformed := w.has(registry.ManagerRole) || isOwn && c.Person == w.Name
	switch {
	case c.Kind == registry.KindTLD:
		return w.isStaff() && w.seesTLD(registry.DomainName(c.Key))
	case w.isStaff() && c.Kind == registry.KindDomain:
		return w.seesTLD(registry.DomainName(c.Key).Parent())
	case !w.isStaff() && !isOwn && isActorAsked:
		return false
	case !w.isStaff() && c.Kind == registry.KindRegistrar:
		return c.Key == string(w.Registrar) && isInformed
	case !w.isStaff() && c.Kind == 0:
		return isInformed && (isOwn || c.Employer == w.Registrar)
	case !c.Deleted && w.seesRecord(recordOf(c.Content)):
		return true
	case c.IsFirst || c.Kind == 0 || !c.Deleted && !mayChangeSponsor(fsm.VerbOf(&c.Cause)):
		return false
	default:
		return w.seesRecord(recordOf(history.Before(a.tx, c.ROID, c.Index, c.InEntry)))
	}
}

func mayChangeSponsor(verb string) bool {
	return strings.Contains(verb, "transfer") || verb == "tick" || verb == "registrar_move"
}
