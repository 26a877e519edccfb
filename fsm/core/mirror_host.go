package core

import (
	"slices"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
)

// The source registry controls all hosts below the following TLD. Of the other hosts, it controls
// only those that its imports created and that no live TLD uses.

func (m *mirror) isInside(h *registry.Host) bool { return h.Superordinate.Parent() == m.tld.Name }

func (m *mirror) takeHost(o *fsmpb.ImportedObject) (ImportOutcome, error) {
	have, found := m.tx.Host(registry.DomainName(o.GetKey()))
	// the source has only the name, from a domain that uses the host
	if found && ImportFacts(o.GetUntold()) == AllFacts {
		return ImportPresent, nil
	}
	told, _, err := m.sourceHost(o, m.identifyHost)
	if err != nil {
		return 0, err
	}
	above, isBelow := m.tx.Domain(told.Superordinate)
	if isBelow && !IsUngranted(above) {
		told.Sponsor = above.Sponsor // if that changes too, the host follows it
	}
	if told.Superordinate != "" && !m.isInside(told) {
		if found {
			return ImportPresent, nil
		}
		told.Addresses, told.TTLs, told.Statuses = nil, nil, nil // only imports of the host's own TLD set these
	}
	if !found {
		return m.addHost(o, told), nil
	}
	known, _ := m.mirrored(o)
	if !m.isInside(told) && ((have.ROID != known.ROID && have.ROID != told.ROID) || !m.cameByMirror(have.ROID)) {
		return ImportPresent, nil
	}
	isReplaced := o.GetRoid() != "" && have.ROID != told.ROID && m.cameByMirror(have.ROID)
	facts := append(hostFacts(), valueFact(FactState, func(h *registry.Host) *registry.DomainName { return &h.FormerName }))
	next, changed := mirrored(facts, have, completedHost(o, have, told), omittedFacts(o))
	outcome := ImportPresent
	switch {
	case changed == 0 && !isReplaced:
	case !m.isInside(told) && mayHaveLiveUser(m.tx, hostLink(have)):
		m.remark("it stays as it is, because names of a live TLD use it, or too many names to tell")
	case isReplaced:
		if m.writer != nil {
			m.writer.putHost(have, nil) // its users keep the name
		}
		return m.addHost(o, told), nil
	default:
		next.Superordinate = told.Superordinate
		outcome = ImportCorrected
		m.putHost(have, next)
	}
	return m.recordMirrored(o, store.Mirrored{ROID: have.ROID}, outcome), nil
}

// identifyHost returns the ROID for a host of the source. A host that the source has renamed keeps
// its ROID, unless the host here has to stay under its former name.
func (m *mirror) identifyHost(o *fsmpb.ImportedObject, suffix string) (registry.ROID, *store.Version, error) {
	roid := registry.ROID(o.GetRoid())
	if IsImportableROID(o.GetRoid()) {
		former := m.hostByROID(roid)
		first := m.firstVersion(roid)
		switch {
		case first == nil || first.Kind != registry.KindHost:
		case former == nil && m.cameByMirror(roid), former != nil && (string(former.Name) == o.GetKey() || m.mayRename(former)):
			return roid, first, nil
		case former != nil:
			own := registry.ROID(derivedID(o) + "-" + suffix)
			m.lose(LossROID, "its ROID is %s here: %s has %s and cannot be renamed; if the source renamed it, import a full deposit", own, former.Name, roid)
			return own, nil, nil
		}
	}
	return m.identify(o, suffix)
}

func (m *mirror) hostByROID(roid registry.ROID) (host *registry.Host) {
	if kind, name, found := m.tx.ROID(roid); found && kind == registry.KindHost {
		host, _ = m.tx.Host(registry.DomainName(name))
	}
	return host
}

