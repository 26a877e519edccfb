package cli

import (
	"cadastre/query/listing"
)

// showsWrittenNames reports whether internationalised names are also shown in their Unicode
// ("written") form, which is the case if a person reads the output. Scripts get only the ASCII
// form, so that each name stays one word.
func (a *App) showsWrittenNames() bool { return !a.CSV && isTerminal(a.Stdout) }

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
