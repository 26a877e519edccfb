package check_test

import (
	"fmt"
	"testing"

	"cadastre/registry"
	"cadastre/registry/money"
	"cadastre/store"
)

func TestCancelledOrderThatIsOpenIsFound(t *testing.T) {
	w := newSoundWorld(t)
	order := &registry.PaymentRequest{Reference: registry.RequestReference("an order"), Currency: "EUR"}
	order.Items = []registry.PaymentItem{{Name: "one.example", State: registry.ItemVoid, Withdrawal: registry.ItemCancelled}}
	w.write(func(tx *store.Tx) {
		order.CustomerNumber = tx.AddCustomer()
		tx.PutPaymentRequest(order)
	})
	w.expect()

	order.Items[0].State = registry.ItemOpen
	w.write(func(tx *store.Tx) { tx.PutPaymentRequest(order) })
	w.expect("wrong-status: payment request " + order.Reference)
}

func TestSaleThatIsMarkedAsAGiftIsFound(t *testing.T) {
	w := newSoundWorld(t)
	charge := store.LedgerRow{
		Kind: store.LedgerRenew, Object: "one.example", From: store.RegistrarAccount("reg-a"), To: store.AccountRevenue,
		Amount: money.Of(1000), Currency: "EUR", IsGift: true,
	}
	w.write(func(tx *store.Tx) { tx.PostLedger(charge) })
	w.expect()

	charge.Request = registry.RequestReference("a sale")
	var number uint64
	w.write(func(tx *store.Tx) { number = tx.PostLedger(charge) })
	w.expect(fmt.Sprint("wrong-ledger: ledger row ", number))
}
