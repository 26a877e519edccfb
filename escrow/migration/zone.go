package migration

import (
	"errors"
	"fmt"
	"net/netip"
	"slices"

	"cadastre/fsm/core"
	"cadastre/registry"
	"cadastre/zone"
)

// ZoneComparison lists the differences between the zone that results from the import and the other
// registry's last one.
type ZoneComparison struct {
	// TLD and Serial are those of the first of the Zones. The differences are those of all.
	TLD         registry.DomainName `json:"tld"`
	Serial      uint32              `json:"serial"`
	Differences int                 `json:"differences"`
	Zones       []*OldZone          `json:"zones"`
	// Records and Delegations count those of the zone files that are imported.
	Records, Delegations int `json:"-"`
}

// OldZone is what one zone file is of.
type OldZone struct {
	TLD    registry.DomainName `json:"tld"`
	Serial uint32              `json:"serial"`
	// delegated are the TLDs of this registry for which the zone has NS records.
	delegated []registry.DomainName
}

func (c *ZoneComparison) add(z *OldZone) {
	c.Zones = append(c.Zones, z)
	c.TLD, c.Serial = c.Zones[0].TLD, c.Zones[0].Serial
}

func (c *ZoneComparison) hasZone(tld registry.DomainName) bool {
	return slices.ContainsFunc(c.Zones, func(z *OldZone) bool { return z.TLD == tld })
}

// The records of both zones are sorted by owner and text, each with where it is.
const (
	inOldZone = "old"
	inNewZone = "new"
	// asGlue is in the new zone if a delegation points to the owner, which a line without a text
	// says before.
	asGlue = "glue"
	// These are in lines without a text too. The read-back of objects has a finding about the owner, or
	// answers for its addresses.
	isExplained = "explained"
	ofHost      = "host"
	// wasServer marks an owner to which the old zone delegates names, and hasNoGlue one whose addresses
	// will not be published although delegations may point to it.
	wasServer = "server"
	hasNoGlue = "no glue"
	// isStored marks a domain of the source that the registry has, so that commands can show it.
	isStored = "stored"
	// acceptedLossOf is followed by a type of record that the owner may lack.
	acceptedLossOf = "accepted "
)

func (m *importer) noteRecord(owner registry.DomainName, text, where string) {
	m.keep(m.zone.Add([]byte(string(owner)+"\x00"+text), where))
}

func (m *importer) isCompared(owner registry.DomainName) bool {
	return m.summary.Zone != nil && slices.ContainsFunc(m.summary.Zone.Zones, func(z *OldZone) bool { return owner.IsBelow(z.TLD) })
}

// predictsZone reports whether the new zone is worked out, because none will be published.
func (m *importer) predictsZone() bool { return m.DryRun || m.IsRehearsed }

// explain notes that the findings about an object cover its records in a zone file that is imported.
func (m *importer) explain(r *record) {
	if m.delegations != nil && (r.kind() == registry.KindDomain || r.kind() == registry.KindHost) {
		m.noteRecord(registry.DomainName(r.GetKey()), "", isExplained)
	}
}

// acceptMissingRecords notes which records of an object an accepted loss takes out of the zone.
func (m *importer) acceptMissingRecords(r *record, loss core.ImportLoss) {
	types := map[core.ImportLoss][]string{core.LossDS: {"DS"}, core.LossNameServers: {"NS"}, core.LossAddresses: {"A", "AAAA"}, lossOrphan: {"A", "AAAA"}}
	for _, kind := range types[loss] {
		if r != nil && m.summary.Zone != nil {
			m.noteRecord(registry.DomainName(r.GetKey()), "", acceptedLossOf+kind)
		}
	}
}

func isAddress(kind string) bool { return kind == "A" || kind == "AAAA" }

// readZone reads the file that is only compared.
func (m *importer) readZone() error {
	if m.Zone == "" {
		return nil
	}
	if m.isDifferential() && m.predictsZone() {
		m.note(nil, "%s is not compared: with differential deposits alone that needs a real run", m.Zone)
		return nil
	}
	errOtherZone := errors.New("another zone")
	err := m.scanZone(m.Zone, m.commonTLD(), func(r *zone.Record) error {
		if m.summary.Zone == nil {
			if !r.IsSOA() || !m.coversImported(r.Owner) {
				return errOtherZone
			}
			m.summary.Zone = &ZoneComparison{}
			m.summary.Zone.add(&OldZone{TLD: r.Owner, Serial: r.Serial})
			m.beginComparison(r.Owner)
		}
		m.noteZoneRecord(r, inOldZone)
		m.summary.Zone.Zones[0].noteCut(r, m.TLDs)
		return nil
	})
	if m.summary.Zone == nil && (err == nil || errors.Is(err, errOtherZone)) {
		m.obstruct("%s does not begin with the SOA record of a TLD that is imported", m.Zone)
		return nil
	}
	return err
}

func (m *importer) noteZoneRecord(r *zone.Record, where string) {
	if text := recordText(r); text != "" {
		m.noteRecord(r.Owner, text, where)
	}
	switch {
	case r.Server == "":
	case m.summary.Zone.hasZone(r.Owner):
		m.noteRecord(r.Server, "", ofApex)
	case where == inOldZone && m.TLDs[r.Owner] == nil && m.levelOf(string(r.Server)) != "": // its zone may be read later
		m.noteRecord(r.Server, "", wasServer)
	}
}

// recordText returns the type and data of a record, or "" for one that is not compared.
func recordText(r *zone.Record) string {
	switch {
	case r.Server != "":
		return "NS " + string(r.Server)
	case r.Address.IsValid():
		return addressText(r.Address)
	case len(r.DS.Digest) > 0:
		return signerText(&r.DS)
	case r.Data != "":
		return r.TypeName() + " " + r.Data
	case !r.IsOfSigner() && r.Type < firstPrivateType:
		return r.TypeName()
	default:
		return ""
	}
}

// firstPrivateType begins those of RFC 6895 section 3.1, in which signers keep their state.
const firstPrivateType = 65280

// ofApex marks, in a line without a text, a name server of the TLD itself. Those are expected to
// change with the registry.
const ofApex = "apex"

// beginComparison notes what a zone has by the policies of its TLD and of those below it.
func (m *importer) beginComparison(apex registry.DomainName) {
	expect := func(owner registry.DomainName, text string) {
		if m.predictsZone() && isWithin(owner, apex) {
			m.noteRecord(owner, text, inNewZone)
		}
	}
	for _, tld := range m.TLDs {
		if !isWithin(tld.Name, apex) {
			continue
		}
		for _, r := range tld.Policy.Records {
			expect(r.Name, string(r.Type)+" "+r.Data)
		}
		m.noteRecord(tld.Name, "", ofApex)
		for _, server := range tld.Policy.ApexServers {
			expect(tld.Name, "NS "+string(server.Name))
			m.noteRecord(server.Name, "", ofApex)
			for _, addr := range server.Addresses {
				expect(server.Name, addressText(addr))
			}
		}
	}
}

func addressText(addr netip.Addr) string {
	if addr.Is4() {
		return "A " + addr.String()
	}
	return "AAAA " + addr.String()
}

func signerText(ds *registry.DelegationSigner) string {
	return fmt.Sprintf("DS %d %d %d %X", ds.KeyTag, ds.Algorithm, ds.DigestType, ds.Digest)
}
