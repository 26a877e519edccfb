package fsm

import (
	"fmt"
	"time"

	"google.golang.org/protobuf/proto"

	"cadastre/fsm/core"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
)

// FormatVersion is the version of the envelope that this program writes and reads.
const FormatVersion uint32 = 1

// Entry is one committed entry of the Raft log.
type Entry struct {
	Index, Term uint64
	// Data is a marshalled fsmpb.Envelope; empty for entries that only move the index.
	Data []byte
	// Configuration is set for a change of the Raft configuration, in Raft's encoding.
	Configuration []byte
}

// Machine applies entries to a store.
type Machine struct {
	store *store.Store
	// Before, if it is set, sees each command before it is applied. Tests plant faults in it.
	Before func(*fsmpb.Command)
	// After, if it is set, sees each command that took effect, with the leader's time. It has no part in the state.
	After func(*fsmpb.Command, time.Time)
	// MaxBound, if it is set, lowers the bounds on how many objects one command or tick looks at or
	// changes, so that small tests get past them. It is at least 2. It changes what Apply writes, so
	// a node never sets it.
	MaxBound int
}

// New returns a machine over the store.
func New(st *store.Store) *Machine { return &Machine{store: st} }

// Apply applies the entries in one transaction and returns one result per command of each.
// Entries at or below the applied index are skipped. It panics with a *store.Fault when
// the storage fails and with a *Halt on an entry that it cannot decode or at which it panicked.
func (m *Machine) Apply(entries []Entry) ([][]*fsmpb.Result, core.Effects) {
	return m.ApplyUntil(entries, func(int) bool { return false })
}

// ApplyUntil is Apply, but ends the transaction after the entry at which isEnough reports true, and
// returns results up to that entry only. The state does not depend on where transactions end.
func (m *Machine) ApplyUntil(entries []Entry, isEnough func(pendingBytes int) bool) ([][]*fsmpb.Result, core.Effects) {
	results := make([][]*fsmpb.Result, len(entries))
	var effects core.Effects
	err := m.store.Update(func(tx *store.Tx) error {
		tx.SetMaxBound(m.MaxBound)
		applied, _ := tx.Applied()
		var current *Entry
		defer func() {
			if reason := recover(); reason != nil {
				panic(annotatePanic(reason, current, tx.At().InEntry, effects.Job))
			}
		}()
		for i := range entries {
			if entries[i].Index <= applied {
				continue
			}
			current = &entries[i]
			results[i] = m.applyEntry(tx, current, &effects)
			tx.EndEntry()
			if isEnough(tx.PendingBytes()) {
				results = results[:i+1]
				break
			}
		}
		effects.LeaderNow = tx.LeaderNow()
		return nil
	})
	if err != nil { // the function above returns none
		panic(&store.Fault{Op: "apply", Err: err})
	}
	return results, effects
}

func (m *Machine) applyEntry(tx *store.Tx, e *Entry, effects *core.Effects) []*fsmpb.Result {
	tx.BeginEntry(e.Index, e.Term)
	switch {
	case e.Configuration != nil:
		tx.SetRaftConfiguration(e.Configuration)
		return nil
	case len(e.Data) == 0:
		return nil
	}
	envelope := decodeEnvelope(e)
	if data := envelope.GetSkipped(); len(data) > 0 {
		return skip(tx, data)
	}
	now := core.AdvanceClock(tx, envelope.GetLeaderTimeMs())
	results := make([]*fsmpb.Result, len(envelope.GetCommands()))
	for i, command := range envelope.GetCommands() {
		tx.BeginCommand(uint32(i))
		results[i] = m.applyOnce(tx, command, now, effects)
		if done := results[i]; m.After != nil && registry.Code(done.GetCode()) == registry.CodeOK && done.GetIndex() == e.Index {
			m.After(command, time.UnixMilli(envelope.GetLeaderTimeMs()))
		}
		now = tx.Now() // a ClockSet may have moved it
	}
	return results
}

func decodeEnvelope(e *Entry) *fsmpb.Envelope {
	var envelope fsmpb.Envelope
	if err := proto.Unmarshal(e.Data, &envelope); err != nil {
		panic(&core.Halt{Index: e.Index, Digest: EntryDigest(e.Data), Reason: "it is not a valid envelope: " + err.Error()})
	}
	if envelope.GetFormatVersion() != FormatVersion || len(envelope.ProtoReflect().GetUnknown()) > 0 {
		panic(&core.Halt{Index: e.Index, Reason: fmt.Sprintf("its envelope has format version %d, this program knows %d", envelope.GetFormatVersion(), FormatVersion)})
	}
	return &envelope
}

// applyOnce applies the command unless a command of the same request id was applied
// before, whose result it then returns again.
func (m *Machine) applyOnce(tx *store.Tx, command *fsmpb.Command, now time.Time, effects *core.Effects) *fsmpb.Result {
	id := RequestID(command)
	if kept := storedResult(tx, id); kept != nil {
		return repeatedResult(command, kept)
	}
	if m.Before != nil {
		m.Before(command)
	}
	result := allRules.Apply(tx, command, now, effects)
	storeResult(tx, id, result)
	tx.Keep()
	return result
}

// RequestID returns under what the command's result is kept; one without an origin has none.
func RequestID(command *fsmpb.Command) store.RequestID {
	id := command.GetRequestId()
	return store.RequestID{Origin: id.GetOriginNode(), Epoch: id.GetBootEpoch(), Counter: id.GetCounter()}
}
