package migration

import (
	"errors"
	"fmt"
	"io"
	"net/netip"
	"os"
	"strings"

	"cadastre/fsm/core"
	"cadastre/internal/textfile"
	"cadastre/registry"
	"cadastre/zone"
)

// ZoneComparison lists the differences between the zone that results from the import and the other
// registry's last one.
type ZoneComparison struct {
	TLD         registry.DomainName `json:"tld"`
	Serial      uint32              `json:"serial"`
	Differences int                 `json:"differences"`
	// delegated are the TLDs of this registry for which the zone has NS records.
	delegated []registry.DomainName
}

// The records of both zones are sorted by owner and text, each with where it is.
const (
	inOldZone = "old"
	inNewZone = "new"
	// asGlue is in the new zone if a delegation points to the owner, which a line without a text
	// says before.
	asGlue = "glue"
)

func (m *importer) noteRecord(owner registry.DomainName, text, where string) {
	m.keep(m.zone.Add([]byte(string(owner)+"\x00"+text), where))
}

func (m *importer) isCompared(owner registry.DomainName) bool {
	return m.summary.Zone != nil && owner.IsBelow(m.summary.Zone.TLD)
}

func (m *importer) readZone() error {
	if m.Zone == "" {
		return nil
	}
	f, err := os.Open(m.Zone)
	if err != nil {
		return fmt.Errorf("read the zone file: %w", err)
	}
	defer func() { _ = f.Close() }() // only read
	scanner := zone.NewScanner(textfile.Reader(f), m.commonTLD())
	record, err := scanner.Next()
	if errors.Is(err, io.EOF) || err == nil && (!record.IsSOA() || !m.coversImported(record.Owner)) {
		m.obstruct("%s does not begin with the SOA record of a TLD that is imported", m.Zone)
		return nil
	}
	if err == nil && m.isDifferential() && (m.DryRun || record.Owner != m.sendMirror.tld.Name) {
		m.note(nil, "%s is not compared: with differential deposits alone that needs a real run, and the zone of .%s itself", m.Zone, m.sendMirror.tld.Name)
		return nil
	}
	if err == nil {
		m.summary.Zone = &ZoneComparison{TLD: record.Owner, Serial: record.Serial}
		m.noteServers(m.TLDs[record.Owner])
	}
	for ; err == nil && m.failed() == nil; record, err = scanner.Next() {
		m.noteZoneRecord(record, inOldZone)
	}
	if err != nil && !errors.Is(err, io.EOF) {
		return fmt.Errorf("%s: %w", m.Zone, err)
	}
	return nil
}

func (m *importer) noteZoneRecord(r *zone.Record, where string) {
	switch {
	case r.Server != "":
		m.noteRecord(r.Owner, "NS "+string(r.Server), where)
		if r.Owner == m.summary.Zone.TLD {
			m.noteRecord(r.Server, "", ofApex)
		} else if m.TLDs[r.Owner] != nil {
			m.summary.Zone.delegated = append(m.summary.Zone.delegated, r.Owner)
		}
	case r.Address.IsValid():
		m.noteRecord(r.Owner, addressText(r.Address), where)
	case len(r.DS.Digest) > 0:
		m.noteRecord(r.Owner, signerText(&r.DS), where)
	case r.Data != "":
		m.noteRecord(r.Owner, r.TypeName()+" "+r.Data, where)
	case !r.IsOfSigner():
		m.noteRecord(r.Owner, r.TypeName(), where)
	}
}

// ofApex marks, in a line without a text, a name server of the TLD itself. Those are expected to
// change with the registry.
const ofApex = "apex"

// noteServers notes what the zone has by the policies of its TLD and of those below it.
func (m *importer) noteServers(tld *registry.TLD) {
	for _, r := range tld.Policy.Records {
		m.noteRecord(r.Name, string(r.Type)+" "+r.Data, inNewZone)
	}
	for _, other := range m.TLDs {
		if other != tld && other.Name.Parent() != tld.Name {
			continue
		}
		m.noteRecord(other.Name, "", ofApex)
		for _, server := range other.Policy.ApexServers {
			m.noteRecord(other.Name, "NS "+string(server.Name), inNewZone)
			m.noteRecord(server.Name, "", ofApex)
			for _, addr := range server.Addresses {
				if m.isCompared(server.Name) {
					m.noteRecord(server.Name, addressText(addr), inNewZone)
				}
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

func (m *importer) noteGlue(host string, addresses [][]byte) {
	for _, raw := range addresses {
		if addr, ok := netip.AddrFromSlice(raw); ok && !m.comparesStoredZone() && m.isCompared(registry.DomainName(host)) {
			m.noteRecord(registry.DomainName(host), addressText(addr), asGlue)
		}
	}
}

func (m *importer) noteDelegation(r *record) {
	if m.summary.Zone == nil || m.comparesStoredZone() {
		return
	}
	for _, glue := range r.GetDomain().GetHostAttributes() {
		m.noteGlue(glue.GetName(), glue.GetAddresses())
	}
	tld := m.TLDs[registry.DomainName(r.GetKey()).Parent()]
	d := core.ImportedDelegation(tld, r.ImportedObject)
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

// compareZone names each record that only one of the zones has.
func (m *importer) compareZone() error {
	var owner, text string
	var isUsed, isOfApex, isOld, isNew bool
	end := func() {
		if text == "" || isOld == isNew {
			return
		}
		finding, where := findingZone, "is in the zone file, and does not follow from what is imported"
		if isNew {
			where = "is published here, and not in the zone file"
		}
		if isOfApex {
			finding, where = findingNote, where+"; the TLD's own records follow from its policy"
		} else {
			m.summary.Zone.Differences++
		}
		m.report(finding, nil, where, owner+" "+text+" "+where)
	}
	err := m.zone.Each(func(key []byte, where string) error {
		if nextOwner, nextText, _ := strings.Cut(string(key), "\x00"); nextOwner != owner || nextText != text {
			if end(); nextOwner != owner {
				isUsed, isOfApex = false, false
			}
			owner, text, isOld, isNew = nextOwner, nextText, false, false
		}
		isUsed, isOfApex = isUsed || text == "" && where == asGlue, isOfApex || where == ofApex
		isOld, isNew = isOld || where == inOldZone, isNew || where == inNewZone || where == asGlue && isUsed
		return m.failed()
	})
	end()
	return err
}
