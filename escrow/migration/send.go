package migration

import (
	"errors"
	"maps"
	"slices"

	"cadastre/fsm/core"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/registry/policy"
)

// reservedAtOnce is the number of labels in one command.
const reservedAtOnce = 500

// sendNamed hands over hosts, contacts and reserved names.
func (m *importer) sendNamed() error {
	out := &outbox{importer: m, after: func(r *record, outcome core.ImportOutcome) {
		if r.kind() == registry.KindContact {
			m.recordLocalContact(r, outcome)
			return
		}
		m.recordGlue(r)
		if r.role == roleMention && outcome == core.ImportCreated && m.delegations == nil {
			m.note(r, "domains name it and the files do not have it: made for %s", r.GetSponsor())
		}
	}}
	reserved := map[registry.DomainName][]*record{}
	isThere := false
	heirs := map[string]*record{}
	err := m.eachGroup(&m.named, func(records []*record) error {
		records = m.withoutStored(records)
		if isThere = len(records) > 0; !isThere {
			return nil
		}
		m.trimForeignHost(records[0])
		switch r := records[0]; {
		case r.role == roleDeletion:
			if above := m.superordinate(r.GetKey()); above != "" {
				m.keep(m.domains.add(above, r.sibling(registry.KindHost, r.GetKey(), roleUnread)))
			}
			return nil
		case r.kind() == kindReserved:
			return m.reserve(reserved, r)
		case r.kind() == registry.KindHost && m.becomesAttribute(r):
			return nil
		default:
			m.recordHostSponsor(r)
			if m.takesVacatedName(r) {
				heirs[r.GetKey()] = r
				return nil
			}
			return out.add(r)
		}
	}, func(host *record) error {
		if isThere {
			return nil
		}
		isThere = true
		if m.DryRun && m.mirror != nil {
			m.keep(m.absent.add(host.group(), host.sibling(registry.KindHost, host.GetKey(), roleMissing)))
		}
		return out.add(host)
	})
	if err == nil {
		err = out.flush()
	}
	if err == nil {
		err = m.sendHeirs(out, heirs)
	}
	for _, pattern := range m.patterns {
		m.summary.Reserved.Found++
		if err == nil {
			err = m.reserve(reserved, pattern)
		}
	}
	for _, tld := range slices.Sorted(maps.Keys(reserved)) {
		if err == nil && len(reserved[tld]) > 0 {
			err = m.sendReserved(tld, reserved[tld])
		}
	}
	return err
}

// isForeignHost reports whether the record is a host below a TLD here whose domains the files do not have.
func (m *importer) isForeignHost(r *record) bool {
	if r.kind() != registry.KindHost || len(m.tlds) == 0 {
		return false
	}
	above := m.superordinate(r.GetKey())
	return above != "" && !m.tlds[registry.DomainName(above).Parent()]
}

// trimForeignHost removes from the record of a foreign host (see isForeignHost) the data that only
// the files of the host's own TLD may set.
func (m *importer) trimForeignHost(r *record) {
	if !m.isForeignHost(r) {
		return
	}
	if m.mirror == nil { // a following TLD never changes such a host
		r.Untold = uint32(core.AllFacts)
		if m.isOwnDeposit { // it has addresses only below its cluster's TLDs, which are rebuilt in any order
			return
		}
		if len(r.GetHost().GetAddresses()) > 0 {
			r.role = roleForeign
			m.note(r, "its addresses are not taken, because the files have no domains of its TLD: import it with those, or import the hosts alone")
		}
	}
	r.Host = &fsmpb.HostCreate{}
	if !m.isOwnDeposit { // below a TLD with host attributes, no other deposit has the host
		r.Statuses = nil
	}
}

// recordHostSponsor adds a host's sponsor to m.domains, under the name of its superordinate domain.
// That domain's registrar gets the host (RFC 5732 section 2), and sendDomains reports if it is
// another.
func (m *importer) recordHostSponsor(r *record) {
	if r.kind() != registry.KindHost || r.role != roleObject {
		return
	}
	if above := m.superordinate(r.GetKey()); above != "" {
		below := r.sibling(registry.KindHost, r.GetKey(), roleBelow)
		below.Sponsor = r.GetSponsor()
		m.keep(m.domains.add(above, below))
	}
}

// becomesAttribute passes the addresses of a host on to its superordinate domain, if that domain's
// TLD uses host attributes. It reports whether all imported TLDs use host attributes, so that no
// host object is needed.
func (m *importer) becomesAttribute(host *record) bool {
	above := m.superordinate(host.GetKey())
	if tld := m.TLDs[registry.DomainName(above).Parent()]; tld != nil && tld.Policy.HostAttributes && len(host.GetHost().GetAddresses()) > 0 {
		glue := *host
		glue.role = roleAttribute
		m.keep(m.domains.add(above, &glue))
	}
	for tld := range m.tlds {
		if !m.TLDs[tld].Policy.HostAttributes {
			return false
		}
	}
	return len(m.tlds) > 0
}

