package core

import (
	"bytes"
	"slices"

	"cadastre/registry"
)

// Effect is a set of consequences that a change has for a domain. Rules are attached to effects
// rather than to commands, so that a rule applies whichever command causes the effect.
type Effect uint16

const (
	effectCreate       Effect = 1 << iota // the name is granted
	effectEnd                             // it is deleted or purged
	effectRestore                         // its deletion is taken back
	effectTerm                            // it expires at another time
	effectSponsor                         // it goes to another registrar
	effectTransfer                        // another registrar asks for it
	effectDelegation                      // its name servers or their addresses change
	effectDS                              // its DS records or keys change
	effectRegistrant                      // it gets another holder
	effectTransferCode                    // a transfer code is set for it
	effectClientHold                      // its registrar sets or lifts a hold
	effectDetails                         // anything else changes that a registrar can set
	effectHold                            // it leaves the zone, or is kept out of it by the registry
	EffectUnlock                          // a lock or hold of the registry is lifted
	effectRedirect                        // a case points it to other name servers
	effectLogin                           // other addresses can log in for it on the site for registrants

	// updateEffects are the effects that a lock against updates forbids.
	updateEffects = effectRestore | effectDelegation | effectDS | effectRegistrant | effectTransferCode | effectClientHold | effectDetails
	// limitedEffects are the effects that count against a registrar's change limit.
	limitedEffects = effectEnd | effectSponsor | effectDelegation | effectDS | effectRegistrant | effectTransferCode | effectClientHold
	// decisionEffects are the effects for which the approval rule "names" requires a second person.
	decisionEffects = effectEnd | effectRestore | effectTerm | effectSponsor | effectDelegation | effectDS | effectRegistrant | effectRedirect
)

func (e Effect) has(other Effect) bool { return e&other != 0 }

// When returns the effect if the condition holds, and otherwise none.
func When(condition bool, e Effect) Effect {
	if condition {
		return e
	}
	return 0
}

// domainEffects returns the effects of changing a domain from old to next. old is nil for a new
// domain, and next is nil for a removed one.
func domainEffects(old, next *registry.Domain) Effect {
	switch {
	case old == nil && IsUngranted(next):
		return effectDetails
	case old == nil:
		return effectCreate
	case next == nil, next.Phase != old.Phase && (old.Phase == registry.PhaseNone || next.Phase == registry.PhasePendingDelete):
		return effectEnd | When(old.IsDelegated(), effectHold) | When(old.Statuses.Has(registry.StatusServerDeleteProhibited), EffectUnlock)
	case next.Phase != old.Phase && next.Phase != registry.PhaseRedemption:
		return effectRestore
	case IsUngranted(old) && !IsUngranted(next):
		return effectCreate
	case old.Sponsor != next.Sponsor:
		// effectSponsor covers all that a transfer changes, except that a new registrant can start
		// or end a verification hold.
		wasHeld := old.Verification.Holds()
		isHeld := next.Verification.Holds()
		return effectSponsor | When(wasHeld && !isHeld, EffectUnlock) | When(isHeld && !wasHeld, effectHold)
	}
	return statusEffects(registry.KindDomain, old.Statuses, next.Statuses) |
		codeEffects(old.AuthInfo, next.AuthInfo) |
		When(old.IsDelegated() && !next.IsDelegated(), effectHold) |
		When(!old.ExpiresAt.Equal(next.ExpiresAt), effectTerm) |
		When(!sameNameServers(old, next), effectDelegation) |
		When(!sameSecurity(old, next), effectDS) |
		When(old.Registrant.Key() != next.Registrant.Key(), effectRegistrant) |
		When(!sameDetails(old, next), effectDetails) |
		When(!slices.Equal(old.Contacts, next.Contacts), effectLogin) |
		When(old.HasRegistryLock && !next.HasRegistryLock, EffectUnlock) |
		When(next.Redirect != nil && !sameRedirect(old.Redirect, next.Redirect), effectRedirect) |
		When(old.Redirect != nil && next.Redirect == nil, EffectUnlock)
}

// IsUngranted reports whether the domain's registration still waits for manual review
// (pendingCreate).
func IsUngranted(d *registry.Domain) bool { return d.Statuses.Has(registry.StatusPendingCreate) }

func sameDetails(old, next *registry.Domain) bool {
	return slices.Equal(old.Contacts, next.Contacts) && slices.Equal(old.TTLs, next.TTLs) &&
		slices.Equal(old.Orgs, next.Orgs) && old.MaxSigLifeSeconds == next.MaxSigLifeSeconds
}

// hostEffects returns the effects of changing a host from old to next. effectDelegation is the
// effect on the domains that use the host.
func hostEffects(old, next *registry.Host) Effect {
	if old == nil || next == nil {
		return effectDetails
	}
	return statusEffects(registry.KindHost, old.Statuses, next.Statuses) |
		When(old.Name != next.Name || !slices.Equal(old.Addresses, next.Addresses), effectDelegation) |
		When(!slices.Equal(old.TTLs, next.TTLs) || (old.Sponsor == next.Sponsor && !slices.Equal(old.Orgs, next.Orgs)), effectDetails)
}

// contactEffects returns the effects of changing a contact from old to next. effectRegistrant is
// the effect on the domains whose registrant it is. Creating or deleting a contact has no effect,
// because no domain uses it then.
func contactEffects(old, next *registry.Contact) Effect {
	switch {
	case old == nil || next == nil:
		return 0
	case old.Sponsor != next.Sponsor:
		return effectSponsor
	}
	return statusEffects(registry.KindContact, old.Statuses, next.Statuses) |
		codeEffects(old.AuthInfo, next.AuthInfo) |
		When(!KeepsName(old, next), effectRegistrant) |
		When(old.MailAddress() != next.MailAddress() && old.AddressKey() != next.AddressKey(), effectLogin) |
		When(!hasSameData(old, next) || !slices.Equal(old.Orgs, next.Orgs), effectDetails)
}

func statusEffects(kind registry.ObjectKind, old, next registry.Statuses) Effect {
	var e Effect
	for _, status := range slices.Concat(old, next) {
		isAdded := !old.Has(status)
		switch {
		case !isAdded && next.Has(status):
		case status == registry.StatusClientHold:
			e |= effectClientHold
		case registry.IsClientStatus(kind, status):
			e |= effectDetails
		case !isAdded:
			e |= When(registry.IsServerStatus(kind, status), EffectUnlock)
		case status == registry.StatusServerHold:
			e |= effectHold
		case status == registry.StatusPendingTransfer:
			e |= effectTransfer
		}
	}
	return e
}

// codeEffects returns the effects of changing a transfer code. Removing the code gives nobody
// access, so it is only effectDetails.
func codeEffects(old, next registry.AuthInfo) Effect {
	switch {
	case bytes.Equal(old.Hash, next.Hash) && old.ExpiresAt.Equal(next.ExpiresAt):
		return 0
	case len(next.Hash) == 0:
		return effectDetails
	default:
		return effectTransferCode
	}
}
