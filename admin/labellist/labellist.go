// Package labellist reads lists of premium and reserved labels, for the command line and the
// console.
package labellist

import (
	"errors"
	"fmt"
	"io"
	"iter"

	"cadastre/fsm/fsmpb"
	"cadastre/internal/rowfile"
	"cadastre/registry"
	"cadastre/registry/policy"
	"cadastre/registry/policy/document"
)

const (
	// Batch is the number of labels in one command.
	Batch = 500
	// MaxNames bounds the labels in one file, because the whole file is read into memory.
	MaxNames = 1000000
)

// Batches divides count labels into batches, and yields the start and end index of each. The
// batches are of about equal size, because a short last batch could stay below the number of rows
// from which a second person must approve.
func Batches(count int) iter.Seq2[int, int] {
	return func(yield func(from, to int) bool) {
		batches := BatchCount(count)
		for i := range batches {
			if !yield(count*i/batches, count*(i+1)/batches) {
				return
			}
		}
	}
}

// BatchCount returns the number of batches into which Batches divides count labels.
func BatchCount(count int) int { return (count + Batch - 1) / Batch }

// premiumColumns are the columns of a list of premium names, in their usual order.
var premiumColumns = []rowfile.Column{
	{Name: "label", Others: []string{"name", "domain", "domainname"}}, {Name: "class", Others: []string{"tier", "priceclass", "category"}},
	{Name: "create", Others: []string{"createprice", "registration", "registrationprice"}, IsAmount: true},
	{Name: "renew", Others: []string{"renewprice", "renewal", "renewalprice"}, IsAmount: true},
	{Name: "restore", Others: []string{"restoreprice"}, IsAmount: true},
}

// ReadPremium reads labels with their prices. It also returns notes for the user. file is the
// file's name, for use in messages.
func ReadPremium(in io.Reader, file string, tld registry.DomainName, currency string) ([]*fsmpb.PremiumName, []string, error) {
	rows, err := rowfile.NewReader(in, premiumColumns)
	if err != nil {
		return nil, nil, fmt.Errorf("%s: %w", file, err)
	}
	var names []*fsmpb.PremiumName
	lines := map[string]int{}
	for {
		row, line, err := rows.Next()
		if errors.Is(err, io.EOF) {
			break
		}
		if err != nil {
			return nil, nil, fmt.Errorf("%s: %w; a line is: label,class,create,renew,restore", file, err)
		}
		name, err := premiumOfRow(row, tld, currency)
		if err != nil {
			return nil, nil, fmt.Errorf("%s, line %d: %w", file, line, err)
		}
		if first, twice := lines[name.GetLabel()]; twice {
			return nil, nil, fmt.Errorf("%s names %q in line %d and in line %d: leave one of them", file, name.GetLabel(), first, line)
		}
		if len(names) == MaxNames {
			return nil, nil, fmt.Errorf("%s: more than %d names; divide the file", file, MaxNames)
		}
		lines[name.GetLabel()] = line
		names = append(names, name)
	}
	if len(names) == 0 {
		return nil, nil, fmt.Errorf("%s names no label", file)
	}
	return names, rows.Notes(file), nil
}

func premiumOfRow(row []string, tld registry.DomainName, currency string) (*fsmpb.PremiumName, error) {
	label, err := document.ParseLabel(row[0], tld)
	if err != nil {
		return nil, err
	}
	name := &registry.PremiumName{Label: label, Class: row[1]}
	for i, minor := range []*int64{&name.CreatePriceMinor, &name.RenewPriceMinor, &name.RestorePriceMinor} {
		if *minor, err = document.ParseAmount(row[2+i], currency); err != nil {
			return nil, err
		}
	}
	if err := policy.CheckPremiumName(name); err != nil {
		return nil, err
	}
	return &fsmpb.PremiumName{
		Label: name.Label, Class: name.Class, CreatePriceMinor: name.CreatePriceMinor,
		RenewPriceMinor: name.RenewPriceMinor, RestorePriceMinor: name.RestorePriceMinor,
	}, nil
}

// ReadReserved reads labels, and returns them without duplicates. It also returns notes for the
// user. file is the file's name, for use in messages.
func ReadReserved(in io.Reader, file string, tld registry.DomainName) ([]string, []string, error) {
	rows, err := rowfile.NewReader(in, []rowfile.Column{{Name: "label", Others: []string{"name", "domain", "domainname"}, IsWord: true}})
	if err != nil {
		return nil, nil, fmt.Errorf("%s: %w", file, err)
	}
	var labels []string
	seen := map[string]bool{}
	for {
		row, line, err := rows.Next()
		if errors.Is(err, io.EOF) {
			break
		}
		if err != nil {
			return nil, nil, fmt.Errorf("%s: %w", file, err)
		}
		label, err := document.ParseReservedLabel(row[0], tld)
		if err != nil {
			return nil, nil, fmt.Errorf("%s, line %d: %w", file, line, err)
		}
		if seen[label] {
			continue
		}
		if len(labels) == MaxNames {
			return nil, nil, fmt.Errorf("%s: more than %d labels; divide the file", file, MaxNames)
		}
		seen[label] = true
		labels = append(labels, label)
	}
	if len(labels) == 0 {
		return nil, nil, fmt.Errorf("%s names no label", file)
	}
	return labels, rows.Notes(file), nil
}
