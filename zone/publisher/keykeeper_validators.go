package publisher

import (
	"context"

	"cadastre/registry"
)

// subject is what a zone says about the keys of a TLD: its own, or one that it delegates.
type subject struct{ zone, tld registry.DomainName }

// showing is what a zone shows of a subject, and the first serial at which the keeper saw that. The
// validator of a busy zone never has the newest.
type showing struct {
	what     string
	serial   uint32
	isServed bool
}

// lagging returns a validator that does not serve what the zone shows at the serial yet, or "".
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
