package listing

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"strings"
	"time"

	"cadastre/internal/rowfile"
	"cadastre/internal/timetext"
	"cadastre/query/typed"
	"cadastre/registry"
)

// NamedDomain is a row of a file of names, with what the file says beside the name.
type NamedDomain struct {
	Name      registry.DomainName
	ExpiresAt time.Time
	AuthInfo  string
}

// ReadNames reads up to limit names, with line ends, commas or spaces between them, or in the column "name" of a
// CSV file, which may also have the expiry of each name. A repeated name counts once. ReadNames also returns notes for
// the user. Errors and notes begin with file.
func ReadNames(in io.Reader, file string, limit int) ([]NamedDomain, []string, error) {
	column := rowfile.Column{Name: "expiresat", IsOptional: true}
	content, err := io.ReadAll(in)
	if err != nil {
		return nil, nil, fmt.Errorf("%s: %w", file, err)
	}
	list := newNameList(file, limit)
	notes, err := list.readTable(bytes.NewReader(content), column, func(d *NamedDomain, text string) error {
		at, ok := timetext.ParseCell(text, time.UTC)
		if !ok {
			return &typed.Error{Text: text, Reason: "is neither a name nor a day of expiry, such as 2027-01-31"}
		}
		d.ExpiresAt = at
		return nil
	})
	if err != nil && !list.hasColumns && hasNamesInOneLine(string(content)) {
		list = newNameList(file, limit)
		err = list.readWords(string(content))
	}
	if err != nil {
		return nil, nil, err
	}
	return list.result(notes)
}

// ReadTransfers reads a name from each line, which may have its authorisation information beside it. A code can
// look like a name, so a line never has two names.
func ReadTransfers(in io.Reader, file string, limit int) ([]NamedDomain, []string, error) {
	column := rowfile.Column{Name: "auth", Others: []string{"authinfo", "authcode", "code", "transfercode"}, IsOptional: true}
	list := newNameList(file, limit)
	notes, err := list.readTable(in, column, func(d *NamedDomain, text string) error {
		d.AuthInfo = text
		return nil
	})
	if err != nil {
		return nil, nil, err
	}
	return list.result(notes)
}

// nameList collects the names of a file, each once.
type nameList struct {
	file           string
	limit, repeats int
	names          []NamedDomain
	lines          []int
	// places has the index of each name in names and lines.
	places map[registry.DomainName]int
	// hasColumns is set once a row had a value in its second column, which must never be taken for a name.
	hasColumns bool
}

func newNameList(file string, limit int) *nameList {
	return &nameList{file: file, limit: limit, places: map[registry.DomainName]int{}}
}

// result returns the names, and adds a note about repeats.
func (l *nameList) result(notes []string) ([]NamedDomain, []string, error) {
	switch {
	case len(l.names) == 0:
		return nil, nil, fmt.Errorf("%s names no domain", l.file)
	case l.repeats > 0:
		notes = append(notes, fmt.Sprintf("%s: a name that is repeated counts once, so %d are left of %d.", l.file, len(l.names), len(l.names)+l.repeats))
	}
	return l.names, notes, nil
}

func (l *nameList) add(d NamedDomain, line int) error {
	at, isRepeated := l.places[d.Name]
	switch {
	case isRepeated && (l.names[at].AuthInfo != d.AuthInfo || !l.names[at].ExpiresAt.Equal(d.ExpiresAt)):
		return fmt.Errorf("%s names %s in line %d and in line %d with different values: leave one of them", l.file, d.Name, l.lines[at], line)
	case isRepeated:
		l.repeats++
	case len(l.names) == l.limit:
		return fmt.Errorf("%s: more than %d names; divide the file", l.file, l.limit)
	default:
		l.places[d.Name] = len(l.names)
		l.names = append(l.names, d)
		l.lines = append(l.lines, line)
	}
	return nil
}

// readTable reads a table of names, and calls take for each cell of its second column that is not empty.
func (l *nameList) readTable(in io.Reader, second rowfile.Column, take func(*NamedDomain, string) error) (notes []string, err error) {
	rows, err := rowfile.NewReader(in, []rowfile.Column{{Name: "name", Others: []string{"domain", "domainname"}}, second})
	if err != nil {
		return nil, fmt.Errorf("%s: %w", l.file, err)
	}
	for {
		row, line, err := rows.Next()
		if errors.Is(err, io.EOF) {
			return rows.Notes(l.file), nil
		}
		if err != nil {
			return nil, fmt.Errorf("%s: %w", l.file, err)
		}
		var d NamedDomain
		d.Name, err = typed.ListedName(row[0])
		if err == nil && row[1] != "" {
			err = take(&d, row[1])
			l.hasColumns = l.hasColumns || err == nil
		}
		if err != nil {
			return nil, fmt.Errorf("%s, line %d: %w", l.file, line, err)
		}
		if err := l.add(d, line); err != nil {
			return nil, err
		}
	}
}

// wordsOf returns the words of a line, none for a comment.
func wordsOf(line string) []string {
	if strings.HasPrefix(typed.Trim(line), "#") {
		return nil
	}
	return typed.Words(line)
}

// wholeName reads a name that nothing else in a row can be mistaken for: it has a dot, and does not
// end with a number.
func wholeName(word string) (registry.DomainName, error) {
	name, err := typed.ListedName(word)
	if err == nil && registry.CheckHostName("name", name) != nil {
		return "", &typed.Error{Text: word, Reason: "is no whole domain name, such as shop.example"}
	}
	return name, err
}

// hasNamesInOneLine reports whether a line begins, or may begin, with two names, as no row of a table does.
func hasNamesInOneLine(text string) bool {
	for line := range strings.Lines(text) {
		for i, word := range wordsOf(line) {
			_, err := wholeName(word)
			if typed.IsAmbiguous(err) || (err == nil && i == 1) {
				return true
			}
			if err != nil {
				break
			}
		}
	}
	return false
}

func (l *nameList) readWords(text string) error {
	for i, line := range strings.Split(text, "\n") {
		for _, word := range wordsOf(line) {
			name, err := wholeName(word)
			if err != nil {
				return fmt.Errorf("%s, line %d: %w", l.file, i+1, err)
			}
			if err := l.add(NamedDomain{Name: name}, i+1); err != nil {
				return err
			}
		}
	}
	return nil
}
