package console

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"

	"cadastre/cluster/calls"
	"cadastre/fsm/billing"
	"cadastre/fsm/fsmpb"
	"cadastre/query/invoice"
	"cadastre/query/visible"
	"cadastre/registry"
	"cadastre/registry/money"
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
	payers := "The payer and the text are deleted once you decide."
	err := req.readVisible(func(v *visible.View) error {
		if !v.ActsOnCustomers() {
			payers = "The payer and the text need the role support or finance."
		}
		return nil
	})
	return &list{
		Head: head{
			Title: "Bank payments", Subtitle: "What an import cannot book by its reference waits here. " + payers,
			Crumbs: billingCrumbs(), Actions: []link{{Text: "Import a statement", URL: "/billing/import", Main: true}},
		},
		Filters: []field{{Name: "q", Label: "Find"}, {Name: "show", Label: "Show", Kind: fieldSelect, Options: []option{{"", "Waiting"}, {"all", "All"}}}},
		Columns: []column{
			{Name: "number", Label: "Number"}, {Name: "day", Label: "Day"}, {Name: "amount", Label: "Amount", Right: true}, {Name: "currency", Label: "Currency"},
			{Name: "state", Label: "State"}, {Name: "payer", Label: "Payer"},
			{Name: "text", Label: "Text"}, {Name: "reference", Label: "Bank's reference"}, {Label: "To do"},
		},
		Empty: "There is no such payment.", Bulk: req.allowed([]link{{Text: "Assign", URL: "/billing/assign"}, {Text: "Dismiss", URL: "/billing/dismiss"}}),
		Each: func(after string, yield func(row) bool) error {
			filter.After, _ = strconv.ParseUint(after, 10, 63) // the first page has no cursor
			return req.view(func(tx *store.ReadTx) error {
				for p := range req.visibleIn(tx).Payments(filter) {
					if !yield(paymentRow(tx, &p, mayDecide)) {
						break
					}
				}
				return req.ctx.Err()
			})
		},
	}, err
}

func paymentRow(tx *store.ReadTx, p *invoice.BankPayment, mayDecide bool) row {
	key := fmt.Sprint(p.Number)
	r := row{Cursor: key, Cells: []cell{
		{Text: key}, {Text: longDay(p.Day), Value: p.Day, Class: "nw"}, priceCell(p.Value(), p.Currency), {Text: p.Currency},
		{Text: outcomeText(tx, *p, (*invoice.BankPayment).Outcome), Value: upperFirst(p.Outcome())},
		{Text: p.Payer}, {Text: p.Text}, {Text: p.Reference, Class: "m"}, {},
	}}
	if mayDecide {
		r.Cells[len(r.Cells)-1].Links = paymentActions(tx, p)
	}
	if mayDecide && p.State != string(store.BankBooked) {
		r.Key = key
	}
	return r
}

// paymentActions returns what can be done with a payment, the likeliest first.
func paymentActions(tx *store.ReadTx, p *invoice.BankPayment) (links []link) {
	key := fmt.Sprint(p.Number)
	add := func(text, path string, pairs ...string) {
		links = append(links, link{Text: text, URL: withQuery(path, append(pairs, "key", key)...)})
	}
	to := cmp.Or(p.Name, p.Request, onlySuggestion(p))
	switch {
	case p.State == string(store.BankBooked):
	case p.HasWaitingSurplus():
		add("Choose names or credit", "/billing/surplus")
	case len(p.Proposed) > 0 || p.Row != 0:
		add("Divide", "/billing/divide")
	default:
		switch offers := offersOf(tx, registry.DomainName(p.Name)); {
		case len(offers) > 1: // the name does not say which is paid
			for _, offer := range offers {
				add("Assign to "+offer.Reference, "/billing/assign", "request", offer.Reference, "preview", "1")
			}
		case p.Name != "":
			add("Assign to "+displayOrderName(p.Name), "/billing/assign", "request", to, "preview", "1")
		case to != "": // nothing is left to fill in
			add("Assign", "/billing/assign", "request", to, "preview", "1")
		default:
			add("Assign", "/billing/assign", "to", p.Registrar)
		}
		add("Divide", "/billing/divide")
	}
	if p.State == string(store.BankWaiting) && !p.HasWaitingSurplus() {
		add("Dismiss", "/billing/dismiss")
	}
	if p.Row != 0 {
		add("Take back", "/billing/unassign")
	}
	return links
}

// maxOfferLinks is how many payment requests for one name a row offers. The form takes any other.
const maxOfferLinks = 5

