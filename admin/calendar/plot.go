package calendar

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"cadastre/registry"
	"cadastre/registry/money"
)

const (
	// The area of a plot's lines within its picture, which page.html makes 360 by 128.
	plotWidth, plotTop, plotBottom = 360, 14, 110
	// maxPlottedZones and maxPlottedAccounts keep the page readable. The tables list all zones and
	// accounts.
	maxPlottedZones, maxPlottedAccounts = 6, 12
)

// plot is the chart of one series over the days of the report.
type plot struct {
	Title, Figure string
	// Line is an SVG path. Without is the path of the run without the changes, if there is such a
	// run.
	Line, Without string
	// Limit is the height of a dashed line, 0 for none.
	Limit                  int
	High, Low, First, Last string
}

// series is what a plot is made from.
type series struct {
	title, figure   string
	values, without []int64
	limit           *int64
	format          func(int64) string
}

func formatCount(n int64) string { return fmt.Sprint(n) }

func (r *Report) plots() (plots []plot) {
	if len(r.Dates) < 2 {
		return nil
	}
	without := cmp.Or(r.Without, &Report{})
	zones := slices.Clone(r.Zones)
	slices.SortStableFunc(zones, func(a, b *Zone) int { return cmp.Compare(b.NamesAtStart, a.NamesAtStart) })
	for _, z := range zones[:min(len(zones), maxPlottedZones)] {
		old := cmp.Or(without.Zone(z.TLD), &Zone{})
		plots = append(plots,
			r.plot(series{title: "Names of " + z.TLD, figure: formatCount(z.NamesAtEnd()), values: z.Names, without: old.Names, format: formatCount}),
			r.plot(series{title: "Expire each day", figure: formatCount(sum(z.Expired)) + " in all", values: z.Expired, without: old.Expired, format: formatCount}),
			r.plot(series{title: "Purged each day", figure: formatCount(sum(z.Purged)) + " in all", values: z.Purged, without: old.Purged, format: formatCount}))
	}
	// The accounts that run out of credit come first, then the accounts that spend most.
	accounts := slices.Clone(r.Accounts)
	slices.SortStableFunc(accounts, func(a, b *Account) int {
		return cmp.Or(strings.Compare(cmp.Or(a.OutOfCredit, "never"), cmp.Or(b.OutOfCredit, "never")),
			a.End().Minus(money.Of(a.StartMinor)).Compare(b.End().Minus(money.Of(b.StartMinor))))
	})
	for _, a := range accounts[:min(len(accounts), maxPlottedAccounts)] {
		plots = append(plots, r.plot(series{
			title: "Balance of " + a.Registrar, figure: a.End().FormatWithCurrency(a.Currency), format: registry.UnitOf(a.Currency).Format,
			values: converted(a.BalanceMinor, registry.InHundredths), limit: new(-registry.InHundredths(a.CreditLimitMinor)),
			without: converted(cmp.Or(without.Account(a.Registrar, a.Currency), &Account{}).BalanceMinor, registry.InHundredths),
		}))
	}
	sizes := r.dailySizes()
	return append(plots,
		r.plot(series{title: "Data", figure: FormatBytes(last(sizes, 0)), values: sizes, without: without.dailySizes(), format: FormatBytes}),
		r.plot(series{title: "Log each day", figure: FormatBytes(sum(r.LogBytes)) + " in all", values: r.LogBytes, without: without.LogBytes, format: FormatBytes}))
}

// dailySizes returns a size for each day, by linear interpolation between the measured sizes.
func (r *Report) dailySizes() (sizes []int64) {
	for _, s := range r.Sizes {
		from := last(sizes, s.Bytes)
		steps := int64(slices.Index(r.Dates, s.Date) + 1 - len(sizes))
		for step := range steps {
			sizes = append(sizes, from+(s.Bytes-from)*(step+1)/steps)
		}
	}
	return sizes
}

func (r *Report) plot(s series) plot {
	all := slices.Concat(s.values, s.without, []int64{0})
	if s.limit != nil {
		all = append(all, *s.limit)
	}
	low := slices.Min(all)
	high := max(slices.Max(all), low+1)
	y := func(value int64) float64 {
		return plotBottom - float64(value-low)/float64(high-low)*(plotBottom-plotTop)
	}
	path := func(values []int64) string {
		points := make([]string, len(values))
		for i, value := range values {
			points[i] = fmt.Sprintf("%.1f %.1f", float64(i*plotWidth)/float64(len(r.Dates)-1), y(value))
		}
		return "M" + strings.Join(points, "L")
	}
	p := plot{Title: s.title, Figure: s.figure, Line: path(s.values), High: s.format(high), Low: s.format(low), First: r.Dates[0], Last: r.Dates[len(r.Dates)-1]}
	if len(s.without) > 0 {
		p.Without = path(s.without)
	}
	if s.limit != nil {
		p.Limit = int(y(*s.limit))
	}
	return p
}
