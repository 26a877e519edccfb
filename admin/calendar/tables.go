package calendar

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/dustin/go-humanize"

	"cadastre/registry"
)

// Table is a part of the report as people read it, in a terminal or on a page.
type Table struct {
	Title string
	Head  []string
	Rows  [][]string
}

// Headline says in a sentence what the rehearsal found.
func (r *Report) Headline() string {
	switch n := len(r.Findings); n {
	case 0:
		return "Nothing needs attention."
	case 1:
		return "One thing needs attention, on " + r.Findings[0].Date + "."
	default:
		return fmt.Sprintf("%d things need attention, the first on %s.", n, r.Findings[0].Date)
	}
}

// Summary says what was rehearsed, with one sentence on each line.
func (r *Report) Summary() (lines []string) {
	if u := r.Upgrade; u != nil {
		lines = append(lines,
			fmt.Sprintf("Replayed the log on %s, up to index %d. Entries: %d. Commands other than ticks: %d.", r.Source, u.LastIndex, u.Entries, u.Commands))
		switch {
		case !u.IsSame:
			return append(lines, "This program does not come to the state of the running release.")
		case u.Commands == 0:
			lines = append(lines, "Without commands, the replay says little about this program: give an older --backup, or a longer --follow.")
		default:
			lines = append(lines, fmt.Sprintf("The state hash was that of the running release in every comparison. Comparisons: %d.", u.Comparisons))
		}
		if u.LevelAfter > u.LevelBefore {
			lines = append(lines, fmt.Sprintf("The copy was raised from feature level %d to %d, and checked.", u.LevelBefore, u.LevelAfter))
		} else {
			lines = append(lines, fmt.Sprintf("The copy is at feature level %d, the highest of this program, and was checked.", u.LevelAfter))
		}
		lines = append(lines, u.advice())
	}
	if r.Days > 0 {
		lines = append(lines, fmt.Sprintf("Rehearsed %d days, from %s to %s, on %s at index %d.", r.Days, Date(r.From), Date(r.Until), r.Source, r.Index))
	}
	for _, change := range r.Changes {
		lines = append(lines, "With the change: "+change)
	}
	return lines
}

// DifferenceTables returns the tables that show the effects of the tried changes, and nil if no
// changes were tried.
func (r *Report) DifferenceTables() []Table {
	d := r.Difference
	if d == nil {
		return nil
	}
	figures := Table{Title: "What the changes make of the totals", Head: []string{"Object", "Figure", "Without", "With"}}
	for _, f := range d.Figures {
		figures.Rows = append(figures.Rows, []string{f.Object, f.What, f.Without, f.With})
	}
	if len(figures.Rows) == 0 {
		figures.Rows = [][]string{{"all", "names and balances", "the same", "the same"}}
	}
	days := Table{Title: "What the changes make of the calendar", Head: []string{"Date", "Only", "Object", "What happens"}}
	add := func(side string, findings []Finding, events []Event) {
		for _, f := range findings {
			days.Rows = append(days.Rows, []string{f.Date, side, f.Object, "needs attention: " + f.Text})
		}
		for _, e := range events {
			days.Rows = append(days.Rows, []string{e.Date, side, e.Object, e.Text})
		}
	}
	add("without", d.GoneFindings, d.GoneEvents)
	add("with", d.NewFindings, d.NewEvents)
	slices.SortStableFunc(days.Rows, func(a, b []string) int { return strings.Compare(a[0], b[0]) })
	return withRows(figures, days)
}

// Tables returns the calendar and the figures.
func (r *Report) Tables() []Table {
	events := Table{Title: "Calendar", Head: []string{"Date", "Kind", "Object", "What happens"}}
	for _, e := range r.Events {
		events.Rows = append(events.Rows, []string{e.Date, string(e.Kind), e.Object, e.Text})
	}
	accounts := Table{Title: "Registrars", Head: []string{"Registrar", "Currency", "Balance now", "At the end", "Credit limit", "Out of credit"}}
	for _, a := range r.Accounts {
		accounts.Rows = append(accounts.Rows, []string{
			a.Registrar, a.Currency, registry.FormatAmount(a.StartMinor, a.Currency), a.End().Format(a.Currency),
			registry.FormatAmount(a.CreditLimitMinor, a.Currency), cmp.Or(a.OutOfCredit, "never"),
		})
	}
	sizes := Table{Title: "Disk and log", Head: []string{"Date", "Data", "Written to the log until then"}}
	for i, s := range r.Sizes {
		days := slices.Index(r.Dates, s.Date) + 1
		if i == 0 {
			days = 0 // The first size was measured before the first day.
		}
		sizes.Rows = append(sizes.Rows, []string{s.Date, FormatBytes(s.Bytes), FormatBytes(sum(r.LogBytes[:days]))})
	}
	return withRows(events, r.namesByMonth(), accounts, sizes)
}

// namesByMonth returns a table of each TLD's counts by month. It leaves out the months in which
// nothing happens to the TLD's names, except the last month.
func (r *Report) namesByMonth() Table {
	t := Table{Title: "Names", Head: []string{"TLD", "Month", "Expire", "Renewed", "Leave the zone", "Purged", "Names at the end"}}
	month := func(day int) string { return r.Dates[day][:len("2006-01")] }
	for _, z := range r.Zones {
		for first, end := 0, 0; first < len(r.Dates); first = end {
			for end < len(r.Dates) && month(end) == month(first) {
				end++
			}
			row := []string{z.TLD, month(first)}
			total := int64(0)
			for _, series := range [][]int64{z.Expired, z.Renewed, z.LeftZone, z.Purged} {
				row = append(row, fmt.Sprint(sum(series[first:end])))
				total = total + sum(series[first:end])
			}
			if total > 0 || end == len(r.Dates) {
				t.Rows = append(t.Rows, append(row, fmt.Sprint(z.Names[end-1])))
			}
		}
	}
	return t
}

func withRows(tables ...Table) []Table {
	return slices.DeleteFunc(tables, func(t Table) bool { return len(t.Rows) == 0 })
}

// FormatBytes writes a size that is not negative, such as 114 kB or 1.5 GB.
func FormatBytes(bytes int64) string { return humanize.Bytes(uint64(bytes)) }
