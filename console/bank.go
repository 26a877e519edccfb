package console

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"cadastre/admin/bankfile"
	"cadastre/cluster/calls"
	"cadastre/fsm/billing"
	"cadastre/fsm/fsmpb"
	"cadastre/internal/textfile"
	"cadastre/query/invoice"
	"cadastre/query/visible"
	"cadastre/registry"
	"cadastre/store"
)

const paymentsPath = "/billing/payments"

func bankRoutes() []route {
	staff := access{Staff: registry.ViewerRole}
	return []route{
		{Path: paymentsPath, Access: staff, List: listBankPayments},
		{Path: "/billing/import", Access: calls.AccessToSend(&fsmpb.BillingImport{}), Change: importStatement},
		{Path: "/billing/assign", Access: calls.AccessToSend(&fsmpb.BillingDecide{}), Change: assignPayments},
		{Path: "/billing/dismiss", Access: calls.AccessToSend(&fsmpb.BillingDecide{}), Change: dismissPayments},
		{Path: "/billing/divide", Access: calls.AccessToSend(&fsmpb.BillingDecide{}), Change: dividePayment},
		{Path: "/billing/surplus", Access: calls.AccessToSend(&fsmpb.BillingDecide{}), Change: placeSurplus},
		{Path: "/billing/unassign", Access: calls.AccessToSend(&fsmpb.BillingDecide{}), Change: unassignPayment},
		{Path: revenuePath, Access: staff, Page: showRevenue},
	}
}

func paymentCrumbs() []link {
	return append(billingCrumbs(), link{Text: "Bank payments", URL: paymentsPath})
}

func listBankPayments(req *request) (*list, error) {
	filter := visible.PaymentFilter{OnlyWaiting: req.value("show") != "all", Search: req.value("q")}
	mayDecide := req.may("/billing/assign")
	return &list{
		Head: head{
			Title: "Bank payments", Subtitle: "What an import cannot book by its reference waits here. The payer and the text are deleted once you decide.",
			Crumbs: billingCrumbs(), Actions: []link{{Text: "Import a statement", URL: "/billing/import", Main: true}},
		},
		Filters: []field{{Name: "q", Label: "Find"}, {Name: "show", Label: "Show", Kind: fieldSelect, Options: []option{{"", "Waiting"}, {"all", "All"}}}},
		Columns: []column{
			{Name: "number", Label: "Number"}, {Name: "day", Label: "Day"}, {Name: "amount", Label: "Amount", Right: true}, {Name: "currency", Label: "Currency"},
			{Name: "state", Label: "State"}, {Name: "payer", Label: "Payer"},
			{Name: "text", Label: "Text"}, {Name: "reference", Label: "Bank's reference"}, {Label: "To do"},
			{Label: "Or"},
		},
		Empty: "There is no such payment.", Bulk: req.allowed([]link{{Text: "Assign", URL: "/billing/assign"}, {Text: "Dismiss", URL: "/billing/dismiss"}}),
		Each: func(after string, yield func(row) bool) error {
			filter.After, _ = strconv.ParseUint(after, 10, 63) // the first page has no cursor
			return req.readVisible(func(v *visible.View) error {
				for p := range v.Payments(filter) {
					if !yield(paymentRow(&p, mayDecide)) {
						break
					}
				}
				return req.ctx.Err()
			})
		},
	}, nil
}

