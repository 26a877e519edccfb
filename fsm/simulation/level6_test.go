package simulation_test

import (
	"testing"
)

func faultsOfLevel6() []knownFault {
	return []knownFault{
		{"a transfer takes a contact that has an open request", `^deadlines by .* nobody has asked`, 15},
		{"a name is lost or held while staff decide", `^deadlines by tick: .* waits for staff`, 7},
		{"a registrar verifies a value that staff found wrong", `^wrong values`, 7},
		{"an erasure takes another person's data", `^bystanders`, 15},
		{"what an open case kept stays after its end", `^erased and all cases closed: .*(a note|because of)`, 3},
		{"the case of a later registration stops an erasure", `^reasons .* is in an open case`, 10},
		{"a grant keeps an erased person", `^erased.* table 0xb0 `, 3},
	}
}

// TestFindsTheFaultsOfLevel6 is TestFindsTheFaultsOfLevel5 for the next level.
func TestFindsTheFaultsOfLevel6(t *testing.T) { findFaults(t, 6, faultsOfLevel6()) }
