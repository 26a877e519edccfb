package console

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"

	"cadastre/admin/bankfile"
	"cadastre/internal/textfile"
	"cadastre/query/visible"
)

const (
	// columnPrefix begins the names of the fields that choose columns. Their values count from 0.
	columnPrefix = "column-"
	// usualLegacyEncoding is offered first for a file that is not in UTF-8.
	usualLegacyEncoding = "windows-1252"
)

// bankTable is an uploaded statement in CSV, about which the import has to ask.
type bankTable struct {
	*request
	// sample is nil if no columns are found, as in an empty file.
	sample *bankfile.Sample
	// isNew is set until the form has shown its entries for this file. isKnown is set if the file
	// fits the last import, and isLegacy if it is not in UTF-8 or UTF-16.
	isNew, isKnown, isLegacy bool
}

// openBankTable returns nil unless a file has been uploaded that is no XML. For a new file, it fills
// in the form with the choices of the last import.
func (req *request) openBankTable() (*bankTable, error) {
	content := req.file("file")
	if req.value("file") == "" || bankfile.IsXML(content) {
		return nil, nil
	}
	var last visible.BankLayout
	var currencies []string
	err := req.readVisible(func(v *visible.View) error {
		last, currencies = v.LastBankLayout(), v.BankCurrencies()
		return nil
	})
	t := &bankTable{request: req, isNew: req.value("table") != digest(req.value("file"))}
	req.r.Form.Set("table", digest(req.value("file")))
	t.readSample(content, last)
	if !t.isNew || t.sample == nil {
		return t, err
	}
	places, isKnown := t.sample.Places(last.Columns)
	if t.isKnown = isKnown && len(last.Columns) > 0; !t.isKnown {
		last = visible.BankLayout{}
		places, _ = t.sample.Places(nil)
	}
	for _, meaning := range bankfile.Fields() {
		req.r.Form.Del(columnPrefix + meaning)
		for _, at := range places[meaning] {
			req.r.Form.Add(columnPrefix+meaning, strconv.Itoa(at))
		}
	}
	if currencies = slices.Compact(currencies); len(currencies) == 1 && places["currency"] == nil {
		last.Currency = cmp.Or(last.Currency, currencies[0])
	}
	for name, value := range map[string]string{"currency": last.Currency, "date-order": last.DateOrder, "decimal-mark": last.DecimalMark} {
		req.r.Form.Set(name, cmp.Or(req.value(name), value))
	}
	return t, err
}

// readSample reads the headings in the chosen encoding. For a new file, it chooses the first that fits.
func (t *bankTable) readSample(content []byte, last visible.BankLayout) {
	encodings := []string{t.value("encoding")}
	if t.isNew {
		encodings = []string{"", cmp.Or(t.value("encoding"), last.Encoding, usualLegacyEncoding)}
	}
	for _, encoding := range encodings {
		sample, err := bankfile.SampleOf(content, bankfile.Options{Encoding: encoding, Decode: textfile.ChosenReader})
		if err == nil { // otherwise the preview says what is wrong
			t.sample, t.isLegacy = sample, encoding != ""
			t.r.Form.Set("encoding", encoding)
			return
		}
	}
}

func (t *bankTable) advice() string {
	if t.isKnown {
		return "Enter the balances of this statement, unless they are rows of the file. The other entries are those of the last import."
	}
	return "Enter the balances of this statement, unless they are rows of the file. Check which column has what. The next import remembers your choices."
}

// awaitsEntries reports whether the form has yet to ask about the file.
func (t *bankTable) awaitsEntries() bool {
	return t.isNew && t.sample != nil && t.value("opening")+t.value("closing")+t.value("unchecked") == ""
}