func paymentRow(p *invoice.BankPayment, mayDecide bool) row {
	key := fmt.Sprint(p.Number)
	r := row{Cursor: key, Cells: []cell{
		{Text: key}, {Text: p.Day, Class: "nw"}, priceCell(p.Value(), p.Currency), {Text: p.Currency},
		{Text: upperFirst(p.Outcome())}, {Text: p.Payer}, {Text: p.Text}, {Text: p.Reference, Class: "m"}, {},
	}}
	if mayDecide && p.State != string(store.BankBooked) {
		r.Key, r.Cells[len(r.Cells)-1] = key, cell{Text: "Assign", URL: withQuery("/billing/assign", "key", key, "to", p.Registrar)}
		if to := cmp.Or(p.Name, p.Request, onlySuggestion(p)); to != "" { // nothing is left to fill in
			r.Cells[len(r.Cells)-1].URL = withQuery("/billing/assign", "key", key, "request", to, "preview", "1")
		}
		if p.Name != "" {
			r.Cells[len(r.Cells)-1].Text = "Assign to " + displayOrderName(p.Name)
		}
	}
	var other cell
	divide := cell{Text: "Divide", URL: withQuery("/billing/divide", "key", key)}
	switch {
	case !mayDecide:
	case p.Row != 0:
		other = cell{Text: "Take back", URL: withQuery("/billing/unassign", "key", key)}
	case len(p.Proposed) == 0:
		other = divide
	}
	if r.Key != "" && (len(p.Proposed) > 0 || p.Row != 0) {
		r.Cells[len(r.Cells)-1] = divide
	}
	if r.Key != "" && p.HasWaitingSurplus() {
		r.Cells[len(r.Cells)-1] = cell{Text: "Choose names or credit", URL: withQuery("/billing/surplus", "key", key)}
	}
	r.Cells = append(r.Cells, other)
	return r
}

// onlySuggestion returns the payment request that a mistyped reference is close to, or "" unless
// there is exactly one.
func onlySuggestion(p *invoice.BankPayment) string {
	if len(p.Suggested) != 1 || p.Registrar != "" {
		return ""
	}
	return p.Suggested[0].To
}

// notePayee adds a note that says whom a reference or a name belongs to, and what they were asked
// to pay.
func (p *plan) notePayee(v *visible.View, payee string) error {
	sentence, err := v.Payee(payee)
	if sentence != "" {
		p.Notes = append(p.Notes, sentence)
	}
	return err
}

func importStatement(req *request) (*change, error) {
	return &change{
		Head: head{
			Title:    "Import a bank statement",
			Subtitle: "Nothing is booked twice, also from files that overlap. A camt.053 file needs none of the other entries.", Crumbs: paymentCrumbs(),
		},
		Back: paymentsPath,
		Fields: []field{
			{Name: "file", Label: "Statement", Hint: "camt.053 or CSV.", Kind: fieldFile, Required: true},
			{Name: "columns", Label: "Columns of a CSV file", Hint: "A line FIELD=HEADING for each, FIELD=NUMBER if the file has no headings, or nothing for those of the last import. The fields are " + strings.Join(bankfile.Fields(), ", ") + ".", Kind: fieldLines, Mono: true},
			{Name: "currency", Label: "Currency", Hint: "If no column has it."},
			{Name: "date-order", Label: "Order of dates", Kind: fieldSelect, Options: []option{{"", "2027-03-31 or 31.03.2027"}, {"dmy", "Day first: 31/03/2027"}, {"mdy", "Month first: 03/31/2027"}}},
			{Name: "decimal-mark", Label: "Decimal mark", Kind: fieldSelect, Options: []option{
				{"", "As the amounts show"}, {"point", "Point: 1,000.50"}, {"comma", "Comma: 1.000,50"},
			}},
			{Name: "account", Label: "Bank account", Hint: "That of a CSV file, if its balances do not tell, or one in a camt.053 file that the billing settings lack."},
			{Name: "opening", Label: "Opening balance", Hint: "For CSV, from the bank's statement. The two balances show that no row is missing."},
			{Name: "closing", Label: "Closing balance"},
			{Name: "closing-day", Label: "Day of the closing balance", Hint: "Such as 2027-03-31. Empty means the day of the last row."},
			{Name: "unchecked", Label: "Without balances", Kind: fieldTicks, Options: []option{{"yes", "Accept the file unchecked"}}},
			encodingField(),
		},
		Plan: req.planStatement,
	}, nil
}

