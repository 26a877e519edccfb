// Package contactcopy gathers all that the registry holds about one contact, for the person to whom
// it belongs (GDPR article 15).
//
// Start with copy.go.
package contactcopy

import (
	"context"
	"math"
	"slices"
	"strings"
	"time"

	"cadastre/fsm/core"
	"cadastre/fsm/house"
	"cadastre/query/history"
	"cadastre/query/invoice"
	"cadastre/registry"
	"cadastre/store"
)

// Copy is the document that the person gets. Its JSON keys are a stable interface.
type Copy struct {
	Contact string    `json:"contact"`
	ROID    string    `json:"roid"`
	MadeAt  time.Time `json:"made_at"`
	// Registry names who holds the data.
	Registry string `json:"registry"`
	// Registrars has the names of the registrars whose ids the versions have.
	Registrars map[string]string `json:"registrars"`
	// Versions are the data at each change, oldest first. The last one holds now.
	Versions []Version `json:"versions"`
	Uses     []Use     `json:"uses"`
	// Related are the ids and ROIDs of the copies that transfers made of the contact, and of its
	// originals. Each has a Copy of its own, since it may be another person's by now.
	Related  []Related `json:"related_contacts"`
	Mentions []Mention `json:"mentions"`
	Requests []Request `json:"requests"`
	Looks    []Look    `json:"looks"`
	// Mail lists what the registry has mailed to the contact lately, or is about to.
	Mail []Mail `json:"mail"`
	// SiteRequests are the requests on the site for registrants that the contact has made, or that
	// led to its creation.
	SiteRequests []SiteRequest `json:"site_requests"`
	// Payments are the requests to a direct customer, with their payments and invoices.
	Payments []invoice.PaymentRequest `json:"payment_requests,omitempty"`
	// Transfers sums up the deposits, backups and long lists that staff took.
	Transfers []BulkLook `json:"deposits_and_backups"`
	// SecretRecords counts what is left out because of secret cases. It is for staff only.
	SecretRecords int `json:"-"`
}

// Version is the contact after one change.
type Version struct {
	At      time.Time `json:"at"`
	Action  string    `json:"action"`
	By      string    `json:"by"`
	Deleted bool      `json:"deleted"`
	// Data has the names and forms of "cadastre show --json".
	Data []Fact `json:"data"`
}

// Fact is one value of a version.
type Fact struct {
	Name  string `json:"name"`
	Value string `json:"value"`
}

// Use is a domain, an application or an organisation that names or named the contact.
type Use struct {
	Kind  string   `json:"kind"`
	Name  string   `json:"name"`
	Roles []string `json:"roles"`
	// Until is zero while it lasts.
	Until time.Time `json:"until,omitzero"`
}

// Related is another contact with the same origin.
type Related struct {
	Contact string `json:"contact"`
	ROID    string `json:"roid"`
}

// Mention is a record whose text has personal data of the contact, or a note about it.
type Mention struct {
	At      time.Time `json:"at"`
	Kind    string    `json:"kind"`
	Subject string    `json:"subject"`
	By      string    `json:"by"`
	Texts   []string  `json:"texts"`
}

// Request is a request for the contact's withheld data.
type Request struct {
	At        time.Time `json:"received_at"`
	Requester string    `json:"requester"`
	Subject   string    `json:"subject"`
	Purpose   string    `json:"purpose"`
	State     string    `json:"state"`
}

// Mail is a notice that goes to the contact by mail.
type Mail struct {
	At      time.Time `json:"at"`
	Kind    string    `json:"kind"`
	Subject string    `json:"subject"`
	State   string    `json:"state"`
	Problem string    `json:"problem"`
}

// Look is an entry of the disclosure log: somebody was shown the data.
type Look struct {
	At      time.Time `json:"at"`
	Who     string    `json:"who"`
	Subject string    `json:"subject"`
	// Via is a registry.Via, "rdap" under a grant, or "console".
	Via     string `json:"via"`
	Purpose string `json:"purpose"`
}

// BulkLook counts the deposits, the backups or the long lists that one member of staff took.
type BulkLook struct {
	Who   string    `json:"who"`
	Via   string    `json:"via"`
	Count int       `json:"count"`
	First time.Time `json:"first_at"`
	Last  time.Time `json:"last_at"`
}

