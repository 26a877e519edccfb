package plans

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"

	"cadastre/cluster/clusterpb"
	"cadastre/fsm/core"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
)

// goneForGood is the state of a deleted name that can no longer be restored.
const goneForGood = "to be purged"

// namesInWarning is how many names a warning spells out.
const namesInWarning = 5

// FinalDeletionsText warns of the deletions among the rows that cannot be taken back. It is "" if there are none.
func FinalDeletionsText(rows []*clusterpb.PlanRow) string {
	var names []string
	for _, row := range rows {
		isFinal := func(c *clusterpb.PlanChange) bool { return c.GetPart() == "deletion" && c.GetTo() == goneForGood }
		if slices.ContainsFunc(row.GetChanges(), isFinal) {
			names = append(names, row.GetItem().GetName())
		}
	}
	return FinalDeletionText(names)
}

// FinalDeletionText warns that the deletion of the names cannot be taken back. It is "" without names.
func FinalDeletionText(names []string) string {
	if len(names) == 0 {
		return ""
	}
	listed := strings.Join(names[:min(len(names), namesInWarning)], ", ")
	if more := len(names) - namesInWarning; more > 0 {
		listed += fmt.Sprintf(" and %d more", more)
	}
	return "The deletion of " + listed + " is final: there is no restore and no undo, and somebody else can register " +
		either(len(names) == 1, "the name.", "these names.")
}

// StoredRowOf describes an item of a stored plan. What a change to a list of names did is read from
// the history of each name.
func StoredRowOf(tx *store.ReadTx, p *store.Plan, item *fsmpb.PlanItem) *clusterpb.PlanRow {
	tried := &core.Tried{Item: item}
	if item.GetOutcome() != registry.ItemChanged || item.GetKind() != uint32(registry.KindDomain) || core.ActionOfPlan(p).GetUndo() != nil {
		return RowOf(tx, tried)
	}
	var left *store.Version
	tx.VersionsBack(registry.ROID(item.GetRoid()), p.LastStep+1, math.MaxUint32, func(v *store.Version) bool {
		switch {
		case v.Plan == p.Number:
			left = cmp.Or(left, v)
		case left != nil && !v.Deleted:
			tried.Before = v.Domain()
		}
		return tried.Before == nil && !v.At.Before(p.CreatedAt)
	})
	if left != nil && !left.Deleted {
		tried.After = left.Domain()
	}
	return RowOf(tx, tried)
}

// RowOf describes an item of a plan.
func RowOf(tx *store.ReadTx, tried *core.Tried) *clusterpb.PlanRow {
	row := &clusterpb.PlanRow{Item: tried.Item}
	for _, remark := range tried.Item.GetRemarks() {
		row.Remarks = append(row.Remarks, remarkText(tried.Item, remark, tried.Refusals[remark.GetPart()]))
	}
	for _, part := range tried.Item.GetParts() {
		row.Changes = append(row.Changes, undoneChange(tx, tried.Item, part))
	}
	if tried.Before == nil {
		return row
	}
	after := tried.After
	if after == nil || (after.Phase == registry.PhaseRedemption && !after.PhaseEndsAt.After(after.UpdatedAt)) {
		after = &registry.Domain{Phase: registry.PhasePendingDelete}
	}
	for _, part := range []string{"deletion", "registrar", "registrant", "contacts", "name_servers", "ds", "registry_lock", "statuses", "price_class"} {
		// a name that is gone has no contacts, and one that is transferred gets copies, which have no ids yet
		if part == "contacts" && after.Sponsor != tried.Before.Sponsor {
			continue
		}
		from, _ := domainValue(tried.Before, part)
		to, _ := domainValue(after, part)
		if part == "registrant" && from != to && to != "" && !tx.HasContact(after.Registrant) {
			to = "a copy" // the id of a copy is made from its place in the log, which no trial knows
		}
		if from != to {
			row.Changes = append(row.Changes, changeOf(part, from, to))
		}
	}
	return row
}

func changeOf(part, from, to string) *clusterpb.PlanChange {
	return &clusterpb.PlanChange{Part: part, From: cmp.Or(from, "none"), To: cmp.Or(to, "none")}
}

// undoneChange describes what an undo does to one part of an object, such as its name servers.
func undoneChange(tx *store.ReadTx, item *fsmpb.PlanItem, part *fsmpb.UndoPart) *clusterpb.PlanChange {
	name := part.GetPart()
	if core.IsVariantPart(part) {
		return changeOf(name, "same holder", "goes along")
	}
	if name == core.PartRenamedHost {
		from, to := core.RenameOfPart(tx, part)
		return changeOf(name, from, to)
	}
	switch v, found := core.VersionsOfPart(tx, item, part); {
	case !found:
	case v.Last.Deleted:
		return changeOf(name, "deleted", "created again")
	case name == core.PartDSRemoval:
		from, _ := valueIn(v.Last, "ds")
		return changeOf("ds", from, "")
	case name == "transfer_code":
		return changeOf(name, "set", "cleared")
	case strings.HasPrefix(name, "pending_"):
		return changeOf(name, "pending", "cancelled")
	default:
		from, isShown := valueIn(v.Last, name)
		to, _ := valueIn(v.Before, name)
		if isShown {
			return changeOf(name, from, to)
		}
	}
	return &clusterpb.PlanChange{Part: name}
}

// valueIn returns the value of one part of an object in a version, as text. isShown is false for a
// part whose value is not shown, which includes all parts of a contact.
func valueIn(v *store.Version, part string) (value string, isShown bool) {
	switch {
	case v.Kind == registry.KindDomain:
		return domainValue(v.Domain(), part)
	case v.Kind == registry.KindHost && part == "name":
		return v.Key, true
	case v.Kind == registry.KindHost && part == "addresses":
		return joined(v.Host().Addresses), true
	default:
		return "", false
	}
}

func domainValue(d *registry.Domain, part string) (value string, isShown bool) {
	switch part {
	case "deletion":
		return either(d.Phase == registry.PhaseNone, "registered", either(d.Phase == registry.PhasePendingDelete, goneForGood, "in redemption")), true
	case "registrar":
		return string(d.Sponsor), true
	case "registrant":
		return string(d.Registrant), true
	case "contacts":
		return each(d.Contacts, " ", func(c registry.DomainContact) string { return fmt.Sprint(c.Role, "=", c.ID) }), true
	case "name_servers":
		return joined(d.NameServers) +
			each(d.HostAttributes, ", ", func(a registry.HostAttribute) string { return string(a.Name) + clause(" ", joined(a.Addresses)) }), true
	case "ds":
		return each(d.DS, ", ", func(ds registry.DelegationSigner) string {
			return fmt.Sprintf("%d %d %d %X", ds.KeyTag, ds.Algorithm, ds.DigestType, ds.Digest)
		}) + each(d.Keys, ", ", func(k registry.PublicKey) string {
			return fmt.Sprintf("key %d %d %.12X…", k.Flags, k.Algorithm, k.Data)
		}), true
	case "statuses":
		return joined(d.Statuses), true
	case "registry_lock":
		return either(d.HasRegistryLock, either(d.UnlockedUntil.IsZero(), "in force", "lifted for a while"), ""), true
	case "price_class":
		return d.PriceClass, true
	default:
		status := registry.Status(part)
		return either(d.OwnStatuses().Has(status), "set", "not set"),
			registry.IsClientStatus(registry.KindDomain, status) || registry.IsServerStatus(registry.KindDomain, status)
	}
}
