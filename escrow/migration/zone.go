package migration

import (
	"errors"
	"fmt"
	"io"
	"net/netip"
	"os"
	"slices"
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
	// Records and Delegations count those of a zone file that is imported.
	Records, Delegations int `json:"-"`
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
	// These are in lines without a text too. The read-back of objects has a finding about the owner, or
	// answers for its addresses.
	isExplained = "explained"
	ofHost      = "host"
	// acceptedLossOf is followed by a type of record that the owner may lack.
	acceptedLossOf = "accepted "
)

func (m *importer) noteRecord(owner registry.DomainName, text, where string) {
	m.keep(m.zone.Add([]byte(string(owner)+"\x00"+text), where))
}

func (m *importer) isCompared(owner registry.DomainName) bool {
	return m.summary.Zone != nil && owner.IsBelow(m.summary.Zone.TLD)
}

// predictsZone reports whether the new zone is worked out from the files, because none will be published.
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

// scanZone calls fn for each record of a file.
func (m *importer) scanZone(file string, origin registry.DomainName, fn func(*zone.Record) error) error {
	f, err := os.Open(file)
	if err != nil {
		return fmt.Errorf("read the zone file: %w", err)
	}
	defer func() { _ = f.Close() }() // only read
	scanner := zone.NewScanner(textfile.Reader(f), origin)
	for m.failed() == nil {
		record, err := scanner.Next()
		if errors.Is(err, io.EOF) {
			return nil
		}
		if err == nil {
			err = fn(record)
		}
		if err != nil {
			return fmt.Errorf("%s: %w", file, err)
		}
	}
	return m.failed()
}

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
			m.beginComparison(&ZoneComparison{TLD: r.Owner, Serial: r.Serial})
		}
		m.noteZoneRecord(r, inOldZone)
		m.summary.Zone.noteCut(r, m.TLDs)
		return nil
	})
	if m.summary.Zone == nil && (err == nil || errors.Is(err, errOtherZone)) {
		m.obstruct("%s does not begin with the SOA record of a TLD that is imported", m.Zone)
		return nil
	}
	return err
}

func (m *importer) noteZoneRecord(r *zone.Record, where string) {
	switch {
	case r.Server != "":
		m.noteRecord(r.Owner, "NS "+string(r.Server), where)
		if r.Owner == m.summary.Zone.TLD {
			m.noteRecord(r.Server, "", ofApex)
		}
	case r.Address.IsValid():
		m.noteRecord(r.Owner, addressText(r.Address), where)
	case len(r.DS.Digest) > 0:
		m.noteRecord(r.Owner, signerText(&r.DS), where)
	case r.Data != "":
		m.noteRecord(r.Owner, r.TypeName()+" "+r.Data, where)
	case !r.IsOfSigner() && r.Type < firstPrivateType:
		m.noteRecord(r.Owner, r.TypeName(), where)
	}
}

// firstPrivateType begins those of RFC 6895 section 3.1, in which signers keep their state.
const firstPrivateType = 65280

// ofApex marks, in a line without a text, a name server of the TLD itself. Those are expected to
// change with the registry.
const ofApex = "apex"

// beginComparison notes what a zone has by the policies of its TLD and of those below it.
func (m *importer) beginComparison(c *ZoneComparison) {
	m.summary.Zone = c
	expect := func(owner registry.DomainName, text string) {
		if m.predictsZone() && isWithin(owner, c.TLD) {
			m.noteRecord(owner, text, inNewZone)
		}
	}
	for _, tld := range m.TLDs {
		if !isWithin(tld.Name, c.TLD) {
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

// noteGlue and noteDelegation predict the zone.
func (m *importer) noteGlue(host string, addresses [][]byte) {
	for _, raw := range addresses {
		if addr, ok := netip.AddrFromSlice(raw); ok && m.predictsZone() && m.isCompared(registry.DomainName(host)) {
			m.noteRecord(registry.DomainName(host), addressText(addr), asGlue)
		}
	}
}

func (m *importer) noteDelegation(r *record) {
	if m.summary.Zone == nil || !m.predictsZone() {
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

// ownerRecords is what the two zones have for one owner.
type ownerRecords struct {
	name string
	// texts has each record once, and places where it is. The empty text has the marks.
	texts  []string
	places [][]string
}

func (o *ownerRecords) add(text, where string) {
	if last := len(o.texts) - 1; last < 0 || o.texts[last] != text {
		o.texts, o.places = append(o.texts, text), append(o.places, nil)
	}
	if places := &o.places[len(o.places)-1]; !slices.Contains(*places, where) {
		*places = append(*places, where)
	}
}

func (o *ownerRecords) hasMark(mark string) bool {
	return o.texts[0] == "" && slices.Contains(o.places[0], mark)
}

// compareZone names each record that only one of the zones has.
func (m *importer) compareZone() error {
	var owner ownerRecords
	err := m.zone.Each(func(key []byte, where string) error {
		name, text, _ := strings.Cut(string(key), "\x00")
		if name != owner.name {
			m.compareOwner(&owner)
			owner = ownerRecords{name, owner.texts[:0], owner.places[:0]}
		}
		owner.add(text, where)
		return m.failed()
	})
	m.compareOwner(&owner)
	return err
}

// compareOwner counts every difference if the zones are to be equal. A file that is only imported may
// be a part of the zone, and what the read-back of objects covers does not count twice.
func (m *importer) compareOwner(o *ownerRecords) {
	isStrict := m.Zone != "" || m.mirror != nil
	if !isStrict && !slices.ContainsFunc(o.places, func(places []string) bool { return slices.Contains(places, inOldZone) }) {
		return
	}
	for i, text := range o.texts {
		isOld := slices.Contains(o.places[i], inOldZone)
		isNew := slices.Contains(o.places[i], inNewZone) || slices.Contains(o.places[i], asGlue) && o.hasMark(asGlue)
		if text == "" || isOld == isNew {
			continue
		}
		finding, where := findingNote, "is in the zone file, and not published here"
		if isNew {
			where = "is published here, and not in the zone file"
		}
		switch kind, _, _ := strings.Cut(text, " "); {
		case o.hasMark(ofApex) && (isNew || kind == "NS" || kind == "DS" || isAddress(kind) && m.TLDs[registry.DomainName(o.name)] == nil):
			where += "; the TLD's own records follow from its policy"
		case m.Zone == "" && (o.hasMark(isExplained) || o.hasMark(ofHost) && isAddress(kind)), isOld && o.hasMark(acceptedLossOf+kind):
		default:
			if finding = findingZone; kind == "NS" {
				where += "; cadastre show NAME has its statuses and name servers"
			} else if isOld && kind != "DS" && !o.hasMark(ofHost) {
				where += "; if it is no glue, publish it by the policy's [[records]] or [parking], or remove it from the file"
			}
			m.summary.Zone.Differences++
		}
		m.report(finding, nil, where, o.name+" "+text+" "+where)
	}
}
