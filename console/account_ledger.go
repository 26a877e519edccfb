package console

import (
	"strconv"
	"strings"

	"cadastre/query/ledger"
	"cadastre/query/listing"
	"cadastre/query/report"
	"cadastre/registry"
	"cadastre/registry/money"
	"cadastre/store"
)

const (
	// maxAccountScan is the number of rows after which a search of an account's ledger stops and
	// offers to continue.
	maxAccountScan = 100_000
	// statementRows is the number of entries in one part of a statement: about four sheets of A4.
	statementRows = 200
)

// ledgerKindNames returns the labels of a kind of ledger entry: for a single entry, and for all
// such entries of a month.
func ledgerKindNames(kind store.LedgerKind) (one, all string) {
	switch kind {
	case store.LedgerDeposit:
		return "Payment", "Payments"
	case store.LedgerCreate:
		return "Registration", "Registrations"
	case store.LedgerRenew:
		return "Renewal", "Renewals"
	case store.LedgerAutoRen:
		return "Automatic renewal", "Automatic renewals"
	case store.LedgerTransfer:
		return "Transfer", "Transfers"
	case store.LedgerRestore:
		return "Restored", "Restored"
	case store.LedgerRefund:
		return "Refund", "Refunds"
	case store.LedgerReserve:
		return "Reserved for a pending request", "Reserved for pending requests"
	case store.LedgerRelease:
		return "Reserved amount returned", "Reserved amounts returned"
	case store.LedgerRecharge:
		return "Reversal", "Refunds reversed"
	case store.LedgerFee:
		return "Fee", "Fees"
	case store.LedgerCredit:
		return "Credit", "Credits"
	case store.LedgerReversal:
		return "Reversal", "Reversals"
	case store.LedgerTax:
		return "Tax", "Tax"
	case store.LedgerDropFee:
		return "Drop fee", "Drop fees"
	default:
		return kind.String(), kind.String()
	}
}

func signedAmount(amount money.Amount, currency string) string {
	if amount.IsPositive() {
		return "+" + formatAmount(amount, currency)
	}
	return formatAmount(amount, currency)
}

// entryColumns returns the columns of a table of ledger entries. They have the same names as in the
// command line's statement.
func entryColumns() []column {
	return []column{
		{Name: "number", Label: "No."}, {Name: "at", Label: "Time"}, {Name: "kind", Label: "What"}, {Name: "object", Label: "Name"}, {Name: "years", Label: "For"},
		{Name: "amount", Label: "Amount", Right: true}, {Name: "balance", Label: "Balance", Right: true}, {Name: "currency"}, {Name: "undoes"},
		{Name: "reference"}, {Name: "reason"}, {Name: "invoice"},
	}
}

// accountNameCell returns the cell for a domain name. isLinked makes it a link, and is set only for
// viewers who may open the domain.
func accountNameCell(name string, isLinked bool) cell {
	c := objectCell(registry.KindDomain, name)
	if !isLinked {
		c.URL = ""
	}
	return c
}

// seesChargedName reports whether the viewer may open the domain that an entry is about. It is
// false for a name that was only applied for, no longer exists, or has gone to another registrar.
func (req *request) seesChargedName(tx *store.ReadTx, e *report.Entry) bool {
	d, found := tx.Domain(registry.DomainName(e.Object))
	return found && req.seesRegistrar(d.Sponsor)
}

func entryRow(tz timeZone, e *report.Entry, isLinked bool) row {
	number := strconv.FormatUint(e.Number, 10)
	what, _ := ledgerKindNames(e.Kind)
	name := accountNameCell(e.Object, isLinked)
	amount := priceCell(e.Change, e.Currency)
	amount.Text = signedAmount(e.Change, e.Currency)
	var years, undoes cell
	if e.Years > 0 {
		years = cell{Text: counted(e.Years, "year", "years"), Value: formatCount(e.Years), Class: "nw"}
	}
	if e.Undoes > 0 {
		undoes.Text = strconv.FormatUint(e.Undoes, 10)
		if e.Kind == store.LedgerRelease {
			what += ", see no. " + undoes.Text
		} else {
			what += " of no. " + undoes.Text
		}
	}
	for _, more := range []string{e.Invoice, e.Reference, e.Text} {
		if more != "" {
			what += ", " + more
		}
	}
	return row{Cursor: number, Cells: []cell{
		{Text: number, Class: "soft"}, {Text: tz.minute(e.At), Value: formatISO(e.At), Class: "soft nw"}, {Text: what, Value: e.Kind.String()},
		name, years, amount, priceCell(e.Balance, e.Currency), {Text: e.Currency}, undoes, {Text: e.Reference}, {Text: e.Text}, {Text: e.Invoice},
	}}
}

