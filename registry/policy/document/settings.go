package document

import (
	"cmp"
	"fmt"
	"reflect"
	"strconv"
	"strings"

	"cadastre/internal/settingsdoc"
	"cadastre/registry"
)

// nameField is the name of the document's field that holds the name of the TLD. The other fields
// have the same names as in registry.TLDPolicy.
const nameField = "Name"

// Type returns the struct type through which a policy document is read and written as TOML and
// JSON. It is built by reflection from the settings of registry.TLDPolicy, with their keys and
// comments. Settings whose keys name a table become fields of a nested struct.
func Type() reflect.Type {
	name := reflect.StructField{Name: nameField, Type: reflect.TypeFor[string](), Tag: tag("name", `required:"yes" doc:"This is the name of the TLD."`)}
	return reflect.StructOf(append([]reflect.StructField{name}, settings(reflect.TypeFor[registry.TLDPolicy]())...))
}

func settings(stored reflect.Type) []reflect.StructField {
	forms := formsUnder("", "")
	var fields []reflect.StructField
	inTable := map[int][]reflect.StructField{} // by the table's place in fields
	for i := range stored.NumField() {
		f := stored.Field(i)
		key := f.Tag.Get("toml")
		if key == "-" {
			continue
		}
		display := reflect.StructField{Name: f.Name, Type: f.Type, Tag: tag(key, f.Tag)}
		if form, has := forms[f.Type]; has {
			display.Type = form.displayType
		} else if f.Type.Kind() == reflect.Struct {
			display.Type = reflect.StructOf(settings(f.Type))
		}
		table, inner, isInTable := strings.Cut(key, ".")
		if !isInTable {
			fields = append(fields, display)
			continue
		}
		display.Tag = tag(inner, f.Tag)
		if len(fields) == 0 || fields[len(fields)-1].Name != tableField(table) {
			fields = append(fields,
				reflect.StructField{
					Name: tableField(table), Tag: tag(table, reflect.StructTag(fmt.Sprintf("doc:%q", f.Tag.Get("table")))),
				})
		}
		inTable[len(fields)-1] = append(inTable[len(fields)-1], display)
	}
	for i := range fields {
		if len(inTable[i]) > 0 {
			fields[i].Type = reflect.StructOf(inTable[i])
		}
	}
	return fields
}

// tag returns the tag of a document's field, from the policy's description of the setting.
func tag(key string, of reflect.StructTag) reflect.StructTag {
	name, _, _ := strings.Cut(key, ",") // the options after the comma are for TOML alone
	// The first of two tags with the same name counts.
	return reflect.StructTag(fmt.Sprintf("toml:%q json:%q comment:%q %s", key, name, comment(of), of))
}

// commentColumns is the width of the comments in a document.
const commentColumns = 98

// describe returns the comment of a setting as one line.
func describe(setting reflect.StructTag) string {
	return strings.ReplaceAll(comment(setting), "\n", " ")
}

// comment returns the lines that describe a setting: its first paragraph, its values and its default, and then any second paragraph.
func comment(setting reflect.StructTag) string {
	text, more, _ := strings.Cut(setting.Get("doc"), "\n")
	if values := settingsdoc.Range(setting); values != "" {
		text += " Values: " + values + "."
	}
	if defaultValue := cmp.Or(setting.Get("default"), setting.Get("zero"), setting.Get("omitted")); defaultValue != "" {
		text += " Default: " + defaultValue + "."
	}
	return strings.TrimSpace(wrap(text, commentColumns) + "\n" + wrap(more, commentColumns))
}

func wrap(text string, columns int) string {
	var lines []string
	for _, word := range strings.Fields(text) {
		if last := len(lines) - 1; last >= 0 && len(lines[last])+1+len(word) <= columns {
			lines[last] += " " + word
		} else {
			lines = append(lines, word)
		}
	}
	return strings.Join(lines, "\n")
}

// numberForZero returns the number that a stored 0 stands for, if the setting has one.
func numberForZero(f reflect.StructField) (uint64, bool) {
	number, err := strconv.ParseUint(f.Tag.Get("zero"), 10, 32)
	return number, err == nil
}

// tableField is the name of the field for a table whose settings are fields of the policy itself.
func tableField(table string) string { return "Table_" + table }

// place returns the document's value for a field of the policy, or an invalid value if it has none.
func place(doc reflect.Value, f reflect.StructField) reflect.Value {
	if table, _, isInTable := strings.Cut(f.Tag.Get("toml"), "."); isInTable {
		doc = doc.FieldByName(tableField(table))
	}
	return doc.FieldByName(f.Name)
}

// setDefaults fills in what holds for keys that a document does not have.
func setDefaults(doc reflect.Value) error {
	for _, f := range reflect.VisibleFields(reflect.TypeFor[registry.TLDPolicy]()) {
		text, has := f.Tag.Lookup("default")
		if !has {
			continue
		}
		number, err := strconv.ParseUint(text, 10, 32)
		if err != nil {
			return fmt.Errorf("the default of %s: %w", f.Name, err)
		}
		place(doc, f).SetUint(number)
	}
	return nil
}

func showSettings(doc, stored reflect.Value, forms map[reflect.Type]form) {
	for i := range stored.NumField() {
		value := stored.Field(i)
		display := place(doc, stored.Type().Field(i))
		if !display.IsValid() {
			continue
		} else if form, has := forms[value.Type()]; has {
			display.Set(form.write(value))
		} else if value.Kind() == reflect.Struct {
			showSettings(display, value, forms)
		} else if number, has := numberForZero(stored.Type().Field(i)); has && value.IsZero() {
			display.SetUint(number)
		} else {
			display.Set(value)
		}
	}
}

// readSettings is the inverse of showSettings. prefix is put before the keys in errors.
func readSettings(doc, stored reflect.Value, prefix string, forms map[reflect.Type]form) error {
	for i := range stored.NumField() {
		f := stored.Type().Field(i)
		value := stored.Field(i)
		display := place(doc, f)
		key := prefix + f.Tag.Get("toml")
		if !display.IsValid() {
			continue
		} else if form, has := forms[f.Type]; has {
			read, err := form.read(key, display)
			if err != nil {
				return err
			}
			value.Set(read)
		} else if f.Type.Kind() == reflect.Struct {
			if err := readSettings(display, value, key+".", forms); err != nil {
				return err
			}
		} else if number, has := numberForZero(f); has && display.Uint() == number {
			// A default stays 0, so that a document that was only shown changes nothing, and is
			// accepted at feature levels that do not have the setting yet.
			value.SetZero()
		} else {
			value.Set(display)
		}
	}
	return nil
}
