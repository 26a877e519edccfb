package check

import (
	"slices"

	"cadastre/registry"
	"cadastre/registry/money"
	"cadastre/store"
)

// paymentRequests checks that each sale has its invoice, and that the money of customers is where staff see it.
func (c *checker) paymentRequests() {
	shown := map[balanceKey]bool{}
	debts := map[balanceKey]money.Amount{}
	c.tx.EachPaymentRequest(store.RequestsToCheck, func(p *registry.PaymentRequest) bool {
		object := "payment request " + p.Reference
		if customer, found := c.tx.Customer(p.CustomerNumber); p.CustomerNumber == 0 {
			c.moneyOnRequest(object, p)
		} else if !found || customer.JoinedInto != 0 {
			c.problem(MissingReference, object, "there is no customer %d", p.CustomerNumber)
		}
		for _, account := range []store.Account{store.CreditAccount(p.CustomerNumber), store.RefundAccount(p.CustomerNumber)} {
			if k := (balanceKey{account, p.Currency}); p.ShowsAccount && shown[k] {
				c.problem(WrongLedger, object, "it shows the account %s, as another request does", account)
			} else if p.ShowsAccount {
				shown[k] = true
			}
		}
		if p.DebtMinor != 0 {
			k := balanceKey{store.DebtAccount(p.CustomerNumber), p.Currency}
			debts[k] = debts[k].Plus(money.Of(p.DebtMinor))
			if !c.tx.AccountBalance(k.account, p.Currency).IsNegative() {
				c.problem(WrongLedger, object, "its debt is not on the account %s", k.account)
			}
		}
		for _, item := range p.Items {
			if item.Withdrawal == registry.ItemCancelled && item.State != registry.ItemVoid {
				c.problem(WrongStatus, object, "the order for %s was cancelled, but is not void", item.Name)
			}
			if item.Operation == registry.OperationCreate && !item.ChoiceAwaitedAt.IsZero() {
				c.problem(WrongStatus, object, "the new name %s awaits a choice, which only a registered name can", item.Name)
			}
			isSame := func(line registry.PaymentItem) bool {
				return line.Name == item.Name && line.GrossMinor == item.GrossMinor
			}
			i, found := c.tx.InvoiceAt(item.Invoice)
			if item.Invoice != 0 && (!found || i.Direct == nil || i.Direct.Request != p.Reference || !slices.ContainsFunc(i.Direct.Items, isSame)) {
				c.problem(WrongLedger, object, "%s is not on the invoice with the number %d", item.Name, item.Invoice)
			}
		}
		return c.next()
	})
	c.tx.EachBalance(func(account store.Account, currency string, amount money.Amount) {
		k := balanceKey{account, currency}
		isShown := shown[k] || (account.IsDebt() && debts[k] == amount.Neg())
		if account.IsOfCustomer() && !amount.IsZero() && !isShown && c.err == nil {
			c.problem(WrongLedger, "account "+string(account), "it has %s, which no payment request shows", amount.FormatWithCurrency(currency))
		}
	})
	c.tx.EachCustomerLink(func(link store.CustomerLink) bool {
		if customer, found := c.tx.Customer(link.Customer); !found || customer.JoinedInto != 0 || !c.tx.HasContact(link.Contact) {
			c.problem(MissingReference, "contact "+string(link.Contact), "it belongs to customer %d, but one of the two does not exist", link.Customer)
		}
		return c.next()
	})
}
