package console

import (
	"fmt"
	"strconv"
	"strings"

	"cadastre/fsm/fsmpb"
	"cadastre/query/invoice"
	"cadastre/query/typed"
	"cadastre/query/visible"
	"cadastre/registry/money"
)

// changeOfPayment returns a form about the payment that the URL's "key" names. complete adds the
// parts of the form that depend on the payment.
func (req *request) changeOfPayment(title string, complete func(*change, *invoice.BankPayment)) (*change, error) {
	c := &change{
		Head: head{Title: title, Crumbs: paymentCrumbs()}, Back: paymentsPath,
		Fields: []field{{Name: "key", Kind: fieldHidden}},
		Plan:   func() (*plan, error) { return &plan{Notes: []string{"Choose a payment in the list first."}}, nil },
	}
	if req.value("key") == "" {
		return c, nil
	}
	number, _ := strconv.ParseUint(req.value("key"), 10, 63) // a parse error gives a number that no payment has
	return c, req.readVisible(func(v *visible.View) error {
		p, err := v.Payment(number)
		if err != nil {
			return err
		}
		c.Head.Subtitle = strings.TrimSuffix(paymentText(p)+": "+p.Text, ": ")
		complete(c, p)
		return nil
	})
}

func dividePayment(req *request) (*change, error) {
	return req.changeOfPayment("Divide a payment", func(c *change, p *invoice.BankPayment) {
		var proposed []string
		for _, share := range p.Proposed {
			proposed = append(proposed, share.To+" = "+share.Amount)
		}
		shares := field{
			Name: "shares", Label: "Shares", Kind: fieldLines, Mono: true, Required: true, Value: strings.Join(proposed, "\n"),
			ReadLine: func(line string) (string, error) { return typed.Share(line, p.Currency) },
			Hint:     "On each line a reference, domain name or registrar, and its amount: bakery.example = 24.20. The rest waits.",
		}
		c.Fields = append(c.Fields, shares, differsFromField())
		c.Plan = func() (*plan, error) { return req.planDivision(p, req.linesOf("shares")) }
	})
}

// placeSurplus is the form in which staff tick the requests that the surplus of a payment is for.
func placeSurplus(req *request) (*change, error) {
	return req.changeOfPayment("Choose names or credit", func(c *change, p *invoice.BankPayment) {
		if !p.HasWaitingSurplus() {
			c.Plan = func() (*plan, error) { return &plan{Notes: []string{"This payment has no surplus that waits."}}, nil }
			return
		}
		requests := field{
			Name: "requests", Label: "The surplus of " + formatMoney(p.Unbooked(), p.Currency) + " pays", Kind: fieldTicks,
			Hint: "Ask the customer if you are unsure. What you leave becomes credit, which goes to their oldest request.",
		}
		for _, share := range p.Choices {
			if p.Covers(&share) {
				requests.Options = append(requests.Options, option{share.To, share.ChoiceText()})
			} else {
				requests.Hint += " It is too little for " + share.ChoiceText() + "."
			}
		}
		c.Fields = append(c.Fields, requests, differsFromField())
		c.Plan = func() (*plan, error) {
			shares, err := p.SurplusShares(req.values("requests"))
			if err != nil {
				return nil, err
			}
			return req.planDivision(p, shares)
		}
	})
}

func (req *request) planDivision(payment *invoice.BankPayment, typed []string) (*plan, error) {
	differsFrom, flags := req.differsFrom()
	command, err := payment.Division(typed, differsFrom)
	if err != nil {
		return nil, err
	}
	shares := command.GetBillingDecide().GetShares()
	if rest := restAfter(payment, shares); rest.IsNegative() {
		return nil, invalid("shares", "The shares are "+formatMoney(rest.Neg(), payment.Currency)+
			" more than is left of the payment. Lower one of them, and waive its shortfall afterwards if you wish")
	}
	line := []string{"billing", "divide", fmt.Sprint(payment.Number)}
	for _, share := range shares {
		line = append(line, share.GetPayer()+"="+money.Of(share.GetAmountMinor()).Format(payment.Currency))
	}
	p := &plan{
		Button: "Book " + counted(len(shares), "share", "shares"), Done: "Divided.", Dangerous: true,
		Commands: []*fsmpb.Command{command}, Lines: []string{req.reasoned(append(line, flags...)...)},
	}
	return p, req.readVisible(func(v *visible.View) error {
		p.Rows = divisionDifferences(v, payment, shares)
		for _, share := range shares {
			if err := p.notePayee(v, share.GetPayer()); err != nil {
				return err
			}
		}
		return nil
	})
}

