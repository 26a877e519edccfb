package whois_test

import (
	"context"
	"io"
	"log/slog"
	"net"
	"net/netip"
	"os/exec"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"go.uber.org/goleak"

	"cadastre/internal/prefixlimit"
	"cadastre/registry"
	"cadastre/store"
	"cadastre/test/size"
	"cadastre/whois"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

// newStore returns a state with one object of every kind.
func newStore(t testing.TB) *store.Store {
	t.Helper()
	st, err := store.Open(size.Of(store.InMemory, t.TempDir()))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = st.Close() })
	at := time.Date(2026, 1, 2, 3, 4, 5, 0, time.UTC)
	made := registry.Provenance{ROID: "D1-EX", Sponsor: "reg-a", Creator: "reg-a", CreatedAt: at}
	err = st.Update(func(tx *store.Tx) error {
		tx.BeginEntry(1, 1)
		tx.SetNow(at.Add(time.Hour))
		tx.SetLeaderNow(at.Add(time.Hour))
		tx.SetFeatureLevel(registry.MaxFeatureLevel)
		tx.PutTLD(&registry.TLD{Name: "example", ROID: "T1-EX"})
		tx.PutRegistrar(&registry.Registrar{ID: "reg-a", ROID: "R1-REG", Name: "Registrar A", Email: "a@example.net", URL: "https://a.example.net", IANAID: 9999})
		tx.PutDomain(nil, &registry.Domain{
			Provenance: made, Name: "one.example", TLD: "example", ExpiresAt: at.AddDate(1, 0, 0),
			NameServers: []registry.DomainName{"ns1.one.example"}, Statuses: registry.Statuses{registry.StatusClientHold},
		})
		made.ROID = "D2-EX"
		tx.PutDomain(nil, &registry.Domain{
			Provenance: made, Name: "signed.example", TLD: "example", ExpiresAt: at.AddDate(1, 0, 0), NameServers: []registry.DomainName{"ns1.one.example"},
			DS:     []registry.DelegationSigner{{KeyTag: 60485, Algorithm: 13, DigestType: 2, Digest: []byte{0xab, 0x01}}},
			Graces: []registry.Grace{{Kind: registry.GraceAdd, EndsAt: at.AddDate(0, 0, 5)}, {Kind: registry.GraceTransfer, EndsAt: at}},
		})
		made.ROID = "D3-EX"
		tx.PutDomain(nil, &registry.Domain{
			Provenance: made, Name: "leaving.example", TLD: "example", ExpiresAt: at.AddDate(1, 0, 0), NameServers: []registry.DomainName{"ns1.one.example"},
			Statuses: registry.Statuses{registry.StatusPendingDelete}, Phase: registry.PhasePendingDelete, PhaseEndsAt: at.AddDate(0, 0, 5),
		})
		made.ROID = "D4-EX"
		tx.PutDomain(nil, &registry.Domain{
			Provenance: made, Name: "xn--bcher-kva.example", TLD: "example", ExpiresAt: at.AddDate(1, 0, 0), IDN: registry.IDN{Table: "de", Key: "bücher"},
		})
		made.ROID = "H1-EX"
		tx.PutHost(nil, &registry.Host{Provenance: made, Name: "ns1.one.example", Addresses: []netip.Addr{netip.MustParseAddr("192.0.2.1")}, Superordinate: "one.example"})
		made.ROID = "C1-EX"
		tx.PutContact(nil, &registry.Contact{Provenance: made, ID: "c-one", Email: "secret@example.net",
			Postal: []registry.PostalInfo{{Type: "int", Name: "Secret Person", City: "Bern", StateProvince: "BE", CountryCode: "CH"}}})
		tx.EndEntry()
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	return st
}

// dataTime is that of the store.
var dataTime = time.Date(2026, 1, 2, 4, 4, 5, 0, time.UTC)

// footer ends every answer, domainFooter those about domains.
const (
	footer = ">>> Last update of WHOIS database: 2026-01-02T04:04:05Z <<<\n\nFor more information on Whois status codes, please visit https://icann.org/epp\n\n" +
		"By asking this service you agree to its terms of service: no unsolicited messages to whom it names, and no questions in high volume.\nThese data are as of 2026-01-02T04:04:05Z\n"
	domainFooter = "URL of the ICANN RDDS Inaccuracy Complaint Form: https://icann.org/wicf\n" + footer
)

func TestAnswer(t *testing.T) {
	st := newStore(t)
	domain := "Domain Name: one.example\nRegistry Domain ID: D1-EX\nRegistrar URL: https://a.example.net\nCreation Date: 2026-01-02T03:04:05Z\nRegistry Expiry Date: 2027-01-02T03:04:05Z\n" +
		"Registrar: Registrar A\nRegistrar IANA ID: 9999\n" +
		"Domain Status: clientHold https://icann.org/epp#clientHold\nName Server: ns1.one.example\nDNSSEC: unsigned\n" + domainFooter
	international := "Domain Name: xn--bcher-kva.example\nInternationalized Domain Name: bücher.example\nRegistry Domain ID: D4-EX\nRegistrar URL: https://a.example.net\nCreation Date: 2026-01-02T03:04:05Z\nRegistry Expiry Date: 2027-01-02T03:04:05Z\n" +
		"Registrar: Registrar A\nRegistrar IANA ID: 9999\nDomain Status: inactive https://icann.org/epp#inactive\nDNSSEC: unsigned\n" + domainFooter
	registrarA := "Registrar: Registrar A\nEmail: a@example.net\nRegistrar URL: https://a.example.net\nRegistrar IANA ID: 9999\n" + footer
	tests := []struct{ query, want string }{
		{"das one.example", "one.example: not offered\n"},
		{"das one..example", "one..example: invalid\n"},
		{"xn--bcher-kva.example", international},
		{"domain B\u00fccher.Example", international},
		{"Bu\u0308cher.example", international},
		{"one.example\r", domain},
		{"domain ONE.Example.", domain},
		{"  \x1b\x07one.example ", domain},
		{"signed.example", "Domain Name: signed.example\nRegistry Domain ID: D2-EX\nRegistrar URL: https://a.example.net\nCreation Date: 2026-01-02T03:04:05Z\nRegistry Expiry Date: 2027-01-02T03:04:05Z\n" +
			"Registrar: Registrar A\nRegistrar IANA ID: 9999\n" +
			"Domain Status: addPeriod https://icann.org/epp#addPeriod\nDomain Status: ok https://icann.org/epp#ok\n" +
			"Name Server: ns1.one.example\nDNSSEC: signedDelegation\nDNSSEC DS Data: 60485 13 2 AB01\n" + domainFooter},
		{"leaving.example", "Domain Name: leaving.example\nRegistry Domain ID: D3-EX\nRegistrar URL: https://a.example.net\nCreation Date: 2026-01-02T03:04:05Z\nRegistry Expiry Date: 2027-01-02T03:04:05Z\n" +
			"Registrar: Registrar A\nRegistrar IANA ID: 9999\n" +
			"Domain Status: pendingDelete https://icann.org/epp#pendingDelete\nName Server: ns1.one.example\nDNSSEC: unsigned\nDeletion Date: 2026-01-07T03:04:05Z\n" + domainFooter},
		{"nameserver ns1.one.example", "Server Name: ns1.one.example\nIP Address: 192.0.2.1\nRegistrar: Registrar A\nRegistrar URL: https://a.example.net\nRegistry Server ID: H1-EX\nRegistrar IANA ID: 9999\nServer Status: linked\nServer Status: ok\nCreation Date: 2026-01-02T03:04:05Z\n" + footer},
		{"nameserver 192.0.2.1", "Server Name: ns1.one.example\nIP Address: 192.0.2.1\nRegistrar: Registrar A\nRegistrar URL: https://a.example.net\nRegistry Server ID: H1-EX\nRegistrar IANA ID: 9999\nServer Status: linked\nServer Status: ok\nCreation Date: 2026-01-02T03:04:05Z\n" + footer},
		{"nameserver 2001:db8::1", "No match for \"nameserver 2001:db8::1\".\n" + footer},
		{"domain\tone.example", domain},
		{"one\xfc.example", "Invalid query \"one.example\": it is no text in UTF-8.\n" + footer},
		{"das one\xfc.example", "one.example: invalid\n"},
		{"registrar reg-a", registrarA},
		{"registrar 9999", registrarA},
		{"registrar Registrar A", registrarA},
		{"contact C-ONE", "No match for \"contact C-ONE\".\n" + footer}, // no domain shows it
		{"absent.example", "No match for \"absent.example\".\n" + footer},
		{"registrar nobody", "No match for \"registrar nobody\".\n" + footer},
		{strings.Repeat("a", 64) + ".example", "Invalid query \"" + strings.Repeat("a", 64) + ".example\": a label is longer than 63 octets (RFC 1035 section 2.3.4) (name \"" + strings.Repeat("a", 64) + ".example\").\n" + footer},
		{"αβγ.где", "No match for \"αβγ.где\".\n" + footer},
		{"one..example", "Invalid query \"one..example\": a label is empty (RFC 1035 section 2.3.1) (name \"one..example\").\n" + footer},
		{"-T dn one.example", "Query not understood: \"-T dn one.example\". Send a domain name, or \"help\".\n" + footer},
	}
	for _, test := range tests {
		t.Run(test.query, func(t *testing.T) {
			var got []byte
			if err := st.View(func(tx *store.ReadTx) error { got = whois.Answer(tx, test.query, dataTime); return nil }); err != nil {
				t.Fatal(err)
			}
			if diff := cmp.Diff(strings.ReplaceAll(test.want, "\n", "\r\n"), string(got)); diff != "" {
				t.Errorf("(-want +got):\n%s", diff)
			}
		})
	}
	for _, query := range []string{"", "help"} {
		if err := st.View(func(tx *store.ReadTx) error {
			if got := string(whois.Answer(tx, query, dataTime)); !strings.Contains(got, "This server answers for .example") {
				t.Errorf("help answers %q", got)
			}
			return nil
		}); err != nil {
			t.Fatal(err)
		}
	}
}

func start(t *testing.T) *whois.Server { return startWith(t, whois.Config{}) }

func startWith(t *testing.T, cfg whois.Config) *whois.Server {
	t.Helper()
	if cfg.Viewer == nil {
		cfg.Viewer = newStore(t)
	}
	cfg.Address, cfg.Logger = "127.0.0.1:0", slog.New(slog.DiscardHandler)
	s := whois.New(cfg)
	if err := s.Listen(); err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithCancel(context.Background())
	done := make(chan error, 1)
	go func() { done <- s.Run(ctx) }()
	t.Cleanup(func() {
		cancel()
		if err := <-done; err != nil {
			t.Error(err)
		}
	})
	return s
}

func ask(t *testing.T, s *whois.Server, query string) string {
	t.Helper()
	conn, err := net.Dial("tcp", s.Addr().String())
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = conn.Close() }()
	if err := conn.SetDeadline(time.Now().Add(10 * time.Second)); err != nil {
		t.Fatal(err)
	}
	if _, err := io.WriteString(conn, query); err != nil {
		t.Fatal(err)
	}
	answer, err := io.ReadAll(conn)
	if err != nil {
		t.Fatal(err)
	}
	return string(answer)
}

