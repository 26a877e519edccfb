package dnslab

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"github.com/miekg/dns"
)

// Zone is a zone file.
type Zone struct {
	Name, Text string
	// Options are further lines for the zone in the server's own language, such as
	// "dnssec-signing: on" for Knot DNS.
	Options []string
}

// NewZone returns a zone with the serial, the name servers and an address for www. Each name server
// is given as a host name, followed by a slash and an address if the zone is to have an address
// record for it. TTLs are 5 seconds.
func NewZone(name string, serial uint32, servers ...string) Zone {
	origin := dns.Fqdn(name)
	first, _, _ := strings.Cut(servers[0], "/")
	z := Zone{Name: name, Text: fmt.Sprintf("$ORIGIN %s\n$TTL 5\n@ SOA %s. hostmaster %d 14400 3600 604800 5\nwww A 198.19.255.1\n", origin, first, serial)}
	for _, server := range servers {
		host, address, hasAddress := strings.Cut(server, "/")
		z = z.With("@ NS " + host + ".")
		if hasAddress {
			z = z.With(host + ". A " + address)
		}
	}
	return z
}

// With returns the zone with further lines.
func (z Zone) With(lines ...string) Zone {
	z.Text += strings.Join(lines, "\n") + "\n"
	return z
}

// Key is a key that signs a whole zone.
type Key struct {
	// DS is the data of its DS record: key tag, algorithm, digest type and digest.
	DS   string
	lab  *Lab
	base string
}

// NewKey makes a key for a zone with an algorithm such as ECDSAP256SHA256.
func (l *Lab) NewKey(zone, algorithm string) *Key {
	l.t.Helper()
	dir := l.t.TempDir()
	base := filepath.Join(dir, strings.TrimSpace(l.Run(dir, "ldns-keygen", "-k", "-a", algorithm, dns.Fqdn(zone))))
	text, err := os.ReadFile(base + ".key")
	l.must(err)
	rr, err := dns.NewRR(string(text))
	l.must(err)
	key, isKey := rr.(*dns.DNSKEY)
	if !isKey {
		l.t.Fatalf("ldns-keygen wrote %s", text)
	}
	ds := key.ToDS(dns.SHA256)
	return &Key{DS: fmt.Sprintf("%d %d %d %s", ds.KeyTag, ds.Algorithm, ds.DigestType, ds.Digest), lab: l, base: base}
}

// Sign returns the zone signed by ldns-signzone, with further arguments such as "-e", "20200101".
func (k *Key) Sign(z Zone, args ...string) Zone {
	k.lab.t.Helper()
	file := k.base + ".zone"
	k.lab.must(os.WriteFile(file, []byte(z.Text), 0o600))
	z.Text = k.lab.Run("", "ldns-signzone", append(args, "-f", "-", file, k.base)...)
	return z
}
