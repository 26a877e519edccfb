package console

import (
	"archive/zip"
	"bytes"
	"cmp"
	"context"
	"fmt"
	"io"
	"path"
	"slices"
	"strings"

	"cadastre/cluster/calls"
	"cadastre/cluster/clusterpb"
	"cadastre/fsm/fsmpb"
	"cadastre/internal/streams"
	"cadastre/query/invoice"
	"cadastre/registry"
	"cadastre/registry/money"
	"cadastre/store"
)

// maxUnpackedBytes bounds what is read from an archive of UBL files: some ten thousand invoices.
const maxUnpackedBytes = 64 << 20

func billingRoutes() []route {
	const one = "/registrars/{registrar}"
	staff := access{Staff: registry.ViewerRole}
	finance := access{Staff: registry.FinanceRole}
	money := forAccountants(registry.ViewerRole)
	return []route{
		{Path: "/billing", Access: staff, List: listClosedMonths},
		{Path: "/billing/export", Access: calls.AccessTo(clusterpb.Admin_Billing_FullMethodName).ForStaff(), Page: downloadExport},
		{Path: yearPath, Access: calls.AccessTo(clusterpb.Admin_Billing_FullMethodName).ForStaff(), Page: showYear},
		{Path: yearFilePath, Access: calls.AccessTo(clusterpb.Admin_Billing_FullMethodName).ForStaff(), Page: downloadYear},
		{Path: "/billing/invoices", Access: staff, List: listAllInvoices},
		{Path: invoiceArchivePath, Access: staff, Page: downloadInvoices},
		{Path: "/billing/unpaid", Access: staff, List: listUnpaid},
		{Path: "/billing/incomplete", Access: staff, List: listIncomplete},
		{Path: "/billing/close", Access: calls.AccessToSend(&fsmpb.BillingClose{}), Change: closeMonth},
		{Path: "/billing/settings", Access: calls.AccessToSend(&fsmpb.BillingSettings{}), Change: changeBillingSettings},
		{Path: "/billing/resume", Access: calls.AccessToSend(&fsmpb.BillingResume{}), Change: resumeInvoices},
		{Path: one + "/invoices", Access: money, List: ofRegistrar(accountInvoices)},
		{Path: one + "/invoices/{file}", Access: money, Page: downloadInvoice},
		{Path: one + "/billing", Access: finance, Change: ofRegistrar(changeBillingDetails)},
		{Path: one + "/book", Access: calls.AccessToSend(&fsmpb.BillingBook{}), Change: ofAccount(accountBook)},
		{Path: one + "/reverse", Access: calls.AccessToSend(&fsmpb.BillingBook{}), Change: ofRegistrar(accountReverse)},
		{Path: one + "/currency", Access: finance, Change: ofRegistrar(accountOpen)},
	}
}

// countBillingWaits returns 1 while a month's closing, or the invoicing after a restore, waits for
// a bookkeeper, and otherwise 0.
func countBillingWaits(_ *request, tx *store.ReadTx) int {
	if books := tx.Books(); books.AwaitsResume() || invoice.IsClosingWaiting(tx) {
		return 1
	}
	return 0
}

func billingCrumbs() []link { return []link{{Text: "Billing", URL: "/billing"}} }

func (req *request) billingStatus() (status *invoice.BillingStatus, err error) {
	err = req.view(func(tx *store.ReadTx) error { status = invoice.ReadStatus(tx); return nil })
	return status, err
}

func listClosedMonths(req *request) (*list, error) {
	status, err := req.billingStatus()
	if err != nil {
		return nil, err
	}
	next := link{Text: "Close a month", URL: "/billing/close", Main: true}
	if status.Held {
		next = link{Text: "Resume invoices", URL: "/billing/resume", Main: true}
	}
	l := &list{
		Head: head{Title: "Billing", Subtitle: status.Summary, IsMessage: true, Actions: []link{
			{Text: "Bank payments", URL: paymentsPath}, {Text: "Payment requests", URL: paymentRequestsPath}, {Text: "Revenue", URL: "/billing/revenue"},
			{Text: "The year", URL: yearPath},
			{Text: "Invoices", URL: "/billing/invoices"}, {Text: "Overdue", URL: "/billing/unpaid"}, {Text: "Settings", URL: "/billing/settings"}, next,
		}},
		Columns: []column{
			{Name: "month", Label: "Month"}, {Name: "closed_at", Label: "Closed"}, {Name: "by", Label: "By"}, {Name: "invoices", Label: "Invoices", Right: true},
			{Label: "Documents"}, {Label: "Lines"}, {Label: "Balances"}, {Label: "Revenue"}, {Label: "Rows"}, {Label: "Tax"}, {Label: "Direct sales"}, {Label: "Gifts"},
		},
		NewestFirst: true, Empty: "No month is closed yet.",
	}
	if count := len(status.Incomplete); count > 0 {
		l.Head.Actions = slices.Insert(l.Head.Actions, 0, link{Text: counted(count, "registrar lacks", "registrars lack") + " details", URL: "/billing/incomplete"})
	}
	for _, m := range slices.Backward(status.Months) {
		cells := []cell{
			{Text: m.Month, Class: "nw"}, {Text: m.ClosedAt[:len("2027-04-01")], Value: m.ClosedAt, Class: "nw"}, {Text: cmp.Or(m.By, "automatically")},
			{Text: formatCount(m.Documents), Value: fmt.Sprint(m.Documents), URL: withQuery("/billing/invoices", "month", m.Month)},
			{Text: "invoices.zip", URL: withQuery(invoiceArchivePath, "month", m.Month)},
		}
		for _, what := range invoice.Exports() {
			cells = append(cells, cell{Text: what + ".csv", URL: withQuery("/billing/export", "month", m.Month, "what", what)})
		}
		l.Rows = append(l.Rows, row{Cells: cells})
	}
	return l, nil
}

