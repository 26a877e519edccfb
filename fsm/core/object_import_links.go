package core

import (
	"net/netip"
	"slices"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/registry/policy"
	"cadastre/store"
)

func (m *importer) contact(o *fsmpb.ImportedObject) (ImportOutcome, error) {
	remarks := len(m.result.GetErrors())
	roid, first, err := m.identify(o, repositorySuffixOf(m.tx))
	if err != nil {
		return 0, err
	}
	if first == nil {
		earlier, isHere, err := m.earlierContact(o)
		if err != nil {
			return 0, err
		}
		if earlier != "" {
			roid, first, m.result.Errors = earlier, m.firstVersion(earlier), m.result.GetErrors()[:remarks]
			if !isHere {
				m.scrubAgain(roid)
				return m.staysDeleted(), nil
			}
			m.reportKeptROID(o, roid, registry.ROID(o.GetRoid()))
		}
	}
	if first != nil {
		if err := m.requireSamePerson(o, roid); err != nil {
			return 0, err
		}
	}
	m.scrubAgain(roid)
	if first == nil && m.staysErased(roid) {
		return ImportDeleted, nil
	}
	id, err := registry.ParseContactID(o.GetKey())
	switch {
	case first != nil:
		id = registry.ContactID(first.Key)
	case err != nil || m.tx.HasContact(id):
		if id = OtherContactID(o); m.tx.HasContact(id) {
			return 0, Refuse(registry.CodeObjectExists, "id", string(id), "the contact id is taken")
		}
	}
	var other ImportOutcome
	if string(id) != o.GetKey() {
		other = ImportOtherID
		m.lose(LossContactID, "its id is %s here: its own is taken, or not 3 to 16 printable ASCII characters", id)
	}
	contact := m.sourceContact(o, roid, id)
	if first != nil {
		have, found := m.tx.Contact(id)
		if !found || have.ROID != roid {
			return m.deleted(), nil
		}
		if !m.has(registry.LevelImportCorrection) {
			return other | m.contactAgainAtLevel5(have, first.Contact(), contact), nil
		}
		return other | m.correctContact(o, have, contact), nil
	}
	m.reportDueTransfer(contact.Transfer)
	if m.writer != nil {
		m.writer.tx.AvoidROID(roid)
		m.writer.PutContact(nil, contact)
	}
	return other | ImportCreated, nil
}

// sourceContact returns the contact as the source has it, apart from what must stay erased.
func (m *importer) sourceContact(o *fsmpb.ImportedObject, roid registry.ROID, id registry.ContactID) *registry.Contact {
	c := o.GetContact()
	contact := &registry.Contact{
		Provenance: m.provenance(o, roid), ID: id, Statuses: m.statuses(o), Transfer: m.transfer(o), Voice: PhoneFromProto(c.GetVoice()),
		Fax: PhoneFromProto(c.GetFax()), Email: c.GetEmail(),
		AdditionalEmail: additionalEmailFromProto(c.GetAdditionalEmail()), Disclose: discloseFromProto(c.GetDisclose()),
		Kind: registry.ContactKind(c.GetKind()), Identity: IdentityFromProto(c.GetIdentity()), Checks: importedChecks(o),
		HasUnconfirmedEmail: o.GetHasUnconfirmedEmail(),
	}
	for _, p := range c.GetPostal() {
		contact.Postal = append(contact.Postal, PostalFromProto(p))
	}
	return m.redactImported(contact)
}

