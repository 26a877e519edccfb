package ledger

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"time"

	"cadastre/registry"
	"cadastre/registry/money"
	"cadastre/store"
)

// YearReport has the figures of twelve months of the books. Its three lists divide the same Total.
type YearReport struct {
	From       string     `json:"from" doc:"The first month."`
	To         string     `json:"to" doc:"The last month."`
	IsPartial  bool       `json:"partial" doc:"The last month is not over, so the figures are those up to now."`
	Total      YearLine   `json:"total"`
	TLDs       []YearLine `json:"tlds" doc:"Each second level is a TLD. The line without a name has the fees and credits, which belong to none."`
	Registrars []YearLine `json:"registrars" doc:"Direct customers count under the house registrar."`
	Months     []YearLine `json:"months"`
}

// YearLine has the figures of a TLD, a registrar, a month, or the whole registry:
// start + new + imported + transferred in - transferred out - deleted = end.
type YearLine struct {
	Name              string       `json:"name"`
	Start             int64        `json:"names_at_start"`
	New               int64        `json:"new"`
	Imported          int64        `json:"imported" doc:"Names that came from another registry."`
	TransferredIn     int64        `json:"transferred_in" doc:"Every change of registrar counts, also one by staff."`
	TransferredOut    int64        `json:"transferred_out"`
	Deleted           int64        `json:"deleted" doc:"A name counts when it is purged."`
	End               int64        `json:"names_at_end"`
	Renewed           int64        `json:"renewed" doc:"Renewals, less those that were refunded."`
	DeletedInAddGrace int64        `json:"deleted_in_add_grace" doc:"The part of deleted that does not count in the renewal rate."`
	RenewalRate       string       `json:"renewal_rate" doc:"Renewed, as a share of renewed and deleted, such as 82.5%. Empty if there are neither."`
	Amounts           []YearAmount `json:"amounts" doc:"Every line has the same currencies."`
}

// YearAmount is what was charged in one currency, without tax and less refunds.
type YearAmount struct {
	Currency string `json:"currency"`
	Revenue  string `json:"revenue"`
	Gifts    string `json:"gifts"`
}

// yearCell is the finest division of the report.
type yearCell struct {
	month     registry.Month
	tld       string
	registrar registry.RegistrarID
}

// yearSums is what happened in a cell. The names at the start of the year are in the cells of the
// first month.
type yearSums struct {
	start, arrived, created, in, out, deleted, deletedInAddGrace, renewed int64
	// revenue and gifts are by currency.
	revenue, gifts map[string]money.Amount
}

func newYearSums() *yearSums {
	return &yearSums{revenue: map[string]money.Amount{}, gifts: map[string]money.Amount{}}
}

func (s *yearSums) add(other *yearSums) {
	s.start += other.start
	s.arrived += other.arrived
	s.created += other.created
	s.in += other.in
	s.out += other.out
	s.deleted += other.deleted
	s.deletedInAddGrace += other.deletedInAddGrace
	s.renewed += other.renewed
	for currency := range other.revenue {
		s.addAmounts(currency, other.revenue[currency], other.gifts[currency])
	}
}

func (s *yearSums) addAmounts(currency string, revenue, gift money.Amount) {
	s.revenue[currency] = s.revenue[currency].Plus(revenue)
	s.gifts[currency] = s.gifts[currency].Plus(gift)
}

func (s *yearSums) line(name string, currencies []string) YearLine {
	l := YearLine{
		Name: name, Start: s.start, New: s.created, Imported: s.arrived - s.created, TransferredIn: s.in, TransferredOut: s.out,
		Deleted: s.deleted, End: s.start + s.arrived + s.in - s.out - s.deleted, Renewed: s.renewed, DeletedInAddGrace: s.deletedInAddGrace,
		RenewalRate: RenewalLine{Renewed: max(0, s.renewed), Ended: s.deleted - s.deletedInAddGrace}.Rate(), Amounts: []YearAmount{},
	}
	for _, currency := range currencies {
		l.Amounts = append(l.Amounts, YearAmount{currency, s.revenue[currency].Format(currency), s.gifts[currency].Format(currency)})
	}
	return l
}

// yearTally is a YearReport that is being made.
type yearTally struct {
	calendar   registry.Calendar
	first      registry.Month
	begin, end time.Time
	cells      map[yearCell]*yearSums
}

