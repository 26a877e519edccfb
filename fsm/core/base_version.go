package core

import (
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
)

// checkBaseVersion refuses a command if the version of an object that its sender saw is no longer
// the latest version.
func (r *Context) checkBaseVersion(base *fsmpb.Seen) (err error) {
	if base == nil {
		return nil
	}
	if len(base.GetRoid()) > MaxTextChars || !IsLine(base.GetRoid()) {
		return Refuse(registry.CodeParameterSyntax, "seen", "", "want the ROID of an object")
	}
	r.tx.HistoryBack(registry.ROID(base.GetRoid()), func(last *store.Version) bool {
		if last.Index != base.GetIndex() || last.InEntry != base.GetInEntry() {
			err = Refuse(registry.CodeConflict, "seen", "", "not changed: somebody else has changed this a moment ago; compare, then try again")
		}
		return false
	})
	return err
}
