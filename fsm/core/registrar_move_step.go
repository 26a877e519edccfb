package core

import (
	"slices"

	"cadastre/registry"
	"cadastre/registry/policy"
	"cadastre/store"
)

const (
	// moveStep limits the objects that one tick hands over. moveWindow limits the objects that it
	// examines where there is no index by registrar. At five ticks a second, a million objects of
	// other registrars are skipped in little more than two minutes.
	moveStep, moveWindow = 100, 1500
	// maxMoveUsers limits how many users of a contact, host or organisation a move of one TLD
	// examines to see whether other names need the object. An object with more users stays, and is
	// copied.
	maxMoveUsers = 1000
)

// continueMoves continues a move that began below registry.LevelPlans. Later ones run as plans.
func (r *Context) continueMoves() {
	var first *store.RegistrarMove
	r.tx.EachRegistrarMove(func(move *store.RegistrarMove) bool {
		if move.Cause.Plan == 0 {
			first = move
		}
		return first == nil
	})
	if first != nil {
		r.continueMove(first)
	}
}

// continueMove hands over the next batch of one registrar's objects. The history names the operator
// who started the move.
func (r *Context) continueMove(move *store.RegistrarMove) {
	defer r.actAs(&move.Cause)()
	before := move.Part
	isDone := true
	most := r.Share(moveStep)
	isIndexed := r.tx.FindsByRegistrar(move.Cursor)
	isOwned := (move.Part == registry.MoveOrgs || move.Part == registry.MoveApplications) && r.Has(registry.LevelRegistrarIndex)
	switch part := move.Part; {
	case part == registry.MoveDomains && isIndexed:
		isDone = moveIndexed(move, most, r.tx.EachDomainOf, r.moveSet)
	case part == registry.MoveHosts && isIndexed:
		isDone = moveIndexed(move, most, r.tx.EachHostOf, r.moveHost)
	case part == registry.MoveContacts && isIndexed:
		isDone = move.TLD != "" || moveIndexed(move, most, r.tx.EachContactOf, r.moveContact)
	case isOwned && !r.tx.FindsOwned():
		r.tx.BackfillOwned()
		isDone = false
	case isOwned && part == registry.MoveOrgs:
		isDone = moveIndexed(move, most, r.tx.EachOrgOf, r.moveOrg)
	case isOwned:
		isDone = moveIndexed(move, most, r.tx.EachApplicationOf, r.moveApplication)
	case part == registry.MoveOrgs:
		isDone = movePart(move, r.tx.EachOrgAfter, func(o *registry.Org) string { return o.ID.Key() }, r.moveOrg)
	case part == registry.MoveDomains:
		isDone = movePart(move, r.tx.EachDomainAfter, func(d *registry.Domain) string { return string(d.Name) }, r.moveSet)
	case part == registry.MoveHosts:
		isDone = movePart(move, r.tx.EachHostAfter, func(h *registry.Host) string { return string(h.Name) }, r.moveHost)
	case part == registry.MoveContacts:
		each := func(after string, fn func(*registry.Contact) bool) { r.tx.EachContactFrom("", after, fn) }
		isDone = movePart(move, each, func(c *registry.Contact) string { return c.ID.Key() }, r.moveContact)
	case part == registry.MoveApplications:
		isDone = movePart(move, r.tx.EachApplicationAfter, func(a *registry.Application) string { return a.ID }, r.moveApplication)
	}
	if isDone {
		move.Part = before + 1
		move.Cursor = ""
	}
	if move.Part == registry.MoveDone {
		r.tx.EndRegistrarMove(move.From)
		return
	}
	r.tx.PutRegistrarMove(move)
}

// moveIndexed is movePart for a kind of object that has an index by registrar, which each iterates
// over.
func moveIndexed[T any](
	move *store.RegistrarMove, most int, each func(registry.RegistrarID, string, func(string, *T) bool), hand func(*store.RegistrarMove, *T) bool,
) bool {
	var objects []*T // collected first, so that writes do not disturb the scan
	each(move.From, move.Cursor, func(place string, object *T) bool {
		objects = append(objects, object)
		move.Cursor = place
		return len(objects) < most
	})
	for _, object := range objects {
		hand(move, object)
	}
	return len(objects) < most
}

