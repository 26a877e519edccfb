package sandbox

import (
	"time"

	"cadastre/registry"
	"cadastre/store"
)

// request is a message from the Supervisor to a child process. It sets only one of Commands, Until,
// Overview and Session.
type request struct {
	// Commands are marshalled commands for the state machine.
	Commands [][]byte
	// Until is the time to move the clock to.
	Until time.Time
	// Overview asks for the overview of a registrar.
	Overview registry.RegistrarID
	// Session is the number of an EPP connection. Frame is a frame from its client, and Ends says
	// that it has closed. A request with neither asks for the greeting.
	Session uint64
	Frame   []byte
	Ends    bool
}

type reply struct {
	Problem  string
	Frame    []byte
	Ends     bool
	Overview *Overview
	// Passed is the operation of the technical test that has just succeeded, if one has.
	Passed registry.TestOperation
}

// Overview is the status of a test registry.
type Overview struct {
	// Now is the test registry's time. NextEventAt is when something next happens automatically, or
	// zero if nothing will.
	Now, NextEventAt time.Time
	BalanceMinor     int64
	Currency         string
	// Domains lists the domains that are due next; Ledger and Messages have the latest entries,
	// newest first.
	Domains  []*registry.Domain
	Ledger   []store.LedgerRow
	Messages []registry.Note
	// Refused has the latest commands that were refused since the process started, newest first.
	Refused []registry.Note
	// Port, Password and Partner say how to log in: as the registrar, or as the partner, for
	// transfers.
	Port     int
	Password string
	Partner  registry.RegistrarID
}
