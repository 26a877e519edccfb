package orders

import "cadastre/registry"

// Verdict is what a trial has found for one command, which was not carried out.
type Verdict struct {
	// Refusal is why the command would be refused, and nil if it would not.
	Refusal *registry.Error
	// NeedsCode is set if the trial has ended at the transfer code. No trial compares a code, so the
	// rules that come after it were not asked either.
	NeedsCode bool
}
