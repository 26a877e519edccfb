package tomlfile

import (
	"bytes"
	"errors"
	"maps"
	"reflect"
	"slices"
	"strings"

	"github.com/pelletier/go-toml/v2"
)

// Settings are the values of a document by their whole keys, such as "mail.relay". A list is one
// value, also a list of tables.
type Settings map[string]any

// SettingsOf returns the settings of a value as its document would have them.
func SettingsOf(value any) (Settings, error) {
	text, err := toml.Marshal(value)
	if err != nil {
		return nil, err
	}
	return ParseSettings(string(text))
}

// ParseSettings returns the settings of a document.
func ParseSettings(text string) (Settings, error) {
	var tables map[string]any
	if err := checkKeys([]byte(text), reflect.TypeOf(tables), maxKeys); err != nil {
		return nil, err
	}
	if err := toml.Unmarshal([]byte(text), &tables); err != nil {
		return nil, err
	}
	settings := Settings{}
	settings.add("", tables)
	return settings, nil
}

func (s Settings) add(prefix string, table map[string]any) {
	for key, value := range table {
		if inner, isTable := value.(map[string]any); isTable {
			s.add(prefix+key+".", inner)
		} else {
			s[prefix+key] = value
		}
	}
}

// Keys returns the keys in alphabetical order.
func (s Settings) Keys() []string { return slices.Sorted(maps.Keys(s)) }

// Table returns the settings of one table, by their keys within it.
func (s Settings) Table(name string) Settings {
	table := Settings{}
	for key, value := range s {
		if inner, found := strings.CutPrefix(key, name+"."); found {
			table[inner] = value
		}
	}
	return table
}

// With returns a copy in which the other settings are added or take the place of its own.
func (s Settings) With(other Settings) Settings {
	both := Settings{}
	maps.Copy(both, s)
	maps.Copy(both, other)
	return both
}

// Tables returns the settings as nested tables.
func (s Settings) Tables() map[string]any {
	root := map[string]any{}
	for _, key := range s.Keys() {
		table := root
		parts := strings.Split(key, ".")
		for _, part := range parts[:len(parts)-1] {
			inner, isTable := table[part].(map[string]any)
			if !isTable {
				inner = map[string]any{}
				table[part] = inner
			}
			table = inner
		}
		table[parts[len(parts)-1]] = s[key]
	}
	return root
}

// TOML returns the settings as a document.
func (s Settings) TOML() (string, error) {
	text, err := toml.Marshal(s.Tables())
	return string(text), err
}

// Decode decodes the settings like the function Decode. Its errors name the key, but no position.
func (s Settings) Decode(into any) error {
	text, err := s.TOML()
	if err != nil {
		return err
	}
	if err := decode(strings.NewReader(text), into, maxKeys); err != nil {
		_, _, problem := describe(err)
		return errors.New(problem)
	}
	return nil
}

// Format returns a value as it stands after the equals sign, on one line.
func Format(value any) string {
	var text bytes.Buffer
	if err := toml.NewEncoder(&text).SetTablesInline(true).Encode(map[string]any{"v": value}); err != nil {
		return err.Error()
	}
	return strings.TrimSpace(strings.TrimPrefix(text.String(), "v = "))
}
