package reference

import (
	"cmp"
	"encoding"
	"encoding/json"
	"errors"
	"fmt"
	"net/netip"
	"reflect"
	"regexp"
	"strings"

	"cadastre/internal/settingsdoc"
)

// Tables returns a Markdown section for each TOML table of a struct. The struct's values are the
// defaults. A line below each table names the keys that a reload applies, if there are any. It
// fails for a setting that is not described in whole sentences.
func Tables(settings any) (string, error) {
	w := &writer{}
	w.out.WriteString("\n## Top-level keys\n")
	w.table(reflect.Indirect(reflect.ValueOf(settings)), "", false)
	return w.out.String() + "\n", errors.Join(w.errs...)
}

type writer struct {
	out  strings.Builder
	errs []error
}

// table writes the keys of one TOML table, then the tables in it.
func (w *writer) table(v reflect.Value, path string, reloads bool) {
	w.out.WriteString("\n| Key | Description | Values | Default |\n|---|---|---|---|\n")
	var inner []func()
	var keys, reloaded []string
	for i := range v.NumField() {
		field := v.Type().Field(i)
		value := v.Field(i)
		key, _, _ := strings.Cut(field.Tag.Get("toml"), ",")
		if key == "" {
			continue
		}
		if err := CheckSentences(docLine(field.Tag)); err != nil {
			w.errs = append(w.errs, fmt.Errorf("the doc tag of %s: %w", path+key, err))
		}
		reloads := reloads || field.Tag.Get("reload") != ""
		heading := "[" + path + key + "]"
		if field.Type.Kind() == reflect.Slice && isTable(field.Type.Elem()) {
			value = reflect.Zero(field.Type.Elem())
			heading = "[" + heading + "]"
		}
		if !isTable(value.Type()) {
			w.row(key, field.Tag, value)
			keys = append(keys, key)
			if reloads {
				reloaded = append(reloaded, key)
			}
			continue
		}
		inner = append(inner, func() {
			fmt.Fprintf(&w.out, "\n## `%s`\n\n%s\n", heading, Markdown(field.Tag.Get("doc")))
			w.table(value, path+key+".", reloads)
		})
	}
	switch {
	case len(reloaded) == 0:
	case len(reloaded) == len(keys) && len(keys) > 1:
		w.out.WriteString("\nA reload applies all of these keys.\n")
	default:
		w.out.WriteString("\nA reload applies `" + strings.Join(reloaded, "`, `") + "`.\n")
	}
	for _, write := range inner {
		write()
	}
}

func (w *writer) row(key string, tag reflect.StructTag, value reflect.Value) {
	values := typeName(value.Type(), tag.Get("is"))
	if allowed := settingsdoc.Range(tag); allowed != "" {
		values += ": " + Markdown(allowed)
	}
	fmt.Fprintf(&w.out, "| `%s` | %s | %s | %s |\n", key, Markdown(docLine(tag)), values, defaultOf(tag, value))
}

// minSentenceWords rules out fragments such as "A year."
const minSentenceWords = 4

// CheckSentences returns an error unless the text has the form of one or more whole sentences.
func CheckSentences(text string) error {
	first, _, _ := strings.Cut(text, ". ")
	if !regexp.MustCompile(`^[A-Z].*\.$`).MatchString(text) || len(strings.Fields(first)) < minSentenceWords {
		return fmt.Errorf("%q is not a whole sentence: use at least %d words, a capital letter and a full stop", text, minSentenceWords)
	}
	return nil
}

// Markdown formats plain text for a table cell. Quoted commands, keys and tables become code.
func Markdown(text string) string {
	code := regexp.MustCompile("`[^`]*`" + `|"(?:cadastre|openssl) [^"]*"|\[\[[\w.]+\]\]|\b[a-z0-9]+(?:_[a-z0-9]+)+\b|\w+://\S*[^\s.,]`)
	text = code.ReplaceAllStringFunc(text, func(found string) string { return "`" + strings.Trim(found, "\"`") + "`" })
	return strings.ReplaceAll(text, "|", `\|`)
}

// isTable reports whether the type has keys of its own, unlike a struct such as an address.
func isTable(t reflect.Type) bool {
	return t.Kind() == reflect.Struct && !t.Implements(reflect.TypeFor[encoding.TextMarshaler]())
}

func typeName(t reflect.Type, is string) string {
	switch value := reflect.Zero(t); {
	case t.Kind() == reflect.Slice:
		return "list of " + typeName(t.Elem(), is)
	case is == "file":
		return "path"
	case is == "address" || t == reflect.TypeFor[netip.AddrPort]():
		return "host:port"
	case is != "":
		return is
	case t == reflect.TypeFor[netip.Addr]():
		return "IP address"
	case t == reflect.TypeFor[netip.Prefix]():
		return "network"
	case t.Name() == "Duration":
		return "duration"
	case t.Kind() == reflect.Bool:
		return "boolean"
	case value.CanInt() || value.CanUint():
		return "integer"
	case value.CanFloat():
		return "number"
	default:
		return "string"
	}
}

func defaultOf(tag reflect.StructTag, v reflect.Value) string {
	switch given := cmp.Or(tag.Get("default"), tag.Get("zero")); {
	case given != "":
		return "`" + given + "`"
	case tag.Get("omitted") != "":
		return Markdown(tag.Get("omitted"))
	case tag.Get("required") != "" && v.IsZero():
		return "required"
	case (v.Kind() == reflect.Slice || v.Kind() == reflect.String) && v.Len() == 0:
		return "empty"
	}
	text, err := json.Marshal(v.Interface()) // TOML writes these values as JSON does
	if err != nil {
		return fmt.Sprint(v.Interface())
	}
	return "`" + string(text) + "`"
}

// docLine returns the paragraphs of a doc tag as one line.
func docLine(tag reflect.StructTag) string { return strings.ReplaceAll(tag.Get("doc"), "\n", " ") }