func TestServerAnswersAndSurvivesAbuse(t *testing.T) {
	s := start(t)
	if got := ask(t, s, strings.Repeat("x", 1000)); !strings.Contains(got, "longer than 512 octets") {
		t.Errorf("a long query is answered %q", got)
	}
	if got := ask(t, s, "\x00\xff\xfe\x16\x03\x01garbage!\n"); !strings.Contains(got, "Invalid query") {
		t.Errorf("garbage is answered %q", got)
	}
	silent, err := net.Dial("tcp", s.Addr().String()) // stays half open throughout
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = silent.Close() }()
	if got := ask(t, s, "one.example\r\n"); !strings.HasPrefix(got, "Domain Name: one.example\r\n") {
		t.Errorf("after the abuse, one.example is answered %q", got)
	}
	if got := s.Stats(); got.Queries != 2 || got.Refused != 1 {
		t.Errorf("the counters are %+v", got)
	}
}

func TestDebianWhoisClient(t *testing.T) {
	path, err := exec.LookPath("whois")
	if err != nil {
		t.Skip("SKIPPED: the whois client is not installed (apt-get install whois)")
	}
	show := func(s *whois.Server, query string) string {
		host, port, err := net.SplitHostPort(s.Addr().String())
		if err != nil {
			t.Fatal(err)
		}
		out, err := exec.Command(path, "-h", host, "-p", port, "--", query).CombinedOutput()
		if err != nil {
			t.Errorf("whois %q: %v", query, err)
		}
		return string(out)
	}
	s := start(t)
	for query, want := range map[string]string{
		"one.example": "Registry Domain ID: D1-EX", "domain signed.example": "DNSSEC: signedDelegation", "bücher.example": "Domain Name: xn--bcher-kva.example",
		"nameserver ns1.one.example": "IP Address: 192.0.2.1", "registrar Registrar A": "Registrar IANA ID: 9999", "contact c-one": `No match for "contact c-one"`,
		"help": "This server answers for .example", "absent.example": `No match for "absent.example"`, "one..example": "a label is empty", "-- -x": "Query not understood",
	} {
		if out := show(s, query); !strings.Contains(out, want) || !strings.Contains(out, ">>> Last update of WHOIS database: ") {
			t.Errorf("whois %q says\n%s", query, out)
		}
	}
	if out := show(s, "das one.example"); out != "one.example: not offered\n" {
		t.Errorf("whois says of availability %q", out)
	}
	old := startWith(t, whois.Config{Now: func() time.Time { return dataTime.Add(2 * time.Hour) }})
	if out := show(old, "one.example"); !strings.Contains(out, "may be outdated: this server has not heard from the registry for 2h0m0s.") {
		t.Errorf("of old data whois says\n%s", out)
	}
	limited := startWith(t, whois.Config{Limit: prefixlimit.Config{PerSecond: 0.001, Burst: 1}})
	show(limited, "one.example")
	if out := show(limited, "one.example"); !strings.Contains(out, "Too many queries from your network; try again in ") {
		t.Errorf("to whom asks too often whois says\n%s", out)
	}
}

