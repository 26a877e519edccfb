package cli

import (
	"errors"
	"io"
	"runtime"
	"testing"

	"golang.org/x/sys/unix"
)

func TestQuestionsAtATerminal(t *testing.T) {
	for name, c := range map[string]struct {
		answer   string
		isUnseen bool
		ask      func(*App) error
	}{
		"a confirmation": {"yes\n", false, func(a *App) error { return a.Confirm("Sure?") }},
		"a password":     {"correct-horse\n", true, func(a *App) error { _, err := a.ReadPassword(""); return err }},
	} {
		t.Run(name, func(t *testing.T) {
			screen, terminal := newTerminal(t)
			defer terminal.Close()
			fd := int(terminal.Fd())
			echoes := func() bool {
				state, err := unix.IoctlGetTermios(fd, unix.TCGETS)
				return err == nil && state.Lflag&unix.ECHO != 0
			}
			interrupted := make(chan struct{})
			a := &App{Stdin: terminal, Stdout: io.Discard, Stderr: io.Discard}
			a.EndTypingAt(interrupted)
			if _, err := screen.WriteString(c.answer); err != nil {
				t.Fatal(err)
			}
			if err := c.ask(a); err != nil {
				t.Fatalf("with an answer: %v", err)
			}

			go func() {
				for c.isUnseen && echoes() {
					runtime.Gosched()
				}
				close(interrupted)
			}()
			if err := c.ask(a); !errors.Is(err, errInterrupted) || !echoes() {
				t.Errorf("interrupted: %v, and the terminal echoes: %t", err, echoes())
			}
		})
	}
}
