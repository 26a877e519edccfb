package export

import (
	"fmt"
	"iter"
	"strings"
	"time"

	"cadastre/registry/money"
)

// table is one CSV file. Its columns and their SQL types are in the order of the cells.
type table struct {
	name           string
	columns, types []string
	rows           iter.Seq2[[]string, error]
}

// column is a column of a table whose rows are made from values of type T.
type column[T any] struct {
	name, sqlType string
	cell          func(T) string
}

func tableOf[T any](name string, values iter.Seq[T], columns ...column[T]) table {
	t := table{name: name}
	for _, c := range columns {
		t.columns = append(t.columns, c.name)
		t.types = append(t.types, c.sqlType)
	}
	t.rows = func(yield func([]string, error) bool) {
		cells := make([]string, len(columns))
		values(func(value T) bool {
			for i, c := range columns {
				cells[i] = c.cell(value)
			}
			return yield(cells, nil)
		})
	}
	return t
}

func key[T any](c column[T]) column[T] {
	c.sqlType += " PRIMARY KEY"
	return c
}

func text[T any, S ~string](name string, get func(T) S) column[T] {
	return column[T]{name, "text", func(value T) string { return textCell(string(get(value))) }}
}

// textCell keeps a row on one line of valid UTF-8. PostgreSQL takes no NUL, and psql ends a table at a
// line with `\.` even inside quotes.
func textCell(s string) string {
	return strings.Map(func(r rune) rune {
		if r < ' ' {
			return ' '
		}
		return r
	}, s)
}

type integer interface {
	~int | ~int64 | ~uint8 | ~uint16 | ~uint32 | ~uint64
}

func number[T any, N integer](name string, get func(T) N) column[T] {
	return column[T]{name, "bigint", func(value T) string { return fmt.Sprint(get(value)) }}
}

// amount returns a column of money in hundredths, with decimal places if the amount needs them.
func amount[T any](name string, get func(T) money.Amount) column[T] {
	return column[T]{name, "numeric", func(value T) string { return get(value).HundredthsText() }}
}

// optional makes a column of numbers write an empty cell for 0, which stands for none.
func optional[T any](c column[T]) column[T] {
	return column[T]{c.name, c.sqlType, func(value T) string { return strings.TrimPrefix(c.cell(value), "0") }}
}

// flag returns a column of 1 or 0, which all databases can add up.
func flag[T any](name string, get func(T) bool) column[T] {
	return number(name, func(value T) int {
		if get(value) {
			return 1
		}
		return 0
	})
}

const instantType = "timestamptz"

func instant[T any](name string, get func(T) time.Time) column[T] {
	return column[T]{name, instantType, func(value T) string { return timeCell(get(value)) }}
}

func timeCell(at time.Time) string {
	if at.IsZero() {
		return ""
	}
	return at.UTC().Format("2006-01-02T15:04:05.000Z")
}

// list returns a column that joins values with spaces. The values must not contain spaces.
func list[T, V any](name string, get func(T) []V) column[T] {
	return text(name, func(value T) string {
		var words []string
		for _, v := range get(value) {
			words = append(words, fmt.Sprint(v))
		}
		return strings.Join(words, " ")
	})
}
