package escrow

import (
	"cmp"
	"slices"

	"cadastre/registry"
	"cadastre/registry/idn"
	"cadastre/zone"
)

// eachDomain writes the domains in the order of their names, and records the hosts and contacts
// that they use.
func (c *content) eachDomain(emit func(key string) bool) {
	c.register.EachDomain(func(d *registry.Domain) bool {
		switch {
		case !c.canContinue():
			return false
		case d.TLD != c.tld.Name, c.request.Registrar != "" && d.Sponsor != c.request.Registrar:
			return true
		case !c.takesPart(d.Sponsor):
			c.omitted++
			return true
		}
		if c.request.Type == Thin {
			c.thinDomain(c.shown(d))
			return emit(string(d.Name))
		}
		c.domain(d)
		c.countDomain(d)
		c.timetable.noteDomain(d)
		c.addRedirectServers(d)
		if c.err = cmp.Or(c.err, c.recordUse(c.shown(d))); c.err != nil {
			return false
		}
		return emit(string(d.Name))
	})
}

// recordUse notes the contacts and hosts of a domain.
func (c *content) recordUse(d *registry.Domain) error {
	if d.Registrant == "" {
		c.withoutRegistrant++
	}
	for key := range keysUsedBy(d) {
		if err := c.used.add(key); err != nil {
			return err
		}
	}
	return nil
}

// domain writes a domain with the delegation that the zone has. If a case redirects the domain,
// that is the redirect's delegation, and the domain's own is added as an extra.
func (c *content) domain(own *registry.Domain) {
	w, d := &c.w, c.shown(own)
	w.open("domain")
	c.domainName(d)
	if d.IDN.Table != "" {
		w.leaf("idnTableId", d.IDN.Table)
		c.tables[d.IDN.Table]++
	}
	statuses(w, domainStatuses(d))
	asOf := c.watermark
	if !d.PausedAt.IsZero() { // the periods stand still, and the deposit says since when (paused_at)
		asOf = d.PausedAt
	}
	for _, period := range d.RGPPeriods(asOf) {
		w.leaf("rgpStatus", EndDate+period.EndsAt.UTC().Format(timeLayout), "s", string(period.Status))
	}
	if !c.isThin(d) {
		w.optional("registrant", string(d.Registrant))
		for _, link := range d.Contacts {
			w.leaf("contact", string(link.ID), "type", string(link.Role))
		}
	}
	c.nameServers(d)
	c.provenance(&d.Provenance, d.ExpiresAt)
	c.security(d)
	w.time("trDate", d.TransferredAt)
	c.transfer(d.Transfer)
	w.domainExtras(d)
	c.variantOrigin(d)
	w.deadline(own)
	w.ownDelegation(own)
	w.close("domain")
}

// thinDomain writes a domain for a thin deposit, which has only data that anybody may have.
func (c *content) thinDomain(d *registry.Domain) {
	c.w.open("domain")
	c.domainName(d)
	statuses(&c.w, domainStatuses(d))
	c.nameServers(d)
	c.sponsor(d.Sponsor)
	c.w.time("crDate", d.CreatedAt)
	c.w.time("exDate", d.ExpiresAt)
	c.w.time("upDate", d.UpdatedAt)
	c.w.close("domain")
}

func (c *content) domainName(d *registry.Domain) {
	c.w.leaf("name", string(d.Name))
	c.w.leaf("roid", string(d.ROID))
	if display := idn.Display(string(d.Name)); display != string(d.Name) {
		c.w.leaf("uName", display)
	}
}

// domainStatuses returns the explicit statuses and those that follow from the rest (RFC 5731
// section 2.3).
func domainStatuses(d *registry.Domain) []string {
	var all []string
	for _, s := range d.Statuses.Shown() {
		all = append(all, string(s))
	}
	const limit = 11 // the most statuses that the schema allows
	if !d.HasNameServers() && len(all) < limit {
		all = append(all, string(registry.StatusInactive))
	}
	if len(all) == 0 {
		all = append(all, string(registry.StatusOK))
	}
	slices.Sort(all)
	return all
}

func (c *content) nameServers(d *registry.Domain) {
	if !d.HasNameServers() {
		return
	}
	c.w.open("ns")
	for _, host := range d.NameServers {
		c.w.leaf("domain:hostObj", string(host))
	}
	for i := range d.HostAttributes {
		c.w.open("domain:hostAttr")
		c.w.leaf("domain:hostName", string(d.HostAttributes[i].Name))
		c.w.addresses("domain:hostAddr", d.HostAttributes[i].Addresses)
		c.w.close("domain:hostAttr")
	}
	c.w.close("ns")
}

// security writes the DS records or keys of a domain.
func (c *content) security(d *registry.Domain) {
	if len(d.DS)+len(d.Keys) == 0 {
		return
	}
	// after a change of the policy a domain can have both; the schema takes only one form, so write
	// the DS records that the zone has for both
	if len(d.DS) > 0 && len(d.Keys) > 0 {
		d = &registry.Domain{DS: zone.DelegationSigners(d), MaxSigLifeSeconds: d.MaxSigLifeSeconds}
	}
	w := &c.w
	w.open("secDNS")
	if d.MaxSigLifeSeconds > 0 {
		w.number("secDNS:maxSigLife", uint64(d.MaxSigLifeSeconds))
	}
	for i := range d.DS {
		ds := &d.DS[i]
		w.open("secDNS:dsData")
		w.number("secDNS:keyTag", uint64(ds.KeyTag))
		w.number("secDNS:alg", uint64(ds.Algorithm))
		w.number("secDNS:digestType", uint64(ds.DigestType))
		w.hex("secDNS:digest", ds.Digest)
		if ds.Key != nil {
			w.publicKey(ds.Key)
		}
		w.close("secDNS:dsData")
	}
	for i := range d.Keys {
		w.publicKey(&d.Keys[i])
	}
	w.close("secDNS")
}

func (w *writer) publicKey(key *registry.PublicKey) {
	w.open("secDNS:keyData")
	w.number("secDNS:flags", uint64(key.Flags))
	w.number("secDNS:protocol", uint64(key.Protocol))
	w.number("secDNS:alg", uint64(key.Algorithm))
	w.base64("secDNS:pubKey", key.Data)
	w.close("secDNS:keyData")
}
