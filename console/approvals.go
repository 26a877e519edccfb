package console

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"google.golang.org/protobuf/proto"

	"cadastre/cluster/calls"
	"cadastre/cluster/clusterpb"
	"cadastre/fsm"
	"cadastre/fsm/core"
	"cadastre/fsm/fsmpb"
	"cadastre/query/history"
	"cadastre/query/visible"
	"cadastre/registry"
	"cadastre/registry/idn"
	"cadastre/store"
)

// maxCountedProposals is the maximum number of undecided proposals that are read for the count in
// the menu and for the notices of a page.
const maxCountedProposals = 200

func approvalRoutes() []route {
	readers := calls.AccessTo(clusterpb.Admin_ListProposals_FullMethodName)
	deciders := calls.AccessTo(clusterpb.Admin_DecideProposal_FullMethodName)
	return []route{
		{Path: "/approvals", Access: readers, List: listProposals},
		{Path: approvalRulesPath, Access: readers, Page: showApprovalRules},
		{Path: approvalRulesPath + "/change", Access: calls.AccessToSend(&fsmpb.ApprovalRules{}), Change: changeApprovalRules},
		{Path: "/approvals/{number}", Access: readers, Page: showProposal},
		{Path: "/approvals/{number}/names", Access: readers, List: listProposedNames},
		{Path: "/approvals/{number}/approve", Access: deciders, Change: decidingProposal(true)},
		{Path: "/approvals/{number}/refuse", Access: deciders, Change: decidingProposal(false)},
	}
}

func approvalCrumbs() []link { return []link{{Text: "Approvals", URL: "/approvals"}} }

func proposalAddress(number uint64) string { return pathTo("approvals", fmt.Sprint(number)) }

func (w *viewer) isAuthorOf(p *registry.Proposal) bool { return core.IsAuthor(p, w.Name) }

// queueOf returns the tab under which the viewer finds a proposal. "" is the tab of the proposals
// that the viewer can decide.
func (req *request) queueOf(tx *store.ReadTx, p *visible.Proposal) string {
	switch {
	case !req.visibleIn(tx).IsUndecided(p):
		return "decided"
	case req.isAuthorOf(p.Proposal):
		return "mine"
	case fsm.Rules().MayDecide(tx, req.Name, p.Proposal) && !core.IsSender(p.Proposal, req.Name):
		return ""
	default:
		return "others"
	}
}

func (req *request) countQueues(tx *store.ReadTx, limit int) map[string]int {
	counts := map[string]int{}
	for p := range req.visibleIn(tx).OldestUndecided(limit) {
		counts[req.queueOf(tx, p)]++
	}
	return counts
}

func countProposals(req *request, tx *store.ReadTx) int {
	return req.countQueues(tx, maxCountedProposals)[""]
}

func listProposals(req *request) (*list, error) {
	l := &list{
		Head:        head{Title: "Approvals", Subtitle: "Nothing waits for you", Actions: []link{{Text: "Rules", URL: approvalRulesPath}}},
		NewestFirst: req.value("show") == "decided", Empty: "Changes that need a second person appear here.",
		Filters: []field{{Name: "q", Label: "Person or object"}, {Name: "show", Kind: fieldHidden}},
		Columns: []column{
			{Name: "number", Label: "No."}, {Name: "deed", Label: "What"},
			{Name: "author", Label: "Proposed by"}, {Name: "at", Label: "When"}, {Name: "reason", Label: "Why"},
			{Name: "state", Label: "State"}, {Name: "decided_by"}, {Name: "decided_at"},
		},
		Each: req.eachProposal,
	}
	for _, tab := range []option{{"", "Waiting for me"}, {"mine", "By me"}, {"others", "Waiting for others"}, {"decided", "Decided"}} {
		l.Tabs = append(l.Tabs, link{Text: tab.Label, URL: withQuery("/approvals", "show", tab.Value), Main: tab.Value == req.value("show")})
	}
	return l, req.view(func(tx *store.ReadTx) error {
		counts := req.countQueues(tx, maxScannedRows)
		if counts[""] > 0 {
			l.Head.Subtitle = counted(counts[""], "proposal waits", "proposals wait") + " for you"
		}
		if counts["mine"] > 0 {
			l.Head.Subtitle += "; " + counted(counts["mine"], "of yours waits", "of yours wait") + " for others"
		}
		l.Head.Subtitle += "."
		return nil
	})
}

// beginsAny reports whether one of the texts begins with search, ignoring case. An
// internationalised name also matches in its Unicode form.
func beginsAny(search string, texts ...string) bool {
	begins := func(s string) bool { return len(s) >= len(search) && strings.EqualFold(s[:len(search)], search) }
	return slices.ContainsFunc(texts, func(s string) bool {
		return begins(s) || (strings.Contains(s, idn.Prefix) && strings.HasPrefix(idn.DisplayText(s), idn.MapTyped(search)))
	})
}

