package cli

import (
	"io"
	"os"

	"golang.org/x/term"

	"cadastre/query/listing"
)

// showsWrittenNames reports whether internationalised names are also shown in their Unicode
// ("written") form, which is the case if a person reads the output. Scripts get only the ASCII
// form, so that each name stays one word.
func (a *App) showsWrittenNames() bool { return !a.CSV && isTerminal(a.Stdout) }

func isTerminal(w io.Writer) bool {
	f, isFile := w.(*os.File)
	return isFile && term.IsTerminal(int(f.Fd()))
}

// FormatNames gives the internationalised names of a text in both forms, if it goes to a terminal.
func (a *App) FormatNames(text string) string {
	if !a.showsWrittenNames() {
		return text
	}
	return listing.WithWrittenNames(text)
}

// FormatNameTable is FormatTable with FormatNames for each cell.
func (a *App) FormatNameTable(rows [][]string) string {
	if a.showsWrittenNames() {
		for _, row := range rows {
			addWrittenNames(row)
		}
	}
	return FormatTable(rows)
}

func addWrittenNames(cells []string) {
	for i, cell := range cells {
		cells[i] = listing.WithWrittenNames(cell)
	}
}
