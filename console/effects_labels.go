package console

import (
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/registry/money"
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
