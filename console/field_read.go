package console

import (
	"cmp"
	"errors"
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"cadastre/epp/orders"
	"cadastre/query/listing"
	"cadastre/query/texts"
	"cadastre/query/typed"
	"cadastre/registry"
	"cadastre/registry/idn"
	"cadastre/registry/money"
)

// maxReadings is how many names of a list the preview quotes as they were typed. The rows show all as they are read.
const maxReadings = 10

// reading is what a reader has made of an entry.
type reading struct {
	value string
	// notes tell the viewer what was read differently from how it was typed.
	notes []string
}

// readAs returns a reading, with a note that shows it unless it was typed in one of these ways.
func readAs(text, value, shown string, plainly ...string) reading {
	if slices.ContainsFunc(append(plainly, value, shown), func(way string) bool { return strings.EqualFold(way, text) }) {
		return reading{value: value}
	}
	return reading{value, []string{"“" + text + "” is read as " + shown + "."}}
}

// readFields reads the entries of filled fields, each with the reader of its kind, and keeps the
// results for request.value. It returns the notes for the preview, or the refusals of all wrong
// fields at once. An entry that the viewer has left as it was is never refused.
func (req *request) readFields(fields []field) (notes []string, err error) {
	if req.entries == nil {
		req.entries = map[string]string{}
	}
	var wrong []error
	for _, f := range fields {
		if f.Value == "" {
			if f.Required {
				wrong = append(wrong, invalid(f.Name, "Fill in “"+cmp.Or(f.Label, f.Name)+"”"))
			}
			continue
		}
		r, err := req.readEntry(f)
		switch isChanged := f.Value != f.initial; {
		case err != nil && isChanged:
			wrong = append(wrong, invalid(f.Name, err.Error()))
		case err == nil && (isChanged || f.Kind != "" && f.Kind != fieldLines):
			req.entries[f.Name] = r.value
			for _, note := range r.notes {
				notes = append(notes, f.Label+": "+note)
			}
		}
	}
	return notes, errors.Join(wrong...)
}

func (req *request) readEntry(f field) (reading, error) {
	text := typed.Text(f.Value)
	switch f.Kind {
	case fieldAmount:
		amount, err := typed.Amount(text, f.Currency)
		value := amount.Format(f.Currency)
		return readAs(text, value, strings.TrimSpace(formatMoney(amount, f.Currency)), formatAmount(amount, f.Currency), withoutZeros(value)), err
	case fieldNumber:
		number, err := typed.Number(text, f.Unit, cmp.Or(f.Most, math.MaxUint32))
		return readAs(text, fmt.Sprint(number), fmt.Sprint(number)), err
	case fieldPercent:
		hundredths, err := typed.Percent(text)
		value := registry.FormatPercent(hundredths)
		return readAs(text, value, withoutZeros(value)+"%", withoutZeros(value)), err
	case fieldDay:
		day, err := typed.Day(text)
		return readAs(text, day.Format(time.DateOnly), day.Format(dayLayout)), err
	case fieldTime:
		m, err := typed.Time(text)
		if m.IsDay() {
			return readAs(text, m.String(), m.At.Format(dayLayout)), err
		}
		at, _ := req.typedZone.parse(f.Name, text) // err has the refusal
		return readAs(text, m.String(), req.zone.minute(at)), err
	case fieldMonth:
		month, err := typed.Month(text)
		return readAs(text, month.String(), month.Begin().Format("January 2006")), err
	case fieldPhone:
		country, _ := typed.Country(req.value(f.CountryField), texts.Locale{Language: texts.English}) // its own field refuses it
		number, err := typed.Phone(text, country)
		return readAs(text, number, strings.Replace(number, ".", " ", 1)), err
	case fieldCountry:
		code, err := typed.Country(text, texts.Locale{Language: texts.English})
		return reading{value: code}, err
	case fieldEmail:
		address, err := typed.MailAddress(text)
		return readAs(text, address, address), err
	case fieldHost, fieldDomain:
		return req.readName(text, f.Kind)
	case fieldNames:
		return req.readNameList(text)
	case fieldServers:
		return readServers(text)
	case fieldSigners:
		return reading{value: f.Value}, typed.CheckSigners(text)
	case fieldLines, "":
		return readLines(f)
	default:
		return reading{value: f.Value}, nil
	}
}

func withoutZeros(decimal string) string {
	if !strings.Contains(decimal, ".") {
		return decimal
	}
	return strings.TrimSuffix(strings.TrimRight(decimal, "0"), ".")
}

// readLines reads free text. One in a fixed font, such as a policy, stays as it is.
func readLines(f field) (reading, error) {
	switch {
	case f.ReadLine == nil && f.Mono:
		return reading{value: f.Value}, nil
	case f.ReadLine == nil:
		return reading{value: typed.Text(f.Value)}, nil
	}
	var all reading
	var lines []string
	for _, line := range splitLines(typed.Text(f.Value)) {
		value, err := f.ReadLine(line)
		if err != nil {
			return all, err
		}
		lines = append(lines, value)
		all.notes = append(all.notes, readAs(line, value, "“"+value+"”").notes...)
	}
	all.value = strings.Join(lines, "\n")
	return all, nil
}

func (req *request) readName(text string, kind fieldKind) (r reading, err error) {
	name, err := typed.Name(text)
	if err != nil {
		return r, err
	}
	_, _, tlds, err := req.accreditable()
	if kind == fieldDomain {
		name = withoutWWW(tlds, name)
	}
	return nameReading(text, name), err
}

