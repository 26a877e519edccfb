package escrow

import (
	"context"
	"iter"
	"slices"
	"time"

	"cadastre/internal/linesort"
	"cadastre/registry"
	"cadastre/registry/policy"
	"cadastre/store"
)

const (
	// contextInterval is the number of objects between two checks of the context. Reading that many
	// takes a few milliseconds.
	contextInterval = 1024
	// sortBytes limits the memory for sorting the keys of the hosts and contacts that names use.
	sortBytes = 1 << 20
	// recentNames is the number of recent names that are not recorded again: consecutive domains
	// often have the same contacts and hosts.
	recentNames = 4096
)

// content selects and renders the objects of a deposit as of its watermark, the instant whose state
// the deposit shows. The kinds of objects must be read in order, because later kinds depend on what
// the earlier ones refer to.
type content struct {
	ctx      context.Context
	tx       *store.ReadTx
	register register
	// past is nil for a deposit of the present state.
	past      *store.Past
	request   *Request
	watermark time.Time
	tld       *registry.TLD
	// isOnly is set if the registry has no other TLD and the deposit is not limited to one
	// registrar. Hosts and contacts that no domain uses then belong to this deposit.
	isOnly     bool
	registrars map[registry.RegistrarID]*registry.Registrar
	// totals covers all that was written so far. ofObjects is a copy of totals, made once the
	// domains, hosts and contacts are written.
	totals
	ofObjects totals
	// timetable is nil unless the deposit is to be stored in the Cache.
	timetable *timetable
	// used are the hosts and contacts of written domains.
	used usedKeys
	// standIns are made-up host objects for the name servers of redirected domains, sorted by name
	// (see redirect.go). A case has at most 13 such servers.
	standIns []*registry.Host
	// takenLabels are the reserved labels whose names are registered, or are TLDs themselves.
	takenLabels []registry.ReservedLabel
	// notHeldNow is like notHeld, for the data that can be counted only in the present state.
	notHeldNow tally
	// hasVariantOrigins is false in most registries, which saves a lookup for each name.
	hasVariantOrigins bool
	scanned           int
	err               error
	w                 writer
}

func newContent(ctx context.Context, tx *store.ReadTx, request *Request, at time.Time) (*content, error) {
	reg, err := registerAt(tx, at)
	if err != nil {
		return nil, err
	}
	tld, found := reg.TLD(request.TLD)
	if !found {
		return nil, absent("tld", string(request.TLD), "there is no such TLD here, or was none then")
	}
	c := &content{
		ctx: ctx, tx: tx, register: reg, request: request, watermark: watermarkAt(tx, at), tld: tld, isOnly: len(reg.TLDs()) == 1 && request.Registrar == "",
		registrars: map[registry.RegistrarID]*registry.Registrar{}, totals: newTotals(), notHeldNow: tally{}, hasVariantOrigins: tx.HasVariantOrigins(),
	}
	c.past, _ = reg.(*store.Past)
	for _, r := range reg.Registrars() {
		c.registrars[r.ID] = r
	}
	if _, found := c.registrars[request.Registrar]; !found && request.Registrar != "" {
		return nil, absent("registrar", string(request.Registrar), "there is no such registrar, or was none then")
	}
	c.used = usedKeys{sorter: linesort.Sorter{Dir: request.Dir, Run: sortBytes}, recent: map[string]bool{}}
	return c, nil
}

func (c *content) close() { c.used.close() }

// kinds returns the kinds of objects that the deposit holds. Contacts and hosts are left out if the
// TLD has none, and a thin deposit has neither.
func (c *content) kinds() []kind {
	if c.request.Type == Thin {
		return []kind{kindDomain, kindRegistrar}
	}
	all := []kind{kindDomain}
	if !c.tld.Policy.HostAttributes {
		all = append(all, kindHost)
	}
	if c.tld.Policy.DataModel != registry.DataModelThin {
		all = append(all, kindContact)
	}
	all = append(all, kindRegistrar)
	if len(c.tld.Policy.IDNTables)+len(c.tld.Policy.IDNCustomTables) > 0 {
		all = append(all, kindIDN)
	}
	all = append(all, kindNNDN, kindEPPParams)
	if c.requiresRegistrant() {
		all = append(all, kindPolicy)
	}
	return all
}

