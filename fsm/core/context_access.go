package core

import (
	"time"

	"cadastre/fsm/fsmpb"
	"cadastre/store"
)

// Subjects read the fields of the context through these methods, and cannot set them.

// Tx returns the transaction. Domains, hosts and contacts are written through the gate instead, as
// by PutContact.
func (r *Context) Tx() *store.Tx { return r.tx }

// Read returns the transaction for functions that only read.
func (r *Context) Read() *store.ReadTx { return &r.tx.ReadTx }

// Now returns registry time.
func (r *Context) Now() time.Time { return r.now }

// Level returns the cluster's feature level.
func (r *Context) Level() uint32 { return r.level }

// Actor returns who has sent the command.
func (r *Context) Actor() *fsmpb.Actor { return r.actor }

// Reason returns the reason that an operator gave for the command.
func (r *Context) Reason() string { return r.reason }

// Party returns on whose authority objects are changed.
func (r *Context) Party() Party { return r.party }

// ProposedOn returns the day on which the command was proposed, if it runs after an approval.
// Otherwise it returns the zero time.
func (r *Context) ProposedOn() time.Time { return r.proposedOn }

// Effects returns the record through which the node learns what the entry has made necessary.
func (r *Context) Effects() *Effects { return r.effects }

// Rules returns the core with all its subjects.
func (r *Context) Rules() *Rules { return r.rules }
