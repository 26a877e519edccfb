package migration

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"cadastre/fsm/core"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/registry/policy"
)

// maxRecentHosts is the number of recently named hosts for which no further reference is recorded.
// This saves much sorting, since most names use the servers of a few providers.
const maxRecentHosts = 4096

// prepare converts an object to the form that it has in this registry, and records the objects that
// it refers to.
func (m *importer) prepare(r *record) {
	m.recordListedContact(r)
	if r.kind() == registry.KindContact && (r.problem == "" || len(r.GetContact().GetPostal()) > 0) {
		m.prepareContact(r) // even if it will be refused, so that one run shows all causes
	}
	if r.problem != "" {
		m.refuse(r, strings.Split(r.problem, "\n")...)
		if r.kind() == registry.KindHost { // keeps an empty host from being created in its place
			m.keep(m.named.add(r.group(), r.sibling(registry.KindHost, r.GetKey(), roleDeletion)))
		}
		return
	}
	m.reportLosses(r)
	m.prepareDates(r)
	m.recordRegistrars(r)
	m.recordROID(r)
	switch r.kind() {
	case registry.KindRegistrar:
		public := r.GetRegistrar().GetPublic()
		m.readAddressCells(r, public.CountryCode, public.PostalCode)
		m.preparePhones(r, public.Phone, public.Fax, public.AbusePhone)
		return
	case registry.KindDomain:
		m.prepareDomain(r)
		return
	}
	m.keepIfDue(r)
	m.keep(m.named.add(r.group(), r))
}

func (m *importer) prepareDomain(r *record) {
	tld := m.TLDs[registry.DomainName(r.GetKey()).Parent()]
	if _, err := registry.ParseDomainName(r.GetKey()); err != nil {
		m.refuse(r, err.Error())
		return
	}
	if registry.DomainName(r.GetKey()).Parent() == "" {
		m.refuse(r, "it has no TLD: write the whole name")
		return
	}
	if tld == nil {
		m.refuse(r, "it is not directly below a TLD of this registry: create "+string(registry.DomainName(r.GetKey()).Parent())+" as one first, "+
			"or correct the name, for tables under [values.name]")
		return
	}
	if !m.prepareExpiry(r) {
		return
	}
	m.preparePeriods(r, tld)
	m.prepareServers(r, tld)
	m.checkOwnServers(r)
	if d := r.GetDomain(); len(d.GetDs()) > 0 && len(d.GetKeys()) > 0 {
		m.note(r, "it has DS records and keys; the DS records are kept (RFC 5910 section 4)")
		d.Keys = nil
	}
	if !tld.Policy.HostAttributes {
		m.mentionHosts(r)
	} else if !m.mayRemoveGlue() {
		r.UntoldColumns |= uint32(core.ColumnGlue)
	}
	if !m.isDifferential() && !m.delegations.isWholeSource() { // those lack the contacts
		m.recordContacts(r)
	}
	m.keepIfDue(r)
	m.keep(m.domains.add(r.GetKey(), r))
}

// checkOwnServers asks for a decision if the domain is delegated and one of the registry's own name
// servers lies under it. Resolvers would then ask that domain's servers for the address of the
// registry's server.
func (m *importer) checkOwnServers(r *record) {
	if len(r.GetDomain().GetNameServers()) == 0 {
		return
	}
	var own []string
	for _, tld := range m.TLDs {
		for _, server := range tld.Policy.ApexServers {
			if isWithin(server.Name, registry.DomainName(r.GetKey())) {
				own = append(own, string(server.Name))
			}
		}
	}
	if len(own) > 0 {
		slices.Sort(own)
		m.askToDecide(r, "it is delegated, and the registry's own name servers lie under it: see that its zone has the addresses of %s, "+
			"or give them other names", strings.Join(slices.Compact(own), ", "))
	}
}

// mayRemoveGlue reports whether a host attribute loses its addresses if the files have none for it.
// That happens only in a following TLD, and only if the files have all addresses.
func (m *importer) mayRemoveGlue() bool {
	const host = registry.KindHost
	return m.mirror != nil && !m.isDifferential() && m.complete[host] && !m.damaged[host] && m.omitted[host]&core.FactAddresses == 0
}

func (m *importer) prepareServers(r *record, tld *registry.TLD) {
	d := r.GetDomain()
	var servers []string
	for _, name := range d.GetNameServers() {
		for _, renamed := range m.renamed[name] {
			if renamed.from <= m.rank(r) && m.rank(r) < renamed.until {
				name = renamed.name
			}
		}
		if server, err := registry.ParseDomainName(name); err != nil || registry.CheckHostName("ns", server) != nil { // such as "none"
			m.keepIfLive(r, core.FactNameServers)
			m.loseNamed(core.LossNameServers, r,
				"without its name server %.*s, which names no host; a live name that is already here keeps its name servers", maxQuotedChars, name)
		} else if !slices.Contains(servers, name) {
			servers = append(servers, name)
		}
	}
	var glue []*fsmpb.HostAttribute // the CSV model has a row for each address
	for _, input := range d.GetHostAttributes() {
		if at := slices.IndexFunc(glue, func(a *fsmpb.HostAttribute) bool { return a.GetName() == input.GetName() }); at >= 0 {
			glue[at].Addresses = append(glue[at].Addresses, input.GetAddresses()...)
		} else if m.superordinate(input.GetName()) != r.GetKey() {
			m.note(r, "without the addresses that it gives %s, which is not below it", input.GetName())
		} else if tld.Policy.HostAttributes && !slices.Contains(servers, input.GetName()) {
			m.loseNamed(core.LossAddresses, r, "without the addresses of %s: the TLD has no host objects here, and this name does not use it", input.GetName())
		} else {
			glue = append(glue, input)
		}
	}
	d.NameServers = servers
	d.HostAttributes = glue
	if len(servers) == 0 && m.hasOnlyAttributes && m.mirror == nil {
		r.Untold |= uint32(core.FactNameServers)
		m.note(r, "its host_attributes are empty and there is no column name_servers: it keeps any name servers that it has here")
	}
}