func (req *request) planStatement() (*plan, error) {
	o := bankfile.Options{
		Encoding: req.value("encoding"), Decode: textfile.ChosenReader, Currency: req.value("currency"), DateOrder: req.value("date-order"),
		Opening: req.value("opening"), Closing: req.value("closing"), Unchecked: req.value("unchecked") != "",
		DecimalMark: req.value("decimal-mark"), Account: req.value("account"), ClosingDay: req.value("closing-day"),
	}
	line := []string{"billing", "import", "FILE"}
	for column := range strings.Lines(req.value("columns")) {
		if column = strings.TrimSpace(column); column != "" {
			o.Columns = append(o.Columns, column)
			line = append(line, "--column", column)
		}
	}
	for _, name := range []string{"currency", "date-order", "decimal-mark", "account", "opening", "closing", "closing-day", "encoding"} {
		if req.value(name) != "" {
			line = append(line, "--"+name+"="+req.value(name))
		}
	}
	if o.Unchecked {
		line = append(line, "--unchecked")
	}
	var last store.BankLayout
	if err := req.view(func(tx *store.ReadTx) error { last = tx.BankLayout(); return nil }); err != nil {
		return nil, err
	}
	o.Last = func() store.BankLayout { return last }
	file, err := bankfile.Read(req.file("file"), o)
	if err != nil {
		return nil, err
	}
	var planned *invoice.ImportPlan
	if err := req.view(func(tx *store.ReadTx) (err error) { planned, err = invoice.PlanImport(tx, file.Import); return err }); err != nil {
		return nil, err
	}
	p := &plan{
		Rows: importDifferences(planned), Notes: append(file.Notes, planned.Summary()),
		Lines: []string{req.reasoned(line...)}, Reason: "Bank statement", Dangerous: true,
	}
	p.Warnings = planned.Warnings()
	if planned.Booked+planned.Waiting > 0 {
		p.Button = "Import " + counted(planned.Booked+planned.Waiting, "payment", "payments")
	} else if planned.HasNews() {
		p.Button = "Record the balances"
	}
	p.Do = func() (*outcome, error) {
		result, err := req.execute(planned.Command(file.Import))
		return &outcome{Message: invoice.CountsOf(result).Summary()}, err
	}
	return p, nil
}

func importDifferences(planned *invoice.ImportPlan) (rows []difference) {
	for _, p := range planned.Payments {
		rows = append(rows, difference{Subject: paymentText(&p), After: upperFirst(p.Planned())})
	}
	return rows
}

func paymentText(p *invoice.BankPayment) string {
	return fmt.Sprintf("%s, %s %s, %s", p.Day, groupDigits(p.Amount), p.Currency, cmp.Or(p.Payer, p.Reference))
}

func decisionDifference(v *visible.View, p *invoice.BankPayment, registrar string) difference {
	d := difference{Subject: paymentText(p), Before: upperFirst(p.Outcome()), After: "Dismissed"}
	if registrar != "" {
		d.After = "Booked to " + registrar
	}
	if part, isLimited := v.ReturnedPart(p.Number, registrar); isLimited && part.IsZero() {
		d.Problem = "The customer has nothing of the payment that this returns: dismiss it"
	} else if isLimited {
		d.After = formatMoney(part, p.Currency) + " booked to " + registrar + ", who got no more of the payment. The rest waits"
	}
	return d
}

// bankEffects returns the rows that show an approver what a proposed bank import, waiver or
// decision on a payment does. It returns nil for other commands.
func bankEffects(tx *store.ReadTx, v *visible.View, body any) []difference {
	switch c := body.(type) {
	case *fsmpb.BillingImport:
		if planned, err := invoice.PlanImport(tx, c); err == nil {
			return importDifferences(planned)
		}
	case *fsmpb.BillingWaive:
		if r, err := v.PaymentRequest(c.GetPaymentRequest()); err == nil {
			return waiverDifferences(r, c)
		}
	case *fsmpb.BillingDecide:
		switch p, err := v.Payment(c.GetNumber()); {
		case err != nil:
		case c.GetTakeBack():
			return takingBackDifferences(p, c.GetRegistrar())
		case len(c.GetShares()) > 0:
			return divisionDifferences(v, p, c.GetShares())
		default:
			p.SimilarRows = v.SimilarRows(p.Number, registry.RegistrarID(c.GetRegistrar()))
			return []difference{decisionDifference(v, p, c.GetRegistrar())}
		}
	}
	return nil
}

// differsFromField returns the field with which staff confirm that a payment booked by hand is not
// the similar payment from a bank statement.
func differsFromField() field {
	return field{Name: "differs-from", Label: "Differs from entry", Hint: "Only after a refusal: the number that it names, if that entry is another payment."}
}

