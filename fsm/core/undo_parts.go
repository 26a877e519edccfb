package core

import (
	"fmt"
	"slices"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
)

// These are the names of the parts (see objectPart) that other code refers to. The names of all
// parts are stored in the state.
const (
	partNameServers = "name_servers"
	partRegistrant  = "registrant"
	partContacts    = "contacts"
	partDeletion    = "deletion"
	partTransfer    = "pending_transfer"
	partRequest     = "pending_update"
	partCode        = "transfer_code"
	partDS          = "ds"
	partName        = "name"
	partLock        = "registry_lock"
	// partServerStatuses stands for the server statuses that an undo reports but does not take
	// back.
	partServerStatuses = "server_statuses"
)

// PartDSRemoval takes the place of the DS part in an item whose former DS records cannot return.
const PartDSRemoval = "ds_removal"

// isLinkPart reports whether a part holds a domain's links to contacts.
func isLinkPart(part string) bool { return part == partRegistrant || part == partContacts }

// linkedContacts returns the contacts that a part of a domain names.
func linkedContacts(d *registry.Domain, part string) (ids []registry.ContactID) {
	if part == partRegistrant && d.Registrant != "" {
		ids = append(ids, d.Registrant)
	}
	if part == partContacts {
		for _, link := range d.Contacts {
			ids = append(ids, link.ID)
		}
	}
	return ids
}

// objectPart describes a part of a domain, host or contact: a value, such as the list of name
// servers, that an undo either restores as a whole or leaves as it is.
type objectPart[T any] struct {
	name string
	same func(a, b *T) bool
	// take copies the value from one object to another. It is nil if restoring the part takes more
	// than a copy; the file for that kind of object, such as undo_domain.go, then does the work.
	take func(to, from *T)
	// keepsAdded reports whether the list in now still has an element that the actor added. former
	// is the object before the actor's changes, and left is the object as the actor left it.
	// keepsAdded may be nil.
	keepsAdded func(now, former, left *T) bool
	// onlyEnds is set for a part that an undo clears instead of restoring, such as a pending
	// transfer.
	onlyEnds bool
	// stays is set for a part that an undo only reports and never restores. It holds the reason.
	stays string
}

// isValue reports whether the part goes back by getting its former value.
func (p objectPart[T]) isValue() bool { return p.take != nil && !p.onlyEnds }

func valuePart[T any, V comparable](name string, of func(*T) *V) objectPart[T] {
	return objectPart[T]{name: name, same: func(a, b *T) bool { return *of(a) == *of(b) }, take: func(to, from *T) { *of(to) = *of(from) }}
}

func listPart[T any, S ~[]V, V comparable](name string, of func(*T) *S) objectPart[T] {
	return objectPart[T]{name: name, same: func(a, b *T) bool { return slices.Equal(*of(a), *of(b)) }, take: func(to, from *T) { *of(to) = *of(from) }}
}

// keepsAdded builds the function objectPart.keepsAdded for the list that elements returns.
func keepsAdded[T any, V comparable](elements func(*T) []V) func(now, former, left *T) bool {
	return func(now, former, left *T) bool {
		return slices.ContainsFunc(elements(now), func(e V) bool { return slices.Contains(elements(left), e) && !slices.Contains(elements(former), e) })
	}
}

// digestsAndKeys returns what identifies each DS record and key of a domain.
func digestsAndKeys(d *registry.Domain) (all []string) {
	for _, ds := range d.DS {
		all = append(all, fmt.Sprint(ds.KeyTag, ds.Digest))
	}
	for _, key := range d.Keys {
		all = append(all, string(key.Data))
	}
	return all
}

func clientStatusParts[T any](of func(*T) *registry.Statuses) (parts []objectPart[T]) {
	for _, status := range []registry.Status{
		registry.StatusClientHold, registry.StatusClientUpdateProhibited, registry.StatusClientDeleteProhibited,
		registry.StatusClientTransferProhibited, registry.StatusClientRenewProhibited,
	} {
		parts = append(parts, objectPart[T]{
			name: string(status), same: func(a, b *T) bool { return of(a).Has(status) == of(b).Has(status) },
			take: func(to, from *T) {
				*of(to) = of(to).Without(status)
				if of(from).Has(status) {
					*of(to) = of(to).With(status)
				}
			},
		})
	}
	return parts
}

