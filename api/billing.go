package api

import (
	"cmp"
	"fmt"
	"io"
	"slices"

	"cadastre/cluster/calls"
	"cadastre/cluster/clusterpb"
	"cadastre/fsm/billing"
	"cadastre/fsm/fsmpb"
	"cadastre/internal/streams"
	"cadastre/query/invoice"
	"cadastre/query/invoice/pdf"
	"cadastre/registry"
	"cadastre/store"
)

func billingRoutes() []route {
	const one, document = "/v1/registrars/{id}", "/v1/registrars/{id}/invoices/{number}"
	money := calls.AccessTo(clusterpb.Admin_Billing_FullMethodName)
	staff := money.ForStaff()
	finance := access{Staff: registry.FinanceRole}
	return []route{
		handle("GET /v1/billing", "getBillingStatus", "Show the closed months and what comes next", staff, getBillingStatus),
		handle("GET /v1/billing/settings", "getBillingSettings", "Show the registry's details for invoices", staff, getBillingSettings),
		handle("PUT /v1/billing/settings", "setBillingSettings", "Replace the registry's details for invoices",
			calls.AccessToSend(&fsmpb.BillingSettings{}), setBillingSettings).
			explained("What the request leaves out is removed, the logo too. Invoices that were issued stay as they are."),
		handle("POST /v1/billing/months/{month}/close", "closeMonth", "Close a month and issue its invoices",
			calls.AccessToSend(&fsmpb.BillingClose{}), closeMonth).
			explained("The answer says that the closing has begun. GET /v1/billing lists the month once it is closed, and says if the closing waits."),
		handle("GET /v1/billing/months/{month}/dry-run", "planMonth", "Show the totals that closing a month would give", staff, planMonth).
			explained("It changes nothing, and refuses what the closing would refuse."),
		handle("GET /v1/billing/months/{month}", "getMonth", "Show the totals of a closed month", staff, getMonth),
		handle("GET /v1/billing/months/{month}/exports/{what}", "exportMonth", "Get a closed month as CSV", staff, exportMonth).sends(csvType),
		handle("POST /v1/billing/resume", "resumeInvoices", "Issue invoices again after a restore", calls.AccessToSend(&fsmpb.BillingResume{}), resumeInvoices).
			explained("All lost documents must fit one request. The command line takes any number."),
		handle("GET /v1/invoices", "listAllInvoices", "List invoices and credit notes, the newest first", staff, listAllInvoices),
		handle("GET /v1/unpaid-invoices", "listUnpaidInvoices", "List the invoices that are not wholly paid, the oldest first", money, listUnpaidInvoices).
			explained("A registrar's people get only their own."),
		handle("GET "+one+"/billing", "getBillingDetails", "Show what invoices say of a registrar", money, getBillingDetails),
		handle("PUT "+one+"/billing", "setBillingDetails", "Replace a registrar's billing details", finance, setBillingDetails).about(registry.KindRegistrar),
		handle("POST "+one+"/accounts", "openAccount", "Open an account in a further currency", finance, openAccount).created(),
		handle("POST "+one+"/bookings", "book", "Book a fee, a credit or a reversal", calls.AccessToSend(&fsmpb.BillingBook{}), book).created().
			explained("A credit that names an invoice issues a credit note for it."),
		handle("GET "+one+"/invoices", "listInvoices", "List a registrar's invoices and credit notes, the newest first", money, listInvoices),
		handle("GET "+document, "getInvoice", "Show an invoice or a credit note with its lines", money, getInvoice),
		handle("GET "+document+"/pdf", "getInvoicePDF", "Get an invoice or a credit note as PDF", money, getInvoicePDF).sends("application/pdf"),
		handle("GET "+document+"/ubl", "getInvoiceUBL", "Get an invoice or a credit note as UBL by EN 16931", money, getInvoiceUBL).sends("application/xml"),
	}
}

// viewed returns what read finds in the state.
func viewed[T any](c *call, read func(*store.ReadTx) (*T, error)) (out *T, err error) {
	err = c.view(func(tx *store.ReadTx) (err error) { out, err = read(tx); return err })
	return out, err
}

func getBillingStatus(c *call, _ *struct{}) (*invoice.BillingStatus, error) {
	return viewed(c, func(tx *store.ReadTx) (*invoice.BillingStatus, error) { return invoice.ReadStatus(tx), nil })
}

func getBillingSettings(c *call, _ *struct{}) (*invoice.BillingSettings, error) {
	return viewed(c, func(tx *store.ReadTx) (*invoice.BillingSettings, error) { return invoice.ReadSettings(tx, 0) })
}

type setBillingSettingsInput struct {
	invoice.BillingSettings
	Reason string `json:"reason,omitempty"`
}

func setBillingSettings(c *call, in *setBillingSettingsInput) (*Outcome, error) {
	command, err := in.Command()
	if err != nil {
		return nil, err
	}
	return c.execute(in.Reason, command)
}

type monthPath struct {
	Month string `path:"month" pattern:"^[0-9]{4}-[0-9]{2}$" example:"2027-03"`
}