// reserve adds a reserved name to the waiting batch of its TLD, unless the policy reserves the name
// already. It sends the batch when that is full.
func (m *importer) reserve(waiting map[registry.DomainName][]*record, r *record) error {
	name := registry.DomainName(r.GetKey())
	tld := m.TLDs[name.Parent()]
	if slices.Contains(r.GetStatuses(), "mirrored") {
		m.loseNamed(lossMirrored, r, "it mirrored another name; here it is only reserved, and not in the zone")
	}
	switch flaw := policy.CheckReservedLabel(name.FirstLabel()); {
	case tld == nil:
		m.refuse(r, "it is not directly below a TLD of this registry")
	case flaw != nil:
		m.refuse(r, flaw.Error())
	case r.reservedClass() != registry.ClassBlocked &&
		(slices.Contains(tld.Policy.ReservedLabels, name.FirstLabel()) || name == tld.Policy.SacrificialDomain || policy.OwnName(&tld.Policy, name) != ""):
		m.summary.Reserved.Present++
	default:
		if waiting[tld.Name] = append(waiting[tld.Name], r); len(waiting[tld.Name]) == reservedAtOnce {
			defer delete(waiting, tld.Name)
			return m.sendReserved(tld.Name, waiting[tld.Name])
		}
	}
	return nil
}

// sendReserved sends a batch of reserved names. For a live TLD it loads them like any other list of
// reserved labels, so the same role and the same approval by a second person are needed.
func (m *importer) sendReserved(tld registry.DomainName, records []*record) error {
	if m.mirror != nil {
		return m.mirrorReserved(records)
	}
	for _, class := range []registry.ReservedClass{registry.NotReserved, registry.ClassBlocked} {
		if err := m.sendClass(tld, slices.DeleteFunc(slices.Clone(records), func(r *record) bool { return r.reservedClass() != class }), class); err != nil {
			return err
		}
	}
	return nil
}

func (m *importer) sendClass(tld registry.DomainName, records []*record, class registry.ReservedClass) (err error) {
	var labels []string
	for _, r := range records {
		labels = append(labels, registry.DomainName(r.GetKey()).FirstLabel())
	}
	if !m.DryRun && len(labels) > 0 {
		err = m.Registry.Reserve(m.ctx, tld, labels, class)
	}
	if refused, is := errors.AsType[*registry.Error](err); is {
		for _, r := range records {
			m.refuse(r, refused.Error())
		}
		return nil
	}
	m.summary.Reserved.Created += len(records)
	return err
}

func (m *importer) sendDomains() error {
	out := &outbox{importer: m, after: func(r *record, outcome core.ImportOutcome) {
		isTaken := outcome == core.ImportCreated || outcome == core.ImportCorrected
		if isTaken && r.kind() == registry.KindDomain {
			m.foretellMessages(r)
		}
		// A new name without a status is published just as it was imported, so a large import need
		// not sort such names for the comparison of zones.
		mayDiffer := outcome != core.ImportCreated || (!m.DryRun && len(r.GetStatuses()) > 0)
		if name := registry.DomainName(r.GetKey()); mayDiffer && m.isCompared(name) {
			m.noteRecord(name, "", isStored)
		}
	}}
	parents := &parentCheck{importer: m}
	err := m.eachGroup(&m.domains, func(records []*record) error {
		if err := parents.add(records); err != nil {
			return err
		}
		domain := records[0]
		ids := map[string]string{}
		for _, r := range records {
			switch {
			case r.role == roleRelink:
				ids[r.GetKey()] = r.GetRoid()
			case r.role == roleBelow && domain.role == roleObject && m.localID(r.GetSponsor()) != m.localID(domain.GetSponsor()) &&
				// a pending domain gets its hosts when it is granted
				!slices.Contains(domain.GetStatuses(), string(registry.StatusPendingCreate)):
				m.loseNamed(lossHostSponsor, r, "its registrar is %s in the files, and here it is %s, which has %s (RFC 5732 section 2)",
					m.localID(r.GetSponsor()), m.localID(domain.GetSponsor()), domain.GetKey())
			case r.role == roleMissing:
				domain.DryRun = &fsmpb.ImportDryRun{MissingContacts: append(domain.GetDryRun().GetMissingContacts(), r.GetKey())}
			case r.role == roleUnread:
				domain.UntoldColumns |= uint32(core.ColumnGlue)
			case r.role != roleAttribute:
			case slices.Contains(domain.GetDomain().GetNameServers(), r.GetKey()):
				domain.Domain.HostAttributes = append(domain.Domain.HostAttributes, &fsmpb.HostAttribute{Name: r.GetKey(), Addresses: r.GetHost().GetAddresses()})
			default:
				m.refuse(r, "its TLD has no host objects here, and the domain above it does not use it")
			}
		}
		if domain.role != roleObject {
			return nil
		}
		m.relink(domain, ids)
		return out.add(domain)
	}, nil)
	if err == nil {
		err = parents.flush()
	}
	if err != nil {
		return err
	}
	return out.flush()
}
