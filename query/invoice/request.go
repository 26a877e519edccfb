package invoice

import (
	"cmp"
	"context"
	"encoding/json"
	"io"
	"slices"

	"cadastre/registry"
	"cadastre/store"
)

// These are the values of Request.What other than the Exports. The answers are JSON.
const (
	WhatStatus   = "status"   // a BillingStatus
	WhatSettings = "settings" // the BillingSettings
	WhatDetails  = "details"  // a RegistrarBilling
	WhatOpen     = "open"     // a list of OpenInvoice
	WhatInvoices = "invoices" // a list of Invoice
	WhatFiles    = "files"    // one File after the other
	WhatTotals   = "totals"   // the MonthTotals of a closed month
	WhatDryRun   = "dry-run"  // the MonthTotals that closing a month would give
)

// These are further values of Request.What that staff can send to a node. Package admin answers
// them. "The number" is Request.Number.
const (
	WhatImport   = "import"   // an ImportPlan
	WhatImported = "imported" // the billing.ImportedRows of a CSV file
	WhatPayment  = "payment"  // the BankPayment with the number
	WhatPayments = "payments" // a list of BankPayment
	WhatWaiting  = "waiting"  // a list of the bank payments that wait for a decision
	WhatRequest  = "request"  // the PaymentRequest whose reference is the number
	WhatRequests = "requests" // a list of PaymentRequest
	WhatCustomer = "customer" // the Customer with the number, or the Customer of a contact
	WhatWho      = "who"      // the names, towns and money of the customer with the number, in words
	WhatPayee    = "payee"    // in words, whose reference or name the number is, and what they were asked to pay
	WhatLayout   = "layout"   // the store.BankLayout
	WhatRevenue  = "pictures" // a ledger.RevenueReport; "revenue" is one of the Exports
	WhatYear     = "year"     // a ledger.YearReport
)

// Request is what the command line asks a node for. Its filters may be zero.
type Request struct {
	What      string
	Month     registry.Month
	Registrar registry.RegistrarID
	Number    string
	// IsEarlierInvoicedElsewhere lets WhatDryRun try a first month that has sales before it.
	IsEarlierInvoicedElsewhere bool
	// Read, if set, takes the place of the function Read for WhatFiles.
	Read func(id registry.RegistrarID, number string) (*InvoiceDocument, error)
}

// File is what is needed to write the files of a document. Document is nil for a recovered one, and
// Logo is sent only with the first document of its letterhead.
type File struct {
	Invoice  Invoice
	Document *InvoiceDocument
	Logo     []byte
}

// List returns the documents that pass the filters of the request, by number.
func List(tx *store.ReadTx, r *Request) ([]Invoice, error) {
	list := []Invoice{}
	add := func(i *store.Invoice) bool {
		if (r.Month == 0 || r.Month == i.Month) && (r.Registrar == "" || r.Registrar == i.Registrar) {
			list = append(list, Summary(i))
		}
		return true
	}
	switch {
	case r.Number != "":
		i, err := Find(tx, r.Registrar, r.Number)
		if err != nil {
			return nil, err
		}
		add(i)
	case r.Registrar == "" && r.Month != 0:
		tx.InvoicesOf(r.Month, add)
	default:
		tx.InvoicesBack(r.Registrar, add)
		slices.Reverse(list)
	}
	return list, nil
}

// Write answers the request.
func Write(ctx context.Context, tx *store.ReadTx, r *Request, w io.Writer) (err error) {
	if r.Registrar != "" {
		if _, err := findRegistrar(tx, r.Registrar); err != nil {
			return err
		}
	}
	var answer any
	switch {
	case r.Registrar != "" && (r.What == WhatStatus || r.What == WhatSettings || r.What == WhatTotals || r.What == WhatDryRun):
		return refuse(registry.CodeAuthorization, "registrar", string(r.Registrar), "you may see only your own data, and this is about the whole registry")
	case r.What == WhatStatus:
		answer = ReadStatus(tx)
	case r.What == WhatSettings:
		answer, err = ReadSettings(tx, 0)
	case r.What == WhatDetails:
		answer, err = ReadDetails(tx, r.Registrar)
	case r.What == WhatOpen:
		answer = Open(tx, r.Registrar)
	case r.What == WhatInvoices:
		answer, err = List(tx, r)
	case r.What == WhatTotals:
		answer, err = ReadTotals(tx, r.Month)
	case r.What == WhatDryRun:
		answer, err = DryRun(ctx, tx, r.Month, r.IsEarlierInvoicedElsewhere)
	case r.What == WhatFiles:
		return writeFiles(ctx, tx, r, json.NewEncoder(w))
	default:
		return Export(ctx, tx, r.What, cmp.Or(r.Month, tx.Books().Closed, tx.Calendar().MonthOf(tx.Now()).Add(-1)), r.Registrar, w)
	}
	if err != nil {
		return err
	}
	return json.NewEncoder(w).Encode(answer)
}

func writeFiles(ctx context.Context, tx *store.ReadTx, r *Request, out *json.Encoder) error {
	// During a closing, the caller would silently get only some of the month's documents.
	if c := tx.Books().Closing; c != nil && c.Month == r.Month {
		return errNotClosed(r.Month)
	}
	list, err := List(tx, r)
	if err != nil {
		return err
	}
	read := r.Read
	if read == nil {
		read = func(id registry.RegistrarID, number string) (*InvoiceDocument, error) { return Read(tx, id, number) }
	}
	isSent := map[uint64]bool{}
	for _, i := range list {
		file := File{Invoice: i}
		if !i.Recovered {
			if file.Document, err = read("", i.Number); err != nil {
				return err
			}
			if !isSent[file.Document.Letterhead] {
				file.Logo = file.Document.Logo
				isSent[file.Document.Letterhead] = true
			}
		}
		if err := cmp.Or(ctx.Err(), out.Encode(file)); err != nil {
			return err
		}
	}
	return nil
}
