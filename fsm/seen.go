package fsm

import (
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
)

// requireSeen refuses a command whose sender has looked at another version of an object than the
// present one.
func (r *applier) requireSeen(seen *fsmpb.Seen) (err error) {
	if seen == nil {
		return nil
	}
	if len(seen.GetRoid()) > maxTextChars || !isLine(seen.GetRoid()) {
		return refuse(registry.CodeParameterSyntax, "seen", "", "want the ROID of an object")
	}
	r.tx.HistoryBack(registry.ROID(seen.GetRoid()), func(last *store.Version) bool {
		if last.Index != seen.GetIndex() || last.InEntry != seen.GetInEntry() {
			err = refuse(registry.CodeConflict, "seen", "", "not changed: somebody else has changed this a moment ago; compare, then try again")
		}
		return false
	})
	return err
}
