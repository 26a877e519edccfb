package console

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"cadastre/query/ledger"
	"cadastre/registry"
	"cadastre/registry/idn"
	"cadastre/registry/money"
	"cadastre/store"
)

const (
	revenuePath = "/billing/revenue"
	// The geometry of a column chart: the top and bottom of the area for the columns, the
	// horizontal space for each month, and the width of a column.
	columnsTop, columnsBottom, columnPitch, columnWidth = 18, 150, 72, 44
	// shareWidth is the length of the longest bar beside a sum.
	shareWidth = 100
)

// revenuePage is the data for revenue.html.
type revenuePage struct {
	Filters         []field
	Currency        string
	Months, Renewal *columnPlot
	Shares          []revenueShares
	// Gifts has no rows if nothing was given away.
	Gifts table
}

// columnPlot is a chart with one column for each month.
type columnPlot struct {
	Label   string
	Zero    int
	Columns []plotColumn
	Figures table
}

type plotColumn struct {
	Left, Middle, Top, Height int
	Month, Text               string
	// IsOpen is set for a value that will still change.
	IsOpen bool
}

// revenueShares divides the revenue by TLD or by operation.
type revenueShares struct {
	Title string
	Rows  []share
}

type share struct {
	Name, Amount string
	Width        int
}

func showRevenue(req *request) (err error) {
	calendar, err := req.calendar()
	if err != nil {
		return err
	}
	now := calendar.MonthOf(req.now)
	last, err := req.chosenMonth(now)
	if err != nil {
		return err
	}
	if err := req.awaitLedger(); err != nil {
		return err
	}
	var report *ledger.RevenueReport
	tlds := []option{{"", "All"}}
	err = req.view(func(tx *store.ReadTx) error {
		report = req.server.ledger.Revenue(tx, last)
		for _, tld := range tx.TLDs() {
			tlds = append(tlds, option{string(tld.Name), idn.Display(string(tld.Name))})
		}
		return nil
	})
	if err != nil {
		return err
	}
	if tld := req.value("tld"); tld != "" {
		report.Revenue = slices.DeleteFunc(report.Revenue, func(l ledger.RevenueLine) bool { return l.TLD != tld })
		report.Gifts = slices.DeleteFunc(report.Gifts, func(l ledger.RevenueLine) bool { return l.TLD != tld })
		report.Renewals = slices.DeleteFunc(report.Renewals, func(l ledger.RenewalLine) bool { return l.TLD != tld })
	}
	page := &revenuePage{Renewal: plotRenewals(report, now), Gifts: giftsTable(report.Gifts)}
	currencies, subtitle := page.addRevenue(report, req.value("currency"), now)
	page.Filters = req.filled([]field{
		{Name: "tld", Label: "TLD", Kind: fieldSelect, Options: tlds}, {Name: "currency", Label: "Currency", Kind: fieldSelect, Options: currencies},
		{Name: "month", Label: "Twelve months up to", Hint: last.String()},
	})
	h := head{Title: "Revenue", Subtitle: subtitle, Crumbs: billingCrumbs(), Actions: []link{{Text: "The year", URL: withQuery(yearPath, "month", last.String())}}}
	return req.render("revenue.html", h, page)
}

func giftsTable(gifts []ledger.RevenueLine) table {
	t := table{Label: "Gifts", Columns: []column{{Label: "Month"}, {Label: "TLD"}, {Label: "Operation"}, {Label: "Amount", Right: true}}}
	for _, l := range gifts {
		amount := cell{Text: formatMoney(money.Of(l.Minor), l.Currency)}
		t.Rows = append(t.Rows, row{Cells: []cell{{Text: l.Month}, {Text: idn.Display(l.TLD)}, {Text: l.Operation}, amount}})
	}
	return t
}

