package console

import (
	"bufio"
	"cmp"
	"encoding/json"
	"strings"

	"cadastre/query/listing"
	"cadastre/registry"
)

const (
	// rowsPerBatch is how many rows of an export are in memory at a time, which is a megabyte or
	// two.
	rowsPerBatch = 2000
	// maxExports limits the concurrent exports of a node, and maxExportsPerParty those of one
	// registrar or of staff.
	maxExports, maxExportsPerParty = 8, 3
)

// rowWriter writes the names of the columns, and then rows.
type rowWriter interface {
	Write(cells []string) error
	Flush() error
}

// export sends all rows that match the list's filter as a download. ending is ".csv" or ".json".
func (req *request) export(l *list, ending string) error {
	if !req.server.exports.Take(req.Registrar) {
		return &registry.Error{Code: registry.CodeOverloaded, Reason: "Too many exports are under way. Try again when one has ended"}
	}
	defer req.server.exports.Release(req.Registrar)
	req.readsManyRows = true
	b, err := req.readToExport(l, "")
	if err != nil {
		return err
	}
	var out rowWriter
	name := strings.TrimPrefix(req.r.URL.Path, "/")
	if ending == ".csv" {
		out = listing.NewCSV(req.download(name, "text/csv; charset=utf-8"))
	} else {
		out = &jsonRows{out: bufio.NewWriter(req.download(name, "application/json"))}
	}
	if err := out.Write(l.exported(func(i int) string { return l.Columns[i].Name })); err != nil {
		return err
	}
	for {
		for _, r := range b.rows {
			if err := out.Write(l.exported(func(i int) string { return r.Cells[i].exported() })); err != nil {
				return err
			}
		}
		if b.next == "" {
			return out.Flush()
		}
		if err := req.ctx.Err(); err != nil {
			return err
		}
		if b, err = req.readToExport(l, b.next); err != nil {
			return err
		}
	}
}

// readToExport reads a batch. A download has no customer's name, but one that is filtered by a name
// tells whose rows these are, so that is recorded.
func (req *request) readToExport(l *list, after string) (batch, error) {
	b, err := l.read(after, rowsPerBatch)
	if err == nil && req.value("q") != "" {
		err = req.nameCustomers(l, b.rows)
	}
	return b, err
}

// exported returns the result of text for each column that is exported, which is each column with a
// Name.
func (l *list) exported(text func(column int) string) []string {
	texts := make([]string, 0, len(l.Columns))
	for i := range l.Columns {
		if l.Columns[i].Name != "" {
			texts = append(texts, text(i))
		}
	}
	return texts
}

func (c *cell) exported() string {
	if c.Blank {
		return ""
	}
	return cmp.Or(c.Value, c.Text)
}

// jsonRows writes an array with an object for each row.
type jsonRows struct {
	out       *bufio.Writer
	names     []string
	separator string
}

func (j *jsonRows) Write(cells []string) error {
	if j.names == nil {
		j.names = cells
		return j.out.WriteByte('[')
	}
	line := append(j.out.AvailableBuffer(), j.separator+"\n{"...)
	j.separator = ","
	for i, text := range cells {
		value, err := json.Marshal(text)
		if err != nil {
			return err
		}
		line = append(append(append(line, `"`+j.names[i]+`":`...), value...), ',')
	}
	line[len(line)-1] = '}'
	_, err := j.out.Write(line)
	return err
}

func (j *jsonRows) Flush() error {
	_, _ = j.out.WriteString("\n]\n") // an error here is returned by Flush
	return j.out.Flush()
}
