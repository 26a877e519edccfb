package publisher

import (
	"fmt"
	"time"

	"cadastre/fsm/core"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/registry/policy"
	"cadastre/store"
)

// The state machine decides which names are withheld. The leader marks the beginning and the end of
// such a pause with one command each, which operators see.

// pauseCommand returns the command that begins or ends the zone's pause if one is due, and
// otherwise nil.
func pauseCommand(tx *store.ReadTx, tld *registry.TLD) *fsmpb.Command {
	switch guard, must := tx.ZoneGuard(tld.Name), core.MustPause(tx, tld.Name); {
	case guard.KeepsContent() || must == guard.WithholdsRemovals:
		return nil
	case must:
		_, most := core.MissingNames(tx, tld)
		return holdCommand(tx, tld, fmt.Sprintf("more than %d delegations would leave the zone within %s (max_removed_delegations, max_removed_percent), such as %s",
			most, policy.PublicationWindow, tx.WithheldNames(tld.Name, 1)[0].Name))
	default:
		return &fsmpb.Command{Reason: "few enough names are missing", Body: &fsmpb.Command_ZoneRelease{ZoneRelease: &fsmpb.ZoneRelease{Tld: string(tld.Name)}}}
	}
}

func holdCommand(tx *store.ReadTx, tld *registry.TLD, limit string) *fsmpb.Command {
	return &fsmpb.Command{Body: &fsmpb.Command_ZoneHold{ZoneHold: &fsmpb.ZoneHold{Tld: string(tld.Name), BaseSerial: tx.ZoneState(tld.Name).Serial, Limit: limit}}}
}

// heldError says that a zone is not published until an operator releases it. If hold is set, the
// zone is not held yet, and hold is the command that holds it.
type heldError struct {
	limit string
	since time.Time
	hold  *fsmpb.Command
}

func (e *heldError) Error() string {
	held := "the zone is held"
	if !e.since.IsZero() {
		held += " since " + e.since.UTC().Format(time.RFC3339)
	}
	return fmt.Sprintf(`%s: %s; look into it, then "cadastre zone release"`, held, e.limit)
}

// isHeld returns an error that says why the zone must not be published, or nil if it may be.
func isHeld(tx *store.ReadTx, tld *registry.TLD) error {
	if guard := tx.ZoneGuard(tld.Name); guard.KeepsContent() {
		return &heldError{limit: guard.Limit, since: guard.HeldAt}
	}
	return nil
}
