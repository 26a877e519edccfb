// Package idnfile compiles the files in which IDN tables are published: label generation rulesets in
// XML (RFC 7940) and IANA's plain lists of code points. It runs outside the state machine.
//
// Start with compile.go.
package idnfile

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io"
	"strconv"
	"strings"
	"unicode/utf8"

	"cadastre/registry/idn"
)

// maxFileBytes is over four times the size of ICANN's Chinese table.
const maxFileBytes = 16 << 20

// Compiled is a table that is ready to be loaded.
type Compiled struct {
	*idn.Table
	// Data is its stored form.
	Data string
	// Entries counts its code points and sequences.
	Entries int
}

// Compile reads a table in XML or in the plain form. tag and name, unless they are "", replace the
// tag and the name in the file.
func Compile(file io.Reader, tag, name string) (*Compiled, error) {
	text, err := io.ReadAll(io.LimitReader(file, maxFileBytes+1))
	if err != nil {
		return nil, err
	}
	if len(text) > maxFileBytes {
		return nil, fmt.Errorf("the file of a table has at most %d MiB", maxFileBytes>>20)
	}
	text = bytes.TrimPrefix(text, []byte("\uFEFF"))
	compile := compilePlain
	if bytes.HasPrefix(bytes.TrimSpace(text), []byte("<")) {
		compile = compileXML
	}
	rules, err := compile(text)
	if err != nil {
		return nil, err
	}
	if rules.Tag, rules.Name = cmp.Or(tag, rules.Tag), cmp.Or(name, rules.Name); rules.Tag == "" {
		return nil, errors.New("the file names no language: give the table a tag, such as --tag is")
	}
	compiled := &Compiled{Data: rules.Encode(), Entries: len(rules.Entries)}
	if compiled.Table, err = idn.ParseRuleset(compiled.Data); err != nil {
		return nil, err
	}
	return compiled, nil
}

func parseCodePoint(hex string) (rune, error) {
	n, err := strconv.ParseUint(hex, 16, 31)
	if err != nil || len(hex) < 4 || len(hex) > 6 || !utf8.ValidRune(rune(n)) {
		return 0, fmt.Errorf("%.20q is not a code point of 4 to 6 hexadecimal digits", hex)
	}
	return rune(n), nil
}

// parseSequence reads code points that are separated by spaces.
func parseSequence(list string) (string, error) {
	var sequence []rune
	for hex := range strings.FieldsSeq(list) {
		r, err := parseCodePoint(hex)
		if err != nil {
			return "", err
		}
		sequence = append(sequence, r)
	}
	return string(sequence), nil
}

func parseRange(from, to string) (idn.Range, error) {
	first, errFirst := parseCodePoint(from)
	last, errLast := parseCodePoint(to)
	err := cmp.Or(errFirst, errLast)
	if err == nil && first > last {
		err = fmt.Errorf("the range from %U to %U ends before it begins", first, last)
	}
	return idn.Range{First: first, Last: last}, err
}

func addEntry(rules *idn.Ruleset, text string) error {
	if len(rules.Entries) == idn.MaxEntries {
		return fmt.Errorf("a table has at most %d code points and sequences", idn.MaxEntries)
	}
	rules.Entries = append(rules.Entries, idn.Entry{Text: text})
	return idn.CheckEntry(text)
}

func addSequence(rules *idn.Ruleset, list string) error {
	text, err := parseSequence(list)
	if err != nil {
		return err
	}
	return addEntry(rules, text)
}

func addRange(rules *idn.Ruleset, from, to string) error {
	codes, err := parseRange(from, to)
	for r := codes.First; err == nil && r <= codes.Last; r++ {
		err = addEntry(rules, string(r))
	}
	return err
}