// numberCursor parses a cursor that is a number. It returns first if the cursor is empty.
func numberCursor(after string, first uint64) (uint64, error) {
	if after == "" {
		return first, nil
	}
	number, err := strconv.ParseUint(after, 10, 63)
	if err != nil {
		return 0, invalid("after", "The address names no place in this list")
	}
	return number, nil
}

func accountLedger(req *request, r *registry.Registrar) (*list, error) {
	a, err := req.account(r)
	if err != nil {
		return nil, err
	}
	kinds := []option{{Label: "All"}}
	for kind := store.LedgerDeposit; kind <= store.LedgerDropFee; kind++ {
		_, text := ledgerKindNames(kind)
		kinds = append(kinds, option{kind.String(), text})
	}
	return &list{
		Head: accountHead(r, "Ledger", "Every entry with the balance after it, in "+r.Currency+". A refund names the charge that it undoes.",
			link{Text: "Reverse an entry", URL: accountPath(r, "reverse")}),
		Filters: currencyFields(r,
			field{Name: "q", Label: "Name or no."}, field{Name: "kind", Label: "What", Kind: fieldSelect, Options: kinds},
			monthFilter(),
		),
		Columns: entryColumns(), NewestFirst: true, Empty: "No such entries.",
		Each: func(after string, yield func(row) bool) error { return req.searchLedger(a, after, yield) },
	}, nil
}

func (req *request) searchLedger(a *ledger.Account, after string, yield func(row) bool) error {
	span := ledger.Month{Last: a.Last}
	if req.value("month") != "" {
		month, err := req.chosenMonth(0)
		if err != nil {
			return err
		}
		span = a.Month(month)
	}
	before, err := numberCursor(after, span.Last+1)
	if err != nil {
		return err
	}
	search := strings.ToLower(req.value("q"))
	kind := req.value("kind")
	read := 0
	isLinked := req.may("/domains") && strings.HasSuffix(req.r.URL.Path, "/ledger") // exports are spared the look-ups
	prefix := listing.NamePrefix(search)
	only := store.LedgerDropFee
	for only > 0 && only.String() != kind {
		only--
	}
	number, _ := strconv.ParseUint(search, 10, 64) // 0 for a name
	return req.view(func(tx *store.ReadTx) (stop error) {
		a.Before(tx, before, only, func(e *report.Entry) bool {
			matches := prefix.Matches(e.Object) || strings.EqualFold(e.Reference, search) || (number > 0 && (e.Number == number || e.Undoes == number))
			if e.Number <= span.After || (matches && (kind == "" || kind == e.Kind.String()) && !yield(entryRow(req.zone, e, isLinked && req.seesChargedName(tx, e)))) {
				return false
			}
			if read++; read == maxAccountScan {
				stop = &scanStop{strconv.FormatUint(e.Number, 10), "Read " + formatCount(read) + " entries, back to " + req.zone.minute(e.At) + "."}
			}
			return stop == nil
		})
		return stop
	})
}

// monthSums holds the sums of a month, by kind of entry.
type monthSums struct {
	ledger.Month
	Kinds    []kindSum
	IsOpen   bool
	Currency string
}

type kindSum struct {
	Text, URL, Amount string
	Count             int64
}

func sumsOfMonth(r *registry.Registrar, m ledger.Month, now registry.Month) monthSums {
	sums := monthSums{Month: m, IsOpen: m.Month >= now, Currency: r.Currency}
	for i, sum := range m.ByKind {
		kind := store.LedgerKind(i)
		if sum.Count > 0 {
			_, text := ledgerKindNames(kind)
			address := withQuery(accountPath(r, "ledger"), "kind", kind.String(), "month", m.String(), "currency", otherCurrency(r))
			sums.Kinds = append(sums.Kinds, kindSum{text, address, signedAmount(sum.Amount, r.Currency), sum.Count})
		}
	}
	return sums
}

func accountMonths(req *request, r *registry.Registrar) (*list, error) {
	a, err := req.account(r)
	if err != nil {
		return nil, err
	}
	calendar, err := req.calendar()
	if err != nil {
		return nil, err
	}
	l := &list{
		Head: accountHead(r, "Statements", "One for each month of the registry's books, in "+r.Currency+"."), NewestFirst: true,
		Columns: []column{{Name: "month", Label: "Month"}, {Name: "opening", Label: "Opening", Right: true}, {Name: "closing", Label: "Closing", Right: true}},
	}
	for month := calendar.MonthOf(req.now); month >= calendar.MonthOf(r.CreatedAt); month-- {
		m := a.Month(month)
		name := cell{Text: m.Begin().Format("January 2006"), Value: m.String(), URL: statementPath(r, month)}
		l.Rows = append(l.Rows, row{Cells: []cell{name, priceCell(m.Opening, r.Currency), priceCell(m.Closing, r.Currency)}})
	}
	return l, nil
}
