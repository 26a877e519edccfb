package plans

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"cadastre/cluster/clusterpb"
	"cadastre/fsm"
	"cadastre/fsm/core"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
)

// ActionText says what a plan does.
func ActionText(action *fsmpb.PlanAction) string {
	switch body := action.GetBody().(type) {
	case *fsmpb.PlanAction_Undo:
		u := body.Undo
		return "undo the changes of " + u.GetActor() + clause(" since ", instant(u.GetSinceMs())) + clause(" until ", instant(u.GetUntilMs()))
	case *fsmpb.PlanAction_RegistrarMove:
		c := body.RegistrarMove
		return "move the names of " + c.GetId() + clause(" under .", c.GetTld()) + " to " + c.GetTo()
	case *fsmpb.PlanAction_DomainServerUpdate:
		c := body.DomainServerUpdate
		return strings.TrimPrefix(clause(", add ", joined(c.GetAddStatuses()))+clause(", remove ", joined(c.GetRemoveStatuses())), ", ")
	case *fsmpb.PlanAction_DomainServerSet:
		return setText(body.DomainServerSet)
	case *fsmpb.PlanAction_DomainServerTransfer:
		return "transfer to " + body.DomainServerTransfer.GetTo() + clause(" with the registrant ", body.DomainServerTransfer.GetRegistrant())
	case *fsmpb.PlanAction_DomainServerDelete:
		return either(body.DomainServerDelete.GetNow(), "delete and purge at once", "delete")
	case *fsmpb.PlanAction_DomainServerRestore:
		return "restore"
	default:
		return "put under registry lock"
	}
}

func setText(c *fsmpb.DomainServerSet) string {
	var values, records []string
	add := func(isSet bool, what, value string) {
		if isSet {
			values = append(values, what+" to "+cmp.Or(value, "none"))
		}
	}
	for _, ds := range c.GetDs().GetRecords() {
		records = append(records, fmt.Sprintf("%d %d %d %X", ds.GetKeyTag(), ds.GetAlgorithm(), ds.GetDigestType(), ds.GetDigest()))
	}
	add(c.Registrant != nil, "the registrant", c.GetRegistrant())
	for _, role := range c.GetContacts() {
		add(true, "the "+role.GetRole()+" contacts", joined(role.GetIds()))
	}
	add(c.NameServers != nil, "the name servers", joined(c.GetNameServers().GetNames()))
	add(c.Ds != nil, "the DS records", strings.Join(records, " and "))
	add(c.PriceClass != nil, "the price class", c.GetPriceClass())
	return "set " + strings.Join(values, ", ")
}

// CountsText sums up the objects of a plan.
func CountsText(c registry.PlanCounts, state registry.PlanState) string {
	var parts []string
	add := func(count uint64, what string) {
		if count > 0 {
			parts = append(parts, fmt.Sprint(count, " ", what))
		}
	}
	add(c.Changed, "changed")
	add(c.Partly, "changed in part")
	add(c.Waiting, either(state == registry.PlanStopped, "not reached", "to change"))
	add(c.Unchanged, "already as wanted")
	add(c.Left, "left out")
	return cmp.Or(strings.Join(parts, ", "), "no objects")
}

// KindText names the kind of an item's object.
func KindText(item *fsmpb.PlanItem) string {
	return either(item.GetKind() == 0, "command", registry.ObjectKind(item.GetKind()).String())
}

// PartText names a part of an object.
func PartText(part string) string { return strings.ReplaceAll(part, "_", " ") }

// ChangesText returns the changes of a row in one line.
func ChangesText(row *clusterpb.PlanRow) string {
	var parts []string
	for _, c := range row.GetChanges() {
		parts = append(parts, PartText(c.GetPart())+clause(": ", c.GetFrom())+clause(" -> ", c.GetTo()))
	}
	return strings.Join(parts, "; ")
}

