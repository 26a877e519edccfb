package cli

import (
	"fmt"
	"io"
	"strings"

	"cadastre/fsm/fsmpb"
)

// Exit statuses.
const (
	ExitOK      = 0
	ExitError   = 1 // refused or failed
	ExitUsage   = 2 // the command line is wrong
	ExitPending = 3 // it waits for a second person
	// ExitNoRestart: the node was removed, fenced or is being rebuilt, and would end again at once.
	// Its systemd unit knows the number.
	ExitNoRestart = 3
)

// Exit statuses of the commands that look for problems, such as "cadastre status".
const (
	ExitAttention = 3
	ExitUrgent    = 4
)

// App is what every verb works with.
type App struct {
	Stdin          io.Reader
	Stdout, Stderr io.Writer
	// JSON asks for output for machines.
	JSON bool
	// CSV asks for a list as comma-separated values. JSON goes before it.
	CSV bool
	// Encoding is that of tables and lists, "" for UTF-8 or UTF-16.
	Encoding string
	// DryRun is set while a command of OfferDryRun runs with --dry-run.
	DryRun bool
	// Started says that the command line was right and the verb runs.
	Started bool
	// BeforeCommand is nil but in tests, which plant faults with it.
	BeforeCommand func(*fsmpb.Command)

	nameOrder nameOrder
}

// UsageError is returned by a verb that finds its command line wrong.
type UsageError struct{ Reason string }

func (e *UsageError) Error() string { return e.Reason }

// ExitStatusError ends the program with the status, saying nothing more.
type ExitStatusError struct{ Status int }

func (e *ExitStatusError) Error() string { return fmt.Sprintf("exit status %d", e.Status) }

// OneLine keeps joined errors on one line.
func OneLine(err error) string { return strings.ReplaceAll(err.Error(), "\n", "; ") }
