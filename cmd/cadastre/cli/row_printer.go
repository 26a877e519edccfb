package cli

import (
	"bufio"
	"bytes"
	"encoding/json"
	"io"
	"strings"
	"unicode/utf8"

	"cadastre/query/listing"
	"cadastre/registry"
)

// printerBytes is the size of the buffer for lists.
const printerBytes = 64 << 10

// RowPrinter prints a list of any length, row by row as the rows arrive.
type RowPrinter interface {
	Begin(columns []string) error
	Row(cells []string) error
	End() error
}

// NewRowPrinter returns a printer for the format that was asked for: --json, --csv or a table.
func (a *App) NewRowPrinter() RowPrinter {
	switch {
	case a.JSON:
		return newJSONRows(a.Stdout)
	case a.CSV:
		return &csvRows{listing.NewCSV(a.Stdout)}
	default:
		return &tableRows{out: bufio.NewWriterSize(a.Stdout, printerBytes), showsWrittenNames: a.showsWrittenNames()}
	}
}

// PrintList is PrintResult for a command that takes --csv. With that flag it prints only the rows,
// of which the first has the headings.
func (a *App) PrintList(value any, rows [][]string, text string) error {
	if a.JSON || !a.CSV {
		return a.PrintResult(value, text)
	}
	var columns []string
	for _, heading := range rows[0] {
		columns = append(columns, strings.ToLower(strings.ReplaceAll(heading, " ", "_")))
	}
	printer := a.NewRowPrinter()
	if err := printer.Begin(columns); err != nil {
		return err
	}
	for _, row := range rows[1:] {
		cells := make([]string, len(row))
		for i, cell := range row {
			if cell != "-" { // In a table for people, "-" stands for an empty cell.
				cells[i] = cell
			}
		}
		if err := printer.Row(cells); err != nil {
			return err
		}
	}
	return printer.End()
}

type csvRows struct{ *listing.CSV }

func (p *csvRows) Begin(columns []string) error { return p.Write(columns) }
func (p *csvRows) Row(cells []string) error     { return p.Write(cells) }
func (p *csvRows) End() error                   { return p.Flush() }

// jsonRows prints a list of objects whose members are the columns.
type jsonRows struct {
	out     *bufio.Writer
	columns []string
	rows    int
	text    bytes.Buffer
	encoder *json.Encoder // to text
}

func newJSONRows(w io.Writer) *jsonRows {
	p := &jsonRows{out: bufio.NewWriterSize(w, printerBytes)}
	p.encoder = json.NewEncoder(&p.text)
	p.encoder.SetEscapeHTML(false)
	return p
}

func (p *jsonRows) Begin(columns []string) error {
	p.columns = columns
	_, err := p.out.WriteString("[")
	return err
}

func (p *jsonRows) Row(cells []string) error {
	p.text.Reset()
	if p.rows++; p.rows > 1 {
		p.text.WriteByte(',')
	}
	p.text.WriteString("\n  {")
	for i, cell := range cells {
		if i > 0 {
			p.text.WriteByte(',')
		}
		p.text.WriteString("\n    \"" + p.columns[i] + "\": ")
		if err := p.encoder.Encode(cell); err != nil {
			return err
		}
		p.text.Truncate(p.text.Len() - 1) // Remove the newline that Encode appends.
	}
	p.text.WriteString("\n  }")
	_, err := p.out.Write(p.text.Bytes())
	return err
}

func (p *jsonRows) End() error {
	end := "]\n"
	if p.rows > 0 {
		end = "\n]\n"
	}
	if _, err := p.out.WriteString(end); err != nil {
		return err
	}
	return p.out.Flush()
}

// tableBlockRows is the number of rows that are aligned together. Columns grow where a later block
// needs it.
const tableBlockRows = 500

// tableRows prints aligned columns. It replaces deceptive characters with spaces, so that text that
// others wrote cannot end a cell or a row.
type tableRows struct {
	out    *bufio.Writer
	widths []int
	block  [][]string

	showsWrittenNames bool
}

func (p *tableRows) Begin(columns []string) error {
	p.widths = make([]int, len(columns))
	return p.Row(strings.Split(strings.ToUpper(strings.ReplaceAll(strings.Join(columns, "\n"), "_", " ")), "\n"))
}

func (p *tableRows) Row(cells []string) error {
	if p.showsWrittenNames {
		addWrittenNames(cells)
	}
	for i, cell := range cells {
		cells[i] = strings.Map(func(r rune) rune {
			if registry.IsDeceptive(r) {
				return ' '
			}
			return r
		}, cell)
		p.widths[i] = max(p.widths[i], utf8.RuneCountInString(cells[i]))
	}
	if p.block = append(p.block, cells); len(p.block) < tableBlockRows {
		return nil
	}
	return p.flush()
}

func (p *tableRows) flush() error {
	for _, cells := range p.block {
		var line strings.Builder
		for i, cell := range cells {
			line.WriteString(cell)
			line.WriteString(strings.Repeat(" ", p.widths[i]-utf8.RuneCountInString(cell)+2))
		}
		if _, err := p.out.WriteString(strings.TrimRight(line.String(), " ") + "\n"); err != nil {
			return err
		}
	}
	p.block = p.block[:0]
	return nil
}

func (p *tableRows) End() error {
	if err := p.flush(); err != nil {
		return err
	}
	return p.out.Flush()
}