// Make records in the disclosure log that the reader exports a contact, and then gathers the copy.
// An id that several contacts have had means the latest of them. A ROID can name any of them.
func Make(ctx context.Context, tx *store.ReadTx, idOrROID string, reader *history.Reader) (*Copy, error) {
	roid, first := find(tx, idOrROID)
	switch {
	case first == nil:
		return nil, &registry.Error{Code: registry.CodeObjectDoesNotExist, Field: "id", Value: idOrROID, Reason: "no contact ever had this id or ROID"}
	case tx.FeatureLevel() < registry.LevelRecordedLooks:
		return nil, &registry.Error{Code: registry.CodeFeatureLevel, Reason: "a copy needs a higher feature level; see: cadastre cluster raise-level"}
	case !tx.KnowsFormerUses():
		return nil, &registry.Error{
			Code: registry.CodeUnavailable, Reason: "the registry is still indexing where contacts were used before the upgrade; try again later",
		}
	}
	id := registry.ContactID(first.Key)
	look, err := reader.OpenAs(ctx, id, history.KeyOfLook(tx, id, roid), registry.ViaExport)
	if err != nil {
		return nil, err
	}
	g := &gathering{tx: tx, id: id, roid: roid, from: first.At, domains: map[string][]registry.ROID{}, out: &Copy{
		Contact: string(id), ROID: string(roid), MadeAt: tx.Now(), Registry: registryName(tx),
		Uses: []Use{}, Related: []Related{}, Mentions: []Mention{}, Requests: []Request{}, Looks: []Look{}, Mail: []Mail{}, Transfers: []BulkLook{},
	}}
	g.addVersions(look)
	g.addRegistrars()
	g.addUses()
	g.addRelated()
	g.addMentions(ctx)
	g.addRequests()
	g.addMail()
	g.addSiteRequests(look, house.AddressesOf(tx, roid)...)
	g.addPayments(tx.PaymentRequests(store.RequestsOf(roid), math.MaxInt))
	g.addLooks(ctx)
	return g.out, ctx.Err()
}

// registryName returns the name on the registry's invoices, or else describes it by its TLDs.
func registryName(tx *store.ReadTx) string {
	if settings, found := tx.BillingSettings(0); found {
		return settings.Seller.Name
	}
	var tlds []string
	for _, tld := range tx.TLDs() {
		tlds = append(tlds, "."+string(tld.Name))
	}
	return "the registry of " + strings.Join(tlds, ", ")
}

func (g *gathering) addPayments(requests []*registry.PaymentRequest) {
	for _, p := range requests {
		g.out.Payments = append(g.out.Payments, invoice.RequestOf(g.tx, p))
	}
}

func find(tx *store.ReadTx, idOrROID string) (registry.ROID, *store.Version) {
	if first := tx.FirstVersionOf(registry.ROID(idOrROID)); first != nil && first.Kind == registry.KindContact {
		return registry.ROID(idOrROID), first
	}
	id, err := registry.ParseContactID(idOrROID)
	if err != nil {
		return "", nil
	}
	roids := tx.ROIDsOf(registry.KindContact, id.Key())
	if len(roids) == 0 {
		return "", nil
	}
	return roids[len(roids)-1], tx.FirstVersionOf(roids[len(roids)-1])
}

// gathering holds the working state while a Copy is made.
type gathering struct {
	tx   *store.ReadTx
	id   registry.ContactID
	roid registry.ROID
	// from is when the contact was created. deletedAt is when it was deleted, and succeededAt when
	// another one got its id; each is zero if that has not happened.
	from, deletedAt, succeededAt time.Time
	// versions are the contact's, oldest first.
	versions []contactVersion
	// domains are those that name or named it, by name.
	domains map[string][]registry.ROID
	tlds    map[string]bool   // of those domains, once they are asked for
	secret  []*store.CaseFile // the secret cases
	out     *Copy
}

// contactVersion is the state of the contact from the time at on. contact is nil while it is
// deleted.
type contactVersion struct {
	at      time.Time
	contact *registry.Contact
}

// hadID reports whether the id stood for this contact at the time.
func (g *gathering) hadID(at time.Time) bool {
	return !at.Before(g.from) && (g.succeededAt.IsZero() || at.Before(g.succeededAt))
}