func FuzzAnswer(f *testing.F) {
	for _, seed := range []string{"one.example", "registrar reg-a", "help", "\x00", "contact \xff", strings.Repeat("a.", 300)} {
		f.Add(seed)
	}
	st, err := store.Open(f.TempDir())
	if err != nil {
		f.Fatal(err)
	}
	f.Cleanup(func() { _ = st.Close() })
	f.Fuzz(func(t *testing.T, query string) {
		if err := st.View(func(tx *store.ReadTx) error {
			answer := string(whois.Answer(tx, query, dataTime))
			if isDAS := strings.HasPrefix(strings.ToLower(strings.TrimLeft(query, " \t\x00")), "das"); !isDAS && !strings.HasSuffix(answer, "\r\nThese data are as of 0001-01-01T00:00:00Z\r\n") {
				t.Errorf("%q is answered %q", query, answer)
			}
			for _, c := range strings.ReplaceAll(answer, "\r\n", "") {
				if c < ' ' || c == 0x7f {
					t.Errorf("the answer to %q holds a control character: %q", query, answer)
				}
			}
			return nil
		}); err != nil {
			t.Fatal(err)
		}
	})
}

// TestThinDomainsShowTheirRegistrarOnly: where registrations are thin, nothing of contacts is
// shown, not even of those that are still linked from before.
func TestThinDomainsShowTheirRegistrarOnly(t *testing.T) {
	st := newStore(t)
	err := st.Update(func(tx *store.Tx) error {
		tx.BeginEntry(2, 1)
		tx.PutTLD(&registry.TLD{Name: "example", ROID: "T1-EX", Policy: registry.TLDPolicy{DataModel: registry.DataModelThin}})
		old, _ := tx.Domain("one.example")
		next := *old
		next.Registrant, next.Contacts = "c-one", []registry.DomainContact{{Role: registry.RoleTech, ID: "c-one"}}
		tx.PutDomain(old, &next)
		tx.Keep()
		tx.EndEntry()
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	var answer string
	if err := st.View(func(tx *store.ReadTx) error { answer = string(whois.Answer(tx, "one.example", dataTime)); return nil }); err != nil {
		t.Fatal(err)
	}
	if !strings.Contains(answer, "Registrar: Registrar A") || strings.Contains(answer, "c-one") || strings.Contains(answer, "Registrant") || strings.Contains(answer, "Tech") {
		t.Errorf("the answer is\n%s", answer)
	}
}

// TestClosedSearches: what the policy of a TLD keeps from the public over RDAP is not to be had here either.
func TestClosedSearches(t *testing.T) {
	st := newStore(t)
	if err := st.Update(func(tx *store.Tx) error {
		tx.BeginEntry(2, 1)
		tx.PutTLD(&registry.TLD{Name: "example", ROID: "T1-EX", Policy: registry.TLDPolicy{RDDS: registry.RDDSPolicy{ClosedSearches: true}}})
		tx.EndEntry()
		return nil
	}); err != nil {
		t.Fatal(err)
	}
	if err := st.View(func(tx *store.ReadTx) error {
		if answer := string(whois.Answer(tx, "nameserver 192.0.2.1", dataTime)); strings.Contains(answer, "ns1") || !strings.Contains(answer, "not searched by address") {
			t.Errorf("the answer is %q", answer)
		}
		return nil
	}); err != nil {
		t.Fatal(err)
	}
}

// TestASearchCountsForTen, as in RDAP: one for name servers by their address takes a client's whole burst.
func TestASearchCountsForTen(t *testing.T) {
	s := startWith(t, whois.Config{Limit: prefixlimit.Config{PerSecond: 0.001, Burst: 11}, Now: func() time.Time { return dataTime }})
	for i, test := range []struct {
		line      string
		isRefused bool
	}{{"nameserver 192.0.2.1", false}, {"nameserver 192.0.2.1", true}, {"one.example", false}, {"one.example", true}} {
		if answer := ask(t, s, test.line+"\r\n"); strings.Contains(answer, "Too many queries") != test.isRefused {
			t.Errorf("question %d, %s, is answered %q", i+1, test.line, answer)
		}
	}
}