// movePart calls hand for the next batch of objects of one kind, after the move's cursor. hand
// reports whether it handed the object over. movePart reports whether no objects are left.
func movePart[T any](move *store.RegistrarMove, each func(string, func(*T) bool), keyOf func(*T) string, hand func(*store.RegistrarMove, *T) bool) bool {
	objects := make([]*T, 0, moveWindow) // collected first, so that writes do not disturb the scan
	each(move.Cursor, func(object *T) bool {
		objects = append(objects, object)
		return len(objects) < moveWindow
	})
	handed := 0
	for _, object := range objects {
		if handed == moveStep {
			return false
		}
		if hand(move, object) {
			handed++
		}
		move.Cursor = keyOf(object)
	}
	return len(objects) < moveWindow
}

// moveSet hands over a domain together with its variants, since a plan can be stopped after any step.
func (r *Context) moveSet(move *store.RegistrarMove, d *registry.Domain) (isMoved bool) {
	if !r.Has(registry.LevelPlans) || d.Sponsor != move.From || !move.Concerns(d.TLD) {
		return r.moveDomain(move, d)
	}
	for _, member := range append(policy.VariantsOfSameHolder(r.tx, d), d) {
		if present, found := r.tx.Domain(member.Name); found { // read again: it may have moved with a variant since
			isMoved = r.moveDomain(move, present) || isMoved
		}
	}
	return isMoved
}

// moveDomain hands over a domain, or the former registrar's request to transfer a domain in. A
// pending transfer between the two registrars is cancelled. It reports whether it changed anything.
func (r *Context) moveDomain(move *store.RegistrarMove, d *registry.Domain) bool {
	if !move.Concerns(d.TLD) {
		return false
	}
	if d.Sponsor != move.From {
		if !d.Transfer.IsPending() || d.Transfer.Requester != move.From {
			return false
		}
		r.requestInstead(move, d)
		return true
	}
	if d.Transfer.IsPending() && d.Transfer.Requester == move.To {
		d = r.cancelForMove(d)
	}
	tld, found := r.tx.TLD(d.TLD)
	if !found {
		return false
	}
	if r.endsUngranted(tld, d) {
		return true
	}
	transfer := r.handedOver(d, move.To)
	r.changeSponsor(d, move.To, r.now, func(next *registry.Domain) {
		if next.Transfer.IsPending() {
			request := *next.Transfer
			request.Losing = move.To
			next.Transfer = &request
		} else {
			next.Transfer = transfer
		}
		next.Orgs = r.orgsOf(d.Orgs, move.To)
		replaceContacts(next, func(id registry.ContactID) registry.ContactID { return r.movedContact(move, id) })
		r.takeContacts(tld, next, r.ownContactFor)
	}, func(next *registry.Domain) {
		r.notifyTransfer(next, transfer)
		if next.Transfer.IsPending() {
			r.notifyDomain(move.To, next, registry.PollMessage{Kind: registry.PollTransfer, Transfer: next.Transfer})
		}
	})
	return true
}

// movedContact returns the contact that a moved domain gets for id. It hands the contact itself
// over with the first domain that uses it, or returns a copy if names that stay need the contact.
func (r *Context) movedContact(move *store.RegistrarMove, id registry.ContactID) registry.ContactID {
	contact, found := r.tx.Contact(id)
	if !found || contact.Sponsor != move.From {
		return id
	}
	if move.TLD != "" && r.contactServesOthers(move, contact) {
		return r.ownContactFor(id, move.To)
	}
	r.handContact(move, contact)
	return contact.ID
}

// contactServesOthers reports whether names that stay, or an organisation, need the contact.
func (r *Context) contactServesOthers(move *store.RegistrarMove, c *registry.Contact) bool {
	examined := 0
	others := false
	r.tx.EachContactUser(c.ID, "", func(name registry.DomainName) bool {
		examined++
		others = !r.isUnder(name, move.TLD) || examined == r.Bound(maxMoveUsers)
		return !others
	})
	return others || r.tx.ContactIsOfOrg(c.ID)
}

func (r *Context) isUnder(name, tld registry.DomainName) bool {
	domain, found := r.tx.Domain(name)
	return found && domain.TLD == tld
}

// handContact gives a contact with its running transfer to the new registrar.
func (r *Context) handContact(move *store.RegistrarMove, c *registry.Contact) {
	if c.Transfer.IsPending() && c.Transfer.Requester == move.To {
		c = r.failContactTransfer(c, registry.TransferServerCancelled, r.now)
	}
	next := *c
	next.Sponsor = move.To
	next.TransferredAt = r.now
	next.AuthInfo = registry.AuthInfo{}
	next.Orgs = r.orgsOf(c.Orgs, move.To)
	if c.Transfer.IsPending() {
		request := *c.Transfer
		request.Losing = move.To
		next.Transfer = &request
	}
	r.touched(&next.Provenance, r.now)
	r.PutContact(c, &next)
	if next.Transfer.IsPending() {
		r.notifyContactTransfer(move.To, &next)
	}
}

