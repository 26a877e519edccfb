// Package fsm is the replicated state machine: it applies the entries of the Raft log to the store.
// It is a pure function of the state and the log. It reads no clock and no randomness, so every
// node comes to the same state.
//
// The rules are in the packages below: core, and the subjects that import it. This package lists
// the subjects in their order (subjects.go), and does what concerns whole entries. It moves the
// clock, gives a repeated request its first result (stored_result.go), knows which feature level a
// command needs (level.go), and skips an entry that stops all nodes (skip.go). The tests here send
// commands through the whole machine, whichever package applies them.
//
// Start with machine.go.
package fsm