// wasAt reports whether the contact existed at the given time, and satisfied is.
func (g *gathering) wasAt(at time.Time, is func(*registry.Contact) bool) bool {
	for _, v := range slices.Backward(g.versions) {
		if !v.at.After(at) && v.contact != nil && is(v.contact) {
			return true
		}
		if v.at.Before(at) { // several versions may be of that very instant
			break
		}
	}
	return false
}

func (g *gathering) addVersions(look history.Look) {
	g.tx.History(g.roid, func(v *store.Version) bool {
		version := Version{At: v.At, Action: core.CauseVerb(&v.Cause), By: v.Actor, Deleted: v.Deleted, Data: []Fact{}}
		stored := contactVersion{at: v.At}
		if v.Deleted {
			g.deletedAt = v.At
		} else {
			stored.contact = v.Contact()
			g.deletedAt = time.Time{} // it may have been brought back
			for _, fact := range history.FactsOf(v, g.roid, look) {
				version.Data = append(version.Data, Fact(fact))
			}
		}
		g.versions = append(g.versions, stored)
		g.out.Versions = append(g.out.Versions, version)
		return true
	})
	roids := g.tx.ROIDsOf(registry.KindContact, g.id.Key())
	if next := slices.Index(roids, g.roid) + 1; next > 0 && next < len(roids) {
		g.succeededAt = g.tx.FirstVersionOf(roids[next]).At
	}
}

func (g *gathering) addRegistrars() {
	g.out.Registrars = map[string]string{}
	for _, v := range g.versions {
		if v.contact == nil {
			continue
		}
		for _, id := range []registry.RegistrarID{v.contact.Sponsor, v.contact.Creator, v.contact.Updater} {
			if r, found := g.tx.Registrar(id); found {
				g.out.Registrars[string(id)] = r.Name
			}
		}
	}
}

func (g *gathering) addUses() {
	if g.deletedAt.IsZero() {
		g.tx.EachContactUser(g.id, "", func(name registry.DomainName) bool {
			if d, found := g.tx.Domain(name); found {
				g.domains[string(name)] = append(g.domains[string(name)], d.ROID)
				g.out.Uses = append(g.out.Uses, Use{Kind: registry.KindDomain.String(), Name: string(name), Roles: g.rolesIn(d)})
			}
			return true
		})
		for _, org := range g.tx.OrgsOfContact(g.id) {
			g.out.Uses = append(g.out.Uses, Use{Kind: registry.KindOrg.String(), Name: string(org), Roles: []string{}})
		}
	}
	g.tx.EachFormerUse(g.id, func(former store.FormerUse) bool {
		use := Use{Kind: former.Kind.String(), Name: former.Name, Roles: []string{}, Until: former.Until}
		if former.Kind == registry.KindDomain {
			if use.Roles = g.lastRolesIn(former.ROID); len(use.Roles) > 0 && !slices.Contains(g.domains[former.Name], former.ROID) {
				g.domains[former.Name] = append(g.domains[former.Name], former.ROID)
				g.out.Uses = append(g.out.Uses, use)
			}
		} else if g.hadID(former.Until) {
			g.out.Uses = append(g.out.Uses, use)
		}
		return true
	})
}

func (g *gathering) rolesIn(d *registry.Domain) []string {
	roles := []string{}
	if d.Registrant.Key() == g.id.Key() {
		roles = append(roles, "registrant")
	}
	for _, c := range d.Contacts {
		if c.ID.Key() == g.id.Key() {
			roles = append(roles, string(c.Role))
		}
	}
	return roles
}

// lastRolesIn returns the roles that the contact last had in a domain. It returns none if the roles
// belonged to another contact with the same id.
func (g *gathering) lastRolesIn(domain registry.ROID) (roles []string) {
	g.tx.VersionsBack(domain, math.MaxUint64, 0, func(v *store.Version) bool {
		if !v.Deleted && g.hadID(v.At) {
			roles = g.rolesIn(v.Domain())
		}
		return len(roles) == 0 && !v.At.Before(g.from)
	})
	return roles
}

func (g *gathering) addRelated() {
	// If the list is incomplete, the Copy of each related contact leads to the rest.
	related, _ := g.tx.RelatedContacts(g.roid)
	for _, roid := range related {
		if first := g.tx.FirstVersionOf(roid); first != nil {
			g.out.Related = append(g.out.Related, Related{Contact: first.Key, ROID: string(roid)})
		}
	}
}
