package billing

import (
	"cadastre/fsm/core"
	"cadastre/registry"
	"cadastre/registry/money"
	"cadastre/store"
)

// noteDismissalAtLevel12 records when a payment was dismissed, for guessPartsAtLevel12.
func noteDismissalAtLevel12(ctx *core.Context, p *store.BankPayment) {
	if ctx.Has(registry.LevelPaymentIdentity) && !ctx.Has(registry.LevelNoGuessedParts) {
		p.DismissedAt = ctx.Now()
		p.DismissedAfter = ctx.Tx().LedgerLength()
	}
}

// guessPartsAtLevel12 returns the first rows that may be a dismissed payment or its parts. These are
// the rows that staff booked by hand, to any registrar, in the days after the dismissal.
func (t *Twins) guessPartsAtLevel12(p *store.BankPayment) (rows []uint64) {
	if t.tx.FeatureLevel() >= registry.LevelNoGuessedParts || p.State != store.BankDismissed || p.DismissedAt.IsZero() {
		return nil
	}
	t.tx.AccountRowsAfter(store.AccountBank, p.DismissedAfter, func(row *store.LedgerRow) bool {
		if row.At.After(p.DismissedAt.AddDate(0, 0, handDays)) {
			return false
		}
		id := row.Payer()
		amount := PaidIn(row)
		isPart := row.Kind == store.LedgerDeposit && amount.IsBetween(money.Min(money.Amount{}, p.Amount), p.Amount.AtLeastZero())
		if isPart && mayBeOfDay(row, p.Day) && t.tx.IsHandPayment(id, p.Currency, amount, row.Number) && t.stands(row.Number) {
			rows = append(rows, row.Number)
		}
		return len(rows) < maxTwinRows
	})
	return rows
}
