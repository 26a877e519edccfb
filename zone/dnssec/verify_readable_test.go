package dnssec_test

import (
	"encoding/binary"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/miekg/dns"

	"cadastre/internal/dnswire"
	"cadastre/registry"
	"cadastre/test/nameserver"
	"cadastre/zone/dnssec"
)

const cannotRead = "other name servers cannot read"

// sample is the data of one record, and whether it has the form that its RFC gives it.
type sample struct {
	name       string
	rrtype     uint16
	data       string
	isReadable bool
}

func samples() []sample {
	filler := func(n int) string { return strings.Repeat("\xab", n) }
	const (
		name      = "\x02ns\x05other\x03net\x00"
		signature = "\x00\x01\x0d\x02\x00\x00\x0e\x10\x70\x00\x00\x00\x60\x00\x00\x00\x00\x07\x07example\x00"
		nsec3     = "\x01\x00\x00\x00\x00"
	)
	list := []sample{
		{"address", dns.TypeA, filler(4), true},
		{"short address", dns.TypeA, filler(3), false},
		{"no address", dns.TypeA, "", false},
		{"address", dns.TypeAAAA, filler(16), true},
		{"address of IPv4", dns.TypeAAAA, filler(4), false},
		{"name", dns.TypeNS, name, true},
		{"name without its end", dns.TypeNS, name[:len(name)-1], false},
		{"bytes after the name", dns.TypeNS, name + "\x01", false},
		{"label of 64 bytes", dns.TypeNS, "\x40" + strings.Repeat("a", 64) + "\x00", false},
		{"name of 257 bytes", dns.TypeNS, strings.Repeat("\x3f"+strings.Repeat("a", 63), 4) + "\x00", false},
		{"five numbers", dns.TypeSOA, name + name + strings.Repeat("\x00\x00\x0e\x10", 5), true},
		{"four numbers", dns.TypeSOA, name + name + filler(16), false},
		{"key", dns.TypeDNSKEY, "\x01\x01\x03\x0d" + filler(64), true},
		{"no key", dns.TypeDNSKEY, "\x01\x01\x03\x0d", false},
		{"key", dns.TypeCDNSKEY, "\x01\x01\x03\x0d" + filler(64), true},
		{"removal of RFC 8078", dns.TypeCDNSKEY, "\x00\x00\x03\x00\x00", true},
		{"no key", dns.TypeCDNSKEY, "\x01\x01\x03\x0d", false},
		{"removal of RFC 8078", dns.TypeCDS, "\x00\x00\x00\x00\x00", true},
		{"short digest", dns.TypeCDS, "\x00\x07\x0d\x02" + filler(31), false},
		{"unknown digest type", dns.TypeDS, "\x00\x07\x0d\xc8" + filler(5), true},
		{"no digest", dns.TypeDS, "\x00\x07\x0d\xc8", false},
		{"no digest type", dns.TypeDS, "\x00\x07\x0d", false},
		{"signature", dns.TypeRRSIG, signature + filler(64), true},
		{"no signature", dns.TypeRRSIG, signature, false},
		{"types", dns.TypeNSEC, name + "\x00\x01\x20", true},
		{"no types", dns.TypeNSEC, name, false},
		{"window that ends with zero", dns.TypeNSEC, name + "\x00\x02\x20\x00", false},
		{"windows out of order", dns.TypeNSEC, name + "\x01\x01\x20\x00\x01\x20", false},
		{"empty name", dns.TypeNSEC3, nsec3 + "\x14" + filler(20), true},
		{"types", dns.TypeNSEC3, nsec3 + "\x14" + filler(20) + "\x00\x01\x20", true},
		{"short hash", dns.TypeNSEC3, nsec3 + "\x14" + filler(19), false},
		{"no hash", dns.TypeNSEC3, nsec3 + "\x00", false},
		{"no salt", dns.TypeNSEC3PARAM, nsec3, true},
		{"short salt", dns.TypeNSEC3PARAM, "\x01\x00\x00\x00\x04\xab", false},
	}
	for digestType, length := range map[byte]int{1: 20, 2: 32, 3: 32, 4: 48, 5: 32, 6: 32} {
		for _, n := range []int{length - 1, length, length + 1} {
			list = append(list, sample{fmt.Sprintf("digest type %d of %d bytes", digestType, n), dns.TypeDS, "\x00\x07\x0d" + string(digestType) + filler(n), n == length})
		}
	}
	return list
}

