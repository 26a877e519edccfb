package console

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"google.golang.org/protobuf/proto"

	"cadastre/fsm/fsmpb"
	"cadastre/query/invoice"
	"cadastre/registry"
	"cadastre/registry/money"
	"cadastre/store"
)

// registrarEffects returns the rows of an update of a registrar, with its present values.
func registrarEffects(tz timeZone, tx *store.ReadTx, c *fsmpb.RegistrarUpdate) []difference {
	r, found := tx.Registrar(registry.RegistrarID(c.GetId()))
	if !found {
		return registrarValues(tz, tx, c)
	}
	account, _ := r.Account(c.GetAccountCurrency())
	present := newRegistrarUpdate()
	present.Id, present.AccountCurrency = c.GetId(), c.GetAccountCurrency()
	present.State, present.House = new(uint32(r.State)), new(r.House)
	present.CreditLimitMinor, present.LowBalanceMinor = new(account.CreditLimitMinor), new(account.LowBalanceMinor)
	for _, s := range registrarSettings(r, present) {
		switch into := s.into.(type) {
		case **string:
			*into = new(fmt.Sprint(s.have))
		case **uint32:
			number, _ := s.have.(uint32)
			*into = &number
		}
	}
	rest := proto.CloneOf(c)
	rest.Billing = nil
	rows := withPresent(registrarValues(tz, tx, rest), registrarValues(tz, tx, present))
	if c.GetBilling() == nil {
		return rows
	}
	var before *fsmpb.Command
	if details, err := invoice.ReadDetails(tx, r.ID); err == nil {
		before, _ = details.Own.Command(c.GetId()) // what is stored has passed the same checks
	}
	return append(rows, fieldWriter{zone: tz}.changes(before.GetRegistrarUpdate().GetBilling(), c.GetBilling())...)
}

// registrarValues returns the rows of an update of a registrar, in the words of the forms for its account.
func registrarValues(tz timeZone, tx *store.ReadTx, c *fsmpb.RegistrarUpdate) (rows []difference) {
	currency := c.GetAccountCurrency()
	if r, found := tx.Registrar(registry.RegistrarID(c.GetId())); found {
		currency = cmp.Or(currency, r.Currency)
	}
	rest := proto.CloneOf(c)
	rest.Id, rest.AccountCurrency = "", ""
	if c.DepositMinor != nil {
		rows = depositRows(c, currency)
		rest.DepositMinor, rest.DepositReference, rest.DepositBookedOn = nil, "", ""
	}
	if c.CreditLimitMinor != nil {
		rows = append(rows, difference{Subject: "The credit limit", After: formatAmount(money.Of(c.GetCreditLimitMinor()), currency)})
		rest.CreditLimitMinor = nil
		if c.GetAccountCurrency() != "" {
			rows = append(rows, difference{Subject: "Account", After: currency})
		}
	}
	if proto.Size(rest.GetPublic()) == 0 {
		rest.Public = nil
	}
	return append(rows, fieldWriter{tz, currency}.values(rest)...)
}

func depositRows(c *fsmpb.RegistrarUpdate, currency string) []difference {
	rows := []difference{{Subject: "Payment", After: signedAmount(money.Of(c.GetDepositMinor()), currency) + " " + currency}}
	return append(rows, bankRows(c.GetDepositReference(), c.GetDepositBookedOn())...)
}

// bankRows returns a row for the reference and one for the booking day, if they are given.
func bankRows(reference, day string) []difference {
	return slices.DeleteFunc([]difference{{Subject: "Reference", After: reference}, {Subject: "Booking day", After: day}},
		func(d difference) bool { return d.After == "" })
}

// settingsEffects compares new billing settings with those in force.
func settingsEffects(tz timeZone, tx *store.ReadTx, c *fsmpb.BillingSettings) []difference {
	var before *fsmpb.Command
	if settings, err := invoice.ReadSettings(tx, 0); err == nil {
		before, _ = settings.Command() // what is stored has passed the same checks
	}
	return fieldWriter{zone: tz}.changes(before.GetBillingSettings(), c)
}

// bookingValues returns the rows of a fee, a credit, a payment or a reversal.
func bookingValues(tz timeZone, tx *store.ReadTx, c *fsmpb.BillingBook) []difference {
	if row, found := tx.LedgerRow(c.GetUndoes()); found {
		c = proto.CloneOf(c)
		c.AmountMinor, c.Currency = cmp.Or(c.GetAmountMinor(), row.Amount.Minor()), row.Currency
		return bookingRows(c, reversalText(tz, tx, row))
	}
	if c.GetInvoice() != "" || c.GetCurrency() == "" {
		return nil
	}
	return bookingRows(c, keyText(c.GetKind()))
}

func bookingRows(c *fsmpb.BillingBook, subject string) []difference {
	rows := []difference{{Subject: subject, After: formatMoney(money.Of(c.GetAmountMinor()), c.GetCurrency()) + ": " + c.GetText()}}
	return append(rows, bankRows(c.GetReference(), c.GetBookedOn())...)
}

func reversalText(tz timeZone, tx *store.ReadTx, row *store.LedgerRow) string {
	what, _ := ledgerKindNames(row.Kind)
	text := "Reversal of the " + strings.ToLower(what) + " of " + tz.minute(row.At)
	if request, found := tx.PaymentRequest(row.Request); found && request.CustomerNumber != 0 {
		text += " for " + request.Reference
	}
	return text
}

func creditNoteRows(note *store.Invoice, customer uint64, text string) []difference {
	buyer := string(note.Registrar)
	if customer != 0 {
		buyer = fmt.Sprint("customer ", customer)
	}
	return []difference{
		{Subject: "Credit note to " + buyer + " for " + note.Corrects, After: text},
		{Subject: "Without tax", After: formatMoney(note.Net.Neg(), note.Currency)},
		{Subject: "Tax", After: formatMoney(note.TaxAmount.Neg(), note.Currency)},
		{Subject: "Total", After: formatMoney(note.Gross().Neg(), note.Currency)},
	}
}

func apiTokenRows(c *fsmpb.APITokenCreate) []difference {
	const secondsOfADay = 24 * 3600
	days := (c.GetLifetimeSeconds() + secondsOfADay - 1) / secondsOfADay
	holder := c.GetName()
	if c.GetRegistrar() != "" {
		holder += " at " + c.GetRegistrar()
	}
	rows := []difference{{Subject: "Token of " + holder, After: fmt.Sprintf("May %s for %s, from %s",
		apiTokenRights(c.GetReadOnly()), counted(days, "day", "days"), cmp.Or(strings.Join(c.GetNetworks(), ", "), "anywhere"))}}
	if c.GetLabel() != "" {
		rows = append(rows, difference{Subject: "Purpose", After: c.GetLabel()})
	}
	return rows
}

// retentionRows compares the periods that set names with those in present, which may be nil.
func retentionRows(present, set *fsmpb.RetentionSet) (rows []difference) {
	for _, s := range retentionSettings {
		if period := *s.period(set); period != "" {
			row := difference{Subject: s.label, After: retentionText(period)}
			if present != nil {
				row.Before = retentionText(*s.period(present))
			}
			rows = append(rows, row)
		}
	}
	return rows
}
