package migration

import (
	"cmp"
	"fmt"
	"net/netip"
	"slices"
	"strings"

	"cadastre/fsm/core"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/zone"
)

// A dry run takes the same steps as a real run, and the registry judges each object by the same
// rules. Since nothing is written, the registry is told which hosts and contacts would be missing.
// The new zone is predicted from the published zone, by replacing the records of each object with
// those that the object would have after the import.

func (m *importer) recordMissingHost(r *record) {
	if m.DryRun && r.kind() == registry.KindHost && !r.GetIsRemoved() {
		m.missingHosts[r.GetKey()] = true
	}
}

func (m *importer) prepareDryRun(r *record) {
	if !m.DryRun {
		return
	}
	if r.kind() == registry.KindHost && r.GetIsRemoved() && m.omitted[registry.KindDomain]&core.FactNameServers != 0 {
		r.DryRun = nil // names keep their name servers, so the registry knows best whether this one is in use
		return
	}
	r.DryRun = cmp.Or(r.GetDryRun(), &fsmpb.ImportDryRun{})
	for _, server := range r.GetDomain().GetNameServers() {
		if m.missingHosts[server] {
			r.DryRun.MissingHosts = append(r.DryRun.MissingHosts, server)
		}
	}
}

// recordOtherUsers records the hosts that are used by following TLDs which are not in the source,
// so that a dry run does not report those hosts as deleted.
func (m *importer) recordOtherUsers() error {
	if !m.DryRun || m.mirror == nil || m.IsRehearsed {
		return nil
	}
	for name, tld := range m.TLDs {
		if !tld.IsFollowing() || m.tlds[name] {
			continue
		}
		err := m.Registry.EachPublished(m.ctx, name, func(r *zone.Record) {
			if r.Server != "" && m.TLDs[r.Owner] == nil {
				host := (&record{}).sibling(registry.KindHost, string(r.Server), roleMissing)
				m.keep(m.absent.add(host.group(), host))
			}
		})
		if err != nil {
			return fmt.Errorf("read the zone of .%s: %w", name, err)
		}
	}
	return nil
}

// predict notes the records that a domain or host would have.
func (m *importer) predict(r *record, a answer) {
	if m.summary.Zone == nil || !m.predictsZone() || (r.kind() != registry.KindDomain && r.kind() != registry.KindHost) {
		return
	}
	next := a.forecast
	if next == nil { // in a rehearsal
		if !a.isChange() && (m.DryRun || !a.hasArrived()) {
			return
		}
		next = r.ImportedObject
	}
	m.keep(m.published.Add([]byte(r.group()+"\x00"), ""))
	switch {
	case r.kind() == registry.KindHost && r.GetIsRemoved() && a.isChange():
		m.predictNoGlue(r.GetKey())
	case r.kind() == registry.KindHost:
		m.noteGlue(r.GetKey(), next.GetHost().GetAddresses())
	case next.GetKey() != "" && !next.GetIsRemoved():
		m.noteDelegation(next)
	}
}

func (m *importer) predictNoGlue(host string) {
	if m.predictsZone() && m.isCompared(registry.DomainName(host)) {
		m.noteRecord(registry.DomainName(host), "", hasNoGlue)
	}
}

func (m *importer) noteGlue(host string, addresses [][]byte) {
	for _, raw := range addresses {
		if addr, ok := netip.AddrFromSlice(raw); ok && m.isCompared(registry.DomainName(host)) {
			m.noteRecord(registry.DomainName(host), addressText(addr), asGlue)
		}
	}
}

func (m *importer) noteDelegation(r *fsmpb.ImportedObject) {
	for _, glue := range r.GetDomain().GetHostAttributes() {
		m.noteGlue(glue.GetName(), glue.GetAddresses())
	}
	tld := m.TLDs[registry.DomainName(r.GetKey()).Parent()]
	d := core.ImportedDelegation(tld, r)
	if m.summary.Zone.hadDelegations(tld.Name) && d.IsParkable() {
		for _, addr := range tld.Policy.Parking.Addresses {
			m.noteRecord(d.Name, addressText(addr), inNewZone)
			m.noteRecord(registry.ParkedWWW(d.Name), addressText(addr), inNewZone)
		}
	}
	if !d.IsDelegated() {
		return
	}
	for _, server := range d.NameServerNames() {
		if m.isCompared(server) {
			m.noteRecord(server, "", asGlue)
		}
	}
	if !m.summary.Zone.hadDelegations(tld.Name) {
		return
	}
	for _, server := range d.NameServerNames() {
		m.noteRecord(d.Name, "NS "+string(server), inNewZone)
	}
	for _, ds := range zone.DelegationSigners(d) {
		m.noteRecord(d.Name, signerText(&ds), inNewZone)
	}
}

// recordPublished adds a record of the published zone to m.published, under the key of the domain
// or host that it comes from.
func (m *importer) recordPublished(r *zone.Record) {
	text := recordText(r)
	tld := m.TLDs[m.levelOf(string(r.Owner))]
	if text == "" || tld == nil || (!m.summary.Zone.hadDelegations(tld.Name) && !m.isCompared(r.Server)) {
		return
	}
	object := groupKey(registry.KindDomain, m.superordinate(string(r.Owner)))
	where := inNewZone
	if r.Address.IsValid() && !slices.Contains(tld.Policy.Parking.Addresses, r.Address) {
		where = asGlue
		if !tld.Policy.HostAttributes {
			object = groupKey(registry.KindHost, string(r.Owner))
		}
	}
	m.keep(m.published.Add([]byte(object+"\x00"+string(r.Owner)+"\x00"+text), where))
}

// predictUnchanged adds to the predicted zone the published records of the objects for which
// predict made no prediction.
func (m *importer) predictUnchanged() error {
	predicted := ""
	return m.published.Each(func(key []byte, where string) error {
		object, record, _ := strings.Cut(string(key), "\x00")
		if record == "" {
			predicted = object
		}
		if object == predicted {
			return nil
		}
		owner, text, _ := strings.Cut(record, "\x00")
		if m.summary.Zone.hadDelegations(m.levelOf(owner)) {
			m.noteRecord(registry.DomainName(owner), text, where)
		}
		if server, isNS := strings.CutPrefix(text, "NS "); isNS && m.isCompared(registry.DomainName(server)) {
			m.noteRecord(registry.DomainName(server), "", asGlue)
		}
		return m.failed()
	})
}
