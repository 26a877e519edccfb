package probe

import (
	"context"
	"crypto"
	"fmt"
	"net"
	"net/netip"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/miekg/dns"

	"cadastre/registry"
	"cadastre/zone"
)

const (
	followedName     = "shop.example."
	followedResolver = "127.0.0.1:53"
)

type signingKey struct {
	*dns.DNSKEY
	private crypto.Signer
}

func newSigningKey(t *testing.T, flags uint16, algorithm uint8) signingKey {
	t.Helper()
	key := &dns.DNSKEY{Hdr: dns.RR_Header{Name: followedName, Rrtype: dns.TypeDNSKEY, Class: dns.ClassINET, Ttl: 60}, Flags: flags, Protocol: 3, Algorithm: algorithm}
	private, err := key.Generate(256)
	if err != nil {
		t.Fatal(err)
	}
	return signingKey{key, private.(crypto.Signer)}
}

func (k signingKey) cds() string     { return k.ToDS(dns.SHA256).ToCDS().String() }
func (k signingKey) cdnskey() string { return k.ToCDNSKEY().String() }

func dsOfKeys(keys ...signingKey) []registry.DelegationSigner {
	var d registry.Domain
	for _, k := range keys {
		d.DS = append(d.DS, signerOf(k.ToDS(dns.SHA256)))
	}
	return zone.DelegationSigners(&d)
}

// servedZone is the content of a server: records, with signatures and an NSEC record at each name.
type servedZone []dns.RR

// zoneSignedBy returns the zone with further records. The keys sign everything.
func zoneSignedBy(t testing.TB, keys []signingKey, lines ...string) servedZone {
	t.Helper()
	z := parsedRecords(t, append(lines, "@ SOA ns1.operator.net. h 7 14400 3600 604800 60")...)
	for _, k := range keys {
		z = append(z, k.DNSKEY)
	}
	types := map[string][]uint16{}
	for _, rr := range z {
		if h := rr.Header(); !slices.Contains(types[h.Name], h.Rrtype) {
			types[h.Name] = append(types[h.Name], h.Rrtype)
		}
	}
	for name, list := range types {
		list = slices.Sorted(slices.Values(append(list, dns.TypeNSEC)))
		z = append(z, &dns.NSEC{Hdr: dns.RR_Header{Name: name, Rrtype: dns.TypeNSEC, Class: dns.ClassINET, Ttl: 60}, NextDomain: followedName, TypeBitMap: list})
		for _, rrtype := range list {
			z = z.signed(t, name, rrtype, keys...)
		}
	}
	return z
}

func parsedRecords(t testing.TB, lines ...string) (z servedZone) {
	t.Helper()
	parser := dns.NewZoneParser(strings.NewReader("$TTL 60\n"+strings.Join(lines, "\n")+"\n"), followedName, "")
	for rr, ok := parser.Next(); ok; rr, ok = parser.Next() {
		z = append(z, rr)
	}
	if parser.Err() != nil {
		t.Fatal(parser.Err())
	}
	return z
}

// signed returns the zone with the signatures of one set replaced by those of the keys.
func (z servedZone) signed(t testing.TB, name string, rrtype uint16, keys ...signingKey) servedZone {
	t.Helper()
	records, old := Records(&dns.Msg{Answer: z}, name, rrtype)
	z = slices.DeleteFunc(slices.Clone(z), func(rr dns.RR) bool { sig, is := rr.(*dns.RRSIG); return is && slices.Contains(old, sig) })
	for _, k := range keys {
		now := uint32(time.Now().Unix())
		sig := &dns.RRSIG{Algorithm: k.Algorithm, KeyTag: k.KeyTag(), SignerName: followedName, Inception: now - 3600, Expiration: now + 3600}
		if err := sig.Sign(k.private, records); err != nil {
			t.Fatal(err)
		}
		z = append(z, sig)
	}
	return z
}

func (z servedZone) set(name string, rrtype uint16) []dns.RR {
	records, signatures := Records(&dns.Msg{Answer: z}, name, rrtype)
	for _, sig := range signatures {
		records = append(records, sig)
	}
	return records
}

// scene is a delegation with what its servers and the resolver answer. Nothing leaves the process.
type scene struct {
	ds []registry.DelegationSigner
	// first and second are the zone at the two name servers; second is first unless it is set.
	first, second servedZone
	signals       servedZone
	isUnvalidated bool
	takesKeys     bool
	servers       []string
}