func (t *bankTable) fields() []field {
	encoding := encodingField()
	if t.isLegacy {
		encoding.Hint = "The file is not in UTF-8. Choose another encoding if letters with accents look wrong."
	}
	return slices.Concat([]field{
		{Name: "table", Kind: fieldHidden},
		{Name: "opening", Label: "Opening balance", Hint: "The two balances show that no row is missing."},
		{Name: "closing", Label: "Closing balance"},
		{Name: "closing-day", Label: "Day of the closing balance", Kind: fieldDay, Hint: "Empty means the day of the last payment."},
		{Name: "unchecked", Label: "Without balances", Kind: fieldTicks, Options: []option{{"yes", "Accept the file unchecked"}}},
	}, t.columnFields(), []field{
		{Name: "currency", Label: "Currency", Hint: "If no column has it."},
		{Name: "date-order", Label: "Order of dates", Kind: fieldSelect, Options: []option{
			{"", "2027-03-31 or 31.03.2027"}, {"dmy", "Day first: 31/03/2027 or 31-03-2027"}, {"mdy", "Month first: 03/31/2027"},
		}},
		{Name: "decimal-mark", Label: "Decimal mark", Kind: fieldSelect, Options: []option{
			{"", "As the amounts show"}, {"point", "Point: 1,000.50"}, {"comma", "Comma: 1.000,50"},
		}},
		encoding,
	})
}

// columnFields returns a choice among the headings for each of bankfile.Fields.
func (t *bankTable) columnFields() []field {
	if t.sample == nil {
		return nil
	}
	var headings []option
	for at, heading := range t.sample.Headings {
		if at < len(t.sample.Cells) && heading != "" && t.sample.Cells[at] != "" {
			heading = fmt.Sprintf("%.40s: %.40s", heading, t.sample.Cells[at])
		}
		if heading != "" {
			headings = append(headings, option{strconv.Itoa(at), heading})
		}
	}
	fields := []field{
		{Name: "date", Label: "Column of the booking day"},
		{Name: "amount", Label: "Column of the amount", Hint: "Choose none if money in and money out have a column each."},
		{Name: "text", Label: "Columns with the payer's message", Hint: "Tick all in which a reference may stand.", Kind: fieldTicks, Options: headings},
		{Name: "payer", Label: "Column of the payer's name"},
		{Name: "direction", Label: "Column that says in or out", Hint: "If amounts have no minus."},
		{Name: "credit", Label: "Column of money in"}, {Name: "debit", Label: "Column of money out"},
		{Name: "balance", Label: "Column of the balance after each row"}, {Name: "id", Label: "Column of the bank's own reference"},
		{Name: "currency", Label: "Column of the currency"}, {Name: "status", Label: "Column that says booked or pending"},
	}
	for i := range fields {
		fields[i].Name = columnPrefix + fields[i].Name
		if fields[i].Kind == "" {
			fields[i].Kind, fields[i].Options = fieldSelect, append([]option{{Label: "None"}}, headings...)
		}
	}
	return fields
}

// complete adds the form's entries to the options, and returns the flags that do the same.
func (t *bankTable) complete(o *bankfile.Options) (flags []string, err error) {
	o.Currency, o.DateOrder, o.DecimalMark = t.value("currency"), t.value("date-order"), t.value("decimal-mark")
	o.Opening, o.Closing, o.ClosingDay, o.Unchecked = t.value("opening"), t.value("closing"), t.value("closing-day"), t.value("unchecked") != ""
	if t.sample != nil {
		if o.Columns, err = t.chosenColumns(); err != nil {
			return nil, err
		}
	}
	flags = flagEach("--column", o.Columns)
	for _, name := range []string{"currency", "date-order", "decimal-mark", "opening", "closing", "closing-day"} {
		if t.value(name) != "" {
			flags = append(flags, "--"+name+"="+t.value(name))
		}
	}
	if o.Unchecked {
		flags = append(flags, "--unchecked")
	}
	return flags, nil
}

func (t *bankTable) chosenColumns() ([]string, error) {
	places := map[string][]int{}
	for _, meaning := range bankfile.Fields() {
		for _, value := range t.values(columnPrefix + meaning) {
			at, err := strconv.Atoi(value)
			if err != nil || at < 0 || at >= len(t.sample.Headings) {
				return nil, invalid(columnPrefix+meaning, "The file has no such column")
			}
			places[meaning] = append(places[meaning], at)
		}
	}
	switch {
	case places["date"] == nil:
		return nil, invalid(columnPrefix+"date", "Choose the column of the booking day")
	case places["amount"] == nil && places["credit"] == nil:
		return nil, invalid(columnPrefix+"amount", "Choose the column of the amount, or those of money in and money out")
	case places["text"] == nil:
		return nil, invalid(columnPrefix+"text", "Tick the columns with the payer's message")
	default:
		return t.sample.Columns(places), nil
	}
}
