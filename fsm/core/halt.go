package core

import "fmt"

// Halt is the panic value for a committed entry that this program cannot apply: going on
// would make this node differ from the others.
type Halt struct {
	Index  uint64
	Reason string
	// Digest is the fsm.EntryDigest of an entry that all nodes can skip. It is "" if skipping would
	// not help.
	Digest string
	// Stack is the stack trace of the panic, for the node's log.
	Stack []byte
	// Diverged says that the state itself is wrong, not only this entry, so a restart does not
	// help.
	Diverged bool
}

// Error says why the node stops.
func (h *Halt) Error() string {
	if h.Diverged {
		return fmt.Sprintf("at entry %d of the log: %s; the node stops rather than diverge", h.Index, h.Reason)
	}
	text := fmt.Sprintf("entry %d of the log cannot be applied: %s; the node stops rather than diverge", h.Index, h.Reason)
	if h.Digest != "" {
		text += fmt.Sprintf(". If most nodes stop at it, have all of them skip it (docs/operators/emergencies.md, \"An entry that stops the registry\"): `cadastre node skip-entry --config FILE --index %d --digest %s`",
			h.Index, h.Digest)
	}
	return text
}