func (s *scene) answer(address string, query *dns.Msg) *dns.Msg {
	q, reply := query.Question[0], new(dns.Msg).SetReply(query).SetEdns0(4096, true)
	z := s.first
	switch {
	case address == followedResolver:
		z, reply.AuthenticatedData = s.signals, !s.isUnvalidated
	case address == "198.18.2.1:53" && s.second != nil:
		z = s.second
	case address == "198.18.9.9:53":
		return reply.SetRcode(query, dns.RcodeRefused)
	}
	reply.Authoritative = true
	if reply.Answer = z.set(q.Name, q.Qtype); len(reply.Answer) == 0 {
		reply.Ns = z.set(q.Name, dns.TypeNSEC)
	}
	return reply
}

func (s *scene) child() *child {
	client := NewClient(Config{Resolver: followedResolver, QueriesPerSecond: 100_000, Dial: func(_ context.Context, network, address string) (net.Conn, error) {
		near, far := net.Pipe()
		go func() {
			defer far.Close()
			buffer, head := make([]byte, 4096), map[string]int{"tcp": 2}[network]
			var query dns.Msg
			if n, err := far.Read(buffer); err != nil || n < head || query.Unpack(buffer[head:n]) != nil {
				return
			}
			packed, _ := s.answer(address, &query).Pack()
			_, _ = far.Write(append([]byte{byte(len(packed) >> 8), byte(len(packed))}[:head], packed...))
		}()
		return near, nil
	}})
	d := &registry.Delegation{Name: "shop.example", DS: s.ds}
	if s.servers == nil {
		s.servers = []string{"ns1.operator.net", "ns2.operator.net"}
	}
	for i, name := range s.servers {
		d.Servers = append(d.Servers, registry.HostAttribute{Name: registry.DomainName(name), Addresses: []netip.Addr{netip.AddrFrom4([4]byte{198, 18, byte(i + 1), 1})}})
	}
	tld := &registry.TLD{Name: "example", Policy: registry.TLDPolicy{AllowPrivateAddresses: true, KeyDataInterface: s.takesKeys}}
	return &child{Session: client.Session(tld, registry.Urgent), Delegation: d, now: time.Now()}
}

// signalsOf returns the records as the operators of the name servers publish them.
func signalsOf(t *testing.T, record string, servers ...string) (z servedZone) {
	for _, server := range servers {
		z = append(z, parsedRecords(t, strings.Replace(record, followedName, "_dsboot.shop.example._signal."+server+".operator.net.", 1))...)
	}
	return z
}