type closeMonthInput struct {
	monthPath
	LongAgo                  bool   `json:"long_ago,omitempty" doc:"Confirms a first month after which three or more have ended. From feature level 12 on, it has no effect."`
	EarlierInvoicedElsewhere bool   `json:"earlier_invoiced_elsewhere,omitempty" doc:"Lets the first closing skip months with sales, because another system has invoiced them."`
	Reason                   string `json:"reason,omitempty"`
}

func closeMonth(c *call, in *closeMonthInput) (*Outcome, error) {
	closing := &fsmpb.BillingClose{Month: in.Month, LongAgo: in.LongAgo, EarlierInvoicedElsewhere: in.EarlierInvoicedElsewhere}
	return c.execute(in.Reason, &fsmpb.Command{Body: &fsmpb.Command_BillingClose{BillingClose: closing}})
}

type planMonthInput struct {
	monthPath
	EarlierInvoicedElsewhere bool `query:"earlier_invoiced_elsewhere" doc:"As for the closing."`
}

func planMonth(c *call, in *planMonthInput) (*invoice.MonthTotals, error) {
	return askBilling[invoice.MonthTotals](c,
		&clusterpb.BillingRequest{What: invoice.WhatDryRun, Month: in.Month, EarlierInvoicedElsewhere: in.EarlierInvoicedElsewhere})
}

func getMonth(c *call, in *monthPath) (*invoice.MonthTotals, error) {
	return askBilling[invoice.MonthTotals](c, &clusterpb.BillingRequest{What: invoice.WhatTotals, Month: in.Month})
}

type exportMonthInput struct {
	monthPath
	What string `path:"what" enum:"lines,balances,revenue,rows,tax,direct,gifts"`
}

func exportMonth(c *call, in *exportMonthInput) (*File, error) {
	return &File{Name: in.What + "-" + in.Month + ".csv", Write: func(w io.Writer) error {
		stream, err := c.admin().Billing(c.ctx, &clusterpb.BillingRequest{What: in.What, Month: in.Month})
		if err != nil {
			return err
		}
		var unsent error
		err = streams.Each(stream, func(chunk *clusterpb.ReportChunk) bool {
			_, unsent = w.Write(chunk.GetData())
			return unsent == nil
		})
		return cmp.Or(err, unsent)
	}}, nil
}

type resumeInvoicesInput struct {
	Last   string           `json:"last" example:"INV-000212" doc:"The number of the last document that was ever issued, or none."`
	Files  []invoice.Base64 `json:"files,omitempty" max:"250000" itemmax:"250000" doc:"The UBL files of the lost documents, each in base64. If they do not fit into one body, use cadastre billing resume."`
	Void   []string         `json:"void,omitempty" doc:"Lost numbers whose documents nobody has."`
	Reason string           `json:"reason,omitempty"`
}

func resumeInvoices(c *call, in *resumeInvoicesInput) (*Outcome, error) {
	files := map[string][]byte{}
	for i, file := range in.Files {
		files[fmt.Sprintf("files[%d]", i)] = file
	}
	command, err := viewed(c, func(tx *store.ReadTx) (*fsmpb.Command, error) {
		return invoice.Resume(tx.FeatureLevel(), tx.Books().LastInvoice, in.Last, files, in.Void)
	})
	if err != nil {
		return nil, err
	}
	return c.execute(in.Reason, command)
}

type listAllInvoicesInput struct {
	Month string `query:"month" pattern:"^[0-9]{4}-[0-9]{2}$" doc:"Only those of this month."`
	paging
}

func listAllInvoices(c *call, in *listAllInvoicesInput) (*Page[invoice.Invoice], error) {
	return c.invoicePage("", in)
}

type listInvoicesInput struct {
	registrarPath
	listAllInvoicesInput
}

func listInvoices(c *call, in *listInvoicesInput) (*Page[invoice.Invoice], error) {
	return c.invoicePage(in.ID, &in.listAllInvoicesInput)
}

func (c *call) invoicePage(id registry.RegistrarID, in *listAllInvoicesInput) (*Page[invoice.Invoice], error) {
	before, err := in.number()
	if err == nil && in.Month != "" {
		_, err = registry.ParseMonth(in.Month)
	}
	if err != nil {
		return nil, err
	}
	page := &pager[invoice.Invoice]{size: in.size()}
	return &page.Page, c.view(func(tx *store.ReadTx) error {
		if _, found := tx.Registrar(id); !found && id != "" {
			return notFound("registrar", string(id))
		}
		tx.InvoicesBefore(id, cmp.Or(before, 1<<63), func(i *store.Invoice) bool {
			return c.ctx.Err() == nil && ((in.Month != "" && in.Month != i.Month.String()) || page.add(i.Sequence, invoice.Summary(i)))
		})
		return c.ctx.Err()
	})
}

type listUnpaidInput struct {
	Overdue bool `query:"overdue" doc:"Only those whose last day to pay has passed."`
	paging
}