var reasons = map[string]string{
	registry.LeftConflict:    "somebody has changed it, or something that goes with it, since",
	registry.LeftLocked:      "a lock of the registry or of a case protects it",
	registry.LeftTransferred: "it has gone to another registrar",
	registry.LeftGone:        "it has been purged or removed",
	registry.LeftErased:      "its former data has been erased",
	registry.LeftNew:         "the actor created it, and an undo does not remove it",
	registry.LeftMoney:       "it involves money, which stays as booked",
	registry.LeftUncovered:   "an undo does not cover this",
}

// Reasons lists the reasons for which a plan can leave something unchanged.
func Reasons() []string { return append(slices.Sorted(maps.Keys(reasons)), registry.LeftRefused) }

// ReasonsOf returns the reasons for which the plan leaves parts of a row unchanged.
func ReasonsOf(row *clusterpb.PlanRow) (all []string) {
	for _, remark := range row.GetItem().GetRemarks() {
		if !slices.Contains(all, remark.GetWhy()) {
			all = append(all, remark.GetWhy())
		}
	}
	return all
}

// maxNamesInWarning bounds the names that a warning spells out.
const maxNamesInWarning = 10

// WarningText warns of the names that an undo takes out of the DNS (leaving), and of the changes
// that its actor made shortly before the undone period. earlier is the number of those changes, and
// firstMs is the time of the first.
func WarningText(leaving []string, earlier uint64, firstMs int64) string {
	text := fmt.Sprintf("This undo takes %d %s out of the DNS: %s%s. ", len(leaving), either(len(leaving) == 1, "name", "names"),
		strings.Join(leaving[:min(len(leaving), maxNamesInWarning)], ", "), either(len(leaving) > maxNamesInWarning, " and others", ""))
	return strings.TrimSpace(either(len(leaving) == 0, "", text) + earlierText(earlier, firstMs))
}

// earlierText warns of the changes that an undo's actor made shortly before the undone period, if
// there are any.
func earlierText(count uint64, firstMs int64) string {
	return either(count == 0, "",
		fmt.Sprintf("The actor also made %d %s in the 24 hours before that time, the first at %s. This undo does not reach so far: check when the theft or mistake began.",
			count, either(count == 1, "change", "changes"), instant(firstMs)))
}

// remarkText says why an item, or a part of it, stays unchanged. It uses the text of the refusal if
// there is one. Only a preview has that text, because the state keeps just the refusal's code.
func remarkText(item *fsmpb.PlanItem, remark *fsmpb.PlanRemark, refusal string) string {
	text := remark.GetWhy() + ": " + cmp.Or(reasons[remark.GetWhy()], refusal, registry.Code(remark.GetCode()).String())
	switch {
	case item.GetKind() == 0:
		return fsm.Rules().Describe(item.GetName()).Title + ": " + text
	case item.GetRoid() == "":
		return "there is no such name"
	case remark.GetPart() == "name_servers" && remark.GetWhy() == registry.LeftConflict && core.IsNewObject(item):
		return "name servers: conflict: the name was registered without any, or somebody has changed them since; check that they are the holder's"
	case remark.GetPart() == core.PartRenamedHost:
		return "name servers: conflict: one of the former hosts has been renamed since, and the undo uses its old name; ask the registrar which is right"
	case remark.GetPart() != "":
		return PartText(remark.GetPart()) + ": " + text
	default:
		return text
	}
}

// clause returns before followed by value, or "" if value is empty.
func clause(before, value string) string { return either(value == "", "", before+value) }

func either(condition bool, yes, no string) string {
	if condition {
		return yes
	}
	return no
}

func instant(ms int64) string {
	return either(ms == 0, "", time.UnixMilli(ms).UTC().Format(time.RFC3339Nano))
}

func joined[T any](values []T) string {
	return each(values, " ", func(v T) string { return fmt.Sprint(v) })
}

func each[T any](values []T, separator string, text func(T) string) string {
	parts := make([]string, len(values))
	for i, v := range values {
		parts[i] = text(v)
	}
	return strings.Join(parts, separator)
}