// statusParts returns a part for each client status of the kind, and one that lists all server statuses.
func statusParts[T any](kind registry.ObjectKind, of func(*T) *registry.Statuses) []objectPart[T] {
	return append(clientStatusParts(of), objectPart[T]{name: partServerStatuses, stays: registry.LeftUncovered, same: func(a, b *T) bool {
		return !slices.ContainsFunc(slices.Concat(*of(a), *of(b)), func(status registry.Status) bool {
			return registry.IsServerStatus(kind, status) && of(a).Has(status) != of(b).Has(status)
		})
	}})
}

// domainStatusParts returns a part for each client status and for each server status that can be
// set on the domain itself. The statuses that cases or a registrant verification impose on top of
// these form one more part, which an undo reports but does not restore.
func domainStatusParts(level uint32) []objectPart[registry.Domain] {
	statuses := func(d *registry.Domain) *registry.Statuses { return &d.Statuses }
	if level < registry.LevelUndoServerStatuses {
		return statusParts(registry.KindDomain, statuses)
	}
	parts := clientStatusParts(statuses)
	for _, status := range append(registry.CaseLocks(), registry.StatusServerRenewProhibited, registry.StatusServerHold) {
		parts = append(parts, objectPart[registry.Domain]{
			name: string(status), same: func(a, b *registry.Domain) bool { return sameOwnStatus(a, b, status) },
			take: func(to, from *registry.Domain) {
				own := to.OwnStatuses().Without(status)
				if from.OwnStatuses().Has(status) {
					own = own.With(status)
				}
				to.SetStatuses(own, to.CaseStatuses)
			},
		})
	}
	return append(parts, objectPart[registry.Domain]{name: partServerStatuses, stays: registry.LeftUncovered, same: func(a, b *registry.Domain) bool {
		return a.HasRegistryLock != b.HasRegistryLock || slices.Equal(a.CaseStatuses, b.CaseStatuses) // the lock is a part of its own
	}})
}

func sameOwnStatus(a, b *registry.Domain, status registry.Status) bool {
	return a.OwnStatuses().Has(status) == b.OwnStatuses().Has(status)
}

// domainParts returns the parts of a domain in the order in which they are undone. Pending
// operations come early, so that they are ended before a restored status forbids that.
func domainParts(level uint32) []objectPart[registry.Domain] {
	var lock []objectPart[registry.Domain]
	if level >= registry.LevelUndoServerStatuses {
		lock = append(lock, objectPart[registry.Domain]{name: partLock, same: func(a, b *registry.Domain) bool { return a.HasRegistryLock == b.HasRegistryLock }})
	}
	return slices.Concat(lock, []objectPart[registry.Domain]{
		{name: partTransfer, onlyEnds: true, same: func(a, b *registry.Domain) bool { return samePendingTransfer(a.Transfer, b.Transfer) }},
		{name: partRequest, onlyEnds: true, same: func(a, b *registry.Domain) bool {
			return a.Pending.IsUpdate() == b.Pending.IsUpdate() && (!a.Pending.IsUpdate() || a.Pending.Proposal == b.Pending.Proposal)
		}},
		{name: partDeletion, same: sameDeletion},
		{
			name: partCode, onlyEnds: true, same: func(a, b *registry.Domain) bool { return isSameCode(a.AuthInfo, b.AuthInfo) },
			take: func(to, from *registry.Domain) { to.AuthInfo = from.AuthInfo },
		},
		{
			name: partNameServers, same: sameNameServers, keepsAdded: keepsAdded((*registry.Domain).NameServerNames),
			take: func(to, from *registry.Domain) {
				to.NameServers = from.NameServers
				to.HostAttributes = from.HostAttributes
			},
		},
		{name: partDS, same: sameSecurity, keepsAdded: keepsAdded(digestsAndKeys), take: func(to, from *registry.Domain) { to.DS, to.Keys = from.DS, from.Keys }},
		valuePart("max_sig_life", func(d *registry.Domain) *uint32 { return &d.MaxSigLifeSeconds }),
		listPart("ttls", func(d *registry.Domain) *registry.TTLs { return &d.TTLs }),
		valuePart(partRegistrant, func(d *registry.Domain) *registry.ContactID { return &d.Registrant }),
		listPart(partContacts, func(d *registry.Domain) *[]registry.DomainContact { return &d.Contacts }),
		{name: "term", stays: registry.LeftMoney, same: func(a, b *registry.Domain) bool { return a.ExpiresAt.Equal(b.ExpiresAt) }},
		{name: "price_class", stays: registry.LeftMoney, same: func(a, b *registry.Domain) bool { return a.PriceClass == b.PriceClass }},
		{name: "redirect", stays: registry.LeftUncovered, same: func(a, b *registry.Domain) bool { return sameRedirect(a.Redirect, b.Redirect) }},
		{name: "organisations", stays: registry.LeftUncovered, same: func(a, b *registry.Domain) bool { return slices.Equal(a.Orgs, b.Orgs) }},
	}, domainStatusParts(level))
}