func TestWishedDS(t *testing.T) {
	old, next := newSigningKey(t, 257, dns.ECDSAP256SHA256), newSigningKey(t, 257, dns.ECDSAP256SHA256)
	other := newSigningKey(t, 257, dns.ED25519)
	both, onlyOld, onlyNext := []signingKey{old, next}, []signingKey{old}, []signingKey{next}
	rolling, fresh := zoneSignedBy(t, both, next.cds()), zoneSignedBy(t, onlyNext, next.cds())
	inside := []string{"ns1.shop.example", "ns2.shop.example"}
	const none, removed, toNext, toNextKey = "no change", "removed", "the next key", "the next key itself"
	for name, test := range map[string]struct {
		scene
		want string
	}{
		"no records":             {scene{ds: dsOfKeys(old), first: zoneSignedBy(t, both)}, none},
		"the present records":    {scene{ds: dsOfKeys(old), first: zoneSignedBy(t, both, old.cds(), old.cdnskey())}, none},
		"a rollover":             {scene{ds: dsOfKeys(old), first: rolling}, toNext},
		"only CDNSKEY":           {scene{ds: dsOfKeys(old), first: zoneSignedBy(t, both, next.cdnskey())}, toNext},
		"SHA-1 is left out":      {scene{ds: dsOfKeys(old), first: zoneSignedBy(t, both, next.cds(), next.ToDS(dns.SHA1).ToCDS().String())}, toNext},
		"only SHA-1":             {scene{ds: dsOfKeys(old), first: zoneSignedBy(t, both, next.ToDS(dns.SHA1).ToCDS().String())}, "digest type 2 or 4"},
		"a TLD that takes keys":  {scene{ds: dsOfKeys(old), first: rolling, takesKeys: true}, toNextKey},
		"CDS against CDNSKEY":    {scene{ds: dsOfKeys(old), first: zoneSignedBy(t, both, next.cds(), old.cdnskey())}, "not for the same keys"},
		"one server is behind":   {scene{ds: dsOfKeys(old), first: rolling, second: zoneSignedBy(t, both)}, "ask for different things"},
		"one lacks the new key":  {scene{ds: dsOfKeys(old), first: rolling, second: zoneSignedBy(t, onlyOld, next.cds())}, "would break the name"},
		"the new key is idle":    {scene{ds: dsOfKeys(old), first: rolling.signed(t, followedName, dns.TypeDNSKEY, old)}, "would break the name"},
		"an unused algorithm":    {scene{ds: dsOfKeys(old), first: zoneSignedBy(t, both, next.cds(), other.cds())}, "would break the name"},
		"SHA-384 of a spare key": {scene{ds: dsOfKeys(old), first: zoneSignedBy(t, onlyOld, old.cds(), next.ToDS(dns.SHA384).ToCDS().String())}, "only the SHA-384 digests"},
		"a stranger's zone":      {scene{ds: dsOfKeys(old), first: fresh, signals: signalsOf(t, next.cds(), "ns1", "ns2")}, "present DS records do not lead"},
		"signed by the new key":  {scene{ds: dsOfKeys(old), first: rolling.signed(t, followedName, dns.TypeCDS, next)}, "no valid signature"},
		"not signed":             {scene{ds: dsOfKeys(old), first: rolling.signed(t, followedName, dns.TypeCDS)}, "no valid signature"},

		"removal":               {scene{ds: dsOfKeys(old), first: zoneSignedBy(t, onlyOld, "@ CDS 0 0 0 00", "@ CDNSKEY 0 3 0 AA==")}, removed},
		"removal by a stranger": {scene{ds: dsOfKeys(old), first: zoneSignedBy(t, onlyNext, "@ CDS 0 0 0 00")}, "present DS records do not lead"},
		"removal and a key":     {scene{ds: dsOfKeys(old), first: zoneSignedBy(t, onlyOld, "@ CDS 0 0 0 00", old.cdnskey())}, "beside others"},
		"nothing to remove":     {scene{first: zoneSignedBy(t, onlyOld, "@ CDS 0 0 0 00")}, none},

		"first records":           {scene{first: fresh, signals: signalsOf(t, next.cds(), "ns1", "ns2")}, toNext},
		"one signal is missing":   {scene{first: fresh, signals: signalsOf(t, next.cds(), "ns1")}, "ns2.operator.net differ"},
		"another key is signed":   {scene{first: fresh, signals: signalsOf(t, old.cds(), "ns1", "ns2")}, "differ from those in the zone"},
		"an unsigned signal":      {scene{first: fresh, signals: signalsOf(t, next.cds(), "ns1", "ns2"), isUnvalidated: true}, "not validated"},
		"one server is in-domain": {scene{first: fresh, signals: signalsOf(t, next.cds(), "ns2"), servers: []string{inside[0], "ns2.operator.net"}}, toNext},
		"all are in-domain":       {scene{first: fresh, servers: inside}, "nobody can vouch"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w, err := test.child().wishedDS(t.Context())
			got := none
			switch {
			case err != nil:
				got = err.Error()
			case w == nil:
			case len(w.ds) == 0:
				got = removed
			case fmt.Sprint(w.ds) != fmt.Sprint(dsOfKeys(next)):
				got = fmt.Sprint(w.ds)
			case len(w.keys) == 1 && w.keys[0].PublicKey == next.PublicKey:
				got = toNextKey
			default:
				got = toNext
			}
			if got != test.want && (err == nil || !strings.Contains(got, test.want)) {
				t.Errorf("got %s, want %s", got, test.want)
			}
			if age := time.Hour; w != nil && (time.Since(w.signedAt) < age || time.Since(w.signedAt) > 2*age) {
				t.Errorf("the records count as signed at %s", w.signedAt)
			}
		})
	}
}

func TestWishedServers(t *testing.T) { synctest.Test(t, testWishedServers) }

