package simulation_test

import (
	"bytes"
	"reflect"
	"slices"
	"strings"

	"cadastre/registry"
)

// effect is what a change means for a name, whichever command brought it about.
type effect uint32

const (
	begins  effect = 1 << iota
	ends           // it is deleted or gone
	returns        // from its deletion
	term
	sponsor
	askedFor
	delegation // its own name servers, DS records or keys
	redirect
	registrant
	code // for its transfer
	clientHold
	settings // all else that its registrar sets
	// The others come through a host or contact.
	glue         // addresses of a host that it uses
	hostBelow    // anything of a host below it
	contactData  // anything of a contact that it names
	holderName   // name or organisation of its registrant
	contactsCode // the code of a contact, which opens it too
)

// ownChanges are those that a registrar makes by an update of the domain.
const ownChanges = delegation | registrant | code | clientHold | settings

func (f effect) has(one effect) bool { return f&one != 0 }

func (f effect) String() string {
	var words []string
	for i, word := range []string{
		"beginning", "end", "restore", "term", "sponsor", "request for transfer", "delegation", "redirect", "registrant", "code", "clientHold", "settings",
		"glue", "host below", "contact", "holder's name", "contact's code",
	} {
		if f.has(1 << i) {
			words = append(words, word)
		}
	}
	return strings.Join(words, ", ")
}

// touch is a name that a command affects. Both versions are the same where it does so indirectly.
type touch struct {
	change[registry.Domain]
	effects effect
}

// domain returns the version before, or the first one.
func (t *touch) domain() *registry.Domain {
	if t.old != nil {
		return t.old
	}
	return t.next
}

func when(holds bool, f effect) effect {
	if holds {
		return f
	}
	return 0
}

func effectsOf(old, next *registry.Domain) effect {
	switch {
	case old == nil:
		return begins
	case next == nil:
		return ends
	}
	hasSameSettings := slices.Equal(old.Contacts, next.Contacts) && slices.Equal(old.Orgs, next.Orgs) && slices.Equal(old.TTLs, next.TTLs) &&
		slices.Equal(withPrefix(old.Statuses, "client"), withPrefix(next.Statuses, "client"))
	return when(isLiving(old) && !isLiving(next), ends) | when(!isLiving(old) && isLiving(next), returns) |
		when(!old.ExpiresAt.Equal(next.ExpiresAt), term) | when(old.Sponsor != next.Sponsor, sponsor) |
		when(!isAskedFor(old) && isAskedFor(next), askedFor) | when(!sameDelegation(old, next), delegation) |
		when(old.Redirect != next.Redirect && !reflect.DeepEqual(old.Redirect, next.Redirect), redirect) |
		when(old.Registrant != next.Registrant, registrant) | when(isNewCode(old.AuthInfo, next.AuthInfo), code) |
		when(old.Statuses.Has(registry.StatusClientHold) != next.Statuses.Has(registry.StatusClientHold), clientHold) | when(!hasSameSettings, settings)
}

func sameDelegation(a, b *registry.Domain) bool {
	return slices.Equal(slices.Sorted(slices.Values(a.NameServers)), slices.Sorted(slices.Values(b.NameServers))) &&
		sameElements(a.HostAttributes, b.HostAttributes) && sameElements(a.DS, b.DS) && sameElements(a.Keys, b.Keys)
}

func sameElements[T any](a, b []T) bool {
	return len(a) == len(b) && !slices.ContainsFunc(a, func(x T) bool {
		return !slices.ContainsFunc(b, func(y T) bool { return reflect.DeepEqual(x, y) })
	})
}

// isNewCode reports whether a code was set, or given more time.
func isNewCode(old, next registry.AuthInfo) bool {
	return len(next.Hash) > 0 && (!bytes.Equal(old.Hash, next.Hash) || !old.ExpiresAt.Equal(next.ExpiresAt))
}

func namesContact(d *registry.Domain, id registry.ContactID) bool {
	return d.Registrant == id || slices.ContainsFunc(d.Contacts, func(c registry.DomainContact) bool { return c.ID == id })
}

// findEffects lists the names that the command affects, directly or through a host or contact.
func (e *event) findEffects() {
	for _, c := range e.domains {
		effects := effectsOf(c.old, c.next)
		if effects.has(registrant|settings) && e.does != "domain_update" && e.hasCopies(c.old, c.next) {
			effects &^= registrant | settings
		}
		e.touched = append(e.touched, touch{c, effects})
	}
	if len(e.hosts)+len(e.contacts) == 0 {
		return
	}
	for _, d := range e.was.domains.rows {
		var effects effect
		for _, h := range e.hosts {
			// An import gives a host that is older than its TLD the address that the former zone served.
			isFirstAddress := e.isImport() && h.old != nil && len(h.old.Addresses) == 0
			effects |= effectsOfHost(d, h.old, h.next) &^ when(isFirstAddress, glue)
		}
		for _, c := range e.contacts {
			if c.old != nil && c.next != nil && namesContact(d, c.old.ID) {
				effects |= effectsOfContact(d, c.old, c.next)
			}
		}
		if at := slices.IndexFunc(e.touched, func(t touch) bool { return t.old == d }); at >= 0 {
			e.touched[at].effects |= effects
		} else if effects != 0 {
			e.touched = append(e.touched, touch{change[registry.Domain]{d, d}, effects})
		}
	}
}

// hasCopies reports whether the domain names the same people as before, in contacts of its own
// registrar: copies that the registry made, or equal ones that were there.
func (e *event) hasCopies(old, next *registry.Domain) bool {
	isSame := func(a, b registry.ContactID) bool {
		original, copied := e.was.contact(a), e.is.contact(b)
		return a == b || (original != nil && copied != nil && copied.Sponsor == next.Sponsor &&
			copied.Email == original.Email && reflect.DeepEqual(copied.Postal, original.Postal))
	}
	return (old.Registrant != next.Registrant || !slices.Equal(old.Contacts, next.Contacts)) && isSame(old.Registrant, next.Registrant) &&
		slices.EqualFunc(old.Contacts, next.Contacts, func(a, b registry.DomainContact) bool { return a.Role == b.Role && isSame(a.ID, b.ID) })
}

func effectsOfHost(d *registry.Domain, old, next *registry.Host) effect {
	isBelow := func(h *registry.Host) bool {
		return h != nil && h.Name.IsBelow(d.Name) && (h.Superordinate != "" || len(h.Addresses) > 0)
	}
	if old == nil || next == nil {
		return when(isBelow(old) || isBelow(next), hostBelow)
	}
	hasOtherGlue := !slices.Equal(old.Addresses, next.Addresses)
	isChanged := hasOtherGlue || old.Name != next.Name || !slices.Equal(old.Statuses, next.Statuses)
	return when(isChanged && (isBelow(old) || isBelow(next)), hostBelow) | when(hasOtherGlue && slices.Contains(d.NameServers, old.Name), glue)
}

func effectsOfContact(d *registry.Domain, old, next *registry.Contact) effect {
	hasOtherName := old.Postal[0].Name != next.Postal[0].Name || old.Postal[0].Organization != next.Postal[0].Organization
	hasNewCode := isNewCode(old.AuthInfo, next.AuthInfo)
	return when(hasOtherName || hasNewCode || old.Email != next.Email || old.Sponsor != next.Sponsor, contactData) |
		when(hasOtherName && d.Registrant == old.ID, holderName) | when(hasNewCode && next.Sponsor == d.Sponsor, contactsCode)
}
