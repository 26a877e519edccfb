package registry

import "time"

// Following is the state of a TLD that another registry still runs, and that only imports change.
type Following struct {
	Since time.Time
	// Run counts the imports that have begun. Only the latest may write.
	Run uint64
	// RunAsOf is the time of the source data of an import that has begun and not ended. It is zero
	// if there is no such import.
	RunAsOf time.Time
	// AsOf is the time of the source data of the last import that ended.
	AsOf time.Time
	// Deposit is the id of the deposit that a differential deposit can continue, "" if there is
	// none.
	Deposit string
	// Resend is how often that deposit had been made again.
	Resend uint32
	// Misfits counts what did not fit in the last import.
	Misfits uint64
	// Transient is how many of the Misfits were about dates, the policy or the zone, which each
	// import judges anew.
	Transient uint64
}

// IsFollowing reports whether the TLD follows another registry.
func (t *TLD) IsFollowing() bool { return t.Following != nil }

// WasLiveBefore reports whether this registry ran the TLD before the given time, and so owes
// deposits and reports for it.
func (t *TLD) WasLiveBefore(at time.Time) bool {
	return !t.IsFollowing() && t.CreatedAt.Before(at) && t.FollowedUntil.Before(at)
}

// KindReservedName stands for a reserved name or pattern in imports. It has no history.
const KindReservedName ObjectKind = 'r'
