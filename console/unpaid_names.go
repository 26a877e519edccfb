package console

import (
	"strings"

	"cadastre/fsm/fsmpb"
	"cadastre/fsm/house"
	"cadastre/query/invoice"
	"cadastre/query/visible"
	"cadastre/registry/money"
)

func waiveShortfall(req *request) (*change, error) {
	return &change{
		Head: head{
			Title: "Waive a shortfall", Crumbs: requestCrumbs(),
			Subtitle: "The customer gets the names for what they have paid, or without the restore fee. The invoice has that price.",
		},
		Back: paymentRequestsPath,
		Fields: []field{
			{Name: "request", Label: "Payment request", Mono: true, Required: true},
			{Name: "what", Label: "Waive", Kind: fieldSelect, Options: []option{{"", "All that is missing"}, {"fee", "Only the restore fee"}}},
		},
		Plan: req.planWaiver,
	}, nil
}

func (req *request) planWaiver() (*plan, error) {
	p := &plan{Done: "Waived. The request is now paid.", Dangerous: true}
	return p, req.readVisible(func(v *visible.View) error {
		r, err := v.PaymentRequest(req.value("request"))
		if err != nil {
			return err
		}
		amount := r.Due
		switch isFee := req.value("what") == "fee"; {
		case isFee && r.RestoreFee() == "":
			return invalid("what", "This request has no restore fee")
		case isFee:
			amount = r.RestoreFee()
			p.Done = "The fee is waived. The name returns once a payment or any credit covers its year."
		case !r.IsPartlyPaid():
			return invalid("request", "Only a request that is paid in part has a shortfall")
		}
		command, err := r.Waiver(amount)
		if err != nil {
			return err
		}
		p.Button = "Waive " + amount + " " + r.Currency
		p.Rows = waiverDifferences(r, command.GetBillingWaive())
		p.Commands = []*fsmpb.Command{command}
		p.Lines = []string{req.reasoned("billing", "waive", r.Reference, "--amount="+amount)}
		return nil
	})
}

func waiverDifferences(r *invoice.PaymentRequest, c *fsmpb.BillingWaive) []difference {
	return []difference{{
		Subject: r.Reference + " for " + strings.Join(r.Names(), ", "),
		Before:  r.Due + " " + r.Currency + " due",
		After:   formatMoney(money.Of(c.GetAmountMinor()), r.Currency) + " waived",
	}}
}

func releaseUnpaidNames(req *request) (*change, error) {
	return &change{
		Head: head{
			Title: "Release names", Crumbs: requestCrumbs(),
			Subtitle: "A released name no longer waits for the books, or for its holder's choice.",
		},
		Back:   paymentRequestsPath + "?show=held",
		Fields: []field{{Name: "request", Kind: fieldHidden}},
		Plan:   req.planUnpaidRelease,
	}, nil
}

// planUnpaidRelease offers the names of the request that the form names. Without one, it offers all names that wait for
// the books in redemption. Names that their holders' money covers are thus released only one customer at a time.
func (req *request) planUnpaidRelease() (*plan, error) {
	p := &plan{Done: "The names no longer wait.", Dangerous: true}
	reference := invoice.TypedPayer(req.value("request"))
	isOffered := func(h invoice.UnpaidName) bool {
		return h.Request == reference || (reference == "" && h.InRedemption && !h.IsPaid && !h.AwaitsChoice)
	}
	var names []string
	err := req.readVisible(func(v *visible.View) error {
		requests, err := v.PaymentRequests(visible.RequestFilter{Show: visible.RequestsHeld})
		if err != nil {
			return err
		}
		for _, request := range requests {
			for _, h := range v.DescribeRequest(request).Held {
				if !isOffered(h) {
					continue
				}
				if len(p.Rows) == house.MaxReleased {
					p.Notes = []string{"More names wait. Come back for them afterwards."}
					return nil
				}
				row := difference{Key: h.Name, Subject: displayOrderName(h.Name), Before: h.ToDo, After: "Is deleted at its deadline"}
				if h.InRedemption {
					row.After = "Leaves redemption at its deadline"
				}
				p.Rows = append(p.Rows, row)
				if !req.isConfirmed() || req.isTicked(h.Name) {
					names = append(names, h.Name)
				}
			}
		}
		return req.ctx.Err()
	})
	if len(p.Rows) == 0 {
		p.Notes = []string{"No such name waits. To release a name that waits for its holder's choice, choose Release beside its request."}
	}
	if err != nil || len(p.Rows) == 0 {
		return p, err
	}
	if len(names) == 0 {
		return nil, invalid("", "No name is ticked")
	}
	command, err := invoice.Release(names)
	p.Button = "Release " + counted(len(names), "name", "names")
	p.Warnings = []string{"Once a name has left redemption, its holder has lost it for good, whatever they have paid."}
	p.Commands = []*fsmpb.Command{command}
	p.Try = func() error {
		singly := map[string]*fsmpb.Command{}
		for _, name := range names {
			singly[name] = &fsmpb.Command{Body: &fsmpb.Command_BillingRelease{BillingRelease: &fsmpb.BillingRelease{Names: []string{name}}}}
		}
		return req.tryRows(p, singly, func(count int) { p.Button = "Release " + counted(count, "name", "names") })
	}
	p.Lines = []string{req.reasoned(append([]string{"billing", "release"}, names...)...)}
	return p, err
}
