package console

import (
	"archive/zip"
	"cmp"
	"errors"
	"fmt"
	"path"
	"strings"

	"cadastre/query/invoice"
	"cadastre/query/invoice/pdf"
	"cadastre/query/visible"
	"cadastre/registry"
)

const invoiceArchivePath = "/billing/archive"

// downloadInvoices answers with a ZIP archive of a month's invoices and credit notes, as PDF and as
// UBL. It reads one document at a time, so that no read transaction waits for a slow browser.
func downloadInvoices(req *request) error {
	month, err := registry.ParseMonth(req.value("month"))
	if err != nil {
		return err
	}
	if !req.server.exports.Take(req.Registrar) {
		return errTooManyDownloads()
	}
	defer req.server.exports.Release(req.Registrar)
	var all []invoice.Invoice
	err = req.readVisible(func(v *visible.View) (err error) {
		if !v.IsClosed(month) {
			return notFound("This month is not closed yet, so it may get further invoices")
		}
		all, err = v.InvoicesOf(month)
		return err
	})
	if err != nil {
		return err
	}
	a := &invoiceArchive{request: req, printer: pdf.NewPrinter()}
	a.out = zip.NewWriter(req.download("invoices-"+month.String()+".zip", "application/zip"))
	for _, i := range all {
		if err := cmp.Or(req.ctx.Err(), a.addInvoice(&i)); err != nil {
			return err
		}
	}
	if len(a.notes) > 0 {
		err = a.add("read-me.txt", []byte(strings.Join(a.notes, "\r\n")+"\r\n"))
	}
	return cmp.Or(err, a.out.Close())
}

type invoiceArchive struct {
	*request
	out     *zip.Writer
	printer *pdf.Printer
	// notes say what the files lack.
	notes []string
}

func (a *invoiceArchive) addInvoice(i *invoice.Invoice) error {
	if i.Recovered {
		a.notes = append(a.notes, "There are no files for "+i.Number+": a restore lost it. Keep the copy that was sent.")
		return nil
	}
	var d *invoice.InvoiceDocument
	err := a.readVisible(func(v *visible.View) (err error) { d, err = v.Invoice("", i.Number); return err })
	if errors.Is(err, registry.CodeAuthorization) {
		a.notes = append(a.notes, "There are no files for "+i.Number+": a direct customer's documents need the role support or finance.")
		return nil
	}
	if err != nil {
		return err
	}
	content, missing, err := a.printer.Print(d)
	if err != nil {
		return err
	}
	name := path.Base(i.Number)
	if len(missing) > 0 {
		a.notes = append(a.notes, fmt.Sprintf("%s.pdf shows numbers in place of %q. Ask your operator to install a font that has them.", name, string(missing)))
	}
	return cmp.Or(a.add(name+".pdf", content), a.add(name+".xml", d.UBL()))
}

func (a *invoiceArchive) add(name string, content []byte) error {
	file, err := a.out.CreateHeader(&zip.FileHeader{Name: name, Method: zip.Deflate, Modified: a.now})
	if err == nil {
		_, err = file.Write(content)
	}
	return err
}
