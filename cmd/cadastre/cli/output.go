package cli

import (
	"encoding/json"
	"fmt"
	"strconv"
	"strings"
	"text/tabwriter"

	"cadastre/admin/jsondoc"
	"cadastre/fsm/core"
	"cadastre/query/listing"
	"cadastre/registry"
)

// PrintResult prints what a verb found: the value as JSON if that was asked for, else the text.
func (a *App) PrintResult(value any, text string) error {
	return a.PrintVerbatim(value, a.FormatNames(text))
}

// PrintVerbatim is PrintResult for a text that people copy, in which names stay as they are.
func (a *App) PrintVerbatim(value any, text string) error {
	if a.CSV && !a.JSON {
		return &UsageError{Reason: "this result is not a list: use --json instead of --csv"}
	}
	if !a.JSON {
		_, err := fmt.Fprintln(a.Stdout, strings.TrimRight(text, "\n"))
		return err
	}
	encoder := json.NewEncoder(a.Stdout)
	encoder.SetIndent("", "  ")
	encoder.SetEscapeHTML(false)
	return encoder.Encode(value)
}

// Printf tells the person at standard error something. If nobody reads it, nothing is lost.
func (a *App) Printf(format string, args ...any) {
	text := fmt.Sprintf(format, args...)
	if isTerminal(a.Stderr) {
		text = listing.RefusalWithWrittenNames(text)
	}
	_, _ = fmt.Fprint(a.Stderr, text)
}

// FormatTable returns rows in aligned columns, the first row being the head. What others wrote
// cannot end a cell or a row.
func FormatTable(rows [][]string) string {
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

// FormatTime writes a time of the API, Unix milliseconds with 0 for never.
func FormatTime(ms int64) string { return jsondoc.Time(ms) }

// NonNil copies a list, so that an empty one is [] in JSON and not null.
func NonNil(list []string) []string { return append([]string{}, list...) }

// FormatNonZero formats a number, and 0 as nothing.
func FormatNonZero(n uint64) string {
	if n == 0 {
		return ""
	}
	return fmt.Sprint(n)
}

// FormatRole formats the role of a node, and an unknown one as nothing.
func FormatRole(role uint32) string {
	if role == 0 {
		return ""
	}
	return registry.NodeRole(role).String()
}

// FormatActor names beside a registrar who of its people acted.
func FormatActor(actor, person string) string {
	if person == "" {
		return actor
	}
	return actor + " (" + person + ")"
}

// Printable writes the characters that could end a line or steer a terminal as escapes, such as \n.
func Printable(text string) string {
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

// NoteGift tells staff if their order has given a direct customer something for which she would be billed.
func (a *App) NoteGift(isGift bool) {
	if isGift {
		a.Printf("%s\n", core.GiftNote)
	}
}
