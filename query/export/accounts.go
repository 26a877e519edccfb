package export

import (
	"cmp"
	"slices"
	"time"

	"cadastre/query/ledger"
	"cadastre/registry"
	"cadastre/registry/money"
	"cadastre/store"
)

func registrarsTable(tx *store.ReadTx) table {
	type row = *registry.Registrar
	return tableOf("registrars", slices.Values(tx.Registrars()),
		key(text("id", func(r row) registry.RegistrarID { return r.ID })),
		text("name", func(r row) string { return r.Name }),
		optional(number("iana_id", func(r row) uint32 { return r.IANAID })),
		text("state", func(r row) string { return r.State.String() }),
		flag("house", func(r row) bool { return r.House }),
		list("tlds", func(r row) []registry.DomainName { return r.TLDs }),
		text("currency", func(r row) string { return r.Currency }),
		amount("balance_hundredths", func(r row) money.Amount { return tx.Balance(r.ID) }),
		amount("credit_limit_hundredths", func(r row) money.Amount { return money.Of(r.CreditLimit) }),
		instant("created_at", func(r row) time.Time { return r.CreatedAt }),
	)
}

// posting is a row of the ledger with what it adds to the revenue.
type posting struct {
	*store.LedgerRow
	sale ledger.Sale
}

// side returns the account's registrar, "" if it is one of the registry's own.
func side(account store.Account) registry.RegistrarID {
	if id, is := account.Registrar(); is {
		return id
	}
	return ""
}

func ledgerTable(tx *store.ReadTx, personal bool) table {
	calendar := tx.Calendar()
	columns := []column[posting]{
		key(number("number", func(p posting) uint64 { return p.Number })),
		instant("booked_at", func(p posting) time.Time { return p.At }),
		text("month", func(p posting) string { return calendar.MonthOf(p.At).String() }),
		text("kind", func(p posting) string { return p.Kind.String() }),
		text("operation", func(p posting) string { return p.sale.Charge.Kind.String() }),
		text("registrar", func(p posting) registry.RegistrarID { return cmp.Or(side(p.From), side(p.To)) }),
		text("from_account", func(p posting) store.Account { return p.From }),
		text("to_account", func(p posting) store.Account { return p.To }),
		text("currency", func(p posting) string { return p.Currency }),
		amount("amount_hundredths", func(p posting) money.Amount { return p.Amount }),
		amount("revenue_hundredths", func(p posting) money.Amount { return p.sale.Revenue }),
		text("domain", func(p posting) string { return p.Object }),
		text("tld", func(p posting) string { return p.sale.TLD }),
		optional(number("years", func(p posting) uint32 { return p.Years })),
		text("price_class", func(p posting) string { return p.Class }),
		optional(number("undoes", func(p posting) uint64 { return p.Undoes })),
		text("invoice", func(p posting) string { return p.Invoice }),
		text("request", func(p posting) string { return p.Request }),
		amount("gift_hundredths", func(p posting) money.Amount { return p.sale.Gift }),
	}
	if personal { // staff and payers write names into these
		columns = append(columns, text("reference", func(p posting) string { return p.Reference }), text("reason", func(p posting) string { return p.Text }))
	}
	return tableOf("ledger", func(yield func(posting) bool) {
		tx.LedgerAfter(0, func(row *store.LedgerRow) bool { return yield(posting{row, ledger.SaleOf(tx, row)}) })
	}, columns...)
}
