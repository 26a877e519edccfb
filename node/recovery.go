package node

import (
	"context"
	"fmt"

	"cadastre/fsm/fsmpb"
	"cadastre/query/holds"
	"cadastre/registry"
	"cadastre/store"
)

// RecoveryReport lists the changes made when a state is restored as a single-node cluster.
type RecoveryReport struct {
	// StoppedPlans are the numbers of the plans that were running.
	StoppedPlans []uint64
	// Removed are the nodes that were members and are not any more.
	Removed []string
	// Trusted is the number of authorities from the CA file that the state trusts now, or 0 if the
	// state needed no change.
	Trusted int
	// MissingKeys are the keys in use whose private keys are not here, each given as TLD and key
	// tag.
	MissingKeys []string
	// AdoptedKeys are the keys whose states were changed to fit the keys directory. KeyProblems
	// says, in sentences, what in that directory could not be used.
	AdoptedKeys []AdoptedKey
	KeyProblems []string
	// SignedZones were unsigned in the data, and are signed now because their keys are here.
	SignedZones []string
	// Committed is the number of log entries beyond the state that became committed.
	Committed uint64
	// UnknownErased are the ROIDs of erased contacts that are newer than the state, so that no text was
	// searched for their values.
	UnknownErased []string
	// RepeatedErasures is how many erasures of the files in ErasureLists the state lacked.
	RepeatedErasures int
	ErasureLists     []string
	// Periods says until when periods stand still, and which names that protects.
	Periods *holds.HeldPeriods
	// LostTime has the registrars that are shut out and the names that are kept. SalesUnknown says why a restore
	// that goes back could not list all lost sales.
	LostTime     *holds.LostTime
	SalesUnknown error
	// HoldsLogins is set if earlier logins of staff are refused. Administrators are the listed staff
	// who can end that.
	HoldsLogins    bool
	Administrators []string
}

// fitFiles adjusts the state, which may be from another time than this node's files, to those
// files. It makes the node a voter, because voters keep the keys of zones. It also makes the state
// trust the CA file, because somebody must be able to connect. trusted is the number of authorities
// that it put into the state.
func (t *takeover) fitFiles(ctx context.Context) (trusted int, err error) {
	var (
		role    registry.NodeRole
		version uint64
		named   [][]byte
	)
	err = t.store.View(func(tx *store.ReadTx) error {
		if self, ok := tx.Node(t.self.ID); ok {
			role = self.Role
		}
		version, named = tx.Trust()
		return nil
	})
	if err != nil {
		return 0, err
	}
	if role != registry.RoleVoter {
		err := t.commit(ctx, &fsmpb.Command{
			Body: &fsmpb.Command_NodeRole{NodeRole: &fsmpb.NodeRole{NodeId: t.self.ID, Role: uint32(registry.RoleVoter)}},
		})
		if err != nil {
			return 0, fmt.Errorf("make node %s a voter in the state: %w", t.self.ID, err)
		}
	}
	authorities := t.fittingTrust(named)
	if len(authorities) == 0 {
		return 0, nil
	}
	err = t.commit(ctx, &fsmpb.Command{
		Body: &fsmpb.Command_TrustPut{TrustPut: &fsmpb.TrustPut{ExpectedVersion: version, Authorities: authorities}},
	})
	if err != nil {
		return 0, fmt.Errorf("have the state trust the authorities of %s: %w", t.caFile, err)
	}
	return len(authorities), nil
}
