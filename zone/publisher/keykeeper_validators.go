package publisher

import (
	"context"

	"cadastre/registry"
)

// subject identifies what a zone says about the keys of a TLD. The TLD is the zone itself, or one
// that the zone delegates.
type subject struct{ zone, tld registry.DomainName }

// showing is what a zone shows about a subject, with the first serial at which the keeper saw it.
// Validators are compared with that serial, because the validator of a busy zone never has the
// newest serial.
type showing struct {
	what     string
	serial   uint32
	isServed bool
}

// lagging returns a validator that does not yet serve what the zone shows at the serial, or "" if
// all do. what describes the zone's content about the subject.
func (k *Keeper) lagging(ctx context.Context, of subject, what string, serial uint32) (validator string) {
	s, isKnown := k.shown[of]
	if !isKnown || s.what != what {
		s = showing{what: what, serial: serial}
	}
	if !s.isServed && k.Lagging != nil {
		validator = k.Lagging(ctx, of.zone, s.serial)
	}
	s.isServed = validator == ""
	k.shown[of] = s
	return validator
}