// differsFrom reads the field of differsFromField. It returns the ledger row, and the equivalent
// flags for the command line.
func (req *request) differsFrom() (row uint64, flags []string, err error) {
	text := req.value("differs-from")
	if text == "" {
		return 0, nil, nil
	}
	if row, err = strconv.ParseUint(text, 10, 63); err != nil {
		return 0, nil, invalid("differs-from", "Give the number of an entry in the ledger")
	}
	return row, []string{"--differs-from", text}, nil
}

func assignPayments(req *request) (*change, error) {
	choices := []option{{"", "Choose"}}
	err := req.view(func(tx *store.ReadTx) error {
		for _, r := range tx.Registrars() {
			choices = append(choices, option{string(r.ID), string(r.ID) + " " + r.Name})
		}
		return nil
	})
	return &change{
		Head: head{Title: "Assign payments", Subtitle: "A debit or a reversal is taken from the registrar's account.", Crumbs: paymentCrumbs()}, Back: paymentsPath,
		Fields: []field{
			{Name: "key", Kind: fieldHidden}, {Name: "to", Label: "Registrar", Kind: fieldSelect, Options: choices},
			{Name: "request", Label: "Or a direct customer", Hint: "The reference that they should have quoted, or their domain name.", Mono: true},
			{Name: "differs", Label: "Possible duplicates", Kind: fieldTicks, Options: []option{{"yes", "I have checked that they are other payments"}}},
		},
		Plan: func() (*plan, error) {
			switch to, request := req.value("to"), invoice.TypedPayer(req.value("request")); {
			case to == "" && request == "":
				return &plan{Notes: []string{"Choose a registrar, or give a payment request or a domain name."}}, nil
			case to != "" && request != "":
				return nil, invalid("request", "Give either a registrar or a payment request")
			default:
				return req.planDecisions("assign", to+request)
			}
		},
	}, err
}

func dismissPayments(req *request) (*change, error) {
	return &change{
		Head: head{
			Title: "Dismiss payments", Subtitle: "Nothing is booked, and no later import brings them back. They can still be assigned.", Crumbs: paymentCrumbs(),
		},
		Back:   paymentsPath,
		Fields: []field{{Name: "key", Kind: fieldHidden}},
		Plan:   func() (*plan, error) { return req.planDecisions("dismiss", "") },
	}, nil
}

func (req *request) planDecisions(verb, registrar string) (*plan, error) {
	p := &plan{Dangerous: true, Done: upperFirst(verb) + "ed."}
	keys := slices.Compact(req.values("key"))
	if len(keys) == 0 {
		return &plan{Notes: []string{"Tick payments in the list first."}}, nil
	}
	return p, req.readVisible(func(v *visible.View) error {
		for _, key := range keys {
			number, _ := strconv.ParseUint(key, 10, 63) // a parse error gives a number that no payment has
			payment, err := v.Payment(number)
			if err != nil {
				return err
			}
			line := append([]string{"billing", verb, key}, strings.Fields(registrar)...)
			differsFrom := uint64(0)
			if rows := v.SimilarRows(number, registry.RegistrarID(registrar)); registrar != "" && len(rows) > 0 {
				payment.SimilarRows, differsFrom = rows, slices.Max(rows)
				line = append(line, fmt.Sprint("--differs-from=", differsFrom))
			}
			d := decisionDifference(v, payment, registrar)
			switch {
			case d.Problem != "":
			case payment.State == string(store.BankBooked) || (registrar == "" && payment.State == string(store.BankDismissed)):
				d.Problem = "It is already " + payment.Outcome()
			case registrar != "" && len(payment.Proposed) > 0:
				d.Problem = "It quotes several customers: choose Divide in the list"
			case differsFrom != 0 && req.value("differs") == "":
				d.Problem = "It may be booked already, as " + billing.LedgerRowsText(payment.SimilarRows)
			default:
				p.Commands = append(p.Commands, payment.Decision(registrar, differsFrom))
				p.Lines = append(p.Lines, req.reasoned(line...))
				p.Button = upperFirst(verb) + " " + counted(len(p.Commands), "payment", "payments")
				if payment.Name != "" && payment.Name == registrar {
					p.Reason = "The payment quotes the domain name"
				}
			}
			p.Rows = append(p.Rows, d)
		}
		return p.notePayee(v, registrar)
	})
}