// keepIfLive marks facts of a domain so that the import leaves them as they are in this registry.
// It does nothing for a following TLD, which takes the usable values from the source instead.
func (m *importer) keepIfLive(r *record, facts core.ImportFacts) {
	if m.mirror == nil {
		r.Untold |= uint32(facts)
	}
}

// superordinate returns the domain in or below which a host lies, "" outside the TLDs.
func (m *importer) superordinate(host string) string {
	for name := registry.DomainName(host); name != ""; name = name.Parent() {
		if m.TLDs[name.Parent()] != nil {
			return string(name)
		}
	}
	return ""
}

// mentionHosts records a mention of each of the domain's name servers, so that a host object is
// created for it even if the source has none.
func (m *importer) mentionHosts(r *record) {
	mention := func(name string, as role, addresses [][]byte) {
		host := r.sibling(registry.KindHost, name, as)
		host.Sponsor = r.GetSponsor()
		host.CreatedAtMs = r.GetCreatedAtMs()
		host.Host.Addresses = addresses
		m.keep(m.named.add(host.group(), host))
	}
	for _, glue := range r.GetDomain().GetHostAttributes() {
		mention(glue.GetName(), roleAttribute, glue.GetAddresses())
	}
	r.Domain.HostAttributes = nil
	for _, name := range r.GetDomain().GetNameServers() {
		if len(m.recentHosts) == maxRecentHosts {
			clear(m.recentHosts)
		}
		if !m.recentHosts[name] {
			m.recentHosts[name] = true
			mention(name, roleMention, nil)
		}
	}
}

func isPhase(p *fsmpb.ImportedPeriod) bool {
	status := registry.RGPStatus(p.GetStatus())
	return status == registry.RGPRedemptionPeriod || status == registry.RGPPendingRestore || status == registry.RGPPendingDelete
}

// preparePeriods gives each of a domain's periods an end. Other registries' deposits say only that
// a period is running.
func (m *importer) preparePeriods(r *record, tld *registry.TLD) {
	input := r.GetPeriods()
	phaseEndsAtMs := int64(0)
	r.Periods = nil
	for _, p := range input { // rows may repeat one
		switch status := registry.RGPStatus(p.GetStatus()); {
		case status == "":
			phaseEndsAtMs = p.GetEndsAtMs()
		case status == registry.RGPAutoRenewPeriod && r.GetExpiresAtMs() <= m.asOf.UnixMilli():
			// Some registries add the year when the period is over. Here the period stands for a year
			// that has been added, which a transfer takes back.
			m.note(r, "without its %s, because no year has been added to its term: the policy here decides whether it is renewed", status)
		default:
			r.period(status).EndsAtMs = p.GetEndsAtMs()
		}
	}
	if slices.Contains(r.GetStatuses(), string(registry.StatusPendingDelete)) && !slices.ContainsFunc(r.GetPeriods(), isPhase) {
		r.period(registry.RGPRedemptionPeriod)
	}
	for _, p := range r.GetPeriods() {
		if isPhase(p) {
			p.EndsAtMs = cmp.Or(p.GetEndsAtMs(), phaseEndsAtMs)
		}
		if p.GetEndsAtMs() != 0 {
			continue
		}
		start, days := m.beginningOf(r, registry.RGPStatus(p.GetStatus()), tld)
		end := policy.AddDays(start, days)
		// the date cannot be the period's start, so give the full period: nobody is to lose a day
		if start.After(m.asOf) || !end.After(m.asOf) {
			end = policy.AddDays(m.asOf, days)
		}
		p.EndsAtMs, p.IsEstimated = end.UnixMilli(), m.has(registry.LevelFollowing)
		m.note(r, "the end of its %s is not given; by its dates and the policy here it is %s", p.GetStatus(), end.UTC().Format(time.RFC3339))
	}
}

// beginningOf returns the latest time at which a period can have begun, and its length in this
// registry. It does not use the time of the last update, because not every registry sets that at a
// renewal or a deletion.
func (m *importer) beginningOf(r *record, status registry.RGPStatus, tld *registry.TLD) (start time.Time, days uint32) {
	at := func(ms int64) time.Time { return time.UnixMilli(ms).UTC() }
	p := &tld.Policy
	switch status {
	case registry.RGPAddPeriod:
		return at(r.GetCreatedAtMs()), p.AddGraceDays
	case registry.RGPTransferPeriod:
		return at(r.GetTransferredAtMs()), p.TransferGraceDays
	case registry.RGPAutoRenewPeriod:
		return policy.WithdrawYears(at(r.GetExpiresAtMs()), 1), p.AutoRenewGraceDays
	case registry.RGPRenewPeriod:
		days = p.RenewGraceDays
	case registry.RGPRedemptionPeriod:
		days = p.RedemptionDays
	case registry.RGPPendingRestore:
		days = policy.RestoreReportDays(tld)
	default:
		days = p.PendingDeleteDays
	}
	return m.asOf, days
}
