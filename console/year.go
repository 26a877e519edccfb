package console

import (
	"fmt"
	"slices"

	"cadastre/cluster/clusterpb"
	"cadastre/query/invoice"
	"cadastre/query/ledger"
	"cadastre/query/listing"
	"cadastre/query/typed"
	"cadastre/query/visible"
	"cadastre/registry"
	"cadastre/registry/idn"
	"cadastre/registry/money"
)

const (
	yearPath     = "/billing/year"
	yearFilePath = "/billing/year/file"
)

// yearPage is the data for year.html.
type yearPage struct {
	Month string
	// Problem says why the month is refused. The page then has only its form.
	Problem string
	Figures []keyFigure
	Tables  []table
	Plots   []*columnPlot
}

// year returns the twelve months up to ?month=, or up to the present month.
func (req *request) year() (*ledger.YearReport, error) {
	asked := &clusterpb.BillingRequest{What: invoice.WhatYear}
	if text := req.value("month"); text != "" {
		month, err := typed.LastMonth(text)
		if err != nil {
			return nil, invalid("month", err.Error())
		}
		asked.Month = month.String()
	}
	return askBilling[ledger.YearReport](req, asked)
}

func showYear(req *request) error {
	h := head{Title: "The year", Crumbs: billingCrumbs()}
	year, err := req.year()
	if isRefused(err) {
		h.Status = httpStatus(err)
		return req.render("year.html", h, &yearPage{Month: req.value("month"), Problem: req.explain(err)})
	}
	if err != nil {
		return err
	}
	err = req.readVisible(func(v *visible.View) error {
		for n := range year.Registrars {
			line := &year.Registrars[n]
			line.Name = v.NameRegistrar(registry.RegistrarID(line.Name))
		}
		return nil
	})
	if err != nil {
		return err
	}
	for n := range year.TLDs {
		year.TLDs[n].Name = idn.Display(year.TLDs[n].Name)
	}
	h.Subtitle = fmt.Sprintf("From %s to %s.", year.From, year.To)
	if year.IsPartial {
		h.Subtitle += " That month is not over, so the figures are those up to now."
	}
	h.Actions = []link{{Text: "Download as CSV", URL: withQuery(yearFilePath, "month", year.To)}}
	return req.render("year.html", h, &yearPage{
		Month: year.To, Figures: yearFigures(&year.Total), Plots: yearPlots(year),
		Tables: []table{yearTable(year, "By TLD", "TLD", year.TLDs), yearTable(year, "By registrar", "Registrar", year.Registrars)},
	})
}

// downloadYear answers with the same file that the command line writes.
func downloadYear(req *request) error {
	year, err := req.year()
	if err != nil {
		return err
	}
	out := listing.NewCSV(req.download("year-"+year.To+".csv", "text/csv; charset=utf-8"))
	for _, cells := range year.Rows() {
		if err := out.Write(cells); err != nil {
			return err
		}
	}
	return out.Flush()
}

func yearFigures(total *ledger.YearLine) []keyFigure {
	figures := []keyFigure{
		{link{Text: "Names at the end"}, formatCount(total.End), formatCount(total.Start) + " at the start"},
		{link{Text: "New names"}, formatCount(total.New), formatCount(total.Deleted) + " deleted"},
	}
	if total.RenewalRate != "" {
		figures = append(figures, keyFigure{link{Text: "Renewal rate"}, total.RenewalRate, formatCount(total.Renewed) + " renewed"})
	}
	for _, a := range total.Amounts {
		figures = append(figures, keyFigure{link{Text: "Revenue in " + a.Currency}, groupDigits(a.Revenue), "without tax"})
	}
	return figures
}

func yearTable(year *ledger.YearReport, label, heading string, lines []ledger.YearLine) table {
	texts := year.Table(heading, lines)
	t := table{Label: label}
	for n, text := range texts[0] {
		t.Columns = append(t.Columns, column{Label: text, Right: n > 0})
	}
	for _, line := range texts[1:] {
		cells := []cell{{Text: line[0], Class: "nw"}}
		for _, figure := range line[1:] {
			cells = append(cells, cell{Text: groupDigits(figure)})
		}
		t.Rows = append(t.Rows, row{Cells: cells})
	}
	t.Rows[len(t.Rows)-1].Class = "total"
	return t
}

// yearPlots returns a chart of the names, and one of the revenue in each currency.
func yearPlots(year *ledger.YearReport) []*columnPlot {
	var months []string
	var names []int64
	for _, m := range year.Months {
		months = append(months, m.Name)
		names = append(names, m.End)
	}
	openFrom := months[len(months)-1]
	if !year.IsPartial {
		openFrom += "+" // sorts after the last month
	}
	plot := func(label string, values []int64, text func(i int) string) *columnPlot {
		p := plotColumns(label, months, values, max(1, slices.Max(values)), openFrom, text)
		p.Figures = yearTable(year, label, "Month", year.Months)
		return p
	}
	plots := []*columnPlot{plot("Names at the end of each month", names, func(i int) string { return formatCount(names[i]) })}
	for n, total := range year.Total.Amounts {
		var amounts []money.Amount
		var values []int64
		for _, m := range year.Months {
			minor, _ := registry.ParseAmount(m.Amounts[n].Revenue, total.Currency) // cannot fail: package ledger formatted the amount
			amounts = append(amounts, money.Of(minor))
			values = append(values, money.Of(minor).Hundredths())
		}
		plots = append(plots, plot("Revenue by month in "+total.Currency, values, func(i int) string { return shortAmount(amounts[i], total.Currency) }))
	}
	return plots
}
