package console

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"cadastre/admin/plans"
	"cadastre/cluster/clusterpb"
	"cadastre/fsm/fsmpb"
	"cadastre/query/visible"
	"cadastre/registry"
)

// This file says what plans do in the words of the console's buttons. Package plans has the terser
// words of the command line, which the downloads keep.

// planWords are the words of a change to many names, such as "Take", "Took" and " out of the DNS".
type planWords struct{ verb, done, tail string }

func (w planWords) label() string { return w.verb + w.tail }

func (w planWords) button(what string) string { return w.verb + " " + what + w.tail }

func (w planWords) report(done, all int) string {
	return fmt.Sprintf("%s %s of %s%s.", w.done, formatCount(done), counted(all, "name", "names"), w.tail)
}

// countedItems counts the items of a preview that have an outcome by their kinds, as in "2 names and
// 1 contact".
func countedItems(preview *plans.Preview, outcome string) string {
	var parts []string
	for _, k := range recordKinds {
		count := 0
		for _, item := range preview.Items {
			if item.GetKind() == uint32(k.Kind) && item.GetOutcome() == outcome {
				count++
			}
		}
		if count > 0 {
			parts = append(parts, counted(count, k.OneWord, k.OneWord+"s"))
		}
	}
	return strings.Join(parts, " and ")
}

// undoReport sums up an undo that has ended.
func undoReport(p *clusterpb.Plan, preview *plans.Preview) string {
	if p.GetChanged()+p.GetPartly() != preview.Counts().Waiting {
		return "The undo has done less than its preview showed: " + planCountsText(p) + "."
	}
	report := "The changes of " + countedItems(preview, registry.ItemWaiting) + " are undone."
	if p.GetLeft()+p.GetPartly() > 0 {
		report += " “What stays” has the rest."
	}
	return report
}

// planActionText says what a plan does.
func planActionText(tz timeZone, v *visible.View, action *fsmpb.PlanAction) string {
	switch body := action.GetBody().(type) {
	case *fsmpb.PlanAction_Undo:
		return undoText(tz, action)
	case *fsmpb.PlanAction_DomainServerTransfer:
		return "Transfer to " + v.NameOfRegistrar(registry.RegistrarID(body.DomainServerTransfer.GetTo()))
	case *fsmpb.PlanAction_DomainServerUpdate:
		add, remove := body.DomainServerUpdate.GetAddStatuses(), body.DomainServerUpdate.GetRemoveStatuses()
		for _, known := range bulkActions() {
			if slices.Equal(add, asTexts(known.Add)) && slices.Equal(remove, asTexts(known.Remove)) {
				return known.label()
			}
		}
		return "Change the locks: set “" + locksText(add) + "”, lift “" + locksText(remove) + "”"
	}
	return upperFirst(tz.withReadableTimes(plans.ActionText(action)))
}

// undoTitle names the plan, or the person, whose changes an undo takes back.
func undoTitle(action *fsmpb.PlanAction) string {
	actor := action.GetUndo().GetActor()
	if number, isPlan := strings.CutPrefix(actor, "plan:"); isPlan {
		return "Undo plan " + number
	}
	return "Undo the changes of " + actor
}

// undoText is undoTitle with the span of time, which says nothing about the undo of a plan.
func undoText(tz timeZone, action *fsmpb.PlanAction) string {
	if strings.HasPrefix(action.GetUndo().GetActor(), "plan:") {
		return undoTitle(action)
	}
	return upperFirst(tz.withReadableTimes(plans.ActionText(action)))
}

// itemName names an item of a plan. An item without a kind is a command that changed no object.
func itemName(item *fsmpb.PlanItem) string {
	switch kind := registry.ObjectKind(item.GetKind()); kind {
	case 0:
		return actionName(item.GetName(), 0)
	case registry.KindRegistrar:
		return "Registrar " + item.GetName()
	default:
		return item.GetName()
	}
}

// partLabel names a part of an object that a plan changes or leaves.
func partLabel(part string) string {
	labels := map[string]string{
		"ds": "DS records", "ttls": "TTLs", "term": "Paid until", "email": "E-mail", "phone": "Telephone", "server_statuses": "Locks of the registry",
		"deletion": "Registration", "pending_transfer": "Transfer", "pending_update": "Change under review", "max_sig_life": "Lifetime of signatures",
	}
	return cmp.Or(labels[part], lockDescription(registry.Status(part)), keyText(part))
}

