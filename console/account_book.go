package console

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"google.golang.org/protobuf/proto"

	"cadastre/fsm/billing"
	"cadastre/fsm/fsmpb"
	"cadastre/query/invoice"
	"cadastre/query/visible"
	"cadastre/registry"
	"cadastre/registry/money"
	"cadastre/store"
)

// inCurrency returns a copy of the registrar in which the account in the given currency takes the
// place of the main account. The pages about one account work on this copy.
func inCurrency(r *registry.Registrar, currency string) (*registry.Registrar, error) {
	account, found := r.Account(currency)
	if !found {
		return nil, notFound("The registrar has no account in this currency")
	}
	view := *r
	view.Currency = account.Currency
	view.CreditLimit = account.CreditLimitMinor
	view.LowBalanceMinor = account.LowBalanceMinor
	return &view, nil
}

// otherCurrency returns the currency of a registrar copy from inCurrency, or "" if the copy is for
// the main account.
func otherCurrency(r *registry.Registrar) string {
	if slices.ContainsFunc(r.OtherAccounts, func(a registry.Account) bool { return a.Currency == r.Currency }) {
		return r.Currency
	}
	return ""
}

// ofAccount is like ofRegistrar, but passes the copy of the registrar for the account that
// ?currency= names (see inCurrency).
func ofAccount[T any](describe func(*request, *registry.Registrar) (*T, error)) func(*request) (*T, error) {
	return ofRegistrar(func(req *request, r *registry.Registrar) (*T, error) {
		view, err := inCurrency(r, req.value("currency"))
		if err != nil {
			return nil, err
		}
		return describe(req, view)
	})
}

// currencyFields adds a hidden field that carries the account's currency through a form or a
// filter, unless it is the main account.
func currencyFields(r *registry.Registrar, fields ...field) []field {
	if otherCurrency(r) == "" {
		return fields
	}
	return append(fields, field{Name: "currency", Kind: fieldHidden, Value: r.Currency})
}

// currencyFlags adds --currency to the flags of a command line, unless the account is the main
// account.
func currencyFlags(r *registry.Registrar, flags ...string) []string {
	if otherCurrency(r) == "" {
		return flags
	}
	return append(flags, "--currency", r.Currency)
}

// otherAccount is an account in a further currency, as a registrar's overview page shows it.
type otherAccount struct {
	Balance string
	Links   []link
}

func (req *request) otherAccounts(tx *store.ReadTx, r *registry.Registrar) (accounts []otherAccount) {
	for _, a := range r.OtherAccounts {
		var links []link
		for _, page := range [][2]string{
			{"Ledger", "ledger"}, {"Statements", "statements"}, {"Renewals", "renewals"},
			{"Warning", "warning"}, {"Credit limit", "credit"}, {"Payment", "deposit"}, {"Fee or credit", "book"},
		} {
			links = append(links, link{Text: page[0], URL: withQuery(accountPath(r, page[1]), "currency", a.Currency)})
		}
		accounts = append(accounts, otherAccount{formatMoney(tx.AccountBalance(store.RegistrarAccount(r.ID), a.Currency), a.Currency), req.allowedOrExplained(links)})
	}
	return accounts
}

func accountOpen(req *request, r *registry.Registrar) (*change, error) {
	return &change{
		Head: accountHead(r, "Open an account", "The registrar needs an account in the currency of each of its TLDs. An account cannot be closed again."),
		Back: accountPath(r), Subject: r.ROID,
		Fields: []field{{Name: "code", Label: "Currency", Hint: "Three letters, such as USD.", Required: true}},
		Plan: func() (*plan, error) {
			code := strings.ToUpper(req.value("code"))
			if r.HasAccount(code) {
				return nil, invalid("code", "Name a currency in which the registrar has no account yet")
			}
			return registrarPlan(r, &fsmpb.RegistrarUpdate{AddCurrencies: []string{code}}, "Open the account", "The account is open.",
				[]difference{{Subject: "Account in " + code, After: formatAmount(money.Amount{}, code) + ", without credit"}}, "--add-currency", code), nil
		},
	}, nil
}

