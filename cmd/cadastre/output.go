package main

import (
	"encoding/json"
	"fmt"
	"strconv"
	"strings"
	"text/tabwriter"
	"time"

	"cadastre/registry"
)

// result prints what a verb found: the value as JSON if that was asked for, else the text.
func (a *app) result(value any, text string) error {
	if !a.json {
		_, err := fmt.Fprintln(a.stdout, strings.TrimRight(text, "\n"))
		return err
	}
	encoder := json.NewEncoder(a.stdout)
	encoder.SetIndent("", "  ")
	encoder.SetEscapeHTML(false)
	return encoder.Encode(value)
}

// say tells the person at standard error something. If nobody reads it, nothing is lost.
func (a *app) say(format string, args ...any) { _, _ = fmt.Fprintf(a.stderr, format, args...) }

// table returns rows in aligned columns, the first row being the head. What others wrote cannot end a cell or a row.
func table(rows [][]string) string {
	var b strings.Builder
	w := tabwriter.NewWriter(&b, 0, 4, 2, ' ', 0)
	for _, row := range rows {
		for i, cell := range row {
			row[i] = strings.Map(func(r rune) rune {
				if registry.IsDeceptive(r) {
					return ' '
				}
				return r
			}, cell)
		}
		_, _ = fmt.Fprintln(w, strings.Join(row, "\t")) // a strings.Builder does not fail
	}
	_ = w.Flush() // nor here
	return b.String()
}

// instant writes a time of the API, Unix milliseconds with 0 for never.
func instant(ms int64) string {
	if ms == 0 {
		return ""
	}
	return time.UnixMilli(ms).UTC().Format("2006-01-02T15:04:05.000Z")
}

func nonNil(list []string) []string { return append([]string{}, list...) }

func unlessZero(n uint64) string {
	if n == 0 {
		return ""
	}
	return fmt.Sprint(n)
}

func roleName(role uint32) string {
	if role == 0 {
		return ""
	}
	return registry.NodeRole(role).String()
}

// withPerson names beside a registrar who of its people acted.
func withPerson(actor, person string) string {
	if person == "" {
		return actor
	}
	return actor + " (" + person + ")"
}

// printable writes the characters that could end a line or steer a terminal as escapes, such as \n.
func printable(text string) string {
	var b strings.Builder
	for _, r := range text {
		if registry.IsDeceptive(r) {
			b.WriteString(strings.Trim(strconv.QuoteRuneToASCII(r), "'"))
		} else {
			b.WriteRune(r)
		}
	}
	return b.String()
}
