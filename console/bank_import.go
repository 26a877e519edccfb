package console

import (
	"cmp"
	"fmt"
	"strings"
	"unicode/utf8"

	"cadastre/admin/bankfile"
	"cadastre/fsm/billing"
	"cadastre/fsm/fsmpb"
	"cadastre/internal/textfile"
	"cadastre/query/invoice"
	"cadastre/query/visible"
	"cadastre/registry"
	"cadastre/registry/money"
	"cadastre/store"
)

func importStatement(req *request) (*change, error) {
	t, err := req.openBankTable()
	if err != nil {
		return nil, err
	}
	c := &change{
		Head: head{Title: "Import a bank statement", Subtitle: "Nothing is booked twice, also from files that overlap.", Crumbs: paymentCrumbs()},
		Back: paymentsPath,
		Fields: []field{
			{Name: "file", Label: "Statement", Hint: "camt.053 or CSV. For CSV, you then choose its columns and enter its balances.", Kind: fieldFile, Required: true},
		},
		Plan: func() (*plan, error) { return req.planStatement(t) },
	}
	account := field{
		Name: "account", Label: "Bank account", Hint: "That of a CSV file, if its balances do not tell, or one in a camt.053 file that the billing settings lack.",
	}
	if t != nil {
		c.Head.Subtitle = t.advice()
		c.Fields = append(c.Fields, t.fields()...)
	} else if !utf8.Valid(req.file("file")) {
		c.Fields = append(c.Fields, encodingField())
	}
	c.Fields = append(c.Fields, account)
	return c, nil
}

// planStatement previews the import of the uploaded file. t is nil unless that may be a table.
func (req *request) planStatement(t *bankTable) (*plan, error) {
	o := bankfile.Options{Encoding: req.value("encoding"), Decode: textfile.ChosenReader, Account: req.value("account")}
	line := append([]string{"billing", "import", "FILE"}, req.filledFlags("account", "encoding")...)
	if t != nil {
		if t.awaitsEntries() {
			return &plan{Notes: []string{"Nothing yet: fill in the entries above."}}, nil
		}
		flags, err := t.complete(&o)
		if err != nil {
			return nil, err
		}
		line = append(line, flags...)
	}
	file, err := bankfile.Read(req.file("file"), o)
	if err != nil {
		return nil, err
	}
	p := &plan{Lines: []string{req.reasoned(line...)}, Reason: "Bank statement", Dangerous: true}
	var planned *invoice.ImportPlan
	err = req.view(func(tx *store.ReadTx) (err error) {
		if planned, err = invoice.PlanImport(tx, file.Import); err == nil {
			p.Rows = importDifferences(tx, req.visibleIn(tx), planned)
		}
		return err
	})
	if err != nil {
		return nil, err
	}
	p.Notes, p.Warnings = append(file.Notes, planned.Summary()), planned.Warnings()
	if planned.Booked+planned.Waiting > 0 {
		p.Button = "Import " + counted(planned.Booked+planned.Waiting, "payment", "payments")
	} else if planned.HasNews() {
		p.Button = "Record the balances"
	}
	p.Commands = []*fsmpb.Command{planned.Command(file.Import)}
	p.Do = func() (*outcome, error) {
		result, err := req.execute(p.Commands[0])
		return &outcome{Message: invoice.CountsOf(result).Summary()}, err
	}
	return p, nil
}

// importDifferences has a row for each payment. It says whether a customer pays what is due.
func importDifferences(tx *store.ReadTx, v *visible.View, planned *invoice.ImportPlan) (rows []difference) {
	paid := map[string]money.Amount{} // by earlier rows
	for _, p := range planned.Payments {
		d := difference{Subject: paymentText(&p), After: outcomeText(tx, p, (*invoice.BankPayment).Planned)}
		isBooked := p.Number == 0 && p.State == string(store.BankBooked) && p.Rest == ""
		if b, found := v.Bill(p.Request); found && isBooked {
			d.After += ": " + coverText(p.Value(), b.Due.Minus(paid[p.Request]).AtLeastZero(), p.Currency)
			paid[p.Request] = paid[p.Request].Plus(p.Value())
		}
		rows = append(rows, d)
	}
	return rows
}

func coverText(paid, due money.Amount, currency string) string {
	switch {
	case paid.Less(due):
		return formatMoney(due.Minus(paid), currency) + " too little"
	case paid.Greater(due):
		return formatMoney(paid.Minus(due), currency) + " more than is due"
	default:
		return "paid in full"
	}
}

// outcomeText says what becomes of a payment. Unlike the command line, it names the registrar, and
// describes the entries of which the payment may be a duplicate.
func outcomeText(tx *store.ReadTx, p invoice.BankPayment, say func(*invoice.BankPayment) string) string {
	p.Registrar = sponsorName(tx, registry.RegistrarID(p.Registrar))
	return upperFirst(strings.Replace(say(&p), billing.LedgerRowsText(p.SimilarRows), similarText(tx, p.SimilarRows), 1))
}

// similarText returns "the 24.20 EUR booked on 5 Jan 2027 (entry 12)" for rows of the ledger.
func similarText(tx *store.ReadTx, numbers []uint64) string {
	var parts []string
	for _, number := range numbers {
		if row, found := tx.LedgerRow(number); found {
			day := cmp.Or(row.BookedOn, tx.Calendar().Day(row.At)).Format(dayLayout)
			parts = append(parts, fmt.Sprintf("the %s booked on %s (entry %d)", formatMoney(row.Amount, row.Currency), day, number))
		}
	}
	return strings.Join(parts, " or ")
}
