package cli

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"strings"

	"github.com/spf13/cobra"

	"cadastre/query/listing"
)

// nameOrder is the value of --sort. If it is empty, only a table at a terminal is sorted as written.
type nameOrder string

const (
	orderWritten nameOrder = "written"
	orderStored  nameOrder = "stored"
)

const (
	// maxSortedUnasked bounds the rows that are sorted without --sort. A person at a terminal has
	// to wait for all of them before the first is shown.
	maxSortedUnasked = 100_000
	// maxSortedRows keeps a sorted list within about a gigabyte of memory.
	maxSortedRows = 2_000_000
)

func (o *nameOrder) String() string { return string(*o) }

// Type names the value in the help.
func (o *nameOrder) Type() string { return "string" }

// Set refuses an unknown order.
func (o *nameOrder) Set(value string) error {
	if *o = nameOrder(value); *o != orderWritten && *o != orderStored {
		return errors.New("want written or stored")
	}
	return nil
}

// WithSortFlag adds --sort to a command that lists names.
func (a *App) WithSortFlag(cmd *cobra.Command) *cobra.Command {
	cmd.Flags().Var(&a.nameOrder, "sort", "written sorts names by the alphabet of your locale, and stored does not (default: written for a table at a terminal)")
	return cmd
}

func (a *App) sortsAsWritten() bool {
	return a.nameOrder == orderWritten || (a.nameOrder == "" && !a.JSON && a.showsWrittenNames())
}

// localAlphabet follows the same variables as sort(1).
func localAlphabet() *listing.Alphabet {
	language, _, _ := strings.Cut(cmp.Or(os.Getenv("LC_ALL"), os.Getenv("LC_COLLATE"), os.Getenv("LANG")), "_")
	return listing.NewAlphabet(language)
}

// SortNames puts a list into the order of --sort.
func SortNames[T any](a *App, items []T, name func(T) string) {
	if a.sortsAsWritten() {
		listing.SortAsWritten(localAlphabet(), items, name)
	}
}

// NewNamePrinter is NewRowPrinter for rows that begin with a name, which it puts into the order of --sort.
func (a *App) NewNamePrinter() RowPrinter {
	printer := a.NewRowPrinter()
	if !a.sortsAsWritten() {
		return printer
	}
	return &sortedRows{RowPrinter: printer, app: a}
}

// sortedRows buffers rows in order to sort them, until the list ends or turns out to be too long.
type sortedRows struct {
	RowPrinter
	app       *App
	held      [][]string
	isTooLong bool
}

func (p *sortedRows) Row(cells []string) error {
	p.held = append(p.held, cells)
	if len(p.held) > maxSortedRows {
		return fmt.Errorf("--sort written takes at most %d rows: add a filter, or leave it out", maxSortedRows)
	}
	if p.isTooLong = p.isTooLong || (p.app.nameOrder == "" && len(p.held) > maxSortedUnasked); p.isTooLong {
		return p.release()
	}
	return nil
}

func (p *sortedRows) release() error {
	for _, cells := range p.held {
		if err := p.RowPrinter.Row(cells); err != nil {
			return err
		}
	}
	p.held = nil
	return nil
}

func (p *sortedRows) End() error {
	listing.SortAsWritten(localAlphabet(), p.held, func(cells []string) string { return cells[0] })
	err := cmp.Or(p.release(), p.RowPrinter.End())
	if p.isTooLong {
		p.app.Printf("This long list is in the order of the names' ASCII forms. Add --sort written to sort it as they are written.\n")
	}
	return err
}