// host imports a host. A host is imported before the domain above it, which may be delegated to it.
// Until then it waits for that domain, like a host that existed before its TLD.
func (m *importer) host(o *fsmpb.ImportedObject) (ImportOutcome, error) {
	host, first, err := m.sourceHost(o, m.identify)
	if err != nil {
		return 0, err
	}
	have, found := m.tx.Host(host.Name)
	switch {
	case found && m.tx.IsMirror(have.Superordinate.Parent()):
		return ImportPresent, nil
	case first != nil && !found:
		return m.deleted(), nil
	case found && m.isCorrectionOf(have, host):
		return m.correctHost(o, have, host), nil
	case found && m.wasReaddressedHere(have, host):
		return m.changedHere(have.ROID, FactAddresses, func(v *store.Version) ImportFacts {
			if m.writer != nil || slices.Equal(v.Host().Addresses, host.Addresses) { // only checks compare
				return 0
			}
			return FactAddresses
		}), nil
	case first != nil && slices.Equal(first.Host().Addresses, host.Addresses):
		return ImportPresent, nil
	case found:
		return m.sharedHost(o, have, host), nil
	case m.wasImportedAndDeleted(o):
		return m.staysDeleted(), nil
	}
	if above, found := m.tx.Domain(host.Superordinate); found && above.IsLockInForce() {
		if err := checkImportMayChange(m.tx, above); err != nil {
			return 0, err
		}
	}
	m.yieldToDomain(host)
	m.putHost(nil, host)
	return ImportCreated, nil
}

// wasReaddressedHere reports whether an imported host has other addresses than the source gives, and
// had some from an import before it was changed here.
func (m *importer) wasReaddressedHere(have, told *registry.Host) bool {
	return m.has(registry.LevelOneImport) && len(told.Addresses) > 0 && !slices.Equal(have.Addresses, told.Addresses) && !m.isUntouched(have.ROID) &&
		wasImportedAs(m, have.ROID, func(h *registry.Host) bool { return len(h.Addresses) > 0 }, (*store.Version).Host)
}

// reportMissingGlue reports a loss, in a check, for a host that domains use but that gets no glue:
// it lies inside a TLD, the source does not have it, and it has no addresses here.
func (m *importer) reportMissingGlue(o *fsmpb.ImportedObject) {
	isOnlyNamed := ImportFacts(o.GetUntold()) == AllFacts && len(o.GetHost().GetAddresses()) == 0
	if m.writer != nil || o.GetKind() != uint32(registry.KindHost) || (!isOnlyNamed && !o.GetIsRemoved()) {
		return
	}
	name := registry.DomainName(o.GetKey())
	tld, isInside := m.tx.TLDOf(name)
	if !isInside || tld.Policy.HostAttributes || slices.ContainsFunc(tld.Policy.ApexServers, func(s registry.ApexServer) bool { return s.Name == name }) {
		return
	}
	if len(PolicyAddresses(tld, name)) > 0 {
		return
	}
	have, found := m.tx.Host(name)
	if (found && len(have.Addresses) > 0) || (o.GetIsRemoved() && (!found || !mayHaveLiveUser(m.tx, hostLink(have)))) {
		return
	}
	m.lose(LossAddresses, "it has no addresses here, so the zone has no glue for it: import them with the domains of .%s", tld.Name)
}

// PolicyAddresses returns the addresses that the policy of a TLD publishes for a name.
func PolicyAddresses(tld *registry.TLD, name registry.DomainName) (addresses []netip.Addr) {
	for _, server := range tld.Policy.ApexServers {
		if server.Name == name {
			return server.Addresses
		}
	}
	for _, r := range tld.Policy.Records {
		if r.Name != name {
			continue
		}
		if data, err := policy.ParseRecordData(r.Type, r.Data); err == nil && data.Address.IsValid() {
			addresses = append(addresses, data.Address)
		}
	}
	return addresses
}

// identifier is importer.identify, or a function like it.
type identifier func(o *fsmpb.ImportedObject, suffix string) (registry.ROID, *store.Version, error)

