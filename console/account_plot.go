package console

import (
	"fmt"
	"strings"
	"time"

	"cadastre/query/ledger"
	"cadastre/registry"
	"cadastre/registry/money"
)

const (
	// The plot of the balance looks three months back, and ahead far enough to pay in time.
	balancePastDays, balanceComingDays = 90, 20
	// The plot's area within the SVG picture.
	balanceWidth, balanceTop, balanceBottom = 880, 14, 128
)

// balancePlot is the balance of the last months, and where it is heading.
type balancePlot struct {
	Label, Line, Area, Forecast string
	Today                       int
	Levels, Months              []balanceMark
	Warning                     *balanceMark
	// Weeks shows the same data as a table.
	Weeks table
}

// balanceMark is a label at a position on an axis.
type balanceMark struct {
	At   int
	Text string
}

func plotBalance(r *registry.Registrar, a *ledger.Account, spendable money.Amount, now time.Time) *balancePlot {
	first := now.UTC().Truncate(24*time.Hour).AddDate(0, 0, -balancePastDays)
	balances := make([]money.Amount, balancePastDays+1)
	for i := range balances {
		balances[i] = a.Closing(first.AddDate(0, 0, i))
	}
	dailySpend := a.DailySpend(now).AtLeastZero()
	ahead := int64(balanceComingDays)
	if dailySpend.IsPositive() {
		ahead = min(ahead, daysCovered(spendable.AtLeastZero(), dailySpend))
	}
	expected := a.Balance.Minus(dailySpend.Times(ahead))
	least := money.Min(balances[0], balances...)
	most := money.Max(balances[0], balances...)
	low := -roundBalanceUp(-money.Min(money.Amount{}, least, expected).Hundredths())
	high := roundBalanceUp(money.Max(money.Of(100_00), most, money.Of(r.LowBalanceMinor)).Hundredths())
	x := func(day int) int { return day * balanceWidth / (balancePastDays + balanceComingDays) }
	y := func(amount money.Amount) int {
		return balanceBottom - int(float64(amount.Hundredths()-low)/float64(high-low)*(balanceBottom-balanceTop))
	}
	short := func(amount money.Amount) string { return shortAmount(amount, r.Currency) }
	p := &balancePlot{
		Label: fmt.Sprintf("Balance since %s: between %s and %s %s, %s now",
			first.Format(dayLayout), short(least), short(most), r.Currency, short(a.Balance)),
		Today: x(balancePastDays), Weeks: table{Label: "Balance by week", Columns: []column{{Label: "Day"}, {Label: "Balance", Right: true}}},
	}
	var points []string
	for i, balance := range balances {
		points = append(points, fmt.Sprint(x(i), y(balance)))
		if (balancePastDays-i)%7 == 0 {
			p.Weeks.Rows = append(p.Weeks.Rows, row{Cells: []cell{{Text: first.AddDate(0, 0, i).Format(dayLayout)}, priceCell(balance, r.Currency)}})
		}
	}
	p.Line = "M" + strings.Join(points, "L")
	p.Area = fmt.Sprintf("%sV%dH0Z", p.Line, y(money.Amount{}))
	p.Forecast = fmt.Sprintf("M%sL%d %d", points[balancePastDays], x(balancePastDays+int(ahead)), y(expected))
	for _, level := range []int64{low, (low + high) / 2, high} {
		p.Levels = append(p.Levels, balanceMark{y(money.Of(level)), short(money.Of(level))})
	}
	for i := 2; i < balancePastDays+balanceComingDays-1; i++ {
		if day := first.AddDate(0, 0, i); day.Day() == 1 {
			p.Months = append(p.Months, balanceMark{x(i), day.Format("2 Jan")})
		}
	}
	if r.LowBalanceMinor > 0 {
		p.Warning = &balanceMark{y(money.Of(r.LowBalanceMinor)), "warning below " + short(money.Of(r.LowBalanceMinor))}
	}
	return p
}

// daysCovered returns for how many whole days an amount lasts.
func daysCovered(amount, daily money.Amount) int64 {
	return amount.Hundredths() / max(1, daily.Hundredths())
}

// roundBalanceUp rounds n up to one significant digit, for example 1234 to 2000.
func roundBalanceUp(n int64) int64 {
	unit := int64(1)
	for n/unit >= 10 {
		unit *= 10
	}
	return (n + unit - 1) / unit * unit
}
