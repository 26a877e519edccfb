package console

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"cadastre/cluster/clusterpb"
	"cadastre/internal/streams"
	"cadastre/query/ledger"
	"cadastre/query/report"
	"cadastre/registry"
	"cadastre/registry/money"
	"cadastre/store"
)

// statementView is the data for account_statement.html. It shows one part of a month's statement,
// with its own opening and closing balance.
type statementView struct {
	Registrar  *registry.Registrar
	Month      monthSums
	Entries    table
	Path, Next string
	// Issuer is nil without billing settings.
	Issuer *registry.BillingSettings
	// Number identifies the statement. It is the same each time that the statement is shown.
	Number string
}

// statementPath returns the path of a month's statement. It ends like 2027-03, or like 2027-03_USD
// for an account in a further currency.
func statementPath(r *registry.Registrar, month report.Month) string {
	return accountPath(r, "statements", strings.TrimSuffix(month.String()+"_"+otherCurrency(r), "_"))
}

// calendar returns the calendar that determines where the months of the books end.
func (req *request) calendar() (calendar registry.Calendar, err error) {
	err = req.view(func(tx *store.ReadTx) error { calendar = tx.Calendar(); return nil })
	return calendar, err
}

func accountStatement(req *request) error {
	text, ending, _ := strings.Cut(req.path("month"), ".")
	text, currency, _ := strings.Cut(text, "_")
	calendar, err := req.calendar()
	if err != nil {
		return err
	}
	month, err := report.ParseMonth(text)
	if err != nil || month > calendar.MonthOf(req.now) || !slices.Contains([]string{"", "csv", "json"}, ending) {
		return notFound("There is no such statement. A month is written as 2027-03")
	}
	r, err := req.pathRegistrar()
	if err == nil {
		r, err = inCurrency(r, currency)
	}
	if err != nil {
		return err
	}
	a, err := req.account(r)
	if err != nil {
		return err
	}
	m := a.Month(month)
	if ending == "csv" {
		return req.sendStatement(r, month)
	}
	if ending == "json" {
		return req.export(&list{Columns: entryColumns(), Each: func(after string, yield func(row) bool) error {
			return req.eachEntryOf(a, &m, after, func(e *report.Entry) bool { return yield(entryRow(timeZone{}, e, false)) })
		}}, ".json")
	}
	page := &statementView{Registrar: r, Month: sumsOfMonth(r, m, calendar.MonthOf(req.now)), Path: statementPath(r, month)}
	page.Number = string(r.ID) + "/" + month.String() + "/" + r.Currency
	err = req.view(func(tx *store.ReadTx) error {
		if settings, found := tx.BillingSettings(0); found {
			page.Issuer = settings
		}
		return nil
	})
	if err := cmp.Or(err, page.readEntries(req, a, r.Currency)); err != nil {
		return err
	}
	subtitle := fmt.Sprintf("From %s to %s. Times are %s.", formatAmount(m.Opening, r.Currency), formatMoney(m.Closing, r.Currency), req.zone.name())
	if page.Issuer != nil && page.Issuer.TimeZone != "" {
		subtitle += " Months end at midnight there."
	}
	if page.Month.IsOpen {
		subtitle += " The month has not ended."
	}
	h := accountHead(r, "Statement for "+month.Begin().Format("January 2006"), subtitle,
		link{Text: "Other months", URL: withQuery(accountPath(r, "statements"), "currency", otherCurrency(r))})
	return req.render("account_statement.html", h, page)
}

func (req *request) eachEntryOf(a *ledger.Account, m *ledger.Month, after string, fn func(*report.Entry) bool) error {
	number, err := numberCursor(after, 0)
	if err != nil {
		return err
	}
	return req.view(func(tx *store.ReadTx) error {
		a.After(tx, max(number, m.After), func(e *report.Entry) bool { return e.Number <= m.Last && fn(e) })
		return nil
	})
}

func (page *statementView) readEntries(req *request, a *ledger.Account, currency string) error {
	balance := func(text string, amount money.Amount) row {
		return row{Class: "sum", Cells: []cell{2: {Text: text}, 6: priceCell(amount, currency), 11: {}}}
	}
	m := &page.Month.Month
	first := "Opening balance"
	if req.value("after") != "" {
		first = "Brought forward"
	}
	rows := []row{balance(first, m.Closing)}
	last := balance("Closing balance", m.Closing)
	err := req.eachEntryOf(a, m, req.value("after"), func(e *report.Entry) bool {
		before := e.Balance.Minus(e.Change)
		switch len(rows) - 1 {
		case 0:
			rows[0] = balance(first, before)
		case statementRows:
			last, page.Next = balance("Carried forward", before), withQuery(page.Path, "after", rows[statementRows].Cursor)
			return false
		}
		rows = append(rows, entryRow(req.zone, e, false))
		return true
	})
	page.Entries = table{Label: "Entries of the month", Columns: entryColumns(), Rows: append(rows, last)}
	return err
}

// sendStatement answers with exactly the same file that the command line writes.
func (req *request) sendStatement(r *registry.Registrar, month report.Month) error {
	in := &report.Request{Kind: report.AccountStatement, Registrar: r.ID, Month: month, Currency: otherCurrency(r)}
	stream, err := req.admin.ReportShow(req.ctx,
		&clusterpb.ReportRequest{Kind: "statement", RegistrarId: string(r.ID), Month: month.String(), Currency: in.Currency})
	if err != nil {
		return err
	}
	out := req.download(in.FileName(), "text/csv; charset=utf-8")
	var unsent error
	err = streams.Each(stream, func(chunk *clusterpb.ReportChunk) bool {
		_, unsent = out.Write(chunk.GetData())
		return unsent == nil
	})
	return cmp.Or(err, unsent)
}