func (s *sample) wire(owner string) []byte {
	rr := binary.BigEndian.AppendUint16(dnswire.NameOf(owner), s.rrtype)
	rr = binary.BigEndian.AppendUint32(binary.BigEndian.AppendUint16(rr, dns.ClassINET), 3600)
	return append(binary.BigEndian.AppendUint16(rr, uint16(len(s.data))), s.data...)
}

// verifyWith checks a good publication to which the records are added at c.example.
func verifyWith(t *testing.T, published, rrs []byte) error {
	view, req, changes := builtZone(t, registry.DenialNSEC3)
	return dnssec.Verify(t.Context(), &publishedView{view, published}, req, append(changes, dnssec.Change{Owner: "c.example", RRs: rrs}))
}

// publishedView has records published at c.example.
type publishedView struct {
	*emptyView
	rrs []byte
}

func (v *publishedView) Published(_, owner registry.DomainName) ([]byte, bool) {
	if owner != "c.example" {
		return nil, false
	}
	return v.rrs, v.rrs != nil
}

// TestVerifyRefusesUnreadableRecords looks only at the form: the samples are not signed, so the
// later checks refuse all.
func TestVerifyRefusesUnreadableRecords(t *testing.T) {
	for _, s := range samples() {
		rr := s.wire("c.example")
		if err := verifyWith(t, nil, rr); strings.Contains(fmt.Sprint(err), cannotRead) == s.isReadable {
			t.Errorf("%s, %s: %v", dns.Type(s.rrtype), s.name, err)
		}
		if err := verifyWith(t, rr, rr); strings.Contains(fmt.Sprint(err), cannotRead) {
			t.Errorf("%s, %s: it is published already, and stops the publication: %v", dns.Type(s.rrtype), s.name, err)
		}
	}
	var many []byte
	for i := range byte(101) {
		many = slices.Concat(many, (&sample{rrtype: dns.TypeA, data: string([]byte{192, 0, 2, i})}).wire("c.example"))
	}
	if err := verifyWith(t, nil, many); !strings.Contains(fmt.Sprint(err), "at most 100 records") {
		t.Errorf("101 addresses: %v", err)
	}
}

// zoneFile returns a zone with the sample in the notation of RFC 3597, which servers read as they
// read a transfer.
func (s *sample) zoneFile() string {
	soa, owner := "@ 3600 IN SOA ns.other.net. h.other.net. 1 1800 900 604800 900\n", "@"
	switch s.rrtype {
	case dns.TypeSOA:
		soa = ""
	case dns.TypeDS:
		owner = "c"
	case dns.TypeCDNSKEY: // at the apex, BIND would look for the same key in the zone
		owner = "d"
	case dns.TypeNSEC3:
		owner = strings.Repeat("0", 32)
	}
	record := fmt.Sprintf("%s 3600 IN TYPE%d \\# %d %x\n", owner, s.rrtype, len(s.data), s.data)
	return "$ORIGIN example.\n" + soa + record + "@ 3600 IN NS ns.other.net.\nc 3600 IN NS ns.other.net.\n"
}

// TestStorySamplesAgainstOtherServers has BIND, NSD and Knot load each sample: all of them take what
// passes here, and BIND, the strictest, refuses the rest. The exceptions are digest types that it
// does not know.
func TestStorySamplesAgainstOtherServers(t *testing.T) {
	dir := t.TempDir()
	file, conf := filepath.Join(dir, "example.zone"), filepath.Join(dir, "knot.conf")
	text := fmt.Sprintf("database:\n  storage: %q\nzone:\n  - domain: example\n    file: %q\n", dir, file)
	if err := os.WriteFile(conf, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	for _, command := range [][]string{
		{"named-checkzone", "-i", "none", "example", file}, {"nsd-checkzone", "example", file}, {"knotc", "-c", conf, "zone-check", "example"},
	} {
		t.Run(command[0], func(t *testing.T) {
			program := nameserver.Find(command[0])
			if program == "" {
				t.Skipf("SKIPPED: %s is not installed (Debian: bind9-utils, nsd, knot)", command[0])
			}
			for _, s := range samples() {
				isUnknownDigest := s.rrtype == dns.TypeDS && len(s.data) > 4 && slices.Contains([]byte{3, 5, 6}, s.data[3])
				if !s.isReadable && (command[0] != "named-checkzone" || isUnknownDigest) {
					continue
				}
				if err := os.WriteFile(file, []byte(s.zoneFile()), 0o600); err != nil {
					t.Fatal(err)
				}
				if out, err := exec.Command(program, command[1:]...).CombinedOutput(); (err == nil) != s.isReadable {
					t.Errorf("%s, %s: %v\n%s", dns.Type(s.rrtype), s.name, err, out)
				}
			}
		})
	}
}