func (r *Context) moveContact(move *store.RegistrarMove, c *registry.Contact) bool {
	switch {
	case move.TLD != "":
		return false // in a move of one TLD, contacts have moved with their domains
	case c.Sponsor == move.From:
		r.handContact(move, c)
	case c.Transfer.IsPending() && c.Transfer.Requester == move.From:
		r.requestContactInstead(move, c)
	default:
		return false
	}
	return true
}

// moveHost hands over an external host. Subordinate hosts follow their domains.
func (r *Context) moveHost(move *store.RegistrarMove, h *registry.Host) bool {
	if h.Sponsor != move.From || (move.TLD != "" && !r.hostServesOnly(move, h)) {
		return false
	}
	if above, found := r.tx.Domain(h.Superordinate); found && above.Sponsor != move.To {
		return false
	}
	next := *h
	next.Sponsor, next.TransferredAt, next.Orgs = move.To, r.now, r.orgsOf(h.Orgs, move.To)
	r.touched(&next.Provenance, r.now)
	r.putHost(h, &next)
	return true
}

// hostServesOnly reports whether at least one domain uses the host, and all domains that use it are
// in the TLD that moves.
func (r *Context) hostServesOnly(move *store.RegistrarMove, h *registry.Host) bool {
	examined := 0
	others := false
	r.tx.EachHostUser(h.Name, func(name registry.DomainName) bool {
		examined++
		others = !r.isUnder(name, move.TLD) || examined == r.Bound(maxMoveUsers)
		return !others
	})
	return examined > 0 && !others
}

// moveOrg hands over an organisation. In a move of one TLD, an organisation that other objects use
// stays, and the moved names lose their links to it.
func (r *Context) moveOrg(move *store.RegistrarMove, o *registry.Org) bool {
	if o.Sponsor != move.From || (move.TLD != "" && !r.orgServesOnly(move, o)) {
		return false
	}
	next := *o
	next.Sponsor = move.To
	next.TransferredAt = r.now
	if move.TLD != "" {
		next.Parent = ""
		for i := range next.Contacts {
			next.Contacts = slices.Clone(next.Contacts)
			next.Contacts[i].ID = r.ownContactFor(next.Contacts[i].ID, move.To)
			r.keepCopy(next.Contacts[i].ID)
		}
	}
	r.touched(&next.Provenance, r.now)
	r.putOrg(o, &next)
	return true
}

func (r *Context) orgServesOnly(move *store.RegistrarMove, o *registry.Org) bool {
	examined := 0
	others := false
	r.tx.EachOrgUser(o.ID, func(kind registry.ObjectKind, key string) bool {
		examined++
		others = kind != registry.KindDomain || !r.isUnder(registry.DomainName(key), move.TLD) || examined == r.Bound(maxMoveUsers)
		return !others
	})
	return examined > 0 && !others
}

// orgsOf returns only the links to organisations of the sponsor, because a registrar's objects
// cannot be linked to another registrar's organisations.
func (r *Context) orgsOf(links []registry.OrgLink, sponsor registry.RegistrarID) []registry.OrgLink {
	var own []registry.OrgLink
	for _, link := range links {
		if org, found := r.tx.Org(link.ID); found && org.Sponsor == sponsor {
			own = append(own, link)
		}
	}
	return own
}

// moveApplication hands over a launch application. The former registrar gets back the price that
// was reserved for it, and the new registrar pays it.
func (r *Context) moveApplication(move *store.RegistrarMove, a *registry.Application) bool {
	if a.Domain.Sponsor != move.From || !move.Concerns(a.Domain.TLD) {
		return false
	}
	next := *a
	next.Domain.Sponsor = move.To
	next.Domain.Orgs = r.orgsOf(a.Domain.Orgs, move.To)
	replaceContacts(&next.Domain, func(id registry.ContactID) registry.ContactID {
		own := r.movedContact(move, id)
		r.keepCopy(own)
		return own
	})
	if !a.Status.IsFinal() {
		if a.ReservedRow != 0 {
			next.ReservedRow = r.reserveInstead(r.releaseRow(a.ReservedRow), move.To)
		}
		next.Links = r.linksOf(a, &next.Domain, createOf(&next.Domain))
	}
	r.putApplication(a, &next)
	if !a.Status.IsFinal() {
		r.notifyApplication(&next)
	}
	return true
}