func restAfter(p *invoice.BankPayment, shares []*fsmpb.PaymentShare) money.Amount {
	rest := p.Unbooked().Abs()
	for _, share := range shares {
		rest = rest.Minus(money.Of(share.GetAmountMinor()))
	}
	return rest
}

func divisionDifferences(v *visible.View, p *invoice.BankPayment, shares []*fsmpb.PaymentShare) (rows []difference) {
	verb := "Gets "
	if p.Value().IsNegative() {
		verb = "Loses "
	}
	for _, share := range shares {
		d := difference{Subject: share.GetPayer(), After: verb + formatMoney(money.Of(share.GetAmountMinor()), p.Currency)}
		if r, err := v.PaymentRequest(share.GetPayer()); err == nil {
			d.Subject += " for " + strings.Join(r.Names(), ", ")
			d.Before = r.Due + " " + r.Currency + " due"
		}
		if p.HasWaitingSurplus() && share.GetPayer() == p.Request {
			d = difference{Subject: "The customer's credit", After: d.After}
		}
		rows = append(rows, d)
	}
	whole := difference{Subject: paymentText(p), Before: upperFirst(p.Outcome()), After: "Booked in full"}
	if rest := restAfter(p, shares); !rest.IsZero() {
		whole.After = "The rest of " + formatMoney(rest, p.Currency) + " waits"
	}
	return append(rows, whole)
}

func unassignPayment(req *request) (*change, error) {
	return req.changeOfPayment("Take back a payment", func(c *change, p *invoice.BankPayment) {
		if len(p.Shares) > 1 {
			from := field{Name: "from", Label: "From", Kind: fieldSelect, Options: []option{{"", "All payers"}}}
			for _, share := range p.Shares {
				from.Options = append(from.Options, option{share.To, share.Label()})
			}
			c.Fields = append(c.Fields, from)
		}
		c.Plan = func() (*plan, error) {
			from := req.value("from")
			rows := takingBackDifferences(p, from)
			if len(rows) == 0 {
				return &plan{Notes: []string{"Nothing is booked that could be taken back."}}, nil
			}
			line := append([]string{"billing", "unassign", fmt.Sprint(p.Number)}, strings.Fields(from)...)
			debts, remedies := p.DebtsAndRemedies(from)
			planned := &plan{
				Button: "Take it back", Done: strings.Join(append([]string{"The payment waits again."}, debts...), " "), Dangerous: true, Rows: rows,
				Commands: []*fsmpb.Command{p.TakingBack(from)}, Lines: []string{req.reasoned(line...)},
			}
			if len(remedies) > 0 {
				planned.Notes = []string{"The next page leads to the credit note."}
				planned.Do = func() (*outcome, error) {
					_, err := req.execute(planned.Commands[0])
					return &outcome{Message: "The payment waits again", Results: req.remedyTable(debts, remedies)}, err
				}
			}
			return planned, nil
		}
	})
}

// remedyTable lists the debts that taking a payment back has left, with links to their credit notes.
func (req *request) remedyTable(debts []string, remedies []invoice.Remedy) *table {
	t := &table{Label: "To do", Columns: []column{{Label: "What"}, {Label: "Next step"}}}
	for _, sentence := range debts {
		t.Rows = append(t.Rows, row{Cells: []cell{{Text: sentence}, {}}})
	}
	for _, r := range remedies {
		form := withQuery(pathTo("registrars", string(req.house), "book"),
			"kind", "credit", "invoice", r.Invoice, "amount", r.Net, "text", invoice.MistakeReason, "preview", "1")
		t.Rows = append(t.Rows, row{Cells: []cell{{Text: r.Sentence + "."}, linkCell(req.allowedLink("Credit note for "+r.Invoice, form))}})
	}
	return t
}

func takingBackDifferences(p *invoice.BankPayment, from string) (rows []difference) {
	for _, share := range p.Shares {
		if from == "" || from == share.To {
			before := "Has " + share.Amount + " " + p.Currency + " of payment " + fmt.Sprint(p.Number)
			rows = append(rows, difference{Subject: share.Label(), Before: before, After: "The money waits again"})
		}
	}
	debts, remedies := p.DebtsAndRemedies(from)
	for _, sentence := range debts {
		rows = append(rows, difference{Subject: "Debt", After: sentence})
	}
	for _, r := range remedies {
		rows = append(rows, difference{Subject: r.Invoice, After: r.Sentence + "."})
	}
	return rows
}
