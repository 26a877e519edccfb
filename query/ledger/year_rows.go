package ledger

import (
	"cmp"
	"strconv"
	"strings"
)

// WithoutTLD names the line of the fees and credits, which belong to no TLD.
const WithoutTLD = "fees and credits"

// Rows returns the report as one table for a spreadsheet, with the headings first. The column "by"
// says which list a row is from.
func (r *YearReport) Rows() [][]string {
	headings := []string{
		"from", "to", "by", "name", "names_at_start", "new", "imported", "transferred_in", "transferred_out", "deleted", "names_at_end",
		"renewed", "deleted_in_add_grace", "renewal_percent",
	}
	for _, a := range r.Total.Amounts {
		headings = append(headings, "revenue_"+strings.ToLower(a.Currency), "gifts_"+strings.ToLower(a.Currency))
	}
	rows := [][]string{headings}
	add := func(by, name string, l YearLine) {
		cells := []string{r.From, r.To, by, name}
		for _, count := range []int64{l.Start, l.New, l.Imported, l.TransferredIn, l.TransferredOut, l.Deleted, l.End, l.Renewed, l.DeletedInAddGrace} {
			cells = append(cells, strconv.FormatInt(count, 10))
		}
		cells = append(cells, strings.TrimSuffix(l.RenewalRate, "%"))
		for _, a := range l.Amounts {
			cells = append(cells, a.Revenue, a.Gifts)
		}
		rows = append(rows, cells)
	}
	add("total", "", r.Total)
	for _, l := range r.TLDs {
		add("tld", cmp.Or(l.Name, WithoutTLD), l)
	}
	for _, l := range r.Registrars {
		add("registrar", l.Name, l)
	}
	for _, l := range r.Months {
		add("month", l.Name, l)
	}
	return rows
}

// Table returns one of the report's lists for people to read, with the headings first and the
// total last. It leaves out the columns of imports and gifts if the year has none.
func (r *YearReport) Table(heading string, lines []YearLine) [][]string {
	type column struct {
		heading string
		text    func(YearLine) string
	}
	count := func(heading string, of func(YearLine) int64) column {
		return column{heading, func(l YearLine) string { return strconv.FormatInt(of(l), 10) }}
	}
	columns := []column{
		{heading, func(l YearLine) string { return cmp.Or(l.Name, WithoutTLD) }},
		count("At the start", func(l YearLine) int64 { return l.Start }),
		count("New", func(l YearLine) int64 { return l.New }),
	}
	if r.Total.Imported != 0 {
		columns = append(columns, count("Imported", func(l YearLine) int64 { return l.Imported }))
	}
	columns = append(columns,
		count("Transfers in", func(l YearLine) int64 { return l.TransferredIn }),
		count("Transfers out", func(l YearLine) int64 { return l.TransferredOut }),
		count("Deleted", func(l YearLine) int64 { return l.Deleted }),
		count("At the end", func(l YearLine) int64 { return l.End }),
		count("Renewed", func(l YearLine) int64 { return l.Renewed }),
		column{"Renewal rate", func(l YearLine) string { return l.RenewalRate }},
	)
	for n, a := range r.Total.Amounts {
		columns = append(columns, column{"Revenue " + a.Currency, func(l YearLine) string { return l.Amounts[n].Revenue }})
		if strings.ContainsAny(a.Gifts, "123456789") {
			columns = append(columns, column{"Gifts " + a.Currency, func(l YearLine) string { return l.Amounts[n].Gifts }})
		}
	}
	total := r.Total
	total.Name = "Total"
	rows := make([][]string, len(lines)+2)
	for _, c := range columns {
		rows[0] = append(rows[0], c.heading)
		for n, l := range lines {
			rows[n+1] = append(rows[n+1], c.text(l))
		}
		rows[len(lines)+1] = append(rows[len(lines)+1], c.text(total))
	}
	return rows
}
