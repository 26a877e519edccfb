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
	// TLD and Serial are copied from the first entry of Zones. Differences is the total for all
	// zones.
	TLD         registry.DomainName `json:"tld"`
	Serial      uint32              `json:"serial"`
	Differences int                 `json:"differences"`
	Zones       []*OldZone          `json:"zones"`
	// Records and Delegations count the records and the delegations in the imported zone files.
	Records, Delegations int `json:"-"`
}

// OldZone identifies the zone in one of the other registry's zone files.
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

// To compare the old and the new zone, the importer sorts the records of both by owner and text
// (see noteRecord). Each record carries one of these values, which says in which zone it is. An
// entry with an empty text is not a record but a mark on its owner, and sorts before the owner's
// records.
const (
	inOldZone = "old"
	inNewZone = "new"
	// asGlue is for an address that is in the new zone only if a delegation points to its owner.
	// The same value as a mark on the owner says that a delegation does.
	asGlue = "glue"
	// isExplained and ofHost are marks too. isExplained says that the read-back of the objects has
	// a finding about the owner. ofHost says that this read-back is responsible for checking the
	// owner's addresses.
	isExplained = "explained"
	ofHost      = "host"
	// wasServer marks an owner to which the old zone delegates names. hasNoGlue marks an owner
	// whose addresses will not be published, although delegations may point to it.
	wasServer = "server"
	hasNoGlue = "no glue"
	// isStored marks a domain of the source that the registry has, so that commands can show it.
	isStored = "stored"
	// acceptedLossOf is the prefix of a mark. It is followed by a record type that the owner may
	// lack in the new zone.
	acceptedLossOf = "accepted "
)

// noteRecord adds a record to the comparison of the zones. where is one of the constants above. If
// text is "", where is a mark on the owner.
func (m *importer) noteRecord(owner registry.DomainName, text, where string) {
	m.keep(m.zone.Add([]byte(string(owner)+"\x00"+text), where))
}

func (m *importer) isCompared(owner registry.DomainName) bool {
	return m.summary.Zone != nil && slices.ContainsFunc(m.summary.Zone.Zones, func(z *OldZone) bool { return owner.IsBelow(z.TLD) })
}

// predictsZone reports whether the importer must compute the new zone itself, because this run
// publishes no zone.
func (m *importer) predictsZone() bool { return m.DryRun || m.IsRehearsed }

// explain marks a domain or host whose own findings already account for any difference in its
// records in an imported zone file.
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

// readZone reads the zone file m.Zone, which is compared with the new zone but is not imported.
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

// firstPrivateType is the first record type for private use (RFC 6895 section 3.1). Signers keep
// their state in records of these types.
const firstPrivateType = 65280

// ofApex marks a TLD itself and its name servers. Their records are expected to change when the TLD
// moves to another registry.
const ofApex = "apex"

// beginComparison notes the records that the new zone gets from the policy of the TLD at apex and
// from the policies of the TLDs below it.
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
