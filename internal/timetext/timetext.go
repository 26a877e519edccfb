// Package timetext reads times as people write them.
package timetext

import (
	"errors"
	"fmt"
	"time"

	"github.com/pelletier/go-toml/v2"
)

var errTime = errors.New("want a time such as 2027-01-01T00:00:00Z or a date such as 2027-01-01")

// Parse reads an RFC 3339 time or a date, which means its first instant in UTC.
func Parse(s string) (time.Time, error) {
	for _, layout := range []string{time.RFC3339, time.DateOnly} {
		if t, err := time.Parse(layout, s); err == nil {
			return t.UTC(), nil
		}
	}
	return time.Time{}, fmt.Errorf("%q: %w", s, errTime)
}

// Value is a time in a TOML document: a text, or a time or date as TOML has them.
type Value string

// UnmarshalTOML takes the value as it stands in the document.
func (t *Value) UnmarshalTOML(value []byte) error {
	var document struct{ Value any }
	if err := toml.Unmarshal(append([]byte("value = "), value...), &document); err != nil {
		return err
	}
	switch given := document.Value.(type) {
	case time.Time:
		*t = Value(given.Format(time.RFC3339Nano))
	default: // a date, a string, or another value, which is refused later
		*t = Value(fmt.Sprint(given))
	}
	return nil
}