// sourceHost returns the host as the source has it, and its first version if it has been here.
func (m *importer) sourceHost(o *fsmpb.ImportedObject, identify identifier) (*registry.Host, *store.Version, error) {
	name := registry.DomainName(o.GetKey())
	suffix := repositorySuffixOf(m.tx)
	if _, isTLD := m.tx.TLD(name); isTLD {
		return nil, nil, Refuse(registry.CodeParameterPolicy, "name", o.GetKey(), "a TLD is not a host name")
	}
	tld, inside := m.tx.TLDOf(name)
	if inside = inside && !tld.Policy.HostAttributes; inside {
		suffix = tld.Policy.ROIDSuffix
	}
	roid, first, err := identify(o, suffix)
	if err != nil {
		return nil, nil, err
	}
	host := &registry.Host{Provenance: m.provenance(o, roid), Name: name, Statuses: m.statuses(o)}
	if inside {
		host.Superordinate = name.AncestorWithLabels(tld.Name.Labels() + 1)
		host.Addresses, host.TTLs = m.addresses(tld, o.GetHost().GetAddresses()), m.ttls(tld, registry.KindHost, o.GetHost().GetTtls())
		if host.Superordinate == tld.Policy.SacrificialDomain {
			host.FormerName = registry.DomainName(o.GetFormerName())
		}
	} else if len(o.GetHost().GetAddresses()) > 0 {
		m.remark("without its addresses: no zone of this registry would hold them")
	}
	return host, first, nil
}

// sharedHost uses the existing host have in the place of the imported host of the same name. The
// existing host gets the imported addresses only if it has none.
func (m *importer) sharedHost(o *fsmpb.ImportedObject, have, host *registry.Host) ImportOutcome {
	if o.GetRoid() != "" && have.ROID != host.ROID {
		m.remark("the host %s of this name is here already and serves in its place", have.ROID)
	}
	if len(have.Addresses) > 0 || len(host.Addresses) == 0 {
		return m.present(len(host.Addresses) == 0 || slices.Equal(have.Addresses, host.Addresses))
	}
	m.yieldToDomain(host)
	if len(host.Addresses) == 0 {
		return ImportPresent
	}
	host.ROID = have.ROID
	host.Creator = have.Creator
	host.CreatedAt = have.CreatedAt
	for _, status := range have.Statuses {
		host.Statuses = host.Statuses.With(status)
	}
	m.putHost(have, host)
	return ImportCreated
}

// yieldToDomain keeps an import from giving addresses to a host below a domain that is locked, or
// that another registrar sponsors here.
func (m *importer) yieldToDomain(host *registry.Host) {
	above, found := m.tx.Domain(host.Superordinate)
	if !found || (above.Sponsor == host.Sponsor && !above.IsLocked() && checkImportMayChange(m.tx, above) == nil) {
		return
	}
	if IsUngranted(above) && len(host.Addresses) == 0 && m.has(registry.LevelGate) {
		return // the domain gets its hosts when it is granted
	}
	if m.has(registry.LevelImportCorrection) && checkImportMayChange(m.tx, above) == nil && m.isUntouched(above.ROID) {
		host.Sponsor = above.Sponsor // the file may be about to correct the domain's sponsor
		return
	}
	if len(host.Addresses) > 0 {
		m.lose(LossAddresses, "without its addresses: %s is registered here for another registrar, or locked", above.Name)
	}
	host.Sponsor = above.Sponsor
	host.Addresses = nil
	host.TTLs = nil
	host.Statuses = nil
}

func (m *importer) putHost(old, host *registry.Host) {
	r := m.writer
	if r == nil {
		m.planned.host = host
		return
	}
	r.tx.AvoidROID(host.ROID)
	r.putHost(old, host)
	above, found := r.tx.Domain(host.Superordinate)
	if host.Superordinate != "" && host.FormerName == "" && (!found || (IsUngranted(above) && r.Has(registry.LevelGate))) {
		r.tx.PutTask(store.TaskHostsWait, string(host.Superordinate), "")
	}
	if old != nil {
		r.markHostDirty(host.Name)
	}
}

