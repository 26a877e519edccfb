package dnsedge

import (
	"slices"
	"time"
)

// SecondaryRole says what a secondary does to a zone before serving it. It is empty for an ordinary
// secondary.
type SecondaryRole string

const (
	// RoleValidator is a secondary that may reject a zone that it has fetched, so only its answers
	// tell which serial it serves.
	RoleValidator SecondaryRole = "validator"
	// RoleSigner is a secondary that serves serials of its own, which cannot be compared with this
	// server's.
	RoleSigner SecondaryRole = "signer"
)

// HeldBack returns for how long a validator has been behind without taking an update.
func (s *SecondaryStatus) HeldBack() time.Duration {
	if s.HeldBackSince.IsZero() {
		return 0
	}
	return time.Since(s.HeldBackSince).Truncate(time.Second)
}

// watchValidator updates HeldBackSince from the result of asking a validator for its serial. It
// must be called before z.Held is updated. The validator of a busy zone is always a little behind,
// so the timer restarts with each update that the validator accepts.
func (z *followedZone) watchValidator(serial uint32, hasAnswered bool, now time.Time) {
	if !hasAnswered {
		serial = z.Held
	}
	switch isKnown := hasAnswered || !z.HeldAt.IsZero(); {
	case isKnown && int32(serial-z.Serial) >= 0:
		z.HeldBackSince = time.Time{}
	case z.HeldBackSince.IsZero(), serial != z.Held:
		z.HeldBackSince = now
	}
}

// Validators returns what is known of the validators. While the zones are loading, each has one status without a zone.
func (s *Server) Validators() (all []SecondaryStatus) {
	if s.primary != nil && s.IsLoading() {
		for _, f := range s.primary.access.Load().notifier.followers {
			all = append(all, SecondaryStatus{Name: f.Name, Address: f.Address, Role: f.Role})
		}
	}
	return slices.DeleteFunc(append(all, s.Secondaries()...), func(status SecondaryStatus) bool { return status.Role != RoleValidator })
}