func (c *content) requiresRegistrant() bool {
	return c.tld.Policy.DataModel == registry.DataModelThick && c.tld.Policy.RegistrantRequired
}

// objects yields the key and the XML of each object of a kind, in the order of the keys. The bytes
// are valid only until the next object is yielded.
func (c *content) objects(k kind) iter.Seq2[string, []byte] {
	return func(yield func(string, []byte) bool) {
		if !slices.Contains(c.kinds(), k) {
			return
		}
		c.w.prefix = k.prefix()
		emit := func(key string) bool {
			object := c.w.b
			c.w.b = c.w.b[:0]
			c.written[k]++
			return c.err == nil && yield(key, object)
		}
		switch k {
		case kindDomain:
			c.eachDomain(emit)
		case kindHost:
			c.eachHost(emit)
		case kindContact:
			c.eachContact(emit)
		case kindRegistrar:
			c.ofObjects = c.clone()
			c.eachRegistrar(emit)
		case kindIDN:
			c.eachTable(emit)
		case kindNNDN:
			c.eachReserved(emit)
		case kindEPPParams:
			c.services()
			emit("")
		case kindPolicy:
			if c.withoutRegistrant == 0 {
				c.w.empty("policy", "scope", "//rde:deposit/rde:contents/rdeDomain:domain", "element", "rdeDomain:registrant")
				emit("")
			}
		}
	}
}

// canContinue reports whether no error has occurred. It is called for each object scanned, written
// or not.
func (c *content) canContinue() bool {
	if c.scanned++; c.scanned%contextInterval == 0 && c.err == nil {
		c.err = c.ctx.Err()
	}
	return c.err == nil
}

// takesPart reports whether a registrar's objects are deposited in their own right, and not only
// when a deposited domain uses them. That needs an IANA number, unless the request has
// AllRegistrars.
func (c *content) takesPart(id registry.RegistrarID) bool {
	r, found := c.registrars[id]
	return found && (c.request.AllRegistrars || r.IANAID != 0)
}

// sponsor writes the registrar of an object.
func (c *content) sponsor(id registry.RegistrarID) {
	c.w.leaf("clID", string(id))
	c.named[id]++
}

// by writes an element that names the registrar who did something, if that registrar takes part in
// the deposit.
func (c *content) by(tag string, id registry.RegistrarID) {
	if c.takesPart(id) {
		c.w.leaf(tag, string(id))
		c.named[id]++
	}
}

// provenance writes an object's sponsor, and by whom and when it was created and last updated.
// expires is the expiry of a domain, and zero for other objects.
func (c *content) provenance(p *registry.Provenance, expires time.Time) {
	c.sponsor(p.Sponsor)
	c.by("crRr", p.Creator)
	c.w.time("crDate", p.CreatedAt)
	c.w.time("exDate", expires)
	if !p.UpdatedAt.IsZero() {
		c.by("upRr", p.Updater)
		c.w.time("upDate", p.UpdatedAt)
	}
}

// transfer writes the latest transfer, if both registrars are in the deposit.
func (c *content) transfer(t *registry.Transfer) {
	if t == nil || !c.takesPart(t.Requester) || !c.takesPart(t.Actor()) {
		c.notHeld.count("transfers with a registrar that is left out", t != nil)
		return
	}
	c.w.open("trnData")
	c.w.leaf("trStatus", t.Status.String())
	c.by("reRr", t.Requester)
	c.w.time("reDate", t.RequestedAt)
	c.by("acRr", t.Actor())
	c.w.time("acDate", t.ActAt)
	c.w.time("exDate", t.ExpiresAt)
	c.w.close("trnData")
}

func statuses(w *writer, all []string) {
	for _, s := range all {
		w.empty("status", "s", s)
	}
}

// isThin reports whether the domain has no contacts here.
func (c *content) isThin(d *registry.Domain) bool {
	r, found := c.registrars[d.Sponsor]
	return found && policy.IsThin(c.tld, r)
}
