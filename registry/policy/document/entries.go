package document

import (
	"bytes"
	"crypto/sha256"
	"fmt"
	"reflect"
	"strconv"
	"strings"

	"github.com/pelletier/go-toml/v2"

	"cadastre/registry"
)

// Entry is one key of a policy document as a form shows it.
type Entry struct {
	Key, Label, Comment string
	// Default is the value that the setting has unless it is set, where that is a number other than
	// 0.
	Default string
	// Off is the meaning of 0, where that is not a number.
	Off string
	// Value is the setting as text. A list has commas between its items, and a list of tables has a
	// line for each table.
	Value  string
	IsFlag bool
	// IsNested is set if the value does not fit into one line of text, so that it can be changed
	// only in the document.
	IsNested bool
}

// Entries lists the settings of a TLD in the order of its document.
func Entries(tld *registry.TLD) (entries []Entry) {
	eachEntry(reflect.ValueOf(Of(tld)[0]).Elem(), "", func(e Entry, _ reflect.Value) { entries = append(entries, e) })
	return entries
}

// WithEntries returns the TLD with the settings in values, by key, replacing its own. The result is
// checked as a document is.
func WithEntries(tld *registry.TLD, values map[string]string) (*registry.TLD, error) {
	doc := Of(tld)[0]
	var errs error
	eachEntry(reflect.ValueOf(doc).Elem(), "", func(e Entry, place reflect.Value) {
		if text, isSet := values[e.Key]; isSet && text != e.Value && errs == nil {
			if err := setEntry(place, text); err != nil {
				errs = &KeyError{Key: e.Key, Err: err}
			}
		}
	})
	if errs != nil {
		return nil, errs
	}
	text, err := toml.Marshal(doc)
	if err != nil {
		return nil, err
	}
	return Read(bytes.NewReader(text), "the policy")
}

func eachEntry(doc reflect.Value, prefix string, fn func(Entry, reflect.Value)) {
	for i := range doc.NumField() {
		f := doc.Type().Field(i)
		value := doc.Field(i)
		key, option, _ := strings.Cut(prefix+f.Tag.Get("toml"), ",")
		switch {
		case key == "name":
		case value.Kind() == reflect.Struct:
			eachEntry(value, key+".", fn)
		default:
			fn(Entry{Key: key, Label: f.Tag.Get("label"), Comment: describe(f.Tag), Default: f.Tag.Get("zero"), Off: f.Tag.Get("off"),
				Value: entryText(value), IsFlag: value.Kind() == reflect.Bool, IsNested: option == "multiline" || isTables(value)}, value)
		}
	}
}

func isTables(v reflect.Value) bool {
	return v.Kind() == reflect.Slice && v.Type().Elem().Kind() == reflect.Struct
}

func entryText(v reflect.Value) string {
	var parts []string
	switch v.Kind() {
	case reflect.Slice:
		for i := range v.Len() {
			parts = append(parts, entryText(v.Index(i)))
		}
	case reflect.Struct:
		for i := range v.NumField() {
			switch key, option, _ := strings.Cut(v.Type().Field(i).Tag.Get("toml"), ","); {
			case v.Field(i).IsZero():
			case option == "multiline": // for a setting of many lines, a digest shows whether it has changed
				parts = append(parts, fmt.Sprintf("%s with the digest %.8x", key, sha256.Sum256([]byte(v.Field(i).String()))))
			default:
				parts = append(parts, key+" "+entryText(v.Field(i)))
			}
		}
	default:
		return fmt.Sprint(v.Interface())
	}
	if isTables(v) {
		return strings.Join(parts, "\n")
	}
	return strings.Join(parts, ", ")
}

func setEntry(v reflect.Value, text string) error {
	switch {
	case v.Kind() == reflect.String:
		v.SetString(text)
	case v.Kind() == reflect.Bool && (text == "true" || text == "false"):
		v.SetBool(text == "true")
	case v.CanUint():
		n, err := strconv.ParseUint(text, 10, v.Type().Bits())
		if err != nil {
			return fmt.Errorf("%q is not a whole number, or is too large", text)
		}
		v.SetUint(n)
	case v.Kind() == reflect.Slice:
		items := strings.Fields(strings.ReplaceAll(text, ",", " "))
		v.Set(reflect.MakeSlice(v.Type(), len(items), len(items)))
		for i, item := range items {
			if err := setEntry(v.Index(i), item); err != nil {
				return err
			}
		}
	default:
		return fmt.Errorf("%q is not a valid value for this setting", text)
	}
	return nil
}
