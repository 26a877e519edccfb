package billing

import (
	"fmt"

	"cadastre/fsm/core"
	"cadastre/registry"
	"cadastre/store"
)

// requireSurplusBooked refuses to take a returned payment from a customer who has got only a part of it.
// From registry.LevelReturnOfBooked on, only that part is taken instead.
func requireSurplusBooked(tx *store.ReadTx, debit *store.BankPayment, to part) error {
	request, found := tx.PaymentRequest(string(to.payer))
	if !found || !debit.Amount.IsNegative() || tx.FeatureLevel() >= registry.LevelReturnOfBooked {
		return nil
	}
	isReturned := func(p *store.BankPayment) bool { return p.Customer == request.CustomerNumber && IsReturnOf(debit, p) }
	returned := WaitingSurpluses(tx, isReturned)
	if len(returned) == 0 {
		return nil
	}
	return core.Refuse(registry.CodeStatusProhibits, "payment", fmt.Sprint(debit.Number),
		"it takes back payment %d, whose surplus the customer has not got; first run: cadastre billing assign %[1]d %s",
		returned[0].Number, returned[0].Request)
}
