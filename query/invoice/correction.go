package invoice

import (
	"fmt"
	"slices"

	"cadastre/fsm"
	"cadastre/fsm/billing"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/registry/money"
)

// Correction takes back a customer's payment that staff have mistyped, and books the right amount
// on the same day.
//
// The reversal comes first, so that the customer never has both amounts to spend. The payment then
// settles the debt of the reversal. A mail tells how things stand when it is sent, so no demand is left.
type Correction struct {
	Reversal, Payment *fsmpb.Command
	// Wrong and Right are the two amounts, with their currency.
	Wrong, Right string
}

// PlanCorrection returns the correction of the request's payment in a ledger row.
func (r *PaymentRequest) PlanCorrection(row uint64, right money.Amount, reason string) (*Correction, error) {
	at := slices.IndexFunc(r.Payments, func(p RequestPayment) bool { return p.Row == row })
	if at < 0 || !writtenAmount(r.Payments[at].Amount, r.Currency).IsPositive() {
		return nil, refuse(registry.CodeParameterRange, "row", fmt.Sprint(row), "this is no payment for "+r.Reference)
	}
	if number := r.Payments[at].BankPayment; number != 0 {
		return nil, refuse(registry.CodeParameterPolicy, "amount", "",
			fmt.Sprintf("the amount comes from a bank statement, so it is not mistyped; if the money is somebody else's, unassign payment %d", number))
	}
	wrong := writtenAmount(r.Payments[at].Amount, r.Currency)
	if right == wrong {
		return nil, refuse(registry.CodeParameterRange, "amount", right.Format(r.Currency), "this amount is booked already")
	}
	payment, err := r.Booking(&fsmpb.BillingBook{BookedOn: r.Payments[at].Day}, right.Format(r.Currency), false)
	if err != nil {
		return nil, err
	}
	payment.Reason = reason
	reversal := &fsmpb.BillingBook{
		Registrar: r.Reference, Kind: billing.BookReversal, Undoes: row, AmountMinor: wrong.Minor(), Currency: r.Currency, Text: reason,
	}
	return &Correction{
		Reversal: &fsmpb.Command{Reason: reason, Body: &fsmpb.Command_BillingBook{BillingBook: reversal}},
		Payment:  payment,
		Wrong:    wrong.FormatWithCurrency(r.Currency),
		Right:    right.FormatWithCurrency(r.Currency),
	}, nil
}

// Commands returns the two steps in their order.
func (c *Correction) Commands() []*fsmpb.Command { return []*fsmpb.Command{c.Reversal, c.Payment} }

// Check takes the results of a dry run of Commands. It refuses the correction unless both steps
// would take effect at once.
func (c *Correction) Check(tried []*fsmpb.Result) error {
	const advice = "; take the payment back without an amount, and then book the right one"
	for _, result := range tried {
		switch err := fsm.ResultError(result); {
		case err != nil:
			return err
		case result.GetProposal() != 0:
			return refuse(registry.CodeParameterPolicy, "amount", "", "this needs a second person, so it takes two steps"+advice)
		case result.GetWaitingPayment() != 0:
			return refuse(registry.CodeParameterPolicy, "amount", "",
				"a payment of "+c.Right+" would wait for a decision, for example because it may be booked already"+advice)
		}
	}
	return nil
}

// Send carries out a correction that has passed Check, and returns the result of the payment. If
// the payment fails, the books are as after a plain reversal, and the error says what is left to do.
func (c *Correction) Send(execute func(*fsmpb.Command) (*fsmpb.Result, error)) (*fsmpb.Result, error) {
	if _, err := execute(c.Reversal); err != nil {
		return nil, err
	}
	result, err := execute(c.Payment)
	switch number := result.GetWaitingPayment(); {
	case err != nil:
		return nil, refuse(registry.CodeConflict, "", "",
			fmt.Sprintf("%s are taken back, but booking %s has failed (%v); look at the customer's payments, and book it if it is missing", c.Wrong, c.Right, err))
	case number != 0:
		return nil, refuse(registry.CodeConflict, "", "", fmt.Sprintf("%s are taken back, but %s wait as payment %d; assign or dismiss it", c.Wrong, c.Right, number))
	}
	return result, nil
}
