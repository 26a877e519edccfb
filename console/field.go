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

// field is an input of a form, or a filter of a list.
type field struct {
	Name, Label string
	// Hint is shown below the field in a form, and inside the field in a filter.
	Hint    string
	Kind    fieldKind
	Options []option
	// Value, or Values for several, is the initial content of the field in a change's form.
	Value    string
	Values   []string
	Required bool
	Mono     bool
	// Late puts the field below the preview, beside the reason. Its value therefore must not alter
	// the plan's rows.
	Late bool
	// IsWrong is set for the field that an error names.
	IsWrong bool
}

// option is one choice of a field; without a Label it shows its Value.
type option struct{ Value, Label string }

// Holds reports whether the option is chosen.
func (f field) Holds(value string) bool { return slices.Contains(f.Values, value) }

// filled returns a copy of the fields with the values from the request.
func (req *request) filled(fields []field) []field {
	fields = slices.Clone(fields)
	for i := range fields {
		fields[i].Value, fields[i].Values = req.value(fields[i].Name), req.values(fields[i].Name)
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