func testWishedServers(t *testing.T) {
	key := newSigningKey(t, 257, dns.ECDSAP256SHA256)
	moved := func(csync string, more ...string) servedZone {
		return zoneSignedBy(t, []signingKey{key}, append(more, csync, "@ NS a", "@ NS b", "a A 198.18.3.1", "b A 198.18.4.1")...)
	}
	all := moved("@ CSYNC 7 3 A NS AAAA")
	const want = "[{a.shop.example [198.18.3.1]} {b.shop.example [198.18.4.1]}]"
	for name, test := range map[string]struct {
		scene
		want string
	}{
		"no record":             {scene{first: moved("")}, "<nil>"},
		"servers and glue":      {scene{first: all}, want},
		"only glue":             {scene{first: moved("@ CSYNC 0 1 A"), servers: []string{"a.shop.example", "b.shop.example"}}, want},
		"nothing to copy":       {scene{first: moved("@ CSYNC 0 1 A")}, "<nil>"},
		"servers without glue":  {scene{first: moved("@ CSYNC 0 1 NS")}, "would have no glue"},
		"not immediate":         {scene{first: moved("@ CSYNC 0 0 A NS")}, "lacks the flag immediate"},
		"an unknown flag":       {scene{first: moved("@ CSYNC 0 5 A NS")}, "unknown flag"},
		"a later serial":        {scene{first: moved("@ CSYNC 8 3 A NS")}, "waits for serial 8"},
		"another type":          {scene{first: moved("@ CSYNC 0 1 A NS MX")}, "lists MX"},
		"two records":           {scene{first: moved("@ CSYNC 0 1 A NS", "@ CSYNC 0 1 NS")}, "only one CSYNC"},
		"one server is behind":  {scene{first: all, second: moved("")}, "ask for different things"},
		"unsigned NS records":   {scene{first: all.signed(t, followedName, dns.TypeNS)}, "NS of shop.example has no valid signature"},
		"absence is not proved": {scene{first: all.signed(t, "a."+followedName, dns.TypeNSEC)}, "AAAA of a.shop.example has no valid signature"},
		"a new server is lame":  {scene{first: moved("@ CSYNC 0 1 A NS", "@ NS c", "c A 198.18.9.9")}, "would not work"},
	} {
		test.ds = dsOfKeys(key)
		w, err := test.child().wishedServers(t.Context(), newScanWorld(t, 0).Store)
		got := fmt.Sprint(err)
		if w != nil {
			got = w.text()
		}
		if !strings.Contains(got, test.want) {
			t.Errorf("%s: got %s, want %s", name, got, test.want)
		}
	}
}

func TestBrokenSince(t *testing.T) {
	old, next := newSigningKey(t, 257, dns.ECDSAP256SHA256), newSigningKey(t, 257, dns.ECDSAP256SHA256)
	signedBy := func(keys ...signingKey) servedZone { return zoneSignedBy(t, keys) }
	for name, test := range map[string]struct {
		scene
		before   []registry.DelegationSigner
		isUndone bool
	}{
		"both work":               {scene{first: signedBy(old, next)}, dsOfKeys(old), false},
		"the rollover has ended":  {scene{first: signedBy(next)}, dsOfKeys(old), false},
		"one server went back":    {scene{first: signedBy(old, next), second: signedBy(old)}, dsOfKeys(old), true},
		"each breaks one server":  {scene{first: signedBy(next), second: signedBy(old)}, dsOfKeys(old), false},
		"neither works":           {scene{first: signedBy()}, dsOfKeys(old), false},
		"unsigned as it was once": {scene{first: signedBy()}, nil, true},
	} {
		test.ds = dsOfKeys(next)
		if why, _ := test.child().brokenSince(t.Context(), test.before); (why != "") != test.isUndone {
			t.Errorf("%s: the reason to undo the change is %q", name, why)
		}
	}
}

// TestNoticesAreBounded floods one name for a minute, and then many names from one sender.
func TestNoticesAreBounded(t *testing.T) {
	n, start := NewNotices(nil, nil), time.Now()
	var visits []time.Duration
	for at := time.Duration(0); at < 3*time.Minute; at += noticeGap {
		if at < time.Minute {
			n.add("shop.example", netip.AddrFrom4([4]byte{10, byte(at / time.Second), 0, 1}), start.Add(at))
		}
		if len(n.take(start.Add(at))) > 0 {
			visits = append(visits, at)
		}
	}
	// One every five seconds, of which the last follows the last notification, and one more later.
	if len(visits) != 14 || visits[0] != 0 || visits[12] != time.Minute || visits[13] != time.Minute+revisitGap || len(n.waiting) > 0 {
		t.Errorf("visits at %v, and %d names are remembered", visits, len(n.waiting))
	}
	for i := range 1000 {
		n.add(registry.DomainName(fmt.Sprintf("d%d.example", i)), netip.MustParseAddr("192.0.2.1"), start.Add(time.Hour))
	}
	if len(n.waiting) != noticeBurst || len(n.take(start.Add(time.Hour))) != noticesPerGap {
		t.Errorf("%d names of one sender wait", len(n.waiting))
	}
}
