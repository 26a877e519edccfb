package cli

import (
	"errors"
	"fmt"
	"io"
	"os"
	"strings"
	"testing"

	"golang.org/x/sys/unix"
)

// newTerminal returns the two ends of a pseudo-terminal.
func newTerminal(t *testing.T) (screen, terminal *os.File) {
	screen, err := os.OpenFile("/dev/ptmx", os.O_RDWR, 0)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = screen.Close() })
	number, err := unix.IoctlGetInt(int(screen.Fd()), unix.TIOCGPTN)
	if err := errors.Join(err, unix.IoctlSetPointerInt(int(screen.Fd()), unix.TIOCSPTLCK, 0)); err != nil {
		t.Fatal(err)
	}
	terminal, err = os.OpenFile(fmt.Sprint("/dev/pts/", number), os.O_RDWR|unix.O_NOCTTY, 0)
	if err != nil {
		t.Fatal(err)
	}
	return screen, terminal
}

// atTerminal returns the words that a function shows on a new pseudo-terminal.
func atTerminal(t *testing.T, show func(*App) error) string {
	screen, terminal := newTerminal(t)
	if err := errors.Join(show(&App{Stdout: terminal, Stderr: terminal}), terminal.Close()); err != nil {
		t.Fatal(err)
	}
	shown, _ := io.ReadAll(screen) // a closed terminal ends with an error
	return strings.Join(strings.Fields(string(shown)), " ")
}

func TestNamesAtATerminal(t *testing.T) {
	const name, both = "xn--l-0ga.se", "öl.se (xn--l-0ga.se)"
	list := func(locale string, order nameOrder, asCSV bool) func(*App) error {
		return func(a *App) error {
			t.Setenv("LC_ALL", locale)
			a.nameOrder = order
			a.CSV = asCSV
			p := a.NewNamePrinter()
			return errors.Join(p.Begin([]string{"name"}), p.Row([]string{"ost.se"}), p.Row([]string{name}), p.Row([]string{"zoo.se"}), p.End())
		}
	}
	for want, show := range map[string]func(*App) error{
		"Changed " + both + ".": func(a *App) error { return a.PrintResult(nil, "Changed "+name+".") },
		both:                    func(a *App) error { return a.PrintResult(nil, a.FormatNameTable([][]string{{name}})) },
		`"` + name + `"`:        func(a *App) error { a.JSON = true; return a.PrintResult(name, name) },
		`cadastre: no (name "öl.se" (` + name + `))`: func(a *App) error { a.Printf("cadastre: no (name %q)", name); return nil },
		"NAME " + both + " ost.se zoo.se":            list("C.UTF-8", "", false),
		"NAME ost.se zoo.se " + both:                 list("sv_SE.UTF-8", "", false),
		"NAME ost.se " + both + " zoo.se":            list("C", orderStored, false),
		"name ost.se " + name + " zoo.se":            list("C", "", true),
		"name " + name + " ost.se zoo.se":            list("C", orderWritten, true),
	} {
		if got := atTerminal(t, show); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestLongListIsNotSortedUnasked(t *testing.T) {
	var out, notes strings.Builder
	a := &App{Stdout: &out, Stderr: &notes}
	a.CSV = true
	p := &sortedRows{RowPrinter: a.NewRowPrinter(), app: a}
	var err error
	for range maxSortedUnasked + 1 {
		err = errors.Join(err, p.Row([]string{"b"}))
	}
	err = errors.Join(err, p.Row([]string{"a"}), p.End())
	if err != nil || out.String() != strings.Repeat("b\n", maxSortedUnasked+1)+"a\n" || !strings.Contains(notes.String(), "--sort written") {
		t.Errorf("%v, %d bytes, notes %q", err, out.Len(), notes.String())
	}
}
