package console

import (
	"cmp"
	"strings"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/registry/policy/document"
	"cadastre/store"
)

func (req *request) parseAmount() (int64, error) {
	minor, err := document.ParseAmount(strings.Replace(req.value("amount"), "−", "-", 1))
	if err != nil {
		return 0, invalid("amount", "An amount is written as 1500.00, without commas")
	}
	return minor, nil
}

func accountDeposit(req *request, r *registry.Registrar) (*change, error) {
	return &change{
		Head:   accountHead(r, "Pay in", "Book a payment that has arrived. Entries are never changed: correct one with a negative amount."),
		Fields: []field{{Name: "amount", Label: "Amount in " + r.Currency, Required: true}}, Back: accountPath(r), Subject: r.ROID,
		Plan: func() (*plan, error) {
			minor, err := req.parseAmount()
			if err != nil || minor == 0 {
				return nil, cmp.Or(err, invalid("amount", "There is nothing to book"))
			}
			amount := signedAmount(minor) + " " + r.Currency
			p := registrarPlan(r, &fsmpb.RegistrarUpdate{DepositMinor: &minor}, "Book "+amount, "Booked "+amount+".",
				[]difference{{Subject: "Payment", After: amount}}, "--deposit="+registry.FormatMinorUnits(minor))
			p.Dangerous = true
			return p, req.view(func(tx *store.ReadTx) error { // not a row, or every registration meanwhile would be a conflict
				p.Notes = []string{"The balance goes from " + formatAmount(tx.Balance(r.ID)) + " to " + formatAmount(tx.Balance(r.ID)+minor) + "."}
				return nil
			})
		},
	}, nil
}

func accountCredit(req *request, r *registry.Registrar) (*change, error) {
	update := &fsmpb.RegistrarUpdate{CreditLimitMinor: new(r.CreditLimit)}
	return req.accountLimit(r, "credit limit", "How far the balance may go below zero.", "--credit-limit", update, update.CreditLimitMinor), nil
}

func accountWarning(req *request, r *registry.Registrar) (*change, error) {
	update := &fsmpb.RegistrarUpdate{LowBalanceMinor: new(r.LowBalanceMinor)}
	return req.accountLimit(r, "warning", "A message is queued when the balance falls below this amount; with 0, never.", "--low-balance", update, update.LowBalanceMinor), nil
}

// accountLimit changes the one amount that the update has.
func (req *request) accountLimit(r *registry.Registrar, what, subtitle, flag string, update *fsmpb.RegistrarUpdate, minor *int64) *change {
	before := *minor
	return &change{
		Head: accountHead(r, "Change the "+what, subtitle), Back: accountPath(r), Subject: r.ROID,
		Fields: []field{{Name: "amount", Label: "Amount in " + r.Currency, Value: registry.FormatMinorUnits(before), Required: true}},
		Plan: func() (_ *plan, err error) {
			if *minor, err = req.parseAmount(); err != nil || *minor < 0 {
				return nil, cmp.Or(err, invalid("amount", "The amount cannot be negative"))
			}
			var rows []difference
			if *minor != before {
				rows = []difference{{Subject: "The " + what, Before: formatAmount(before), After: formatAmount(*minor)}}
			}
			p := registrarPlan(r, update, "Change the "+what, "The "+what+" is changed.", rows, flag, registry.FormatMinorUnits(*minor))
			p.Dangerous = update.CreditLimitMinor != nil
			return p, nil
		},
	}
}
