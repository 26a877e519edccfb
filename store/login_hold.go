package store

import "time"

// metaLoginHold is the row that exists while a restore holds the earlier logins of staff.
const metaLoginHold = "login-hold"

// LoginHold returns the time from which logins of staff count, and reports whether a restore holds
// the earlier ones. The time is that of the wall clock, which also dates certificates.
func (tx *ReadTx) LoginHold() (from time.Time, isHeld bool) {
	return tx.getTime(tableMeta.key().tail(metaLoginHold), "hold of logins")
}

// HoldsLogin reports whether a restore holds a staff user's certificate or passkey of that time.
func (tx *ReadTx) HoldsLogin(madeAt time.Time) bool {
	from, isHeld := tx.LoginHold()
	return isHeld && madeAt.Before(from)
}

// PutLoginHold holds the logins of staff that were made before a time.
func (tx *Tx) PutLoginHold(from time.Time) {
	tx.set(tableMeta.key().tail(metaLoginHold), uintRow(uint64(from.UnixMilli())))
}

// DeleteLoginHold ends the hold.
func (tx *Tx) DeleteLoginHold() { tx.del(tableMeta.key().tail(metaLoginHold)) }
