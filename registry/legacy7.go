package registry

// Below LevelCustomers, a payment request accounts for all that was paid with its reference.

// BalanceMinor returns the money that has bought nothing. It is negative if a payment was taken back after its sale.
func (p *PaymentRequest) BalanceMinor() int64 {
	return Sum(p.PaidMinor, p.MovedMinor, p.CreditedMinor, -p.SumMinor(ItemDone), -p.SumMinor(ItemInReview))
}

// SpendableMinor returns the balance without what waits to be paid back.
func (p *PaymentRequest) SpendableMinor() int64 { return Sum(p.BalanceMinor(), -p.RefundMinor) }

// CreditedRefundMinor returns the part of RefundMinor that credit notes gave.
func (p *PaymentRequest) CreditedRefundMinor() int64 { return Least(p.RefundMinor, p.CreditedMinor) }

// AddCreditNote counts the total of a credit note. It cancels a debt first, and the rest is to be paid back.
func (p *PaymentRequest) AddCreditNote(minor int64) {
	p.CreditedMinor = Sum(p.CreditedMinor, minor)
	p.RefundMinor = Least(Sum(p.RefundMinor, minor), max(0, p.BalanceMinor()))
}