// Year reports on the twelve months up to last. It reads all names, and the ledger rows of those months.
func Year(ctx context.Context, tx *store.ReadTx, last registry.Month) (*YearReport, error) {
	calendar := tx.Calendar()
	present := calendar.MonthOf(tx.Now())
	first := last.Add(1 - RevenueMonths)
	if first > present {
		return nil, &registry.Error{
			Code: registry.CodeParameterRange, Field: "month", Value: last.String(), Reason: "these twelve months have not begun; the present month is " + present.String(),
		}
	}
	t := &yearTally{calendar: calendar, first: first, begin: calendar.Begin(first), end: calendar.End(last), cells: map[yearCell]*yearSums{}}
	tx.InOrder(func(tx *store.ReadTx) {
		tx.Before(t.begin).EachDomainVersions("", func(versions store.Life) bool {
			t.countDomain(versions)
			return ctx.Err() == nil
		})
		tx.LedgerBetween(t.begin, t.end, func(row *store.LedgerRow) bool {
			t.countRow(row, SaleOf(tx, row))
			return ctx.Err() == nil
		})
	})
	r := t.report(min(last, present))
	r.From = first.String()
	r.To = last.String()
	r.IsPartial = last >= present
	return r, ctx.Err()
}

func (t *yearTally) cell(month registry.Month, tld string, registrar registry.RegistrarID) *yearSums {
	key := yearCell{month, tld, registrar}
	if t.cells[key] == nil {
		t.cells[key] = newYearSums()
	}
	return t.cells[key]
}

// countDomain counts a domain at the start, and its coming, going and changes of registrar since.
func (t *yearTally) countDomain(versions store.Life) {
	var atStart, old *registry.Domain
	isDeletedInAddGrace := false
	for at, next := range versions {
		if !at.Before(t.end) {
			break
		}
		if next != nil && !next.WasRegistered() {
			next = nil
		}
		if old != nil && old.Phase == registry.PhaseNone { // it counts only if this version is the deletion
			isDeletedInAddGrace = slices.ContainsFunc(old.Graces, func(g registry.Grace) bool { return g.Kind == registry.GraceAdd && g.EndsAt.After(at) })
		}
		if at.Before(t.begin) {
			atStart = next
		} else {
			t.countChange(t.calendar.MonthOf(at), old, next, isDeletedInAddGrace)
		}
		old = next
	}
	if atStart != nil {
		t.cell(t.first, string(atStart.TLD), atStart.Sponsor).start++
	}
}

// countChange counts the step between two versions of a domain. Each is nil if the name was not in
// the register.
func (t *yearTally) countChange(month registry.Month, old, next *registry.Domain, isDeletedInAddGrace bool) {
	cellOf := func(d *registry.Domain) *yearSums { return t.cell(month, string(d.TLD), d.Sponsor) }
	switch {
	case old == nil && next == nil:
	case old == nil:
		cellOf(next).arrived++
	case next == nil:
		cellOf(old).deleted++
		if isDeletedInAddGrace {
			cellOf(old).deletedInAddGrace++
		}
	case old.Sponsor != next.Sponsor:
		cellOf(old).out++
		cellOf(next).in++
	}
}

// countRow counts a charge or a refund. Every registration and renewal has a row, even a free one.
func (t *yearTally) countRow(row *store.LedgerRow, sale Sale) {
	if sale.Sign == 0 {
		return
	}
	payer, _ := row.Registrar()
	s := t.cell(t.calendar.MonthOf(row.At), sale.TLD, payer)
	s.addAmounts(row.Currency, sale.Revenue, sale.Gift)
	if row.Kind == store.LedgerCreate {
		s.created++
	}
	if sale.Charge.Kind == store.LedgerRenew || sale.Charge.Kind == store.LedgerAutoRen {
		s.renewed += sale.Sign
	}
}

// report adds the cells up. Its months end with last.
func (t *yearTally) report(last registry.Month) *YearReport {
	total := newYearSums()
	for _, s := range t.cells {
		total.add(s)
	}
	currencies := slices.Sorted(maps.Keys(total.revenue))
	linesOf := func(sums map[string]*yearSums) []YearLine {
		lines := []YearLine{}
		for name, s := range sums {
			lines = append(lines, s.line(name, currencies))
		}
		slices.SortFunc(lines, func(a, b YearLine) int { return cmp.Or(cmp.Compare(b.End, a.End), cmp.Compare(a.Name, b.Name)) })
		return lines
	}
	r := &YearReport{
		Total:      total.line("", currencies),
		TLDs:       linesOf(t.sumsBy(func(c yearCell) string { return c.tld })),
		Registrars: linesOf(t.sumsBy(func(c yearCell) string { return string(c.registrar) })),
	}
	months := t.sumsBy(func(c yearCell) string { return c.month.String() })
	names := total.start
	for month := t.first; month <= last; month = month.Add(1) {
		s := cmp.Or(months[month.String()], newYearSums())
		s.start = names
		line := s.line(month.String(), currencies)
		r.Months = append(r.Months, line)
		names = line.End
	}
	return r
}

func (t *yearTally) sumsBy(nameOf func(yearCell) string) map[string]*yearSums {
	sums := map[string]*yearSums{}
	for cell, s := range t.cells {
		name := nameOf(cell)
		if sums[name] == nil {
			sums[name] = newYearSums()
		}
		sums[name].add(s)
	}
	return sums
}
