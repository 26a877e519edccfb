package migration

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"cadastre/internal/rowfile"
	"cadastre/internal/textfile"
	"cadastre/registry"
)

// A proposed map is only written, never used: a person reads it first.

// sampleRows are looked at for a proposal.
const sampleRows = 200

// clue is a sign that a column has a field: its heading or all its values match. Either may be "".
type clue struct{ field, heading, values string }

// clues returns those for a kind of table. The first that fits counts.
func clues(kind registry.ObjectKind) []clue {
	const host = `[\pL\d-]+(\.[\pL\d-]+)*\.\pL[\pL\d-]+\.?`
	common := []clue{{"sponsor", "registrar|sponsor|clid", ""}, {"expires_at", "expir|validuntil|paiduntil|renewal", ""}, {"created_at", "creat|registered|registrationdate|regdate|since", ""}, {"statuses", "status", ""}}
	person := []clue{
		{"email", "mail", `\S+@\S+`}, {"fax", "fax", ""}, {"voice", "phone|^tel|mobile", `\+\d[\d .()/-]{6,}`}, {"organization", "organi[sz]ation|company", ""},
		{"postal_code", "zip|postcode|postalcode", ""}, {"city", "city|town", ""}, {"country_code", "country", `[A-Z]{2}`}, {"street", "street|address", ""},
		{"name", "name|holder|owner|registrant|customer", ""},
	}
	switch kind {
	case registry.KindDomain:
		for i := range person {
			person[i].field = holderPrefix + person[i].field
		}
		return slices.Concat([]clue{{"name_servers", `^ns\d*$|nameserver|^dns\d*$`, ""}, {"name", "^domain(name)?$", host}, {"registrant", "(holder|owner|registrant|customer)(id|no|number|handle)", ""}}, common, person)
	case registry.KindHost:
		return append([]clue{{"name", "host|server", host}, {"addresses", "^ip|address", ""}}, common...)
	default:
		return slices.Concat([]clue{{"id", "id$|handle", ""}}, common, person)
	}
}

// proposeMap writes a map for the tables, and returns what to do next.
func (s *Tables) proposeMap(m *importer, mapping *tableMap) string {
	path := filepath.Join(m.Dir, filepath.Base(cmp.Or(s.Domains, s.Contacts, s.Hosts, s.Registrars))+".map.toml")
	advice := fmt.Sprintf("a map is proposed in %s: read it, correct it, and pass it with --map", path)
	p := &proposal{hasContacts: s.Contacts != "", hasZone: s.Zone != ""}
	var err error
	for i, file := range s.files() {
		if file != "" && err == nil {
			err = p.addTable(file, kinds[i], mapping)
		}
	}
	var f *os.File
	if err == nil {
		f, err = os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600) // an earlier one may have been corrected
	}
	if err == nil {
		_, err = fmt.Fprintf(f, "# These are guesses. The fields are listed by: cadastre import csv --help\n%s%s", p.dateFormat, p.sections.String())
		err = errors.Join(err, f.Close())
	}
	if err != nil && !errors.Is(err, os.ErrExist) {
		return fmt.Sprintf("no map could be proposed: %v", err)
	}
	return advice
}

type proposal struct {
	hasContacts, hasZone bool
	dateFormat           string
	sections             strings.Builder
}

// sample returns the headings of a table, and some values of each column.
func sample(file, encoding string) (headings []string, columns [][]string, _ error) {
	f, err := os.Open(file)
	if err != nil {
		return nil, nil, err
	}
	defer func() { _ = f.Close() }() // only read
	text, err := textfile.NamedReader(f, encoding)
	if err != nil {
		return nil, nil, err
	}
	rows, err := rowfile.NewTable(text, func(cells []string) int { // a title has one cell
		if len(cells) < 2 || !isFilled(cells[1]) {
			return -1
		}
		return 0
	})
	if err != nil {
		return nil, nil, fmt.Errorf("%s: %w", file, err)
	}
	columns = make([][]string, len(rows.Headings))
	for range sampleRows {
		values, _, err := rows.Next()
		if err != nil { // the import reports it
			break
		}
		for i, value := range values {
			if isFilled(value) {
				columns[i] = append(columns[i], printable(value))
			}
		}
	}
	return rows.Headings, columns, nil
}

func allMatch(pattern string, values []string) bool {
	whole := regexp.MustCompile("^(" + pattern + ")$")
	return pattern != "" && len(values) > 0 && !slices.ContainsFunc(values, func(value string) bool { return !whole.MatchString(value) })
}

func (p *proposal) addTable(file string, kind registry.ObjectKind, mapping *tableMap) error {
	headings, columns, err := sample(file, mapping.encoding)
	if err != nil {
		return err
	}
	known := mapping.columnFields(kind, headings)
	guesses := p.guessColumns(kind, headings, columns, known)
	candidates := map[string][]string{}
	var fields, unknown []string
	for i, field := range guesses {
		switch {
		case field != "":
			if candidates[field] == nil {
				fields = append(fields, field)
			}
			candidates[field] = append(candidates[field], printable(headings[i]))
			p.noteDates(field, columns[i])
		case len(known[i]) == 0 && len(columns[i]) > 0:
			unknown = append(unknown, printable(headings[i]))
		}
	}
	fmt.Fprintf(&p.sections, "\n[%ss]\n", kind)
	for _, field := range fields {
		switch names := candidates[field]; {
		case isDoubtful(kind, field, names):
			fmt.Fprintf(&p.sections, "# It is not clear which column, if any, is %s. Remove the # before the right one:\n", field)
			for _, name := range names {
				fmt.Fprintf(&p.sections, "# %s = %q\n", field, name)
			}
			unknown = append(unknown, names...)
		case len(names) == 1:
			fmt.Fprintf(&p.sections, "%s = %q\n", field, names[0])
		default:
			fmt.Fprintf(&p.sections, "%s = %s\n", field, quotedList(names))
		}
	}
	if len(unknown) > 0 {
		fmt.Fprintf(&p.sections, "# Give each of these columns a field, or remove the # to leave out those that have none:\n# %s = %s\n",
			ignoreKey, quotedList(unknown))
	}
	return nil
}