// withoutWWW is typed.WithoutWWW for the TLDs that are the keys of a map.
func withoutWWW(tlds map[string]string, name registry.DomainName) registry.DomainName {
	return typed.WithoutWWW(name, func(ending registry.DomainName) bool {
		_, isTLD := tlds[string(ending)]
		return isTLD
	})
}

func nameReading(text string, name registry.DomainName) reading {
	if plainly, _ := registry.ParseTypedName(text); plainly == name { // what is no name differs
		return reading{value: string(name)}
	}
	return readAs(text, string(name), idn.Display(string(name)))
}

func (req *request) readNameList(text string) (r reading, err error) {
	listed, notes, err := listing.ReadNames(strings.NewReader(text), "The list", registry.MaxPlanItems)
	if err != nil {
		return r, err
	}
	_, _, tlds, err := req.accreditable()
	listed, r.notes = registrableNames(tlds, listed, text)
	for _, note := range notes {
		if !strings.Contains(note, "columns are not used") { // such a field asks for names alone
			r.notes = append(r.notes, upperFirst(strings.TrimPrefix(note, "The list: ")))
		}
	}
	var names []string
	for _, d := range listed {
		names = append(names, string(d.Name))
	}
	r.value = strings.Join(names, "\n")
	return r, err
}

// registrableNames drops "www." where typed.WithoutWWW does, and the repeats that this makes. Its notes
// are about the names that the text has in another way.
func registrableNames(tlds map[string]string, listed []listing.NamedDomain, text string) (names []listing.NamedDomain, notes []string) {
	isListed := map[registry.DomainName]bool{}
	for _, d := range listed {
		if d.Name = withoutWWW(tlds, d.Name); !isListed[d.Name] {
			isListed[d.Name] = true
			names = append(names, d)
		}
	}
	for _, word := range typed.Words(text) {
		if name, err := typed.Name(word); err == nil && isListed[withoutWWW(tlds, name)] {
			notes = append(notes, nameReading(word, withoutWWW(tlds, name)).notes...)
		}
	}
	if more := len(notes) - maxReadings; more > 0 {
		notes = append(notes[:maxReadings], counted(more, "more entry is", "more entries are")+" read in such a way.")
	}
	if len(listed) > len(names) {
		notes = append(notes, "A name that is there with and without www counts once.")
	}
	return names, notes
}

func readServers(text string) (reading, error) {
	servers, err := typed.Servers(text)
	var lines []string
	for _, s := range servers {
		lines = append(lines, orders.Server(s.Name, s.Addresses))
	}
	r := reading{value: strings.Join(lines, "\n")}
	for _, word := range typed.Words(text) {
		if name, notName := typed.Name(word); notName == nil {
			r.notes = append(r.notes, nameReading(word, name).notes...)
		}
	}
	return r, err
}

// amount returns the entry of a fieldAmount, zero if it is empty.
func (req *request) amount(name, currency string) money.Amount {
	minor, _ := registry.ParseAmount(req.value(name), currency) // readFields has refused what is no amount
	return money.Of(minor)
}

// currencyOf returns the currency of the prices of a TLD or a name as it was typed. If the registry has
// no such TLD, it returns that of the first.
func (req *request) currencyOf(text string) string {
	name, _ := typed.Name(strings.TrimPrefix(text, ".")) // what is no name has no TLD
	tlds, _, currencies, _ := req.accreditable()         // the plan meets the same fault, and reports it
	for ; name != ""; name = name.Parent() {
		if currency, isTLD := currencies[string(name)]; isTLD {
			return currency
		}
	}
	if len(tlds) == 0 {
		return ""
	}
	return currencies[tlds[0].Value]
}

// number returns the entry of a fieldNumber, 0 if it is empty.
func (req *request) number(name string) uint64 {
	number, _ := strconv.ParseUint(req.value(name), 10, 64) // readFields has refused what is no number
	return number
}

// number32 is number for a field without Most.
func (req *request) number32(name string) uint32 { return uint32(req.number(name)) }

// offerCountries gives the field all countries to choose from, and chooses the one that was entered.
// An entry that names none, such as a code that is no longer assigned, stays among the choices.
func (f *field) offerCountries() {
	english := texts.Locale{Language: texts.English}
	f.Options = nil
	for _, code := range registry.ContactCountries() {
		f.Options = append(f.Options, option{code, english.Country(code)})
	}
	listing.SortAsWritten(listing.NewAlphabet(texts.English), f.Options, func(o option) string { return o.Label })
	if code, err := typed.Country(f.Value, english); err == nil {
		f.Value = code
	} else if f.Value != "" {
		f.Options = slices.Insert(f.Options, 0, option{Value: f.Value})
	}
	f.Options = slices.Insert(f.Options, 0, option{"", "Not chosen"})
	f.Values = []string{f.Value}
}

// markWrong puts each refusal at the field that it names, and returns those fields.
func (req *request) markWrong(problem error, groups ...[]field) (wrong []field) {
	refusals := []error{problem}
	if _, isOne := problem.(*registry.Error); !isOne { //nolint:errorlint // only an error that is not itself a refusal is taken apart
		if joined, isJoined := problem.(interface{ Unwrap() []error }); isJoined {
			refusals = joined.Unwrap()
		}
	}
	for _, err := range refusals {
		refused, isRefusal := errors.AsType[*registry.Error](err)
		for _, fields := range groups {
			if at := slices.IndexFunc(fields, func(f field) bool { return isRefusal && f.Name == refused.Field && f.Kind != fieldHidden }); at >= 0 {
				fields[at].Problem = req.explain(refused)
				wrong = append(wrong, fields[at])
			}
		}
	}
	return wrong
}
