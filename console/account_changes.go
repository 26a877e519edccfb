package console

import (
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/registry/money"
	"cadastre/store"
)

func amountField(label, currency string) field {
	return field{Name: "amount", Label: label, Kind: fieldAmount, Currency: currency, Required: true}
}

func accountDeposit(req *request, r *registry.Registrar) (*change, error) {
	return &change{
		Head: accountHead(r, "Pay in", "Book a payment that has arrived. Entries are never changed: a wrong one is reversed. A negative amount is a payout."),
		Fields: currencyFields(r, amountField("Amount in "+r.Currency, r.Currency),
			field{Name: "reference", Label: "Reference", Hint: "Such as the bank's. A reference is booked only once, ever."},
			field{Name: "booked-on", Label: "Booking day", Kind: fieldDay, Hint: "The day on which the bank booked it. Empty is today."}, differsFromField()),
		Back: accountPath(r), Subject: r.ROID,
		Plan: func() (*plan, error) {
			minor := req.amount("amount", r.Currency).Minor()
			if minor == 0 {
				return nil, invalid("amount", "There is nothing to book")
			}
			amount := signedAmount(money.Of(minor), r.Currency) + " " + r.Currency
			update := &fsmpb.RegistrarUpdate{DepositMinor: &minor, DepositReference: req.value("reference"), AccountCurrency: otherCurrency(r)}
			flags := currencyFlags(r, "--deposit="+registry.FormatAmount(minor, r.Currency))
			if reference := update.GetDepositReference(); reference != "" {
				flags = append(flags, "--reference", reference)
			}
			if day := req.value("booked-on"); day != "" {
				update.DepositBookedOn = day
				flags = append(flags, "--booked-on", day)
			}
			differsFrom, more := req.differsFrom()
			update.DepositDiffersFromRow = differsFrom
			flags = append(flags, more...)
			p := registrarPlan(r, update, "Book "+amount, "Booked "+amount+".", depositRows(update, r.Currency), flags...)
			p.Dangerous = true
			// The balance is a note and not one of the plan's rows. As a row, any registration
			// between preview and confirmation would cause a conflict.
			return p, req.view(func(tx *store.ReadTx) error {
				balance := tx.AccountBalance(store.RegistrarAccount(r.ID), r.Currency)
				p.Notes = []string{"The balance goes from " + formatAmount(balance, r.Currency) + " to " + formatAmount(balance.Plus(money.Of(minor)), r.Currency) + "."}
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
	return req.accountLimit(r, "warning", "A message is queued when the balance falls below this amount; with 0, never.",
		"--low-balance", update, update.LowBalanceMinor), nil
}

// accountLimit returns the form that changes the credit limit or the warning level. minor points to
// that amount in update, and holds its current value at the call.
func (req *request) accountLimit(r *registry.Registrar, what, subtitle, flag string, update *fsmpb.RegistrarUpdate, minor *int64) *change {
	beforeMinor := *minor
	amount := amountField("Amount in "+r.Currency, r.Currency)
	amount.Value = registry.FormatAmount(beforeMinor, r.Currency)
	update.AccountCurrency = otherCurrency(r)
	return &change{
		Head: accountHead(r, "Change the "+what, subtitle), Back: accountPath(r), Subject: r.ROID,
		Fields: currencyFields(r, amount),
		Plan: func() (*plan, error) {
			if *minor = req.amount("amount", r.Currency).Minor(); *minor < 0 {
				return nil, invalid("amount", "The amount cannot be negative")
			}
			var rows []difference
			if *minor != beforeMinor {
				rows = []difference{{Subject: "The " + what, Before: formatAmount(money.Of(beforeMinor), r.Currency), After: formatAmount(money.Of(*minor), r.Currency)}}
			}
			p := registrarPlan(r, update, "Change the "+what, "The "+what+" is changed.", rows, currencyFlags(r, flag, registry.FormatAmount(*minor, r.Currency))...)
			p.Dangerous = update.CreditLimitMinor != nil
			return p, nil
		},
	}
}
