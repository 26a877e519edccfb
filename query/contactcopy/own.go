package contactcopy

import (
	"math"
	"slices"
	"time"

	"cadastre/query/history"
	"cadastre/query/invoice"
	"cadastre/query/person"
	"cadastre/registry"
	"cadastre/store"
)

// Own is the part of a Copy that anybody who can read the contact's mail may get without a check by
// staff. It has no texts that quote the contact, because a registrar can give a contact anybody's
// name. Nor does it reach back to a time when the contact had another address, or may have been
// another person.
type Own struct {
	Contact  string    `json:"contact"`
	ROID     string    `json:"roid"`
	MadeAt   time.Time `json:"made_at"`
	Versions []Version `json:"versions"`
	Uses     []Use     `json:"uses"`
	Mail     []Mail    `json:"mail"`
	// SiteRequests are the requests that the contact made at its present address.
	SiteRequests []SiteRequest `json:"site_requests"`
	// Payments are the payment requests that the site shows to the contact.
	Payments []invoice.PaymentRequest `json:"payment_requests,omitempty"`

	contacts []contactVersion
}

// ContactAt returns the contact as it was in Versions[i], or nil if that is its deletion.
func (o *Own) ContactAt(i int) *registry.Contact { return o.contacts[i].contact }

// MakeOwn gathers the Own copy of a contact. The caller must have authenticated the person who
// asks.
func MakeOwn(tx *store.ReadTx, c *registry.Contact) *Own {
	g := &gathering{tx: tx, id: c.ID, roid: c.ROID, domains: map[string][]registry.ROID{}, out: &Copy{Uses: []Use{}, Mail: []Mail{}}}
	g.addVersions(history.OwnLook(c))
	foreign := g.countForeignVersions(c)
	versions := g.out.Versions[foreign:]
	if len(versions) > 0 {
		g.from = versions[0].At
	}
	for i := range versions {
		if _, isRegistrar := tx.Registrar(registry.RegistrarID(versions[i].By)); !isRegistrar {
			versions[i].By = "the registry"
		}
	}
	g.addUses()
	g.addMail()
	g.addSiteRequests(history.OwnLook(c), tx.AddressKey(c))
	g.addPayments(invoice.CustomerAt(tx, tx.AddressKey(c)).Requests(c, math.MaxInt))
	mail := slices.DeleteFunc(g.out.Mail, func(m Mail) bool { return foreign > 0 && m.At.Before(g.from) })
	return &Own{
		Contact: string(c.ID), ROID: string(c.ROID), MadeAt: tx.Now(), Versions: versions, Uses: g.out.Uses, Mail: mail, SiteRequests: g.out.SiteRequests,
		Payments: g.out.Payments, contacts: g.versions[foreign:],
	}
}

// countForeignVersions returns how many of the first versions may have another person's data. A
// registrar can overwrite a seller's data with a buyer's in several updates. So a version also
// counts if it still has a value of the seller that the contact has lost since. In case of doubt a
// version counts, because staff can make the complete copy.
func (g *gathering) countForeignVersions(present *registry.Contact) (count int) {
	own := present.LowerValuesIn(registry.AllFields)
	ofOthers := map[string]bool{}
	var she person.Person
	she.Add(present)
	for i, v := range g.versions {
		if v.contact == nil {
			continue
		}
		likeness := she.Compare(v.contact)
		values := v.contact.LowerValuesIn(registry.AllFields)
		isOther := !likeness.MayBeSame() || likeness.HasOtherOrganisation
		for _, value := range values {
			if isOther && !slices.Contains(own, value) {
				ofOthers[value] = true
			}
		}
		if isOther || g.tx.AddressKey(v.contact) != g.tx.AddressKey(present) || slices.ContainsFunc(values, func(value string) bool { return ofOthers[value] }) {
			count = i + 1
		}
	}
	return count
}