func quotedList(names []string) string {
	var quoted []string
	for _, name := range names {
		quoted = append(quoted, fmt.Sprintf("%q", name))
	}
	return "[" + strings.Join(quoted, ", ") + "]"
}

// misleading matches the headings that may be about another time or person than their clue suggests.
var misleading = regexp.MustCompile(`renewal|last|previous|former|admin|tech|billing|abuse|security|reseller`)

// isPlainHeading reports whether a heading has only words that belong to the field. One in another
// language, whose values gave the clue, is plain too.
func isPlainHeading(kind registry.ObjectKind, field, heading string) bool {
	others := "domain|holder|owner|registrant|customer|contact|name|id|no|number|code|line|postal|address|e|s|es|ing|v"
	if strings.HasSuffix(field, "_at") {
		others = "domain|date|time|of|on|at|y|es|ed|ion|ation"
	}
	var words []string
	for _, c := range clues(kind) {
		if c.field == field || field == "registrant" && c.field == holderPrefix+"name" {
			words = append(words, c.heading)
		}
	}
	own := strings.Join(words, "|")
	isForeign := !regexp.MustCompile(own).MatchString(heading)
	return !misleading.MatchString(heading) && (isForeign || allMatch("("+own+"|"+others+")+", []string{heading}))
}

// isDoubtful reports whether a person must choose. Several columns are one list only if they are
// name servers or addresses of hosts, or are numbered.
func isDoubtful(kind registry.ObjectKind, field string, headings []string) bool {
	stem := func(heading string) string { return strings.TrimRight(normalizeWord(heading), "0123456789") }
	for _, heading := range headings {
		isUnlike := field != "name_servers" && field != "addresses" && stem(heading) != stem(headings[0])
		if isUnlike || !isPlainHeading(kind, field, stem(heading)) {
			return true
		}
	}
	return len(headings) > 1 && !isList(field)
}

// guessColumns returns a field or "" for each column. Values count only for the fields that no heading suggests.
func (p *proposal) guessColumns(kind registry.ObjectKind, headings []string, columns, known [][]string) []string {
	guesses := make([]string, len(headings))
	for _, fits := range []func(clue, int) bool{
		func(c clue, i int) bool { return regexp.MustCompile(c.heading).MatchString(normalizeWord(headings[i])) },
		func(c clue, i int) bool { return allMatch(c.values, columns[i]) },
	} {
		taken := append(slices.Concat(known...), guesses...)
		for i := range headings {
			if guesses[i] != "" || len(known[i]) > 0 || len(columns[i]) == 0 {
				continue
			}
			field := p.guess(kind, func(c clue) bool { return fits(c, i) })
			if isList(field) || !slices.Contains(taken, field) {
				guesses[i] = field
			}
		}
	}
	return guesses
}

// guess returns the field of the first clue that fits, or "" if there is none or another file has that field.
func (p *proposal) guess(kind registry.ObjectKind, fits func(clue) bool) string {
	for _, c := range clues(kind) {
		if c.field == holderPrefix+"name" && p.hasContacts {
			c.field = "registrant"
		}
		if !hasField(kind, c.field) || !fits(c) {
			continue
		}
		if c.field == "name_servers" && p.hasZone || strings.HasPrefix(c.field, holderPrefix) && p.hasContacts {
			return ""
		}
		return c.field
	}
	return ""
}

// noteDates proposes the order of day and month. It is left to a person if the values allow both.
func (p *proposal) noteDates(field string, values []string) {
	const day, month, rest = `([0-2]?\d|3[01])`, `(0?\d|1[0-2])`, `\d{4}( .*)?`
	for _, divider := range []string{".", "/", "-"} {
		d := regexp.QuoteMeta(divider)
		isDayFirst, isMonthFirst := allMatch(day+d+month+d+rest, values), allMatch(month+d+day+d+rest, values)
		dayFirst, monthFirst := "DD"+divider+"MM"+divider+"YYYY", "MM"+divider+"DD"+divider+"YYYY"
		switch {
		case !strings.HasSuffix(field, "_at"), strings.HasPrefix(p.dateFormat, "date_format"):
		case isDayFirst && (!isMonthFirst || divider == "."):
			p.dateFormat = fmt.Sprintf("date_format = %q\n", dayFirst)
		case isDayFirst:
			p.dateFormat = fmt.Sprintf("# The dates can be read both ways. Remove the # before the right one:\n# date_format = %q\n# date_format = %q\n", dayFirst, monthFirst)
		case isMonthFirst:
			p.dateFormat = fmt.Sprintf("date_format = %q\n", monthFirst)
		}
	}
}