func accountBook(req *request, r *registry.Registrar) (*change, error) {
	h := accountHead(r, "Book a fee or a credit", "It is a line of the month's invoice, unless it corrects an invoice.")
	reader := "The registrar"
	kind := field{Name: "kind", Label: "What", Kind: fieldSelect, Options: []option{{billing.BookFee, "Fee"}, {billing.BookCredit, "Credit"}}}
	invoiced := &fsmpb.BillingBook{Registrar: string(r.ID), Currency: r.Currency, Invoice: req.value("invoice")}
	if invoiced.GetInvoice() != "" {
		_ = req.completeCreditNote(invoiced) // the plan refuses an invoice that is not found
		h = accountHead(r, "Issue a credit note", "It corrects the invoice, and gives back the tax on its amount too.")
		reader = "The buyer"
		if req.value("kind") == billing.BookCredit { // a fee corrects no invoice
			kind = field{Name: "kind", Kind: fieldHidden}
		}
	}
	return &change{
		Head: h, Back: accountPath(r),
		Fields: currencyFields(r,
			kind,
			field{
				Name: "amount", Label: "Amount without tax", Kind: fieldAmount, Currency: invoiced.GetCurrency(),
				Hint: "In " + r.Currency + ", or in the currency of the invoice. Empty credits all that is left of the invoice.",
			},
			field{Name: "text", Label: "What it is for", Hint: reader + " sees this. Put no personal data here.", Required: true},
			field{Name: "invoice", Label: "Invoice to correct", Hint: "With a number, a credit note is issued at once.", Mono: true},
			field{Name: "reference", Label: "Reference", Hint: "Optional. A reference is booked only once, ever."},
		),
		Plan: func() (*plan, error) {
			book := &fsmpb.BillingBook{
				Registrar: string(r.ID), Kind: req.value("kind"), Currency: r.Currency,
				Text: req.value("text"), Invoice: req.value("invoice"), Reference: req.value("reference"),
			}
			if book.GetKind() != billing.BookFee && book.GetKind() != billing.BookCredit {
				return nil, invalid("kind", "Choose a fee or a credit")
			}
			line := []string{"billing", book.GetKind(), string(r.ID)}
			if book.GetInvoice() != "" {
				line = append(line, "--invoice", book.GetInvoice())
				if err := req.completeCreditNote(book); err != nil {
					return nil, err
				}
			}
			if req.value("amount") != "" || book.GetInvoice() == "" {
				book.AmountMinor = req.amount("amount", book.GetCurrency()).Minor()
				if book.GetAmountMinor() <= 0 {
					return nil, invalid("amount", "Give an amount above zero")
				}
			}
			p, err := bookingPlan(book, keyText(book.GetKind()),
				append(line, "--amount", registry.FormatAmount(book.GetAmountMinor(), book.GetCurrency()), "--currency", book.GetCurrency()))
			if err == nil && book.GetInvoice() != "" {
				err = req.showCreditNote(p, book)
			}
			return p, err
		},
	}, nil
}

// completeCreditNote takes the currency from the invoice, and the amount if the form has none.
func (req *request) completeCreditNote(book *fsmpb.BillingBook) error {
	return req.view(func(tx *store.ReadTx) error {
		i, err := invoice.Find(tx, registry.RegistrarID(book.GetRegistrar()), book.GetInvoice())
		if err == nil {
			book.Currency, book.AmountMinor = i.Currency, tx.Returnable(i).Minor()
		}
		return err
	})
}

// showCreditNote has the plan of a booking show the credit note that it will issue.
func (req *request) showCreditNote(p *plan, book *fsmpb.BillingBook) error {
	return req.readVisible(func(v *visible.View) error {
		note, customer, err := v.CreditNoteOf(book)
		if err != nil {
			return err
		}
		total := formatMoney(note.Gross().Neg(), note.Currency)
		if customer != 0 {
			p.Notes = []string{"The customer is mailed the credit note. What they have paid for it is then to be paid back."}
			p.Next = customerAddress(customer)
		}
		p.Button = "Issue a credit note for " + total
		p.Done = "Issued a credit note for " + total + "."
		p.Rows = creditNoteRows(note, customer, book.GetText())
		return nil
	})
}

func bookingPlan(book *fsmpb.BillingBook, subject string, line []string) (*plan, error) {
	amount := formatMoney(money.Of(book.GetAmountMinor()), book.GetCurrency())
	command := &fsmpb.Command{Reason: book.GetText(), Body: &fsmpb.Command_BillingBook{BillingBook: book}}
	if book.GetReference() != "" {
		line = append(line, "--reference", book.GetReference())
	}
	return &plan{
		Button: "Book " + amount, Done: "Booked " + amount + ".", Dangerous: true, NoReason: true, Commands: []*fsmpb.Command{command},
		Rows: bookingRows(book, subject), Lines: []string{commandLine(append(line, "--reason", book.GetText())...)},
	}, nil
}

func (req *request) planReversal(r *registry.Registrar) (p *plan, err error) {
	number := req.number("row")
	err = req.view(func(tx *store.ReadTx) error {
		row, found := tx.LedgerRow(number)
		if account := store.RegistrarAccount(r.ID); !found || (row.From != account && row.To != account) || !row.IsReversible() {
			return invalid("row", "The account has no payment, fee or credit with this number")
		}
		book := &fsmpb.BillingBook{
			Registrar: string(r.ID), Kind: billing.BookReversal, Undoes: number, AmountMinor: row.Amount.Minor(), Currency: row.Currency, Text: req.value("text"),
		}
		line := []string{"billing", "reverse", string(r.ID), fmt.Sprint(number)}
		book.BookedOn = req.value("booked-on")
		if book.GetBookedOn() != "" {
			line = append(line, "--booked-on", book.GetBookedOn())
		}
		differsFrom, more := req.differsFrom()
		book.DiffersFromRow = differsFrom
		line = append(line, more...)
		p, err = bookingPlan(book, reversalText(req.zone, tx, row), line)
		amount := formatMoney(row.Amount, row.Currency)
		p.Button = "Take back " + amount
		p.Done = "Took back " + amount + "."
		if request, found := tx.PaymentRequest(row.Request); found && request.CustomerNumber != 0 {
			p.Notes = []string{"What the money has bought stays. The customer then owes it, and is asked by mail to pay."}
			p.Next = customerAddress(request.CustomerNumber)
		}
		return err
	})
	return p, err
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
