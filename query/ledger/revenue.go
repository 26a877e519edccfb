package ledger

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"cadastre/registry"
	"cadastre/registry/money"
	"cadastre/store"
)

// RevenueMonths is the number of months in a RevenueReport.
const RevenueMonths = 12

// RevenueReport is what the registry earned in some months, and how many names were renewed.
type RevenueReport struct {
	Months   []string      `json:"months" doc:"The months of the report, the earliest first."`
	Revenue  []RevenueLine `json:"revenue"`
	Gifts    []RevenueLine `json:"gifts" doc:"What the house registrar was charged for orders that no customer pays. It is no revenue."`
	Renewals []RenewalLine `json:"renewals"`
}

// RevenueLine is the charges of one kind that were booked in a month, less their refunds.
type RevenueLine struct {
	Month     string `json:"month"`
	Currency  string `json:"currency"`
	TLD       string `json:"tld" doc:"It is empty for fees and credits."`
	Operation string `json:"operation"`
	Amount    string `json:"amount" doc:"It is without tax, and refunds are taken off."`
	Minor     int64  `json:"-"`
}

// RenewalLine says what became of the terms that end in a month, as far as that is decided.
type RenewalLine struct {
	Month   string `json:"month"`
	TLD     string `json:"tld"`
	Renewed int64  `json:"renewed" doc:"The terms that a renewal or a transfer has extended."`
	Ended   int64  `json:"ended" doc:"The terms whose name was deleted."`
}

// Rate is the share of the terms that were renewed, such as "82.5%".
func (l RenewalLine) Rate() string {
	if l.Renewed+l.Ended <= 0 {
		return ""
	}
	return fmt.Sprintf("%.1f%%", 100*float64(l.Renewed)/float64(l.Renewed+l.Ended))
}

type revenueKey struct {
	month         registry.Month
	currency, tld string
	operation     store.LedgerKind
	isGift        bool
}

type termKey struct {
	month registry.Month
	tld   string
}

// Sale says how a row of the ledger counts in the revenue.
type Sale struct {
	// Charge is the original charge that the row undoes, or the row itself if it undoes nothing.
	Charge *store.LedgerRow
	TLD    string
	// Sign is 1 for a charge, -1 for what is given back, and 0 for any other row.
	Sign int64
	// Revenue and Gift are what the row adds to each. At least one of them is zero.
	Revenue, Gift money.Amount
}

// SaleOf traces a row back to its charge.
func SaleOf(tx *store.ReadTx, row *store.LedgerRow) Sale {
	sale := Sale{Charge: row}
	if row.From == store.AccountRevenue {
		sale.Sign = -1
	} else if row.To == store.AccountRevenue {
		sale.Sign = 1
	}
	for sale.Charge.Undoes != 0 { // at most twice: a recharge undoes a refund
		undone, found := tx.LedgerRow(sale.Charge.Undoes)
		if !found || undone.Number >= sale.Charge.Number {
			break
		}
		sale.Charge = undone
	}
	_, sale.TLD, _ = strings.Cut(sale.Charge.Object, ".")
	if sale.Charge.IsGift {
		sale.Gift = row.Amount.Times(sale.Sign)
	} else {
		sale.Revenue = row.Amount.Times(sale.Sign)
	}
	return sale
}

// addRevenue adds a row to the sums of revenue, registrations and renewals. A refund counts under
// the operation that it undoes. month is the row's month in the calendar of the books; names and
// their terms are counted in UTC.
func (b *Ledger) addRevenue(tx *store.ReadTx, row *store.LedgerRow, month registry.Month) {
	if row.From != store.AccountRevenue && row.To != store.AccountRevenue {
		return
	}
	sale := SaleOf(tx, row)
	charge := sale.Charge
	tld := sale.TLD
	sign := sale.Sign
	k := revenueKey{month, row.Currency, tld, charge.Kind, charge.IsGift}
	b.revenue[k] = b.revenue[k].Plus(row.Amount.Times(sign))
	if row.Kind == store.LedgerCreate {
		b.registered[termKey{registry.MonthOf(row.At), tld}]++
	}
	if !charge.PaysFrom.IsZero() {
		b.renewed[termKey{registry.MonthOf(charge.PaysFrom), tld}] += sign
	}
}

// Revenue reports on the months up to last, from the rows that were read so far.
func (b *Ledger) Revenue(tx *store.ReadTx, last registry.Month) *RevenueReport {
	b.mu.Lock()
	defer b.mu.Unlock()
	first := last.Add(1 - RevenueMonths)
	terms := map[termKey]RenewalLine{}
	r := &RevenueReport{Revenue: []RevenueLine{}, Gifts: []RevenueLine{}, Renewals: []RenewalLine{}}
	for i := range RevenueMonths {
		month := first.Add(i)
		r.Months = append(r.Months, month.String())
		tx.EachEndedTerms(month, func(tld registry.DomainName, count int64) {
			terms[termKey{month, string(tld)}] = RenewalLine{Ended: count}
		})
	}
	for k, sum := range b.revenue {
		if k.month < first || k.month > last {
			continue
		}
		line := RevenueLine{k.month.String(), k.currency, k.tld, k.operation.String(), sum.Format(k.currency), sum.Minor()}
		if k.isGift {
			r.Gifts = append(r.Gifts, line)
		} else {
			r.Revenue = append(r.Revenue, line)
		}
	}
	for k, count := range b.renewed {
		if k.month >= first && k.month <= last {
			terms[k] = RenewalLine{Renewed: count, Ended: terms[k].Ended}
		}
	}
	for k, line := range terms {
		line.Month = k.month.String()
		line.TLD = k.tld
		if line.Rate() != "" {
			r.Renewals = append(r.Renewals, line)
		}
	}
	inOrder := func(a, b RevenueLine) int {
		return cmp.Or(cmp.Compare(a.Month, b.Month), cmp.Compare(a.Currency, b.Currency), cmp.Compare(a.TLD, b.TLD), cmp.Compare(a.Operation, b.Operation))
	}
	slices.SortFunc(r.Revenue, inOrder)
	slices.SortFunc(r.Gifts, inOrder)
	slices.SortFunc(r.Renewals, func(a, b RenewalLine) int { return cmp.Or(cmp.Compare(a.Month, b.Month), cmp.Compare(a.TLD, b.TLD)) })
	return r
}
