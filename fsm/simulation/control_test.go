package simulation_test

import (
	"bytes"
	"slices"
	"strings"

	fsmhouse "cadastre/fsm/house"
	"cadastre/registry"
	"cadastre/store"
)

// control: nobody gains control of a name without its holder, or without two members of staff where the
// rules ask for two. A mailbox, a transfer code and an offer each give control.
const control invariant = "control"

// controlBooks are what the holders know of who can act on their names.
type controlBooks struct {
	// ranks has how much each mailbox can do on the site, and most how much it ever could.
	ranks, most map[access]int
	codes       map[registry.ROID]*knownCode
	offers      map[string]*knownOffer
	customers   map[registry.ROID]uint64
	warnings    []warning
	mayBeErased bool
}

// access is a mailbox at a registration.
type access struct {
	roid    registry.ROID
	mailbox string
}

// knownCode is the transfer code of a name. endedBy says why it must no longer work.
type knownCode struct {
	registrar      registry.RegistrarID
	maker, endedBy string
}

type knownOffer struct {
	name    registry.DomainName
	isEnded bool
}

func newControlBooks() controlBooks {
	return controlBooks{most: map[access]int{}, codes: map[registry.ROID]*knownCode{}, offers: map[string]*knownOffer{}}
}

func mailboxOf(c *registry.Contact) string {
	if c == nil {
		return ""
	}
	return strings.ToLower(c.MailAddress())
}

func (s *state) isHouse(id registry.RegistrarID) bool {
	r := s.registrar(id)
	return r != nil && r.House
}

func (b *books) control(e *event) {
	b.followOffers(e)
	b.followCodes(e)
	if len(e.objects) == 0 {
		return
	}
	ranks := map[access]int{}
	for _, d := range e.is.domains.rows {
		if !e.is.isHouse(d.Sponsor) {
			continue
		}
		for _, key := range contactKeysOf(d) {
			c := e.is.contact(registry.ContactID(key))
			if c == nil {
				continue
			}
			at, rank := access{d.ROID, mailboxOf(c)}, rankOnSite(e.tx, d, c)
			if ranks[at] = rank; rank > b.controls.ranks[at] {
				b.require(e, b.mayGain(e, d, at, rank), control, "%s has gained control of %s", at.mailbox, d.Name)
			}
		}
	}
	b.controls.ranks = ranks
	for at, rank := range ranks {
		b.controls.most[at] = max(b.controls.most[at], rank)
	}
}

// rankOnSite asks the site what the contact's mailbox can do: 0 for nothing, up to 3 for the holder.
func rankOnSite(tx *store.ReadTx, d *registry.Domain, c *registry.Contact) (rank int) {
	rights := fsmhouse.RightsOn(tx, d, tx.AddressKey(c))
	for _, has := range []bool{rights.ChangesServers, rights.ChangesContacts, rights.IsHolder} {
		if has {
			rank++
		}
	}
	return rank
}

// mayGain reports whether the event is one of the ways in which a mailbox gets more rights on a name.
func (b *books) mayGain(e *event, d *registry.Domain, at access, rank int) bool {
	old, actor := e.was.domain(d.Name), e.executed.GetActor()
	switch {
	case old == nil || old.ROID != d.ROID || e.isImport() || e.does == "erasure_repeat":
		return true
	case e.does == "tld_put" || e.does == "registrar_update": // the site is switched on, or the house registrar is named
		return true
	case e.verb == "portal_confirm":
		return true // followOffers judges it
	case old.Sponsor != d.Sponsor && e.executed.GetDomainServerTransfer().GetRegistrant() == "":
		return allowed("house contact keeps its rights", keepsHouseContact(e, old, d, at.mailbox))
	case e.verb == "tick": // a copy takes the place of a contact that has left
		return b.controls.most[at] >= rank
	case actor.GetContact() != "":
		return b.controls.ranks[access{d.ROID, mailboxOf(e.was.contact(registry.ContactID(actor.GetContact())))}] >= max(rank, 2)
	case e.executed.GetContactVerificationRequest().GetWithdraw(), e.verifiesWrongAddress(): // staff take back their finding that the address is wrong
		return e.isApproved() || !e.was.rules.Asks(registry.ApproveUnlock)
	case !slices.Contains([]string{"domain_update", "contact_update", "contact_verify", "domain_server_set", "domain_server_transfer"}, e.does):
		return false
	case e.staff == "" && actor.GetStaff() == "":
		return e.by == d.Sponsor
	default:
		return e.isApproved() || !e.was.rules.Asks(registry.ApproveNames) || old.Statuses.Has(registry.StatusPendingCreate)
	}
}

// verifiesWrongAddress reports whether staff check an address that only a failed check keeps from its rights.
func (e *event) verifiesWrongAddress() bool {
	c := e.was.contact(registry.ContactID(e.executed.GetContactVerify().GetId()))
	return c != nil && !c.HasUnconfirmedEmail && c.Checks.Of(registry.CheckedEmail).State == registry.CheckFailed
}

