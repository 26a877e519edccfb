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

// maxRecentDisclosures is how many records are read at a time.
const maxRecentDisclosures = 1000

// listDisclosures shows who saw personal data: staff, and requesters over RDAP.
func listDisclosures(req *request) (*list, error) {
	return &list{
		Head: head{
			Title:    "Who saw personal data",
			Subtitle: "This lists staff, in the console and on the command line, and authorised RDAP users with a grant. Each access was recorded before the data was shown.",
		},
		Tabs: req.auditTabs(), NewestFirst: true, Empty: "Nobody did.", Filters: []field{{Name: "q", Label: "Person or object"}},
		Columns: []column{{Name: "at", Label: "Time"}, {Name: "requester", Label: "Person"},
			{Name: "name", Label: "Object"}, {Name: "purpose", Label: "Why"}, {Name: "grant", Label: "Grant"},
			{Name: "via", Label: "How"}},
		Each: req.eachDisclosure,
	}, nil
}

func (req *request) eachDisclosure(after string, yield func(row) bool) error {
	before, err := numberCursor(after, math.MaxInt64)
	if err != nil {
		return err
	}
	search := req.value("q")
	return req.view(func(tx *store.ReadTx) error {
		for range maxScannedRows / maxRecentDisclosures {
			found := tx.Disclosures("", before, maxRecentDisclosures)
			for _, d := range found {
				before = d.Number
				if beginsAny(search, d.Requester, d.Key, d.GrantID) && !yield(row{Cursor: fmt.Sprint(d.Number), Cells: []cell{
					req.zone.minuteCell(d.At), {Text: d.Requester}, objectCell(d.Kind, d.Key), {Text: cmp.Or(d.QueryPurpose, d.Purpose)}, valueCell(d.GrantID),
					{Text: viaText(d.Via), Value: string(d.Via)},
				}}) {
					return nil
				}
			}
			if len(found) < maxRecentDisclosures {
				return nil
			}
		}
		return &scanStop{Cursor: fmt.Sprint(before), Message: "Read " + formatCount(maxScannedRows) + " entries."}
	})
}

// rowsAsOf returns a list.Each function for rows that depend on the date in the filter "at". usual
// is the time to use if the filter is empty.
func (req *request) rowsAsOf(usual time.Time, read func(tx *store.ReadTx, at time.Time) []row) func(string, func(row) bool) error {
	return func(after string, yield func(row) bool) error {
		at, err := req.endOfDay("at")
		if err != nil {
			return err
		}
		return req.view(func(tx *store.ReadTx) error {
			return eachOfRows(read(tx, cmp.Or(at, usual)), req.value("q"))(after, yield)
		})
	}
}

func listPastRoles(req *request) (*list, error) {
	return &list{
		Head: head{
			Title: "Roles as of " + cmp.Or(req.value("at"), "today"), Subtitle: "Staff who are not listed had all roles, unless a row “all others” limited them.",
		},
		Tabs: req.auditTabs(), Empty: "Nobody was named.", Filters: []field{{Name: "at", Label: "Date", Kind: fieldDay}, {Name: "q", Label: "Person or role"}},
		Columns: []column{
			{Name: "name", Label: "Person"}, {Name: "registrar", Label: "Of"},
			{Name: "roles", Label: "Roles"}, {Name: "tlds", Label: "TLDs"}, {Name: "since", Label: "Since"},
			{Name: "given_by", Label: "Given by"}, {Name: "approver", Label: "Approved by"}, {Name: "reason", Label: "Reason"},
		},
		Each: req.rowsAsOf(req.now, func(tx *store.ReadTx, at time.Time) (rows []row) {
			for _, c := range tx.RolesAt(at) {
				roles := strings.Trim(fmt.Sprint(c.Roles), "[]")
				rows = append(rows, row{Cells: []cell{
					{Text: cmp.Or(c.Name, "all others")}, {Text: cmp.Or(string(c.Registrar), "staff"), Blank: c.Registrar == ""},
					{Text: strings.ReplaceAll(roles, " ", ", "), Value: roles},
					{Text: cmp.Or(strings.Join(asTexts(c.TLDs), " "), "all"), Blank: len(c.TLDs) == 0},
					req.zone.minuteCell(c.At), {Text: c.By}, {Text: c.Approver}, {Text: c.Reason},
				}})
			}
			return rows
		}),
	}, nil
}

func listPolicyChanges(req *request) (*list, error) {
	return &list{
		Head: head{
			Title: "Policy then and now", Subtitle: "The settings that differ from those of " + cmp.Or(req.value("at"), "a year ago") + ". “none” also means 0 or no.",
		},
		Tabs: req.auditTabs(), Empty: "All is as it was.",
		Filters: []field{{Name: "at", Label: "Date", Kind: fieldDay}, {Name: "tld", Label: "TLD"}, {Name: "q", Label: "Setting"}},
		Columns: []column{{Name: "tld", Label: "TLD"}, {Name: "setting", Label: "Setting"}, {Name: "then", Label: "Then"}, {Name: "now", Label: "Now"}},
		Each: req.rowsAsOf(req.now.AddDate(-1, 0, 0), func(tx *store.ReadTx, at time.Time) (rows []row) {
			past := tx.Before(at.Add(time.Millisecond))
			for _, tld := range tx.TLDs() {
				name := string(tld.Name)
				if !req.seesTLD(tld.Name) || cmp.Or(storedName(req.value("tld")), tld.Name) != tld.Name {
					continue
				}
				changes := []difference{{Subject: "All settings", Before: "The TLD did not exist", After: "Made on " + req.zone.day(tld.CreatedAt)}}
				if then, found := past.TLD(tld.Name); found {
					changes = factDifferences(history.PolicyFacts(&then.Policy), history.PolicyFacts(&tld.Policy))
				}
				for _, d := range changes {
					rows = append(rows,
						row{Cells: []cell{{Text: name, URL: withQuery("/audit", "object", name), Class: "m"}, {Text: d.Subject}, valueCell(d.Before), valueCell(d.After)}})
				}
			}
			return rows
		}),
	}, nil
}
