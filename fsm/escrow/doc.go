// Package escrow records which deposits are due, who sends each, and what became of it.
//
// It owns the open and past deposits of each TLD and recipient. Its job orders a deposit for each
// day (schedule.go), and staff order further ones (send.go). A node takes a lease on a deposit and
// reports each step (step.go). The files are written and sent outside the state machine.
//
// It uses the hook TLDChanging, to redirect deposits when the recipients change, and TLDChanged, to
// end them when the registry no longer runs the TLD.
//
// Start with schedule.go.
package escrow
