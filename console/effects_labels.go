package console

import (
	"cmp"
	"fmt"
	"slices"

	"google.golang.org/protobuf/proto"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/registry/money"
	"cadastre/store"
)

// labelsPreviewed is the largest number of changed labels, and also of new labels, that a preview
// lists. Its counts cover all labels.
const labelsPreviewed = 100

// labelChange is a change of one of a TLD's lists, whichever of the four commands carries it.
type labelChange struct {
	kind    labelKind
	tld     *registry.TLD
	entries []*fsmpb.PremiumName
	class   registry.ReservedClass
	removes bool
}

func entriesOf(labels []string) (entries []*fsmpb.PremiumName) {
	for _, label := range labels {
		entries = append(entries, &fsmpb.PremiumName{Label: label})
	}
	return entries
}

// labelChangeOf returns nil for other commands.
func labelChangeOf(tx *store.ReadTx, body proto.Message) (change *labelChange) {
	switch c := body.(type) {
	case *fsmpb.PremiumLoad:
		change = &labelChange{kind: premiumLabels, entries: c.GetNames()}
	case *fsmpb.PremiumRemove:
		change = &labelChange{kind: premiumLabels, entries: entriesOf(c.GetLabels()), removes: true}
	case *fsmpb.ReservedLoad:
		change = &labelChange{kind: reservedLabels, entries: entriesOf(c.GetLabels()), class: registry.ReservedClass(c.GetClass())}
	case *fsmpb.ReservedRemove:
		change = &labelChange{kind: reservedLabels, entries: entriesOf(c.GetLabels()), removes: true}
	default:
		return nil
	}
	name := registry.DomainName(subjectIn(body))
	tld, _ := tx.TLD(name)
	change.tld = cmp.Or(tld, &registry.TLD{Name: name, Rules: &registry.WorkedOut{}})
	return change
}

// proposed says what the change itself has for an entry, whatever is on the list.
func (c *labelChange) proposed(e *fsmpb.PremiumName) string {
	switch {
	case c.removes:
		return "Off the list"
	case c.kind == premiumLabels:
		return formatPrices(e.GetClass(), money.Of(e.GetCreatePriceMinor()),
			money.Of(e.GetRenewPriceMinor()), money.Of(e.GetRestorePriceMinor()), c.tld.Policy.Currency)
	case c.class == registry.NotReserved:
		return "Reserved, unless it is blocked"
	default:
		return describeClass(c.class)
	}
}

// values returns rows with what the change has for its first entries.
func (c *labelChange) values() (rows []difference) {
	for _, e := range c.entries[:min(len(c.entries), labelsPreviewed)] {
		rows = append(rows, difference{Subject: e.GetLabel(), After: c.proposed(e)})
	}
	return withRest(rows, len(c.entries))
}

// withRest ends the first rows of a list with one that stands for the others.
func withRest(rows []difference, all int) []difference {
	if more := all - len(rows); more > 0 {
		return append(rows, difference{Subject: formatCount(more) + " more", After: "As in the list"})
	}
	return rows
}

// compare returns the rows of the change, the entries that make a difference, and a sentence that
// counts them.
func (c *labelChange) compare(tx *store.ReadTx) (rows []difference, effective []*fsmpb.PremiumName, counts string) {
	if c.removes {
		return c.compareRemoval(tx), c.entries, ""
	}
	var changed, added []difference
	changes := 0
	for _, e := range c.entries {
		row := difference{Subject: e.GetLabel() + ", new", Before: c.kind.describe(tx, c.tld, e.GetLabel()), After: c.proposed(e)}
		if c.kind == reservedLabels {
			listed := tx.ReservedClass(c.tld.Name, e.GetLabel())
			row.After = describeClass(cmp.Or(c.class, listed, registry.ClassReserved))
			if listed != registry.NotReserved {
				row.Before = describeClass(listed)
			}
		}
		into := &added
		if c.kind.isListed(tx, c.tld, e.GetLabel()) {
			if row.Before == row.After {
				continue
			}
			row.Subject, into = e.GetLabel()+", changed", &changed
			changes++
		}
		effective = append(effective, e)
		if len(*into) < labelsPreviewed {
			*into = append(*into, row)
		}
	}
	return withRest(append(changed, added...), len(effective)), effective,
		fmt.Sprintf("%s new, %s changed, %s unchanged. Names that are registered stay so, at their prices.",
			formatCount(len(effective)-changes), formatCount(changes), formatCount(len(c.entries)-len(effective)))
}

func (c *labelChange) compareRemoval(tx *store.ReadTx) (rows []difference) {
	labels := labelsOf(c.entries)
	withoutLists := &registry.TLD{Name: c.tld.Name, Policy: c.tld.Policy, Rules: &registry.WorkedOut{}}
	withoutLists.ReservedPatterns = slices.DeleteFunc(slices.Clone(c.tld.ReservedPatterns), func(p registry.ReservedLabel) bool {
		return slices.Contains(labels, p.Label)
	})
	for _, label := range labels[:min(len(labels), labelsPreviewed)] {
		rows = append(rows, difference{Subject: label, Before: c.kind.describe(tx, c.tld, label), After: c.kind.describe(tx, withoutLists, label)})
	}
	return withRest(rows, len(labels))
}