// offersOf returns the payment requests that offer a name, unless it is registered.
func offersOf(tx *store.ReadTx, name registry.DomainName) []*registry.PaymentRequest {
	if _, isRegistered := tx.Domain(name); isRegistered || name == "" {
		return nil
	}
	return tx.PaymentRequests(store.RequestsForNew(name), maxOfferLinks)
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

func paymentText(p *invoice.BankPayment) string {
	return fmt.Sprintf("%s, %s %s, %s", p.Day, groupDigits(p.Amount), p.Currency, cmp.Or(p.Payer, p.Reference))
}

func decisionDifference(tx *store.ReadTx, v *visible.View, p *invoice.BankPayment, registrar string) difference {
	d := difference{Subject: paymentText(p), Before: outcomeText(tx, *p, (*invoice.BankPayment).Outcome), After: "Dismissed"}
	payee := sponsorName(tx, registry.RegistrarID(registrar))
	if registrar != "" {
		d.After = "Booked to " + payee
	}
	if part, isLimited := v.ReturnedPart(p.Number, registrar); isLimited && part.IsZero() {
		d.Problem = "The customer has nothing of the payment that this returns: dismiss it"
	} else if isLimited {
		d.After = formatMoney(part, p.Currency) + " booked to " + payee + ", who got no more of the payment. The rest waits"
	}
	return d
}

// bankEffects returns the rows that show an approver what a proposed bank import, waiver or
// decision on a payment does. It returns nil for other commands.
func bankEffects(tx *store.ReadTx, v *visible.View, body any) []difference {
	switch c := body.(type) {
	case *fsmpb.BillingImport:
		if planned, err := invoice.PlanImport(tx, c); err == nil {
			return importDifferences(tx, v, planned)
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
			return []difference{decisionDifference(tx, v, p, c.GetRegistrar())}
		}
	}
	return nil
}

// differsFromField returns the field with which staff confirm that a payment booked by hand is not
// the similar payment from a bank statement.
func differsFromField() field {
	return field{
		Name: "differs-from", Label: "Is not the payment with the number", Kind: fieldNumber, Most: math.MaxInt64,
		Hint: "Leave this empty, unless you are told that a like payment is in the books. If that is another one, enter the number that you are told.",
	}
}

// differsFrom reads the field of differsFromField. It returns the ledger row, and the equivalent
// flags for the command line.
func (req *request) differsFrom() (row uint64, flags []string) {
	return req.number("differs-from"), req.filledFlags("differs-from")
}

func assignPayments(req *request) (*change, error) {
	var choices []option
	h := head{Title: "Assign payments", Subtitle: "A debit or a reversal is taken from the registrar's account.", Crumbs: paymentCrumbs()}
	err := req.view(func(tx *store.ReadTx) error {
		choices = req.sponsorOptions(tx, "Choose")
		if req.isHouseRefused(tx) {
			choices = slices.DeleteFunc(choices, func(o option) bool { return o.Value == string(req.house) })
		}
		number, _ := strconv.ParseUint(req.value("key"), 10, 63) // a parse error gives a number that no payment has
		if p, err := req.visibleIn(tx).Payment(number); err == nil && len(req.values("key")) == 1 {
			h.Title, h.Subtitle = "Assign a payment", strings.TrimSuffix(paymentText(p)+": "+p.Text, ": ")
		} else if count := len(req.values("key")); count > 1 {
			h.Title = "Assign " + counted(count, "payment", "payments")
		}
		return nil
	})
	return &change{
		Head: h, Back: paymentsPath,
		Fields: []field{
			{Name: "key", Kind: fieldHidden}, {Name: "to", Label: "Registrar", Kind: fieldSelect, Options: choices},
			{
				Name: "request", Label: "Or a direct customer", Mono: true,
				Hint: "The reference that they should have quoted, or their domain name. A surname or a customer number lists their requests.",
			},
			{Name: "differs", Label: "Possible duplicates", Kind: fieldTicks, Options: []option{{"yes", "I have checked that they are other payments"}}},
		},
		Plan: func() (*plan, error) {
			switch to, request := req.value("to"), invoice.TypedPayer(req.value("request")); {
			case to == "" && request == "":
				return &plan{Notes: []string{"Choose a registrar, or give a payment request or a domain name."}}, nil
			case to != "" && request != "":
				return nil, invalid("request", "Give either a registrar or a payment request")
			case request != "":
				if p, err := req.offerRequestsOf(request); p != nil || err != nil {
					return p, err
				}
				return req.planDecisions("assign", request)
			default:
				return req.planDecisions("assign", to)
			}
		},
	}, err
}

// isHouseRefused reports whether none of the form's payments can go to the house registrar's own account.
func (req *request) isHouseRefused(tx *store.ReadTx) bool {
	for _, key := range req.values("key") {
		number, _ := strconv.ParseUint(key, 10, 63) // a parse error gives a number that no payment has
		if p, found := tx.BankPayment(number); found && !billing.MayBeFromCustomer(tx, p) {
			return false
		}
	}
	return req.house != "" && req.value("to") != string(req.house)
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
	return p, req.view(func(tx *store.ReadTx) error {
		v := req.visibleIn(tx)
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
			d := decisionDifference(tx, v, payment, registrar)
			switch {
			case d.Problem != "":
			case payment.State == string(store.BankBooked) || (registrar == "" && payment.State == string(store.BankDismissed)):
				d.Problem = "It is already " + payment.Outcome()
			case registrar != "" && len(payment.Proposed) > 0:
				d.Problem = "It quotes several customers: choose Divide in the list"
			case differsFrom != 0 && req.value("differs") == "":
				d.Problem = "It may be booked already, as " + similarText(tx, payment.SimilarRows)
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

// previewImport returns what an import would do, and the rows that show it.
func (req *request) previewImport(c *fsmpb.BillingImport) (planned *invoice.ImportPlan, rows []difference, err error) {
	err = req.view(func(tx *store.ReadTx) (err error) {
		if planned, err = invoice.PlanImport(tx, c); err == nil {
			rows = importDifferences(tx, req.visibleIn(tx), planned)
		}
		return err
	})
	return planned, rows, err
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
