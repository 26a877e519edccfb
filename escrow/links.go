package escrow

import (
	"cmp"
	"slices"
	"time"

	"cadastre/query/disclose"
	"cadastre/registry"
)

// isWanted reports whether a contact or host is deposited. It is if a written domain uses it. If
// the TLD is the only one, an unused object is deposited too, provided that its sponsor takes part.
func (c *content) isWanted(isUsed bool, sponsor registry.RegistrarID) bool {
	return isUsed || (c.isOnly && c.takesPart(sponsor))
}

// eachHost writes the hosts in the order of their names. Besides those that isWanted accepts, it
// writes the hosts below the TLD's own domains, whoever uses them.
func (c *content) eachHost(emit func(key string) bool) {
	c.eachHostOrStandIn(func(h *registry.Host) bool {
		if !c.canContinue() {
			return false
		}
		isUsed := c.used.has(hostKey + string(h.Name))
		isBelow := c.request.Registrar == "" && h.Superordinate.Parent() == c.tld.Name && c.takesPart(h.Sponsor)
		if !isBelow && !c.isWanted(isUsed, h.Sponsor) {
			if h.Superordinate == "" {
				c.countUnused(registry.KindHost, string(h.Name))
			}
			return true
		}
		c.countHistory(&h.Provenance)
		c.notHeld.count(organisationLinks, len(h.Orgs) > 0)
		w := &c.w
		w.open("host")
		w.leaf("name", string(h.Name))
		w.leaf("roid", string(h.ROID))
		statuses(w, disclose.ObjectStatuses(h.Statuses, isUsed))
		w.addresses("addr", h.Addresses)
		c.provenance(&h.Provenance, time.Time{})
		w.time("trDate", h.TransferredAt)
		w.ttls(h.TTLs)
		w.extra("former_name", string(h.FormerName))
		c.notHeld.count("locks that sacrificial hosts had before their domain was purged", h.WasLocked)
		w.close("host")
		return emit(string(h.Name))
	})
	c.err = cmp.Or(c.err, c.used.err)
}

// eachContact writes the contacts, by the keys of their ids.
func (c *content) eachContact(emit func(key string) bool) {
	c.register.EachContact(func(contact *registry.Contact) bool {
		if !c.canContinue() {
			return false
		}
		isUsed := c.used.has(contactKey + contact.ID.Key())
		if !c.isWanted(isUsed, contact.Sponsor) {
			c.countUnused(registry.KindContact, contact.ID.Key())
			return true
		}
		c.countContact(contact)
		c.timetable.noteContact(contact)
		c.contact(contact, isUsed)
		return emit(contact.ID.Key())
	})
	c.err = cmp.Or(c.err, c.used.err)
}

func (c *content) contact(contact *registry.Contact, isUsed bool) {
	w := &c.w
	w.open("contact")
	w.leaf("id", string(contact.ID))
	w.leaf("roid", string(contact.ROID))
	statuses(w, disclose.ObjectStatuses(contact.Statuses, isUsed))
	for i := range contact.Postal {
		p := &contact.Postal[i]
		w.open("postalInfo", "type", p.Type)
		w.leaf("contact:name", p.Name)
		w.optional("contact:org", p.Organization)
		w.address("contact:", p.Street, p.City, p.StateProvince, p.PostalCode, p.CountryCode)
		w.close("postalInfo")
	}
	w.optional("voice", contact.Voice.Number, "x", contact.Voice.Extension)
	w.optional("fax", contact.Fax.Number, "x", contact.Fax.Extension)
	w.leaf("email", contact.Email)
	c.provenance(&contact.Provenance, time.Time{})
	w.time("trDate", contact.TransferredAt)
	c.transfer(contact.Transfer)
	w.disclose(contact.Disclose)
	w.additionalEmail(contact.AdditionalEmail)
	w.checks(contact.Checks)
	if contact.HasUnconfirmedEmail {
		w.extra("has_unconfirmed_email", "true")
	}
	w.extra("kind", string(contact.Kind))
	w.extra("identity", contact.Identity.String())
	w.close("contact")
}

// address writes a postal address; prefix is that of its elements, "" for the object's own.
func (w *writer) address(prefix string, street []string, city, province, code, country string) {
	w.open(prefix + "addr")
	for _, line := range street {
		w.leaf(prefix+"street", line)
	}
	w.leaf(prefix+"city", city)
	w.optional(prefix+"sp", province)
	w.optional(prefix+"pc", code)
	w.leaf(prefix+"cc", country)
	w.close(prefix + "addr")
}

// disclose writes a contact's disclosure preferences, in the order that the schema requires.
func (w *writer) disclose(d *registry.Disclose) {
	if d == nil {
		return
	}
	flag := "0"
	if d.Flag {
		flag = "1"
	}
	w.open("disclose", "flag", flag)
	for _, field := range []string{"name", "org", "addr"} {
		for _, form := range []string{"int", "loc"} {
			if slices.Contains(d.Fields, field+"."+form) {
				w.empty("contact:"+field, "type", form)
			}
		}
	}
	for _, field := range []string{"voice", "fax", "email"} {
		if slices.Contains(d.Fields, field) {
			w.empty("contact:" + field)
		}
	}
	w.close("disclose")
}
