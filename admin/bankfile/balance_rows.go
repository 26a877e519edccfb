package bankfile

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"unicode"

	"cadastre/registry"
)

// Some banks write the opening and the closing balance as the first and the last row of a table.

// isBalance reports whether a row at either end of the table is no payment. Such a row has one
// figure and no status. If it has a date and its figure is among the amounts, only the given
// balances can show what it is.
func (t *table) isBalance(cells []string) bool {
	hasAmount := t.value(cells, "amount")+t.value(cells, "credit")+t.value(cells, "debit") != ""
	hasBalance := t.value(cells, "balance") != ""
	if hasAmount == hasBalance || t.value(cells, "status") != "" {
		return false
	}
	date := t.value(cells, "date")
	if isLabel := strings.IndexFunc(date, unicode.IsLetter) == 0 && !isDay(date); date == "" || isLabel {
		return true
	}
	return t.mayHaveDatedBalances && (hasBalance || (t.options.Opening != "" && t.options.Closing != ""))
}

func (t *table) balanceOf(cells []string) (int64, error) {
	t.currency = cmp.Or(t.currency, strings.ToUpper(t.value(cells, "currency")))
	text := t.value(cells, "balance")
	if t.value(cells, "direction") == "" {
		text = cmp.Or(text, t.value(cells, "amount"))
	}
	if text == "" {
		return t.amount(cells)
	}
	return parseAmount(text, t.currency, t.options.DecimalMark)
}

func (t *table) hasBothEnds() bool { return t.ends[0].hasBalance && t.ends[1].hasBalance }

// findEnds takes the opening and the closing balance from the options, or else from the rows at the
// top and at the bottom, either of which may be nil. The order of the days says which is which. If
// the sum did, it would also fit a table whose credits are taken for debits.
func (f *File) findEnds(t *table, rows [2]*row) error {
	if f.isLatestFirst(t, rows) {
		slices.Reverse(rows[:])
	}
	for i, text := range []string{t.options.Opening, t.options.Closing} {
		if text == "" {
			continue
		}
		milli, err := t.typedBalance(text)
		if err != nil {
			return err
		}
		t.ends[i] = movement{balance: milli, hasBalance: true}
	}
	given := t.ends
	for i, end := range rows {
		if end == nil {
			continue
		}
		milli, err := t.balanceOf(end.cells)
		if err != nil {
			return fmt.Errorf("line %d is no payment, so it is read as a balance: %w", end.line, err)
		}
		balance := movement{balance: milli, hasBalance: true}
		if given[i].hasBalance && !slices.Contains(given[:], balance) {
			return fmt.Errorf("line %d is no payment, and its %s is neither the opening nor the closing balance that you gave: "+
				"correct those, or delete the row if it is a sum", end.line, formatMilli(milli, t.currency))
		}
		if rows[1-i] == nil && !given[1-i].hasBalance {
			return fmt.Errorf("line %d has no date, and the table has no second balance: give the row its date, or give both balances", end.line)
		}
		t.ends[i] = cmp.Or(given[i], balance)
		f.note("Line %d is a balance, and no payment.", end.line)
	}
	return nil
}

// isLatestFirst goes by the days of the payments, and if those do not differ, by those of the balances.
func (f *File) isLatestFirst(t *table, rows [2]*row) bool {
	if n := len(f.payments); n > 0 && !f.payments[0].day.Equal(f.payments[n-1].day) {
		return f.payments[0].day.After(f.payments[n-1].day)
	}
	if slices.Contains(rows[:], nil) {
		return false
	}
	top, topErr := parseDay(t.value(rows[0].cells, "date"), t.options.DateOrder)
	bottom, bottomErr := parseDay(t.value(rows[1].cells, "date"), t.options.DateOrder)
	return topErr == nil && bottomErr == nil && top.After(bottom)
}

// typedBalance reads a balance that a person typed, perhaps with another decimal mark than the bank's.
func (t *table) typedBalance(text string) (int64, error) {
	milli, err := parseAmount(text, t.currency, t.options.DecimalMark)
	if err != nil {
		milli, err = parseAmount(text, t.currency, "")
	}
	if err != nil {
		return 0, fmt.Errorf("the opening or closing balance: %w", err)
	}
	otherMark := map[string]string{"point": "comma", "comma": "point"}[t.options.DecimalMark]
	other, otherErr := parseAmount(text, t.currency, otherMark)
	if otherErr == nil && registry.UnitOf(t.currency).Decimals() == 3 && max(other, -other) < max(milli, -milli) {
		return 0, fmt.Errorf("the balance %.40q could have decimals or thousands after its mark: write it with a decimal %s, and without a mark for thousands",
			text, t.options.DecimalMark)
	}
	return milli, nil
}
