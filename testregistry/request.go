package testregistry

import (
	"time"

	"cadastre/registry"
	"cadastre/store"
)

// request is what a keeper asks of a process: one of the things below.
type request struct {
	// Commands are marshalled ones of the state machine.
	Commands [][]byte
	// Until is where the clock is to go.
	Until time.Time
	// Look asks for the Overview of a registrar.
	Look registry.RegistrarID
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
}

// Overview is how a test registry stands.
type Overview struct {
	// Now is its time, and NextEventAt when something next happens by itself; zero: never.
	Now, NextEventAt time.Time
	BalanceMinor     int64
	// Domains are those to which something happens next; Ledger and Messages the latest, newest first.
	Domains  []*registry.Domain
	Ledger   []store.LedgerRow
	Messages []registry.Note
	// Port, Password and Partner say how to log in: as the registrar, or as the partner, for transfers.
	Port     int
	Password string
	Partner  registry.RegistrarID
}
