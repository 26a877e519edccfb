package main

import (
	"fmt"
	"io"
	"strings"

	"cadastre/fsm/fsmpb"
)

// Exit statuses.
const (
	exitOK    = 0
	exitError = 1 // refused or failed
	exitUsage = 2 // the command line is wrong
	exitWaits = 3 // it waits for a second person
	// exitStayDown: the node was removed, fenced or is being rebuilt, and would end again at once. Its systemd unit knows the number.
	exitStayDown = 3
)

// Exit statuses of "cadastre status", for scripts.
const (
	exitAttention = 3
	exitUrgent    = 4
)

// app is what every verb works with.
type app struct {
	stdin          io.Reader
	stdout, stderr io.Writer
	// json asks for output for machines.
	json bool
	// started says that the command line was right and the verb runs.
	started bool
	// beforeCommand is nil but in tests, which plant faults with it.
	beforeCommand func(*fsmpb.Command)
}

// usageError is returned by a verb that finds its command line wrong.
type usageError struct{ reason string }

func (e *usageError) Error() string { return e.reason }

// exitStatusError ends the program with the status, saying nothing more.
type exitStatusError struct{ status int }

func (e *exitStatusError) Error() string { return fmt.Sprintf("exit status %d", e.status) }

// oneLine keeps joined errors on one line.
func oneLine(err error) string { return strings.ReplaceAll(err.Error(), "\n", "; ") }
