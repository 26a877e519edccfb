package migration

import (
	"bytes"
	"errors"
	"io"
	"maps"
	"math"
	"regexp"
	"slices"
	"strings"

	"cadastre/internal/rowfile"
	"cadastre/registry"
)

// maxSampleValues bounds the different values that are kept of a column. So many dates show the
// order of day and month.
const maxSampleValues = 1000

// mailAddress matches one within a cell.
var mailAddress = regexp.MustCompile(`\S@\S+\.\S`)

// column is what a proposal knows of one.
type column struct {
	heading string
	// values are different ones, and filled counts the rows that have any.
	values []string
	filled int
	// hasDomains is set if most values are names under the registry's TLDs.
	hasDomains bool
	// fields are those that the heading names. Otherwise guess may have one, which is doubtful if
	// a person must confirm it.
	fields     []string
	guess      string
	isDoubtful bool
}

// sample is what a proposal knows of a table.
type sample struct {
	kind    registry.ObjectKind
	columns []*column
	rows    int
	// struckRows counts those with struck-out text.
	struckRows int
}

// readSample reads all of a part, since a column may have its first value in the last row.
func (m *importer) readSample(part tablePart, encoding string) (*sample, error) {
	f, err := part.open(m, encoding)
	if err != nil {
		return nil, err
	}
	defer func() { _ = f.Close() }() // only read
	rows, err := m.findHeadings(f)
	if err != nil {
		return nil, err
	}
	found := &sample{kind: part.kind}
	for _, heading := range rows.Headings {
		found.columns = append(found.columns, &column{heading: printable(heading)})
	}
	for m.failed() == nil {
		values, line, err := rows.Next()
		_, isBroken := errors.AsType[*rowfile.RowError](err)
		switch {
		case isBroken: // the import reports it
		case errors.Is(err, io.EOF):
			for _, c := range found.columns {
				c.hasDomains = m.areMostlyNames(c.values)
			}
			return found, nil
		case err != nil:
			return nil, err
		case part.kind != registry.KindDomain || slices.ContainsFunc(values, m.mayBeName): // not a total
			found.add(values, f.doubts(line))
		}
	}
	return nil, m.failed()
}

// findHeadings takes the fullest of the first lines that is no row. The beginning is read twice.
func (m *importer) findHeadings(f *tableFile) (*rowfile.Table, error) {
	var beginning bytes.Buffer
	var fullest []string
	_, err := rowfile.NewTable(io.TeeReader(f.Reader, &beginning), func(cells []string) int {
		if countFilled(cells) > countFilled(fullest) && !slices.ContainsFunc(cells, m.isOfRow) {
			fullest = slices.Clone(cells)
		}
		return -1
	})
	if !errors.Is(err, rowfile.ErrNoHeadings) {
		return nil, err
	}
	f.Reader = io.MultiReader(&beginning, f.Reader)
	return f.rows(func(cells []string) int {
		if len(cells) == 0 || !slices.Equal(cells, fullest) {
			return -1
		}
		return math.MaxInt // no column is known to be the key, so nothing above counts as a row
	})
}

// isOfRow reports whether a cell has what no heading has: an e-mail address, or a name of this registry.
func (m *importer) isOfRow(cell string) bool {
	return mailAddress.MatchString(cell) || slices.ContainsFunc(items(cell), m.isUnderOurTLD)
}

func (m *importer) isUnderOurTLD(word string) bool { return m.superordinate(canonicalName(word)) != "" }

func (m *importer) areMostlyNames(values []string) bool {
	count := 0
	for _, value := range values {
		if !strings.ContainsAny(value, "@ ") && m.isUnderOurTLD(value) {
			count++
		}
	}
	return 2*count > len(values)
}

func countFilled(cells []string) (count int) {
	for _, cell := range cells {
		if isFilled(cell) {
			count++
		}
	}
	return count
}

func (s *sample) add(values []string, doubts rowDoubts) {
	s.rows++
	if slices.ContainsFunc(slices.Collect(maps.Keys(doubts)), doubts.isStruck) {
		s.struckRows++
	}
	for i, value := range values {
		if doubts.isStruck(i) && isFilled(doubts[i].Unstruck) { // the old and the new value together would be neither
			value = doubts[i].Unstruck
		}
		if !isFilled(value) {
			continue
		}
		c := s.columns[i]
		c.filled++
		if len(c.values) == maxSampleValues {
			continue
		}
		value = printable(value)
		at, isKnown := slices.BinarySearch(c.values, value)
		if !isKnown {
			c.values = slices.Insert(c.values, at, value)
		}
	}
}

// join adds a further sheet of the table. A column whose heading an earlier sheet has keeps the
// field that it got there, if any.
func (s *sample) join(sheet *sample) {
	s.rows += sheet.rows
	s.struckRows += sheet.struckRows
	earlier := s.columns
	for _, c := range sheet.columns {
		at := slices.IndexFunc(earlier, func(other *column) bool { return normalizeWord(other.heading) == normalizeWord(c.heading) })
		if at < 0 {
			s.columns = append(s.columns, c)
			continue
		}
		known := earlier[at]
		known.filled += c.filled
		known.values = append(known.values, c.values...)
		if known.guess == "" && len(known.fields) == 0 {
			known.guess = c.guess
			known.isDoubtful = c.isDoubtful
		}
	}
}

// columnsFor returns the columns that give a field, or may give it.
func (s *sample) columnsFor(isWanted func(field string) bool) (found []*column) {
	for _, c := range s.columns {
		if isWanted(c.guess) || slices.ContainsFunc(c.fields, isWanted) {
			found = append(found, c)
		}
	}
	return found
}

// mostMatch reports whether a pattern matches more than half of a column's values as a whole.
func (c *column) mostMatch(pattern string) bool {
	whole := regexp.MustCompile("^(" + pattern + ")$")
	matching := 0
	for _, value := range c.values {
		if whole.MatchString(value) {
			matching++
		}
	}
	return 2*matching > len(c.values)
}
