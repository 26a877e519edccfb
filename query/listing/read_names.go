package listing

import (
	"errors"
	"fmt"
	"io"
	"time"

	"cadastre/internal/rowfile"
	"cadastre/internal/timetext"
	"cadastre/registry"
)

// NamedDomain is a row of a file of names, with what the file says beside the name.
type NamedDomain struct {
	Name      registry.DomainName
	ExpiresAt time.Time
	AuthInfo  string
}

// ReadNames reads up to limit names, given one a line or in the column "name" of a CSV file. A CSV file may
// also have the expiry of each name. ReadNames also returns notes for the user. Errors and notes begin with file.
func ReadNames(in io.Reader, file string, limit int) ([]NamedDomain, []string, error) {
	column := rowfile.Column{Name: "expiresat", IsOptional: true}
	return readNames(in, file, limit, column, func(d *NamedDomain, text string) error {
		at, ok := timetext.ParseCell(text, time.UTC)
		if !ok {
			return fmt.Errorf("expires_at: %q: want a time such as 2027-01-31T00:00:00Z or a date such as 2027-01-31", text)
		}
		d.ExpiresAt = at
		return nil
	})
}

// ReadTransfers reads names as ReadNames does, but each name may have its authorisation information beside it.
func ReadTransfers(in io.Reader, file string, limit int) ([]NamedDomain, []string, error) {
	column := rowfile.Column{Name: "auth", Others: []string{"authinfo", "authcode", "code", "transfercode"}, IsOptional: true}
	return readNames(in, file, limit, column, func(d *NamedDomain, text string) error {
		d.AuthInfo = text
		return nil
	})
}

// readNames reads a file with names and a second column. It calls take for each cell of the second column
// that is not empty.
func readNames(
	in io.Reader, file string, limit int, second rowfile.Column, take func(*NamedDomain, string) error,
) ([]NamedDomain, []string, error) {
	rows, err := rowfile.NewReader(in, []rowfile.Column{{Name: "name", Others: []string{"domain", "domainname"}}, second})
	if err != nil {
		return nil, nil, fmt.Errorf("%s: %w", file, err)
	}
	var names []NamedDomain
	lines := map[registry.DomainName]int{}
	for {
		row, line, err := rows.Next()
		if errors.Is(err, io.EOF) {
			break
		}
		if err != nil {
			return nil, nil, fmt.Errorf("%s: %w", file, err)
		}
		var d NamedDomain
		d.Name, err = registry.ParseTypedName(row[0])
		if err == nil && row[1] != "" {
			err = take(&d, row[1])
		}
		if err != nil {
			return nil, nil, fmt.Errorf("%s, line %d: %w", file, line, err)
		}
		if first, twice := lines[d.Name]; twice {
			return nil, nil, fmt.Errorf("%s names %s in line %d and in line %d: leave one of them", file, d.Name, first, line)
		}
		if len(names) == limit {
			return nil, nil, fmt.Errorf("%s: more than %d names; divide the file", file, limit)
		}
		lines[d.Name] = line
		names = append(names, d)
	}
	if len(names) == 0 {
		return nil, nil, fmt.Errorf("%s names no domain", file)
	}
	return names, rows.Notes(file), nil
}