func listIncomplete(req *request) (*list, error) {
	status, err := req.billingStatus()
	if err != nil {
		return nil, err
	}
	l := &list{
		Head: head{
			Title:    "Missing billing details",
			Subtitle: "Closing a month waits when it comes to one of these registrars and has charges for it.", Crumbs: billingCrumbs(),
		},
		Columns: []column{{Name: "registrar", Label: "Registrar"}, {Name: "missing", Label: "An invoice would lack"}, {Label: "To do"}}, Empty: "Nothing is missing.",
	}
	for _, r := range status.Incomplete {
		l.Rows = append(l.Rows,
			row{Cells: []cell{{Text: r.Registrar}, {Text: r.Missing}, linkCell(req.allowedLink("Set the details", pathTo("registrars", r.Registrar, "billing")))}})
	}
	return l, nil
}

// downloadExport answers with exactly the same file that the command line writes.
func downloadExport(req *request) error {
	in := &clusterpb.BillingRequest{What: cmp.Or(req.value("what"), "lines"), Month: req.value("month")}
	if !slices.Contains(invoice.Exports(), in.GetWhat()) {
		return notFound("There is no such export")
	}
	ctx, cancel := context.WithCancel(req.ctx)
	defer cancel()
	stream, err := req.admin.Billing(ctx, in)
	if err != nil {
		return err
	}
	var out io.Writer
	var unsent error
	err = streams.Each(stream, func(chunk *clusterpb.ReportChunk) bool {
		if out == nil { // start the download only now, so that a refusal can be shown as a page
			out = req.download(in.GetWhat()+"-"+cmp.Or(in.GetMonth(), "last")+".csv", "text/csv; charset=utf-8")
		}
		_, unsent = out.Write(chunk.GetData())
		return unsent == nil
	})
	return cmp.Or(err, unsent)
}

func resumeInvoices(req *request) (*change, error) {
	var status *invoice.BillingStatus
	var level uint32
	err := req.view(func(tx *store.ReadTx) error {
		status = invoice.ReadStatus(tx)
		level = tx.FeatureLevel()
		return nil
	})
	if err != nil {
		return nil, err
	}
	return &change{
		Head: head{Title: "Resume invoices after a restore", Subtitle: status.Summary, IsMessage: true, Crumbs: billingCrumbs()}, Back: "/billing",
		Fields: []field{
			{Name: "last", Label: "Last number that was ever issued", Hint: `Of an invoice or a credit note, or "none".`, Required: true, Mono: true},
			{Name: "files", Label: "The lost documents", Hint: "A UBL file, or a ZIP archive of them.", Kind: fieldFile},
			{Name: "void", Label: "Lost numbers whose documents nobody has", Kind: fieldLines, Mono: true},
		},
		Plan: func() (*plan, error) {
			files, err := unpackUBL(req.file("files"))
			if err != nil {
				return nil, err
			}
			void := strings.Fields(req.value("void"))
			command, err := invoice.Resume(level, status.LastNumber, req.value("last"), files, void)
			line := []string{"billing", "resume", "--last", req.value("last"), "--from", "DIR"}
			for _, number := range void {
				line = append(line, "--void", number)
			}
			p := &plan{
				Button: "Resume invoices", Done: "The documents are entered.", Dangerous: true, Commands: []*fsmpb.Command{command}, Lines: []string{req.reasoned(line...)},
				Rows: []difference{{Subject: "Last number", Before: fmt.Sprint(status.LastNumber), After: fmt.Sprint(command.GetBillingResume().GetLastNumber())}},
			}
			for _, i := range command.GetBillingResume().GetInvoices() {
				after := "Void"
				if i.GetRegistrar() != "" {
					after = i.GetRegistrar() + ", " + formatMoney(money.Of(i.GetNetMinor()).Plus(money.Of(i.GetTaxMinor())), i.GetCurrency())
				}
				p.Rows = append(p.Rows, difference{Subject: i.GetNumber(), Before: "Lost", After: after})
			}
			return p, err
		},
	}, nil
}

// unpackUBL returns the XML files of an uploaded ZIP archive, by name. Any other upload that is not
// empty is returned as a single file.
func unpackUBL(upload []byte) (map[string][]byte, error) {
	files := map[string][]byte{}
	left := int64(maxUnpackedBytes)
	if !bytes.HasPrefix(upload, []byte("PK")) {
		if len(upload) > 0 {
			files["the file"] = upload
		}
		return files, nil
	}
	archive, err := zip.NewReader(bytes.NewReader(upload), int64(len(upload)))
	if err != nil {
		return nil, invalid("files", "The archive cannot be read")
	}
	for _, file := range archive.File {
		if !strings.EqualFold(path.Ext(file.Name), ".xml") {
			continue
		}
		content, err := file.Open()
		if err == nil {
			files[file.Name], err = io.ReadAll(io.LimitReader(content, left))
			err = cmp.Or(err, content.Close())
		}
		if left -= int64(len(files[file.Name])); err != nil || left <= 0 {
			return nil, invalid("files", "The archive is damaged or too large; the command line takes any number of files")
		}
	}
	return files, nil
}
