package house

import (
	"time"

	"cadastre/registry"
	"cadastre/registry/money"
	"cadastre/store"
)

// withoutReturnsAtLevel11 takes out of an account's rows those that return money from a day on, and returns their sum
// too. From registry.LevelReplacedPayment until registry.LevelPaidAsAsked, that money still counts as timely.
func withoutReturnsAtLevel11(
	tx *store.ReadTx, p *registry.PaymentRequest, rows []*store.LedgerRow, day time.Time,
) (others []*store.LedgerRow, returned money.Amount) {
	if tx.FeatureLevel() < registry.LevelReplacedPayment || tx.FeatureLevel() >= registry.LevelPaidAsAsked {
		return rows, returned
	}
	for _, row := range rows {
		isReturn := row.From == store.CreditAccount(p.CustomerNumber) && row.Kind == store.LedgerCustomerPayment
		if isReturn && !tx.Calendar().Day(row.At).Before(day) {
			returned = returned.Plus(row.Amount)
		} else {
			others = append(others, row)
		}
	}
	return others, returned
}