func (req *request) eachProposal(after string, yield func(row) bool) error {
	start, err := numberCursor(after, 0)
	if err != nil {
		return err
	}
	isDecided := req.value("show") == "decided"
	return req.view(func(tx *store.ReadTx) error {
		v := req.visibleIn(tx)
		v.EachProposal(visible.ProposalFilter{OnlyUndecided: !isDecided, NewestFirst: isDecided, After: start}, func(p *visible.Proposal) bool {
			if req.queueOf(tx, p) != req.value("show") || !beginsAny(req.value("q"), p.Author, p.DecidedBy, proposalSubject(p)) {
				return true
			}
			verb, body := p.Outline()
			number := fmt.Sprint(p.Number)
			return yield(row{Cursor: number, Cells: []cell{
				{Text: number}, {Text: proposalTitle(p.Method, verb, body), URL: proposalAddress(p.Number)}, {Text: p.Author}, req.zone.minuteCell(p.At),
				{Text: v.Read(p.Reason)}, proposalState(req.zone, tx, p.Proposal), {Text: p.DecidedBy}, req.zone.minuteCell(p.DecidedAt),
			}})
		})
		return nil
	})
}

// proposalSubject returns the name or id that a proposal is about, "" if there is none.
func proposalSubject(p *visible.Proposal) string {
	if p.Method == "" {
		return p.Subject
	}
	_, request := p.Outline()
	return calls.Of(p.Method).Subject(request).String()
}

// proposalTitle says what a proposal asks for. method is set if the proposal is for an admin call,
// and empty if it is for a command.
func proposalTitle(method, verb string, body proto.Message) string {
	if method != "" {
		return cmp.Or(calls.Of(method).Title(body), keyText(verb))
	}
	if set, _ := body.(*fsmpb.PersonSet); set.GetInvitation().GetEmail() != "" {
		return "Invite " + set.GetName() + " at " + set.GetInvitation().GetEmail()
	}
	if start, _ := body.(*fsmpb.PlanStart); start.GetAction().GetUndo() != nil {
		return undoTitle(start.GetAction())
	}
	if start, _ := body.(*fsmpb.PlanStart); addsHold(start.GetAction().GetDomainServerUpdate()) {
		return "Take the names of " + subjectIn(body) + " out of the DNS"
	}
	if addsHold(body) {
		return "Take " + subjectIn(body) + " out of the DNS"
	}
	return strings.TrimSpace(cmp.Or(fsm.Rules().Describe(verb).Request, keyText(verb)) + " " + subjectIn(body))
}

func addsHold(body proto.Message) bool {
	update, _ := body.(*fsmpb.DomainServerUpdate)
	return slices.Contains(update.GetAddStatuses(), string(registry.StatusServerHold))
}

func proposalState(tz timeZone, tx *store.ReadTx, p *registry.Proposal) cell {
	switch {
	case p.State == registry.ProposalApproved:
		return cell{Text: "Approved by " + p.DecidedBy}
	case p.State == registry.ProposalRefused && p.DecidedBy == p.Author:
		return cell{Text: "Taken back"}
	case p.State == registry.ProposalRefused:
		return cell{Text: "Refused by " + cmp.Or(p.DecidedBy, "the registry")}
	case p.State == registry.ProposalUrgent:
		return cell{Text: "Done at once; a second person is to confirm it", Class: "st warn"}
	case p.State == registry.ProposalDisputed:
		return cell{Text: "Done at once and refused by " + p.DecidedBy + "; it is to be undone", Class: "st stop"}
	case p.State == registry.ProposalVoid:
		return cell{Text: "Void: " + history.WhyEnded(p.State, p.Code), Class: "soft"}
	case p.State == registry.ProposalLapsed:
		return cell{Text: "Lapsed on " + tz.day(p.DecidedAt), Class: "soft"}
	case core.HasLapsed(tx, p):
		return cell{Text: "Lapsed on " + tz.day(core.LapsesAt(tx, p)), Class: "soft"}
	case p.FailedAtOnce():
		return cell{Text: "Urgent, and failed: " + history.WhyEnded(p.State, p.Code), Class: "soft"}
	case p.State == registry.ProposalFailed:
		return cell{Text: "Failed when " + p.DecidedBy + " approved it: " + history.WhyEnded(p.State, p.Code), Class: "st stop", IsMessage: true}
	case core.IsExecuting(tx, p):
		return cell{Text: "Being done, with the approval of " + p.DecidedBy, Class: "st wait"}
	case p.State == registry.ProposalRunning:
		return cell{Text: "Its node did not report the outcome: check whether it was done before you approve it again", Class: "st warn"}
	case fsm.Rules().IsOutdated(tx, p):
		return cell{Text: "The record has changed since", Class: "st stop"}
	default:
		return cell{Text: "Has waited for " + roughSpan(tx.LeaderNow().Sub(p.At)), Class: "st wait"}
	}
}
