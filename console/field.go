package console

import (
	"slices"
)

// fieldKind is the kind of input of a field; the zero value is a line of text.
type fieldKind string

const (
	fieldLines    fieldKind = "lines"
	fieldSelect   fieldKind = "select"
	fieldTicks    fieldKind = "checkbox" // any of Options: visit.values
	fieldFile     fieldKind = "file"     // visit.file
	fieldHidden   fieldKind = "hidden"   // carries all values of its name along
	fieldPassword fieldKind = "password" // never sent back, so it has to be Late
)

// field is an entry of a form or a filter of a list.
type field struct {
	Name, Label string
	// Hint stands below the field of a form, and within that of a filter.
	Hint    string
	Kind    fieldKind
	Options []option
	// Value, or Values for several, is what the field of a change holds until somebody changes it.
	Value    string
	Values   []string
	Required bool
	Mono     bool
	// Late is asked beside the reason, with the preview, and so must not alter the plan's rows.
	Late bool
	// IsWrong is set for the field that an error names.
	IsWrong bool
}

// option is one choice of a field; without a Label it shows its Value.
type option struct{ Value, Label string }

// Holds reports whether the option is chosen.
func (f field) Holds(value string) bool { return slices.Contains(f.Values, value) }

// filled returns the fields with what the request has for them.
func (req *request) filled(fields []field) []field {
	fields = slices.Clone(fields)
	for i := range fields {
		fields[i].Value, fields[i].Values = req.value(fields[i].Name), req.values(fields[i].Name)
	}
	return fields
}

// prefill gives a form that was not shown yet the first values of the fields that the request does
// not name.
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
