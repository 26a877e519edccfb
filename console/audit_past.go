package console

import (
	"cmp"
	"fmt"
	"math"
	"strings"
	"time"

	"cadastre/query/history"
	"cadastre/store"
)

// listDisclosures shows who saw personal data: staff in the console, and requesters over RDAP.
func listDisclosures(v *visit) (*list, error) {
	return &list{
		Head: head{Title: "Who saw personal data", How: "This lists staff in the console and authorised RDAP users with a grant. Each access was recorded before the data was shown."},
		Tabs: v.auditTabs(), NewestFirst: true, Empty: "Nobody did.", Filters: []field{{Name: "q", Label: "Person or object"}},
		Columns: []column{{Name: "at", Label: "Time"}, {Name: "requester", Label: "Person"}, {Name: "name", Label: "Object"}, {Name: "purpose", Label: "Why"}, {Name: "grant", Label: "Grant"}},
		Each:    v.eachDisclosure,
	}, nil
}

func (v *visit) eachDisclosure(after string, yield func(row) bool) error {
	before, err := numberCursor(after, math.MaxInt64)
	if err != nil {
		return err
	}
	search := v.value("q")
	return v.view(func(tx *store.ReadTx) error {
		for range maxScannedRows / maxRecentDisclosures {
			found := tx.Disclosures("", before, maxRecentDisclosures)
			for _, d := range found {
				before = d.Number
				if beginsAny(search, d.Requester, d.Key, d.GrantID) && !yield(row{Cursor: fmt.Sprint(d.Number), Cells: []cell{
					minuteCell(d.At), {Text: d.Requester}, objectCell(d.Kind, d.Key), {Text: cmp.Or(d.QueryPurpose, d.Purpose)}, valueCell(d.GrantID),
				}}) {
					return nil
				}
			}
			if len(found) < maxRecentDisclosures {
				return nil
			}
		}
		return &scanStop{Cursor: fmt.Sprint(before), Sentence: "Read " + formatCount(maxScannedRows) + " entries."}
	})
}

// rowsAsOf is list.Each for rows that depend on the date in the filter "at".
func (v *visit) rowsAsOf(usual time.Time, read func(tx *store.ReadTx, at time.Time) []row) func(string, func(row) bool) error {
	return func(after string, yield func(row) bool) error {
		at, err := v.endOfDay("at")
		if err != nil {
			return err
		}
		return v.view(func(tx *store.ReadTx) error {
			return eachOfRows(read(tx, cmp.Or(at, usual)), v.value("q"))(after, yield)
		})
	}
}

func listPastRoles(v *visit) (*list, error) {
	return &list{
		Head: head{Title: "Roles as of " + cmp.Or(v.value("at"), "today"), How: "Staff who are not listed had all roles, unless a row “all others” limited them."},
		Tabs: v.auditTabs(), Empty: "Nobody was named.", Filters: []field{{Name: "at", Label: "Date", Hint: "YYYY-MM-DD"}, {Name: "q", Label: "Person or role"}},
		Columns: []column{
			{Name: "name", Label: "Person"}, {Name: "registrar", Label: "Of"}, {Name: "roles", Label: "Roles"}, {Name: "tlds", Label: "TLDs"}, {Name: "since", Label: "Since"},
			{Name: "given_by", Label: "Given by"}, {Name: "approver", Label: "Approved by"}, {Name: "reason", Label: "Reason"},
		},
		Each: v.rowsAsOf(v.now, func(tx *store.ReadTx, at time.Time) (rows []row) {
			for _, c := range tx.RolesAt(at) {
				roles := strings.Trim(fmt.Sprint(c.Roles), "[]")
				rows = append(rows, row{Cells: []cell{
					{Text: cmp.Or(c.Name, "all others")}, {Text: cmp.Or(string(c.Registrar), "staff"), Blank: c.Registrar == ""},
					{Text: strings.ReplaceAll(roles, " ", ", "), Value: roles},
					{Text: cmp.Or(strings.Join(asTexts(c.TLDs), " "), "all"), Blank: len(c.TLDs) == 0}, minuteCell(c.At), {Text: c.By}, {Text: c.Approver}, {Text: c.Reason},
				}})
			}
			return rows
		}),
	}, nil
}

func listPolicyChanges(v *visit) (*list, error) {
	return &list{
		Head: head{Title: "Policy then and now", How: "The settings that differ from those of " + cmp.Or(v.value("at"), "a year ago") + ". “none” also means 0 or no."},
		Tabs: v.auditTabs(), Empty: "All is as it was.", Filters: []field{{Name: "at", Label: "Date", Hint: "YYYY-MM-DD"}, {Name: "tld", Label: "TLD"}, {Name: "q", Label: "Setting"}},
		Columns: []column{{Name: "tld", Label: "TLD"}, {Name: "setting", Label: "Setting"}, {Name: "then", Label: "Then"}, {Name: "now", Label: "Now"}},
		Each: v.rowsAsOf(v.now.AddDate(-1, 0, 0), func(tx *store.ReadTx, at time.Time) (rows []row) {
			past := tx.Before(at.Add(time.Millisecond))
			for _, tld := range tx.TLDs() {
				name := string(tld.Name)
				if !v.seesTLD(tld.Name) || cmp.Or(v.value("tld"), name) != name {
					continue
				}
				changes := []difference{{What: "All settings", Before: "The TLD did not exist", After: "Made on " + formatDay(tld.CreatedAt)}}
				if then, found := past.TLD(tld.Name); found {
					changes = factDifferences(history.PolicyFacts(&then.Policy), history.PolicyFacts(&tld.Policy))
				}
				for _, d := range changes {
					rows = append(rows, row{Cells: []cell{{Text: name, URL: withQuery("/audit", "object", name), Class: "m"}, {Text: d.What}, valueCell(d.Before), valueCell(d.After)}})
				}
			}
			return rows
		}),
	}, nil
}
