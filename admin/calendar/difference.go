package calendar

import (
	"cmp"
	"fmt"
)

// Difference compares a rehearsal with the tried changes to the same rehearsal without them.
type Difference struct {
	Figures []Figure `json:"figures"`
	// NewFindings and NewEvents occur only in the run with the changes. GoneFindings and GoneEvents
	// occur only in the run without them.
	NewFindings  []Finding `json:"new_findings"`
	GoneFindings []Finding `json:"gone_findings"`
	NewEvents    []Event   `json:"new_events"`
	GoneEvents   []Event   `json:"gone_events"`
}

// Figure is a total that differs between the two runs.
type Figure struct {
	Object  string `json:"object"`
	What    string `json:"what"`
	Without string `json:"without"`
	With    string `json:"with"`
}

// Compare adds to the report the run without the changes, and the difference between the two runs.
func (r *Report) Compare(without *Report) {
	d := &Difference{
		Figures:     []Figure{},
		NewFindings: missingFrom(without.Findings, r.Findings), GoneFindings: missingFrom(r.Findings, without.Findings),
		NewEvents: missingFrom(without.Events, r.Events), GoneEvents: missingFrom(r.Events, without.Events),
	}
	add := func(object, what string, before, after any) {
		if before != after {
			d.Figures = append(d.Figures, Figure{Object: object, What: what, Without: fmt.Sprint(before), With: fmt.Sprint(after)})
		}
	}
	for _, z := range r.Zones {
		old := cmp.Or(without.Zone(z.TLD), &Zone{})
		add(z.TLD, "names at the end", old.NamesAtEnd(), z.NamesAtEnd())
		add(z.TLD, "names that expire", sum(old.Expired), sum(z.Expired))
		add(z.TLD, "names that are renewed", sum(old.Renewed), sum(z.Renewed))
		add(z.TLD, "names that leave the zone", sum(old.LeftZone), sum(z.LeftZone))
		add(z.TLD, "names that are purged", sum(old.Purged), sum(z.Purged))
	}
	for _, a := range r.Accounts {
		old := cmp.Or(without.Account(a.Registrar, a.Currency), &Account{})
		add(a.Registrar, "balance at the end, "+a.Currency, old.End().Format(a.Currency), a.End().Format(a.Currency))
		add(a.Registrar, "out of credit, "+a.Currency, cmp.Or(old.OutOfCredit, "never"), cmp.Or(a.OutOfCredit, "never"))
	}
	r.Without = without
	r.Difference = d
}

// missingFrom returns the items of list that are not in other.
func missingFrom[T comparable](other, list []T) []T {
	known := make(map[T]bool, len(other))
	for _, item := range other {
		known[item] = true
	}
	missing := []T{}
	for _, item := range list {
		if !known[item] {
			missing = append(missing, item)
		}
	}
	return missing
}
