package cli

import (
	"fmt"
	"io"
	"strings"
	"time"

	"cadastre/fsm/fsmpb"
)

// Exit statuses.
const (
	ExitOK      = 0
	ExitError   = 1 // refused or failed
	ExitUsage   = 2 // the command line is wrong
	ExitPending = 3 // it waits for a second person
	// ExitNoRestart means that the node was removed, is fenced or is being rebuilt, and would exit
	// again at once. Its systemd unit knows this number.
	ExitNoRestart = 3
)

// Exit statuses of the commands that look for problems, such as "cadastre status".
const (
	ExitAttention = 3
	ExitUrgent    = 4
)

// App holds the streams and the common flags that every command works with.
type App struct {
	Stdin          io.Reader
	Stdout, Stderr io.Writer
	// JSON asks for output for machines.
	JSON bool
	// CSV asks for a list as comma-separated values. JSON takes precedence over it.
	CSV bool
	// Encoding is the character encoding of tables and lists, or "" for UTF-8 or UTF-16.
	Encoding string
	// DryRun is true while a command that was set up with OfferDryRun runs with --dry-run.
	DryRun bool
	// Started is true once the command line has been accepted and the command runs.
	Started bool
	// BeforeCommand is nil except in tests, which use it to inject faults.
	BeforeCommand func(*fsmpb.Command)

	nameOrder nameOrder
	// status is nil unless BeginStatus has found a terminal.
	status *statusLine
	// rowsLoggedAt is when ShowRows was first called, or has last printed a line.
	rowsLoggedAt time.Time
	// interrupted is nil unless EndTypingAt has found a terminal.
	interrupted <-chan struct{}
}

// UsageError is returned by a command that finds its command line wrong.
type UsageError struct{ Reason string }

func (e *UsageError) Error() string { return e.Reason }

// ExitStatusError ends the program with the status, without printing a message.
type ExitStatusError struct{ Status int }

func (e *ExitStatusError) Error() string { return fmt.Sprintf("exit status %d", e.Status) }

// OneLine keeps joined errors on one line.
func OneLine(err error) string { return strings.ReplaceAll(err.Error(), "\n", "; ") }