// changeWords returns one part of an object before and after a plan.
func changeWords(c *clusterpb.PlanChange) (before, after string) {
	if c.GetPart() == "statuses" {
		return locksText(strings.Fields(c.GetFrom())), locksText(strings.Fields(c.GetTo()))
	}
	label := partLabel(c.GetPart()) + ": "
	if c.GetFrom() == "" { // the values are personal or secret
		return label + "the new value", label + "the former value"
	}
	if lock := lockDescription(registry.Status(c.GetPart())); lock != "" {
		words := map[string]string{"set": lock, "not set": strings.NewReplacer("Cannot", "Can", "Taken", "Not taken").Replace(lock)}
		return words[c.GetFrom()], words[c.GetTo()]
	}
	words := map[string]string{}
	if c.GetPart() == "deletion" {
		words = map[string]string{"registered": "active", "in redemption": "deleted, can be restored", "to be purged": "deleted for good"}
	}
	return label + cmp.Or(words[c.GetFrom()], c.GetFrom()), label + cmp.Or(words[c.GetTo()], c.GetTo())
}

// remarkTexts says for each part of an item that stays as it is why it does.
func remarkTexts(r *clusterpb.PlanRow) (texts []string) {
	item := r.GetItem()
	for i, remark := range item.GetRemarks() {
		text := r.GetRemarks()[i]
		if _, reason, hasCode := strings.Cut(text, remark.GetWhy()+": "); hasCode {
			text = reason
		}
		if status, reason, _ := strings.Cut(text, ": "); lockDescription(registry.Status(status)) != "" {
			text = reason // the row says already which locks were wanted
		}
		if code := registry.Code(remark.GetCode()); text == code.String() { // the state keeps only the code of a refusal
			text = cmp.Or(map[registry.Code]string{registry.CodeStatusProhibits: "its state or a lock did not allow it"}[code], "it was refused: "+text)
		}
		text = cmp.Or(map[string]string{
			registry.LeftNew:   "it was created by these changes, and an undo deletes nothing",
			registry.LeftMoney: "this stays, because an undo takes back nothing that is paid for",
		}[remark.GetWhy()], text)
		switch {
		case item.GetKind() == 0:
			text = actionName(item.GetName(), 0) + ": " + text
		case remark.GetPart() != "" && item.GetRoid() != "":
			text = partLabel(remark.GetPart()) + ": " + text
		}
		texts = append(texts, upperFirst(text))
	}
	return texts
}

func planItemColumns() []column {
	return []column{
		{Name: "name", Label: "Name"}, {Name: "kind", Label: "Kind"}, {Name: "result", Label: "Result"},
		{Name: "changes", Label: "Changes"}, {Name: "left", Label: "What stays"},
	}
}

func planItemRow(r *clusterpb.PlanRow) row {
	item := r.GetItem()
	name := objectCell(registry.ObjectKind(item.GetKind()), item.GetName())
	if item.GetRoid() == "" {
		name.URL = ""
	}
	if item.GetKind() == 0 {
		name.Text = actionName(item.GetName(), 0)
	}
	var changes []string
	for _, c := range r.GetChanges() {
		before, after := changeWords(c)
		changes = append(changes, before+" → "+strings.TrimPrefix(after, partLabel(c.GetPart())+": "))
	}
	result := map[string]string{
		registry.ItemWaiting: "To change", registry.ItemChanged: "Changed", registry.ItemPartly: "Changed in part",
		registry.ItemUnchanged: "Already as wanted", registry.ItemLeft: "Left out",
	}[item.GetOutcome()]
	return row{Cursor: fmt.Sprint(r.GetPosition() + 1), Cells: []cell{
		name, {Text: plans.KindText(item)}, {Text: result, Value: item.GetOutcome()}, {Text: strings.Join(changes, "; "), Value: plans.ChangesText(r)},
		{Text: strings.Join(remarkTexts(r), "; "), Value: strings.Join(r.GetRemarks(), "; ")},
	}}
}