// mayRename reports whether one command can move all domains that use a host to its new name, and
// whether all of them are in this TLD.
func (m *mirror) mayRename(h *registry.Host) bool {
	users := m.tx.HostUsers(h.Name, maxRenameUsers+1)
	return slices.Equal(m.tx.Followers(registry.KindHost, string(h.Name), h.ROID), []registry.DomainName{m.tld.Name}) && m.isOwnHost(h) &&
		len(users) <= maxRenameUsers && !slices.ContainsFunc(users, func(user registry.DomainName) bool { return user.Parent() != m.tld.Name })
}

// isOwnHost reports whether the source may delete or rename a host that no other TLD uses.
func (m *mirror) isOwnHost(h *registry.Host) bool {
	return m.isInside(h) || (len(h.Addresses) == 0 && m.cameByMirror(h.ROID))
}

// addHost writes a host under a name that is free. If the host had another name, the domains that
// use it are updated too, because a differential deposit need not list them.
func (m *mirror) addHost(o *fsmpb.ImportedObject, host *registry.Host) ImportOutcome {
	former := m.hostByROID(host.ROID)
	outcome := ImportCreated
	if former != nil {
		outcome = ImportCorrected
	}
	r := m.writer
	if r == nil {
		m.planned.host = host
		return outcome
	}
	m.putHost(former, host)
	r.markHostDirty(host.Name)
	if former != nil {
		r.tx.DeleteMirrored(m.tld.Name, registry.KindHost, string(former.Name))
		for _, user := range r.tx.HostUsers(former.Name, maxRenameUsers) {
			d, _ := r.tx.Domain(user) // the index has it
			next := *d
			next.NameServers = slices.DeleteFunc(slices.Clone(d.NameServers), func(name registry.DomainName) bool { return name == host.Name })
			next.NameServers[slices.Index(next.NameServers, former.Name)] = host.Name
			r.putDomain(d, &next)
		}
	}
	return m.recordMirrored(o, store.Mirrored{ROID: host.ROID}, outcome)
}

func (m *mirror) removeHost(o *fsmpb.ImportedObject) ImportOutcome {
	known, isKnown := m.mirrored(o)
	if !isKnown || (m.isOfFullerSource(o) && omittedFacts(o)&FactAddresses != 0) {
		return ImportPresent
	}
	have, found := m.tx.Host(registry.DomainName(o.GetKey()))
	if !found || have.ROID != known.ROID || !m.isOwnHost(have) {
		return m.forget(o)
	}
	isShared := len(m.tx.Followers(registry.KindHost, o.GetKey(), have.ROID)) > 1
	if m.staysInUse(have) || (isShared && len(have.Addresses) > 0) {
		return m.keepUsedHost(o, have)
	}
	if r := m.writer; r != nil && !isShared {
		r.putHost(have, nil)
		if have.Superordinate != "" && len(r.tx.SubordinateHosts(have.Superordinate, 1)) == 0 {
			r.tx.EndTask(store.TaskHostsWait, string(have.Superordinate))
		}
	}
	return m.forget(o)
}

// staysInUse reports whether names use a host once the import has written the domains.
func (m *mirror) staysInUse(h *registry.Host) bool {
	if m.dryRun != nil {
		return m.dryRun.GetIsInUse() || mayHaveLiveUser(m.tx, hostLink(h))
	}
	return len(m.tx.HostUsers(h.Name, 1)) > 0
}

// keepUsedHost keeps a host that domains use although the source has no such object. The host loses
// its addresses, unless the source has no hosts at all and the domain above the host still exists.
func (m *mirror) keepUsedHost(o *fsmpb.ImportedObject, have *registry.Host) ImportOutcome {
	if len(have.Addresses) == 0 || (ImportFacts(o.GetUntold())&FactAddresses != 0 && m.tx.HasDomain(have.Superordinate)) {
		return ImportPresent
	}
	next := *have
	next.Addresses = nil
	next.TTLs = nil
	m.putHost(have, &next)
	const text = "the source no longer has it; it stays without addresses for as long as names use it"
	if m.isDryRun && m.dryRun == nil { // the real import may first remove it from all its users
		m.remark(text)
	} else {
		m.lose(LossAddresses, text)
	}
	return ImportCorrected
}
