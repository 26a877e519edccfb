package console

import (
	"slices"
)

// fieldKind is the kind of input of a field; the zero value is a line of text.
type fieldKind string

const (
	fieldLines    fieldKind = "lines"
	fieldSelect   fieldKind = "select"
	fieldTicks    fieldKind = "checkbox" // any of Options; read with request.values
	fieldFile     fieldKind = "file"     // read with request.file
	fieldHidden   fieldKind = "hidden"   // carries along all values of its name
	fieldPassword fieldKind = "password" // never sent back to the browser, so it has to be Late
)

// These kinds have a reader, which runs before the plan; see field_read.go. request.value then gives
// the form that the comment names, whatever was typed.
const (
	fieldAmount  fieldKind = "amount"  // 1500.00, in Currency; or use request.amount
	fieldNumber  fieldKind = "number"  // 1500, of Unit and up to Most; or use request.number
	fieldPercent fieldKind = "percent" // 21.50
	fieldDay     fieldKind = "day"     // 2027-03-31
	fieldTime    fieldKind = "time"    // a day, 2027-03-31 14:30, or RFC 3339; use timeZone.parse
	fieldMonth   fieldKind = "month"   // 2027-03
	fieldPhone   fieldKind = "phone"   // +31.612345678; a national number is one of the country in CountryField
	fieldCountry fieldKind = "country" // NL
	fieldEmail   fieldKind = "email"   // info@shop.example
	fieldDomain  fieldKind = "domain"  // a name in ASCII, without "www." before one that can be registered
	fieldHost    fieldKind = "host"    // a name in ASCII with all its labels
	fieldNames   fieldKind = "names"   // each once, one a line, as for fieldDomain
	fieldServers fieldKind = "servers" // one a line, each followed by its addresses
	fieldSigners fieldKind = "signers" // as it was typed; typed.DS and typed.Signers need to know the domain
)

// field is an input of a form, or a filter of a list.
type field struct {
	Name, Label string
	// Hint is shown below the field in a form, and inside the field in a filter.
	Hint string
	// IsMessage marks a hint that was written for the command line; see words.go.
	IsMessage bool
	Kind      fieldKind
	Options   []option
	// Value, or Values for several, is the initial content of the field in a change's form.
	Value    string
	Values   []string
	Required bool
	Mono     bool
	// Late puts the field below the preview, beside the reason. Its value therefore must not alter
	// the plan's rows.
	Late bool
	// Currency, Unit (such as "day" or "%"), Most and CountryField are for the kinds that name them.
	// Most is that of 32 bits if it is 0.
	Currency, Unit, CountryField string
	Most                         uint64
	// ReadLine, if set, is the reader of each line of a field that has several values in a line.
	ReadLine func(string) (string, error)
	// Problem says what is wrong with the entry.
	Problem string
	// initial is the Value with which the form opened. It is set by request.filled.
	initial string
}

// IsWrong reports whether a refusal names the field.
func (f field) IsWrong() bool { return f.Problem != "" }

// HasLines reports whether the field takes several lines.
func (f field) HasLines() bool {
	return slices.Contains([]fieldKind{fieldLines, fieldNames, fieldServers, fieldSigners}, f.Kind)
}

// HasCalendar reports whether the field offers a date picker.
func (f field) HasCalendar() bool { return f.Kind == fieldDay || f.Kind == fieldTime }

// Keyboard returns the inputmode that a phone needs for the field, if any.
func (f field) Keyboard() string {
	return map[fieldKind]string{fieldNumber: "numeric", fieldPercent: "decimal", fieldPhone: "tel", fieldEmail: "email"}[f.Kind]
}

// option is one choice of a field; without a Label it shows its Value.
type option struct{ Value, Label string }

// Holds reports whether the option is chosen.
func (f field) Holds(value string) bool { return slices.Contains(f.Values, value) }

// filled returns a copy of the fields with the values from the request.
func (req *request) filled(fields []field) []field {
	fields = slices.Clone(fields)
	for i := range fields {
		f := &fields[i]
		f.initial = f.Value
		f.Value, f.Values = req.typedValue(f.Name), req.values(f.Name)
		if f.Kind == fieldCountry {
			f.offerCountries()
		}
	}
	return fields
}

// prefill adds each field's initial value to the request, unless the request has a value for that
// field. It is for a form that has not been shown yet.
func (req *request) prefill(fields []field) {
	for _, f := range fields {
		switch {
		case req.r.Form.Has(f.Name):
		case f.Value != "":
			req.r.Form.Set(f.Name, f.Value)
		case f.Kind == fieldSelect && len(f.Options) > 0:
			req.r.Form.Set(f.Name, f.Options[0].Value)
		default:
			req.r.Form[f.Name] = f.Values
		}
	}
}
