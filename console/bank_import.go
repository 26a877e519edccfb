package console

import (
	"errors"
	"unicode/utf8"

	"cadastre/admin/bankfile"
	"cadastre/fsm/billing"
	"cadastre/fsm/fsmpb"
	"cadastre/internal/textfile"
	"cadastre/query/invoice"
	"cadastre/query/visible"
	"cadastre/registry"
)

func importStatement(req *request) (*change, error) {
	t, err := req.openBankTable()
	if err != nil {
		return nil, err
	}
	c := &change{
		Head: head{Title: "Import a bank statement", Subtitle: "Nothing is booked twice, also from files that overlap.", Crumbs: paymentCrumbs()},
		Back: paymentsPath,
		Fields: []field{
			{Name: "file", Label: "Statement", Hint: "camt.053 or CSV. For CSV, you then choose its columns.", Kind: fieldFile, Required: true},
		},
		Plan: func() (*plan, error) { return req.planStatement(t) },
	}
	account := field{
		Name: "account", Label: "Bank account", Hint: "That of a CSV file, if its balances do not tell, or one in a camt.053 file that the billing settings lack.",
	}
	if t != nil {
		c.Head.Subtitle = t.advice()
		c.Fields = append(c.Fields, t.fields()...)
	} else if !utf8.Valid(req.file("file")) {
		c.Fields = append(c.Fields, encodingField())
	}
	c.Fields = append(c.Fields, account)
	return c, nil
}

// planStatement previews the import of the uploaded file. t is nil unless that may be a table.
func (req *request) planStatement(t *bankTable) (*plan, error) {
	o := bankfile.Options{Encoding: req.value("encoding"), Decode: textfile.ChosenReader, Account: req.value("account"), Imported: req.findImportedRows}
	line := append([]string{"billing", "import", "FILE"}, req.filledFlags("account", "encoding")...)
	if t != nil {
		if t.awaitsEntries() {
			return &plan{Notes: []string{"Nothing yet: fill in the entries above."}}, nil
		}
		flags, err := t.complete(&o)
		if err != nil {
			return nil, err
		}
		line = append(line, flags...)
	}
	file, err := bankfile.Read(req.file("file"), o)
	if refused, isRefusal := errors.AsType[*registry.Error](err); isRefusal && refused.Field == bankfile.FieldDateOrder {
		return nil, invalid("date-order", "The file's dates could have the day or the month first. Choose which it is")
	}
	if err != nil {
		return nil, err
	}
	p := &plan{Lines: []string{req.reasoned(line...)}, Reason: "Bank statement", Dangerous: true}
	planned, rows, err := req.previewImport(file.Import)
	if err != nil {
		return nil, err
	}
	p.Rows, p.Notes, p.Warnings = rows, p.asMessages(append(file.Notes, planned.Summary())...), p.asMessages(planned.Warnings()...)
	if planned.Booked+planned.Waiting > 0 {
		p.Button = "Import " + counted(planned.Booked+planned.Waiting, "payment", "payments")
	} else if planned.HasNews() {
		p.Button = "Record the balances"
	}
	p.Commands = []*fsmpb.Command{planned.Command(file.Import)}
	p.Do = func() (*outcome, error) {
		result, err := req.execute(p.Commands[0])
		return &outcome{Message: invoice.CountsOf(result).Summary()}, err
	}
	return p, nil
}

// findImportedRows returns what is stored of the days of a CSV file, or nil if that cannot be told.
func (req *request) findImportedRows(c *fsmpb.BillingImport) (rows *billing.ImportedRows) {
	_ = req.readVisible(func(v *visible.View) (err error) { // the preview meets the same failure, and reports it
		rows, err = v.FindImportedRows(c)
		return err
	})
	return rows
}