func (m *importer) addresses(tld *registry.TLD, input [][]byte) []netip.Addr {
	addresses := addressesFromProto(input)
	slices.SortFunc(addresses, netip.Addr.Compare)
	addresses = slices.Compact(addresses)
	for _, addr := range addresses {
		m.tolerate(policy.CheckAddress(tld, addr))
	}
	return addresses
}

// linkContacts links a domain to those of its contacts that exist here. A contact of another
// registrar must have been imported, so that nobody gets at a stranger's data through an id that
// happens to be the same.
func (m *importer) linkContacts(tld *registry.TLD, d *registry.Domain, c *fsmpb.DomainCreate) {
	find := func(id string) registry.ContactID {
		if id != "" && m.mirror != nil {
			return m.mirror.contactOf(d.Name, id)
		}
		if id == "" || id == string(d.Registrant) || m.assumesLinks() {
			return registry.ContactID(id)
		}
		if contact, found := m.tx.Contact(registry.ContactID(id)); found {
			if contact.Sponsor == d.Sponsor {
				return contact.ID
			}
			if first := m.firstVersion(contact.ROID); first != nil && m.wrote(first) {
				return contact.ID
			}
		}
		if m.mayHaveLeftLinks(d.Name) {
			return registry.ContactID(id)
		}
		m.lose(LossContacts, "without its contact %s, which is not here", id)
		return ""
	}
	d.Registrant = find(c.GetRegistrant())
	for _, input := range c.GetContacts() {
		link := registry.DomainContact{Role: registry.ContactRole(input.GetRole()), ID: find(input.GetId())}
		if link.ID != "" && !slices.Contains(d.Contacts, link) {
			d.Contacts = append(d.Contacts, link)
		}
	}
	switch model := tld.Policy.DataModel; {
	case model == registry.DataModelThin && (d.Registrant != "" || len(d.Contacts) > 0):
		m.remark("taken over with its contacts although this TLD is thin")
	case model == registry.DataModelThick && tld.Policy.RegistrantRequired && d.Registrant == "":
		m.remark("taken over although a registrant is required under this TLD")
	case len(d.Contacts) > 0:
		m.tolerate(policy.CheckContactCount(tld, len(d.Contacts)))
	}
}

// mayHaveLeftLinks reports, in a read-back or dry run, whether a live name has been changed or deleted
// here. Its former hosts and contacts may be gone since, which is no loss of the import.
func (m *importer) mayHaveLeftLinks(name registry.DomainName) bool {
	if (!m.isReadBack && m.dryRun == nil) || m.mirror != nil {
		return false
	}
	have, found := m.tx.Domain(name)
	if !found {
		return m.isReadBack || len(m.tx.ROIDsOf(registry.KindDomain, string(name))) > 0
	}
	return !m.isUntouched(have.ROID)
}

// linkServers gives a domain its name servers, in the form that the TLD has.
func (m *importer) linkServers(tld *registry.TLD, d *registry.Domain, c *fsmpb.DomainCreate) {
	for _, input := range c.GetNameServers() {
		switch name := registry.DomainName(input); {
		case slices.Contains(d.NameServerNames(), name):
		case tld.Policy.HostAttributes:
			attribute := registry.HostAttribute{Name: name}
			for _, glue := range c.GetHostAttributes() {
				if glue.GetName() == input && isInOrBelow(name, d.Name) {
					attribute.Addresses = m.addresses(tld, glue.GetAddresses())
				}
			}
			d.HostAttributes = append(d.HostAttributes, attribute)
		case m.assumesLinks() && !slices.Contains(m.dryRun.GetMissingHosts(), input),
			m.tx.HasHost(name), m.mayHaveLeftLinks(d.Name):
			d.NameServers = append(d.NameServers, name)
		default:
			m.lose(LossNameServers, "without its name server %s, which is not here", name)
		}
	}
	if d.HasNameServers() {
		m.tolerate(policy.CheckNameServerCount(tld, len(d.NameServerNames())))
	}
}