func listUnpaidInvoices(c *call, in *listUnpaidInput) (*Page[invoice.OpenInvoice], error) {
	return viewed(c, func(tx *store.ReadTx) (*Page[invoice.OpenInvoice], error) {
		open := slices.DeleteFunc(invoice.Open(tx, c.person.Registrar), func(i invoice.OpenInvoice) bool { return in.Overdue && i.DaysOverdue == 0 })
		return pageOf(open, in.paging, func(i invoice.OpenInvoice) string { return fmt.Sprintf("%020d", registry.InvoiceSequence(i.Number)) })
	})
}

func getBillingDetails(c *call, in *registrarPath) (*invoice.RegistrarBilling, error) {
	return viewed(c, func(tx *store.ReadTx) (*invoice.RegistrarBilling, error) {
		if r, found := tx.Registrar(in.ID); found {
			c.version = versionOf(tx, r.ROID)
		}
		return invoice.ReadDetails(tx, in.ID)
	})
}

type setBillingDetailsInput struct {
	registrarPath
	invoice.BillingDetails
	Reason string `json:"reason,omitempty"`
}

func setBillingDetails(c *call, in *setBillingDetailsInput) (*Outcome, error) {
	command, err := in.Command(string(in.ID))
	if err != nil {
		return nil, err
	}
	return c.execute(in.Reason, command)
}

type openAccountInput struct {
	registrarPath
	Currency string `json:"currency" pattern:"^[A-Z]{3}$" example:"USD"`
	Reason   string `json:"reason,omitempty"`
}

func openAccount(c *call, in *openAccountInput) (*Outcome, error) {
	return c.execute(in.Reason,
		&fsmpb.Command{Body: &fsmpb.Command_RegistrarUpdate{RegistrarUpdate: &fsmpb.RegistrarUpdate{Id: string(in.ID), AddCurrencies: []string{in.Currency}}}})
}

type bookInput struct {
	registrarPath
	Kind      string  `json:"kind" enum:"fee,credit,reversal"`
	Amount    *amount `json:"amount,omitempty" example:"150.00" doc:"Without tax. A reversal needs none, and without one a credit note is for all that is left of its invoice."`
	Currency  string  `json:"currency,omitempty" pattern:"^[A-Z]{3}$" doc:"The default is that of the main account, the invoice or the entry."`
	Reason    string  `json:"reason" example:"Annual fee" doc:"The registrar sees it on its statement and invoice."`
	Reference string  `json:"reference,omitempty" max:"140" doc:"It can be booked only once, ever."`
	Invoice   string  `json:"invoice,omitempty" doc:"For a credit: the number of the invoice to correct."`
	Undoes    uint64  `json:"undoes,omitempty" max:"9007199254740991" doc:"For a reversal: the number of the entry."`
	BookedOn  string  `json:"booked_on,omitempty" doc:"For the reversal of a payment: the day on which the bank returned it. The default is the payment's own."`

	DiffersFrom uint64 `json:"differs_from,omitempty" doc:"For the reversal of a payment: the last of the ledger rows that look like its return, if none is."`
}

func book(c *call, in *bookInput) (*Outcome, error) {
	b := &fsmpb.BillingBook{
		Registrar: string(in.ID), Kind: in.Kind, Currency: in.Currency, Text: in.Reason, Reference: in.Reference, Invoice: in.Invoice, Undoes: in.Undoes,
	}
	b.BookedOn = in.BookedOn
	b.DiffersFromRow = in.DiffersFrom
	if in.Amount != nil {
		if err := c.view(func(tx *store.ReadTx) error {
			minor, err := in.Amount.in("amount", billing.CurrencyOfBooking(tx, b))
			b.AmountMinor = *minor
			return err
		}); err != nil {
			return nil, err
		}
		if b.GetAmountMinor() <= 0 {
			return nil, invalid("amount", "want an amount above zero")
		}
	}
	return c.execute(in.Reason, &fsmpb.Command{Body: &fsmpb.Command_BillingBook{BillingBook: b}})
}

type invoicePath struct {
	registrarPath
	Number string `path:"number" example:"INV-000001"`
}

func getInvoice(c *call, in *invoicePath) (*invoice.InvoiceDocument, error) {
	return viewed(c, func(tx *store.ReadTx) (*invoice.InvoiceDocument, error) {
		return c.visibleIn(tx).Invoice(in.ID, in.Number)
	})
}

func getInvoicePDF(c *call, in *invoicePath) (*File, error) {
	d, err := getInvoice(c, in)
	if err != nil {
		return nil, err
	}
	content, _, err := pdf.NewPrinter().Print(d)
	return fileOf(in.Number+".pdf", content), err
}

func getInvoiceUBL(c *call, in *invoicePath) (*File, error) {
	d, err := getInvoice(c, in)
	if err != nil {
		return nil, err
	}
	return fileOf(in.Number+".xml", d.UBL()), nil
}

func fileOf(name string, content []byte) *File {
	return &File{Name: name, Write: func(w io.Writer) error {
		_, err := w.Write(content)
		return err
	}}
}
