package sandbox

import (
	"time"

	"cadastre/registry"
	"cadastre/store"
)

// request is a request of the Supervisor to a process: one of the fields below.
type request struct {
	// Commands are marshalled ones of the state machine.
	Commands [][]byte
	// Until is the time to move the clock to.
	Until time.Time
	// Overview asks for the overview of a registrar.
	Overview registry.RegistrarID
	// Session numbers a connection, which sends Frame or Ends. With neither it is greeted.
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
	// Now is its time, and NextEventAt when something next happens by itself; zero: never.
	Now, NextEventAt time.Time
	BalanceMinor     int64
	Currency         string
	// Domains lists the domains that are due next; Ledger and Messages have the latest entries,
	// newest first.
	Domains  []*registry.Domain
	Ledger   []store.LedgerRow
	Messages []registry.Note
	// Port, Password and Partner say how to log in: as the registrar, or as the partner, for
	// transfers.
	Port     int
	Password string
	Partner  registry.RegistrarID
}