// keepsHouseContact reports whether the name had a contact of its new registrar with the mailbox before it moved.
func keepsHouseContact(e *event, old, d *registry.Domain, mailbox string) bool {
	return slices.ContainsFunc(contactKeysOf(old), func(key string) bool {
		c := e.was.contact(registry.ContactID(key))
		return c != nil && c.Sponsor == d.Sponsor && mailboxOf(c) == mailbox
	})
}

// isOtherPerson reports whether a contact has got another name or mailbox.
func isOtherPerson(old, next *registry.Contact) bool {
	return old != nil && next != nil && (mailboxOf(old) != mailboxOf(next) || old.Postal[0].Name != next.Postal[0].Name)
}

// followOffers sees that only a holder offers a name, and that the offer ends for good with that holder.
func (b *books) followOffers(e *event) {
	if c := e.command.GetPortalRequest(); c.GetKind() == string(registry.RequestHandover) {
		d := e.was.domain(registry.DomainName(c.GetName()))
		holder := e.was.contact(d.Registrant)
		isHolder := e.tx.AddressKey(holder) == registry.SessionKey(c.GetSession()).Address() && b.controls.ranks[access{d.ROID, mailboxOf(holder)}] == 3
		b.require(e, isHolder, control, "%s is offered by somebody who does not hold it", d.Name)
		b.controls.offers[c.GetId()] = &knownOffer{name: d.Name}
	}
	if offer := b.controls.offers[e.command.GetPortalConfirm().GetId()]; offer != nil {
		b.require(e, !offer.isEnded, control, "an offer of %s that had ended is accepted", offer.name)
	}
	for id, offer := range b.controls.offers {
		if _, isOpen := e.tx.PortalRequest(id); !isOpen {
			delete(b.controls.offers, id)
			continue
		}
		old, d := e.was.domain(offer.name), e.is.domain(offer.name)
		if offer.isEnded || !e.was.isHouse(old.Sponsor) {
			offer.isEnded = offer.isEnded || d == nil
			continue
		}
		offer.isEnded = d == nil || !isLiving(d) || d.Sponsor != old.Sponsor || d.Registrant != old.Registrant ||
			isOtherPerson(e.was.contact(old.Registrant), e.is.contact(old.Registrant))
		b.require(e, !offer.isEnded, control, "the offer of %s has outlived its holder", offer.name)
	}
}

// followCodes sees that a transfer code ends with the holder of its name, and with whoever made it.
func (b *books) followCodes(e *event) {
	for _, t := range e.touched {
		switch actor := e.executed.GetActor(); {
		case t.next == nil || len(t.next.AuthInfo.Hash) == 0:
			delete(b.controls.codes, t.domain().ROID)
		case t.old == nil || t.effects.has(code) || (e.isDone() && e.executed.GetDomainUpdate().GetName() == string(t.next.Name) &&
			bytes.Equal(e.executed.GetDomainUpdate().GetAuthInfo().GetHash(), t.next.AuthInfo.Hash) && t.next.Pending == nil):
			known := &knownCode{maker: actor.GetStaff()}
			if actor.GetPerson() != "" {
				known.registrar, known.maker = t.next.Sponsor, actor.GetPerson()
			}
			b.controls.codes[t.next.ROID] = known
		case t.effects.has(registrant) && t.old.Registrant != "" && e.verb != "tick":
			b.controls.codes[t.next.ROID].endedBy = "holder"
		case e.was.isHouse(t.old.Sponsor) && isHouseHolderChanged(e, t.old):
			b.controls.codes[t.next.ROID].endedBy = "holder"
		}
	}
	_, waitsForContact := e.tx.FirstTask(store.TaskSecretsOfContact)
	_, waitsForPerson := e.tx.FirstTask(store.TaskCodesOfPerson)
	mayWait := allowed("codes end in steps", waitsForContact || waitsForPerson)
	for _, d := range e.is.domains.rows {
		known := b.controls.codes[d.ROID]
		if known == nil {
			continue
		}
		if e.isDone() && known.maker != "" && hasLeft(e, known) {
			known.endedBy = "maker"
		}
		if known.endedBy != "" && !mayWait {
			b.fail(control, e.cause(), "the code of %s has outlived its "+known.endedBy, d.Name)
			known.endedBy = "" // so that later commands are not blamed too
		}
	}
}

func isHouseHolderChanged(e *event, d *registry.Domain) bool {
	old := e.was.contact(d.Registrant)
	return isOtherPerson(old, e.is.contact(d.Registrant)) && old.Sponsor == d.Sponsor
}

// hasLeft reports whether the event takes the access of the code's maker away.
func hasLeft(e *event, known *knownCode) bool {
	removed, revoked := e.executed.GetPersonRemove(), e.executed.GetOperatorRevoke()
	return (removed.GetName() == known.maker && removed.GetRegistrar() == string(known.registrar)) || (revoked.GetName() == known.maker && known.registrar == "")
}