// addRevenue plots the revenue in one currency: the wanted currency if there is revenue in it, and
// otherwise the currency with the largest total. It returns the currencies to choose from and a
// sentence that sums up the plot.
func (page *revenuePage) addRevenue(report *ledger.RevenueReport, wanted string, now registry.Month) (currencies []option, summary string) {
	totals := sumsBy(report.Revenue, func(l ledger.RevenueLine) string { return l.Currency })
	if len(totals) == 0 {
		return []option{{"", "None"}}, "There is no revenue in these twelve months."
	}
	for _, currency := range largestFirst(totals) {
		currencies = append(currencies, option{currency, currency})
		if page.Currency == "" || currency == wanted {
			page.Currency = currency
		}
	}
	lines := slices.DeleteFunc(report.Revenue, func(l ledger.RevenueLine) bool { return l.Currency != page.Currency })
	byMonth := sumsBy(lines, func(l ledger.RevenueLine) string { return l.Month })
	values := []int64{}
	for _, month := range report.Months {
		values = append(values, byMonth[month].Hundredths())
	}
	page.Months = plotColumns("Revenue by month in "+page.Currency, report.Months, values, max(1, slices.Max(values)), now.String(), func(i int) string {
		return shortAmount(byMonth[report.Months[i]], page.Currency)
	})
	page.Months.Figures.Columns = []column{{Label: "Month"}, {Label: "TLD"}, {Label: "Operation"}, {Label: "Amount", Right: true}}
	for _, l := range lines {
		page.Months.Figures.Rows = append(page.Months.Figures.Rows,
			row{Cells: []cell{{Text: l.Month}, {Text: idn.Display(l.TLD)}, {Text: l.Operation}, priceCell(money.Of(l.Minor), l.Currency)}})
	}
	page.Shares = []revenueShares{
		sharesOf("By TLD", page.Currency, sumsBy(lines, func(l ledger.RevenueLine) string { return cmp.Or(idn.Display(l.TLD), ledger.WithoutTLD) })),
		sharesOf("By operation", page.Currency, sumsBy(lines, func(l ledger.RevenueLine) string { return l.Operation })),
	}
	return currencies, fmt.Sprintf("%s from %s to %s, without tax and less refunds.", formatMoney(totals[page.Currency], page.Currency), report.Months[0],
		report.Months[len(report.Months)-1])
}

func sumsBy(lines []ledger.RevenueLine, key func(ledger.RevenueLine) string) map[string]money.Amount {
	sums := map[string]money.Amount{}
	for _, l := range lines {
		sums[key(l)] = sums[key(l)].Plus(money.Of(l.Minor))
	}
	return sums
}

func largestFirst(sums map[string]money.Amount) []string {
	return slices.SortedFunc(maps.Keys(sums), func(a, b string) int { return cmp.Or(sums[b].Compare(sums[a]), cmp.Compare(a, b)) })
}

func sharesOf(title, currency string, sums map[string]money.Amount) revenueShares {
	s := revenueShares{Title: title}
	names := largestFirst(sums)
	for _, name := range names {
		part := sums[name].Hundredths()
		largest := sums[names[0]].Hundredths()
		s.Rows = append(s.Rows, share{name, formatAmount(sums[name], currency), int(shareWidth * float64(max(0, part)) / float64(max(1, largest)))})
	}
	return s
}

// plotRenewals returns nil if no term has been renewed or has ended.
func plotRenewals(report *ledger.RevenueReport, now registry.Month) *columnPlot {
	if len(report.Renewals) == 0 {
		return nil
	}
	const whole = 1000
	sums := map[string]ledger.RenewalLine{}
	values := []int64{}
	figures := []row{}
	for _, l := range report.Renewals {
		sums[l.Month] = ledger.RenewalLine{Renewed: sums[l.Month].Renewed + l.Renewed, Ended: sums[l.Month].Ended + l.Ended}
		figures = append(figures,
			row{Cells: []cell{{Text: l.Month}, {Text: idn.Display(l.TLD)}, {Text: formatCount(l.Renewed)}, {Text: formatCount(l.Ended)}, {Text: l.Rate()}}})
	}
	for _, month := range report.Months {
		values = append(values, whole*sums[month].Renewed/max(1, sums[month].Renewed+sums[month].Ended))
	}
	// With the usual grace period of 45 days, the rates of the two months before the present one
	// can still change.
	p := plotColumns("Renewal rate by the month in which terms end", report.Months, values,
		whole, now.Add(-2).String(), func(i int) string { return sums[report.Months[i]].Rate() })
	p.Figures.Columns = []column{
		{Label: "Term ends"}, {Label: "TLD"}, {Label: "Renewed", Right: true}, {Label: "Deleted", Right: true}, {Label: "Rate", Right: true},
	}
	p.Figures.Rows = figures
	return p
}

// plotColumns returns a chart of the values, scaled so that high reaches the top. The columns from
// the month openFrom on are marked as values that will still change. text returns the text of
// column i.
func plotColumns(label string, months []string, values []int64, high int64, openFrom string, text func(i int) string) *columnPlot {
	low := min(0, slices.Min(values))
	y := func(value int64) int {
		return columnsBottom - int(float64(value-low)/float64(high-low)*(columnsBottom-columnsTop))
	}
	p := &columnPlot{Label: label, Zero: y(0), Figures: table{Label: label}}
	for i, value := range values {
		middle := i*columnPitch + columnPitch/2
		top := y(max(0, value))
		p.Columns = append(p.Columns, plotColumn{
			Left: middle - columnWidth/2, Middle: middle, Top: top, Height: y(min(0, value)) - top, Month: months[i], Text: text(i), IsOpen: months[i] >= openFrom,
		})
	}
	return p
}
