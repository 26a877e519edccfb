package console

import (
	"cmp"
	"fmt"
	"strconv"
	"strings"
	"time"

	"cadastre/disclose"
	"cadastre/fsm"
	"cadastre/fsm/fsmpb"
	"cadastre/history"
	"cadastre/registry"
	"cadastre/store"
)

func auditRoutes() []route {
	staff := access{Staff: registry.ViewerRole}
	return []route{
		{Path: "/audit", Who: recordKinds()[0].readers(), List: listChanges},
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

func auditedKinds() []registry.ObjectKind {
	return []registry.ObjectKind{registry.KindDomain, registry.KindHost, registry.KindContact, registry.KindOrg, registry.KindRegistrar, registry.KindTLD, registry.KindCase}
}

// kindOption has a kind of object as the command line names it, and in words. 0 stands for what changes no object.
func kindOption(kind registry.ObjectKind) option {
	if kind == 0 {
		return option{"cluster", "other"}
	}
	return option{kind.String(), cmp.Or(map[registry.ObjectKind]string{registry.KindOrg: "organisation", registry.KindTLD: "TLD"}[kind], kind.String())}
}

func listChanges(v *visit) (*list, error) {
	kinds := []option{{Label: "Any"}}
	for _, kind := range auditedKinds() {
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
			{Name: "at", Label: "Time"}, {Name: "actor", Label: "Person"}, {Name: "deed", Label: "Deed"}, {Name: "kind", Label: "Kind"}, {Name: "name", Label: "Object"},
			{Name: "reason", Label: "Reason"}, {}, {}, {Name: "roid"}, {Name: "raft_index"}, {Label: "Undo"},
		},
		Each: v.eachChange,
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
	for _, kind := range auditedKinds() {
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
	words, search := newDeedWords(), strings.ToLower(v.value("q"))
	return v.view(func(tx *store.ReadTx) error {
		stop, err := q.Each(v.ctx, tx, func(c *store.Change, place history.Place) bool {
			if !v.seesChange(tx, c, q.Actor != "") {
				return true
			}
			deed, way := v.deedOf(tx, c, words)
			reason := v.reasonOf(&c.Cause)
			deed.Class = "wide"
			if search != "" && !strings.Contains(strings.ToLower(deed.Text+" "+c.Key+" "+reason), search) {
				return true
			}
			kind := kindOption(c.Kind)
			return yield(row{Cursor: cursor(place), Cells: []cell{
				minuteCell(c.At), {Text: v.doerOf(tx, &c.Cause)}, deed, {Text: kind.Label, Value: kind.Value, Class: "soft"}, objectCell(c.Kind, c.Key), {Text: reason},
				{Text: c.Approver}, {Text: c.Node, Class: "m"}, {Text: string(c.ROID)}, {Text: strconv.FormatUint(c.Index, 10)}, v.undoCell(c, way),
			}})
		})
		if stop != nil {
			return &scanStop{Cursor: cursor(stop.Place), Sentence: "Read as many changes as one search may, back to " + formatMinute(stop.At) + "."}
		}
		return err
	})
}

// deedOf says what was done, or only proposed, and how that is undone. A registrar is not told that it was for a case.
func (w *viewer) deedOf(tx *store.ReadTx, c *store.Change, words deedWords) (cell, wayBack) {
	switch verb := fsm.VerbOf(&c.Cause); {
	case c.Proposal != 0 && verb == "approval_decide":
		return cell{Text: fmt.Sprint("Decided on proposal ", c.Proposal), URL: proposalAddress(c.Proposal)}, wayBack{}
	case c.Proposal != 0:
		return cell{Text: fmt.Sprint("Made proposal ", c.Proposal), URL: proposalAddress(c.Proposal)}, wayBack{}
	case !w.isStaff() && strings.HasPrefix(verb, "case_"):
		return cell{Text: "Changed"}, wayBack{}
	case c.Kind == registry.KindCase:
		return cell{Text: words.ofCase(tx, c.ROID, c.Content)}, wayBack{}
	case c.Kind == registry.KindRegistrar:
		deed, way := registrarDeed(tx, c)
		return cell{Text: cmp.Or(deed, words.of(verb, c.Kind))}, way
	default:
		return cell{Text: words.of(verb, c.Kind)}, wayBackByCommand(c)
	}
}

// seesChange says whether the viewer sees the object as the change left it. A registrar cannot ask for who else made it.
func (w *viewer) seesChange(tx *store.ReadTx, c *store.Change, isActorAsked bool) bool {
	if w.seesEverything() {
		return true
	}
	isOwn := c.Actor == string(w.Registrar) && fsmpb.ActorKind(c.ActorKind) == fsmpb.ActorKind_ACTOR_KIND_REGISTRAR
	switch {
	case c.Kind == registry.KindTLD:
		return w.isStaff() && w.seesTLD(registry.DomainName(c.Key))
	case w.isStaff() && c.Kind == registry.KindDomain:
		return w.seesTLD(registry.DomainName(c.Key).Parent())
	case !w.isStaff() && !isOwn && isActorAsked:
		return false
	case !w.isStaff() && c.Kind == registry.KindRegistrar:
		return c.Key == string(w.Registrar) && w.has(registry.ManagerRole)
	case !w.isStaff() && c.Kind == 0:
		return isOwn && w.has(registry.ManagerRole)
	case c.Deleted:
		return w.seesRecord(recordOf(history.Before(tx, c.ROID, c.Index, c.InEntry)))
	default:
		return w.seesRecord(recordOf(c.Content))
	}
}
