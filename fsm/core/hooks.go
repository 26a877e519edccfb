package core

import (
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
)

// Hooks are the only way in which the core calls a subject. Each hook may be nil. Hooks run in the
// order of the subjects, and stop at the first one that returns an error or a non-nil result.
type Hooks struct {
	// PolicyChanging may refuse the next policy of a TLD. It runs before the core checks the
	// policy's currency and the TLD's own names.
	PolicyChanging func(ctx *Context, old, next *registry.TLD) error
	// TLDChanging may refuse a TLD that is about to be written. old is nil for a new one, and next is
	// nil if staff begin to remove it with its names.
	TLDChanging func(ctx *Context, old, next *registry.TLD) error
	// TLDChanged is called after a TLD is written. old is nil for a new one. next is nil if the
	// registry no longer runs the TLD, because it is removed or mirrors another registry from now
	// on.
	TLDChanged func(ctx *Context, old, next *registry.TLD)
	// RegistrarChanging may refuse an update of a registrar.
	RegistrarChanging func(ctx *Context, old, next *registry.Registrar) error
	// RegistrarChanged is called after a registrar is written, and may still refuse. For a new
	// registrar, update has only the first deposit.
	RegistrarChanged func(ctx *Context, next *registry.Registrar, update *fsmpb.RegistrarUpdate) error
	// DomainChanged comes after each write of a domain. old is nil for a new one, and next is nil for
	// one that is removed.
	DomainChanged func(ctx *Context, old, next *registry.Domain, on Occasion)
	// ContactWritten comes after each write of a contact. old is nil for a new one, and next is nil for
	// one that is deleted.
	ContactWritten func(ctx *Context, old, next *registry.Contact)
	// ContactChanged comes after an update of a contact, unless an import or an erasure made it.
	ContactChanged func(ctx *Context, old, next *registry.Contact)
	// ReviewEnded is called when a manual review has ended. d still has the reviewed request.
	ReviewEnded func(ctx *Context, d *registry.Domain, isGranted bool)
	// OfferEnded is called before the core deletes a holder's offer of their name because the offer
	// has become void.
	OfferEnded func(ctx *Context, offer *registry.PortalRequest)
	// Polled is called before a message goes into a registrar's poll queue. d is set if the message
	// is about an event in the life of a name.
	Polled func(ctx *Context, m *registry.PollMessage, d *registry.Domain)
	// TellHolder is called for events that the holder of d should learn of, whatever the registrars
	// are told: a deadline for their verification, and a new sponsor.
	TellHolder func(ctx *Context, d *registry.Domain, kind string, event registry.NoticeEvent)
	// Restored is called once after a restore from a backup, which may have lost changes that
	// others have seen.
	Restored func(ctx *Context)
	// LevelRaised comes as soon as the new feature level holds.
	LevelRaised func(ctx *Context, formerLevel uint32)
	// KeepName is called before a tick deletes a name or ends its redemption period. It writes
	// nothing. It returns nil to let that happen, or a function that the core calls instead.
	KeepName func(ctx *Context, tld *registry.TLD, d *registry.Domain) func()
	// ContactOrder decides whether a contact may give a command for the house registrar. It writes
	// nothing. It returns nil to refuse, or a function that the core calls once the command has
	// succeeded.
	ContactOrder func(ctx *Context, house *registry.Registrar, by registry.ContactID, command Command) func(*fsmpb.Result)
}

// Occasion tells the DomainChanged hook why a domain is written, in the few cases where that
// matters.
type Occasion uint8

// The occasions.
const (
	OnAnyOther Occasion = iota
	// OnPaidRestore is the end of a restore that a direct customer has paid for.
	OnPaidRestore
	// OnTLDRemoval is the removal of a name with its TLD.
	OnTLDRemoval
)

func (r *Context) policyChanging(old, next *registry.TLD) error {
	for _, h := range r.rules.hooks {
		if h.PolicyChanging != nil {
			if err := h.PolicyChanging(r, old, next); err != nil {
				return err
			}
		}
	}
	return nil
}

func (r *Context) tldChanging(old, next *registry.TLD) error {
	for _, h := range r.rules.hooks {
		if h.TLDChanging != nil {
			if err := h.TLDChanging(r, old, next); err != nil {
				return err
			}
		}
	}
	return nil
}

func (r *Context) tldChanged(old, next *registry.TLD) {
	for _, h := range r.rules.hooks {
		if h.TLDChanged != nil {
			h.TLDChanged(r, old, next)
		}
	}
}

func (r *Context) registrarChanging(old, next *registry.Registrar) error {
	for _, h := range r.rules.hooks {
		if h.RegistrarChanging != nil {
			if err := h.RegistrarChanging(r, old, next); err != nil {
				return err
			}
		}
	}
	return nil
}

func (r *Context) registrarChanged(next *registry.Registrar, update *fsmpb.RegistrarUpdate) error {
	for _, h := range r.rules.hooks {
		if h.RegistrarChanged != nil {
			if err := h.RegistrarChanged(r, next, update); err != nil {
				return err
			}
		}
	}
	return nil
}

func (r *Context) domainChanged(old, next *registry.Domain, on Occasion) {
	for _, h := range r.rules.hooks {
		if h.DomainChanged != nil {
			h.DomainChanged(r, old, next, on)
		}
	}
}

func (r *Context) contactWritten(old, next *registry.Contact) {
	for _, h := range r.rules.hooks {
		if h.ContactWritten != nil {
			h.ContactWritten(r, old, next)
		}
	}
}

func (r *Context) contactChanged(old, next *registry.Contact) {
	for _, h := range r.rules.hooks {
		if h.ContactChanged != nil {
			h.ContactChanged(r, old, next)
		}
	}
}

func (r *Context) reviewEnded(d *registry.Domain, isGranted bool) {
	for _, h := range r.rules.hooks {
		if h.ReviewEnded != nil {
			h.ReviewEnded(r, d, isGranted)
		}
	}
}

func (r *Context) offerEnded(offer *registry.PortalRequest) {
	for _, h := range r.rules.hooks {
		if h.OfferEnded != nil {
			h.OfferEnded(r, offer)
		}
	}
}

func (r *Context) polled(m *registry.PollMessage, d *registry.Domain) {
	for _, h := range r.rules.hooks {
		if h.Polled != nil {
			h.Polled(r, m, d)
		}
	}
}

func (r *Context) tellHolderOfEvent(d *registry.Domain, kind string, event registry.NoticeEvent) {
	for _, h := range r.rules.hooks {
		if h.TellHolder != nil {
			h.TellHolder(r, d, kind, event)
		}
	}
}

func (r *Context) onRestored() {
	for _, h := range r.rules.hooks {
		if h.Restored != nil {
			h.Restored(r)
		}
	}
}

func (r *Context) levelRaised(formerLevel uint32) {
	for _, h := range r.rules.hooks {
		if h.LevelRaised != nil {
			h.LevelRaised(r, formerLevel)
		}
	}
}

func (r *Context) keepName(tld *registry.TLD, d *registry.Domain) func() {
	for _, h := range r.rules.hooks {
		if h.KeepName != nil {
			if keep := h.KeepName(r, tld, d); keep != nil {
				return keep
			}
		}
	}
	return nil
}

func (r *Context) contactOrder(house *registry.Registrar, by registry.ContactID, command Command) func(*fsmpb.Result) {
	for _, h := range r.rules.hooks {
		if h.ContactOrder != nil {
			if done := h.ContactOrder(r, house, by, command); done != nil {
				return done
			}
		}
	}
	return nil
}