func hostParts() []objectPart[registry.Host] {
	return append([]objectPart[registry.Host]{
		valuePart(partName, func(h *registry.Host) *registry.DomainName { return &h.Name }),
		{
			name: "addresses", same: func(a, b *registry.Host) bool { return slices.Equal(a.Addresses, b.Addresses) },
			take: func(to, from *registry.Host) { to.Addresses = from.Addresses },
		},
		listPart("ttls", func(h *registry.Host) *registry.TTLs { return &h.TTLs }),
		{name: "organisations", stays: registry.LeftUncovered, same: func(a, b *registry.Host) bool { return slices.Equal(a.Orgs, b.Orgs) }},
	}, statusParts(registry.KindHost, func(h *registry.Host) *registry.Statuses { return &h.Statuses })...)
}

func contactParts() []objectPart[registry.Contact] {
	return append([]objectPart[registry.Contact]{
		{name: partTransfer, onlyEnds: true, same: func(a, b *registry.Contact) bool { return samePendingTransfer(a.Transfer, b.Transfer) }},
		{
			name: partCode, onlyEnds: true, same: func(a, b *registry.Contact) bool { return isSameCode(a.AuthInfo, b.AuthInfo) },
			take: func(to, from *registry.Contact) { to.AuthInfo = from.AuthInfo },
		},
		{
			name: "name_and_address", same: func(a, b *registry.Contact) bool { return slices.EqualFunc(a.Postal, b.Postal, sameForm) },
			take: func(to, from *registry.Contact) { to.Postal = from.Postal },
		},
		{
			name: "email", same: func(a, b *registry.Contact) bool { return a.Email == b.Email && a.AdditionalEmail == b.AdditionalEmail },
			// An unconfirmed address gave no control of names, and gives none after it is restored.
			take: func(to, from *registry.Contact) {
				to.Email = from.Email
				to.AdditionalEmail = from.AdditionalEmail
				to.HasUnconfirmedEmail = to.HasUnconfirmedEmail || from.HasUnconfirmedEmail
			},
		},
		valuePart("phone", func(c *registry.Contact) *registry.Phone { return &c.Voice }),
		valuePart("fax", func(c *registry.Contact) *registry.Phone { return &c.Fax }),
		{
			name: "identity", same: func(a, b *registry.Contact) bool { return a.Kind == b.Kind && a.Identity == b.Identity },
			take: func(to, from *registry.Contact) { to.Kind, to.Identity = from.Kind, from.Identity },
		},
		{
			name: "disclosure", same: func(a, b *registry.Contact) bool { return sameWishes(a.Disclose, b.Disclose) },
			take: func(to, from *registry.Contact) { to.Disclose = from.Disclose },
		},
		{name: "verification", stays: registry.LeftUncovered, same: hasSameChecks},
		{name: "organisations", stays: registry.LeftUncovered, same: func(a, b *registry.Contact) bool { return slices.Equal(a.Orgs, b.Orgs) }},
	}, statusParts(registry.KindContact, func(c *registry.Contact) *registry.Statuses { return &c.Statuses })...)
}

func sameDeletion(a, b *registry.Domain) bool {
	return (a.Phase == registry.PhaseNone) == (b.Phase == registry.PhaseNone)
}

func samePendingTransfer(a, b *registry.Transfer) bool {
	return a.IsPending() == b.IsPending() && (!a.IsPending() || (a.Requester == b.Requester && a.RequestedAt.Equal(b.RequestedAt)))
}

func findPart(parts []*fsmpb.UndoPart, name string) *fsmpb.UndoPart {
	for _, part := range parts {
		if part.GetPart() == name {
			return part
		}
	}
	return nil
}
