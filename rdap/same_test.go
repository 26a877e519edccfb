package rdap_test

import (
	"crypto/tls"
	"fmt"
	"io"
	"log/slog"
	"net"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"cadastre/rdap"
	"cadastre/registry"
	"cadastre/registry/idn"
	"cadastre/registry/policy"
	"cadastre/store"
	"cadastre/whois"
)

// TestRDAPAndWHOISShowTheSame asks both services about every object of a state in which there is every kind in every state, and
// compares each field of both answers. Port 43 knows nobody, so that the public is the one tier that both have; whoever is known to
// RDAP and entitled to nothing is to see the same.
func TestRDAPAndWHOISShowTheSame(t *testing.T) {
	onlyRDAP := exceptions()
	for _, test := range []struct {
		title     string
		disclosed []string
		age       time.Duration // of the data
	}{
		{"nothing is disclosed", nil, 0},
		{"all is disclosed", policy.ContactFields(), 0},
		{"a part is disclosed and the data are old", []string{policy.FieldOrg, policy.FieldCity, policy.FieldPhone}, 2 * time.Hour},
	} {
		t.Run(test.title, func(t *testing.T) {
			s := newServices(t, test.disclosed, test.age)
			s.onlyRDAP = onlyRDAP
			asked := s.questions(t)
			for _, q := range asked {
				s.compare(t, q)
			}
			if len(asked) < 150 {
				t.Errorf("only %d questions were asked", len(asked))
			}
		})
	}
	for _, e := range onlyRDAP {
		if !e.isMet {
			t.Errorf("no answer has what is left out because %s: %s", e.why, e.paths)
		}
	}
}

// services are both, over the network and with the same state.
type services struct {
	*world
	store  *store.Store
	client *http.Client
	whois  *whois.Server
	// onlyRDAP has what is not compared.
	onlyRDAP []*exception
}

// newFullWorld returns RDAP alone, not yet running, with every kind of object in every state.
func newFullWorld(t *testing.T, disclosed []string, change func(*rdap.Config)) *services {
	t.Helper()
	s := &services{}
	s.world = newWorld(t, func(cfg *rdap.Config) {
		change(cfg)
		s.store, _ = cfg.Viewer.(*store.Store)
	})
	if err := s.store.Update(func(tx *store.Tx) error {
		tx.BeginEntry(2, 1)
		fillEveryState(tx, disclosed)
		tx.EndEntry()
		return nil
	}); err != nil {
		t.Fatal(err)
	}
	return s
}

func newServices(t *testing.T, disclosed []string, age time.Duration) *services {
	t.Helper()
	config, pool := serverTLS(t)
	s := newFullWorld(t, disclosed, func(cfg *rdap.Config) {
		cfg.TLS, cfg.BaseURL, cfg.Now = config, "https://rdap.example/", func() time.Time { return dataTime.Add(age) }
	})
	s.run(t)
	transport := &http.Transport{TLSClientConfig: &tls.Config{RootCAs: pool, MinVersion: tls.VersionTLS12}}
	s.client = &http.Client{Transport: transport, Timeout: 20 * time.Second}
	s.whois = whois.New(whois.Config{Address: "127.0.0.1:0", Viewer: s.store, Logger: slog.New(slog.DiscardHandler), Now: func() time.Time { return dataTime.Add(age) }})
	if err := s.whois.Listen(); err != nil {
		t.Fatal(err)
	}
	done := make(chan error, 1)
	go func() { done <- s.whois.Run(t.Context()) }()
	t.Cleanup(func() { // after the context of the test has ended
		transport.CloseIdleConnections()
		if err := <-done; err != nil {
			t.Error(err)
		}
	})
	return s
}

// question is the same one for both services, about an object of the kind.
type question struct{ kind, path, line string }

// questions asks for every object, by each of its names.
func (s *services) questions(t *testing.T) (all []question) {
	t.Helper()
	add := func(kind, rdapKind, name string) {
		all = append(all, question{kind, "/" + rdapKind + "/" + url.PathEscape(name), kind + " " + name})
	}
	named := func(kind string) func(registry.DomainName) bool {
		return func(name registry.DomainName) bool {
			add(kind, kind, string(name))
			if unicode := idn.Display(string(name)); unicode != string(name) {
				add(kind, kind, unicode)
			}
			return true
		}
	}
	if err := s.store.View(func(tx *store.ReadTx) error {
		tx.EachDomainFrom("", "", named("domain"))
		tx.EachHostFrom("", "", named("nameserver"))
		tx.EachContactFrom("", "", func(c *registry.Contact) bool {
			add("contact", "entity", string(c.ID))
			add("contact", "entity", string(c.ROID))
			return true
		})
		for _, r := range tx.Registrars() {
			add("registrar", "entity", string(r.ID))
			if r.IANAID != 0 {
				add("registrar", "entity", fmt.Sprint(r.IANAID))
			}
		}
		return nil
	}); err != nil {
		t.Fatal(err)
	}
	return all
}

func (s *services) compare(t *testing.T, q question) {
	t.Helper()
	response, err := s.client.Get("https://" + s.Addr().String() + q.path)
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = response.Body.Close() }()
	body, err := io.ReadAll(response.Body)
	isHidden := q.kind == "contact" && response.StatusCode == http.StatusNotFound // no answer about a domain shows the handle
	if err != nil || response.StatusCode != http.StatusOK && !isHidden {
		t.Fatalf("%s is answered %d, %v: %s", q.path, response.StatusCode, err, body)
	}
	for _, who := range []asker{{"an unknown certificate", "", []byte("?")}, {"another registrar", "reg-idle", strangerFingerprint}, {"a requester whose grant has ended", "", endedFingerprint}} {
		got := strings.Replace(s.ask(q.path, who.registrar, who.fingerprint).Body.String(), `,{"title":"Disclosure","description":["Only public data are shown, because your grant has ended."]}`, "", 1)
		if got != string(body) {
			t.Errorf("%s: %s sees what the public does not (-public +%[2]s):\n%s", q.path, who.title, cmp.Diff(string(body), got))
		}
	}
	if isHidden {
		if got := s.askWHOIS(t, q.line); !strings.HasPrefix(got, "No match for ") {
			t.Errorf("%s is shown on port 43, and not in RDAP: %s", q.line, got)
		}
		return
	}
	want := s.readRDAP(t, q, body)
	shown := checkEnd(t, q, string(body), s.askWHOIS(t, q.line))
	if q.kind != "contact" { // of which ICANN says nothing
		checkOrder(t, q, shown)
	}
	got := readWHOIS(shown)
	for label, values := range want {
		if slices.Contains(values, redacted) && len(values) > 1 { // RDAP does not say of which of several contacts in a role
			slices.Sort(values)
			slices.Sort(got[label])
		}
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("%s (-RDAP +WHOIS):\n%s", q.line, diff)
	}
}

// checkEnd compares the end of an answer of WHOIS with what RDAP says in notices, and returns what stands before it.
func checkEnd(t *testing.T, q question, rdapAnswer, whoisAnswer string) (fields string) {
	t.Helper()
	after := func(text, mark string) string {
		_, text, _ = strings.Cut(text, mark)
		text, _, _ = strings.Cut(text, `"`)
		return text
	}
	at := after(rdapAnswer, `"last update of RDAP database","eventDate":"`)
	terms := after(rdapAnswer, `"rel":"terms-of-service","href":"`)
	if terms == "https://rdap.example/terms" {
		terms = "no unsolicited messages to whom it names, and no questions in high volume."
	}
	age := ""
	if old := after(rdapAnswer, `"These data may be outdated: `); old != "" {
		age = " and may be outdated: " + old
	}
	fields, end, _ := strings.Cut(whoisAnswer, ">>> ")
	want := "Last update of WHOIS database: " + at + " <<<\r\n\r\nFor more information on Whois status codes, please visit https://icann.org/epp\r\n\r\n" +
		"By asking this service you agree to its terms of service: " + terms + "\r\nThese data are as of " + at + age + "\r\n"
	if diff := cmp.Diff(want, end); diff != "" {
		t.Errorf("%s ends otherwise (-RDAP +WHOIS):\n%s", q.line, diff)
	}
	return fields
}

// fieldOrder has the fields in the order of ICANN's test of WHOIS; a contact stands for its own. Others may follow.
func fieldOrder(kind string) []string {
	return map[string][]string{
		"domain": {"Domain Name", "Internationalized Domain Name", "Registry Domain ID", "Registrar WHOIS Server", "Registrar URL", "Updated Date", "Creation Date", "Registry Expiry Date",
			"Registrar", "Registrar IANA ID", "Registrar Abuse Contact Email", "Registrar Abuse Contact Phone", "Domain Status", "Registrant", "Tech", "Name Server", "DNSSEC"},
		"nameserver": {"Server Name", "IP Address", "Registrar", "Registrar WHOIS Server", "Registrar URL"},
		"registrar":  {"Registrar", "Street", "City", "State/Province", "Postal Code", "Country", "Phone Number", "Fax Number", "Email", "Registrar WHOIS Server", "Registrar URL"},
	}[kind]
}

// checkOrder says whether the fields stand in order, each kind of them together.
func checkOrder(t *testing.T, q question, fields string) {
	t.Helper()
	order, last := fieldOrder(q.kind), 0
	for line := range strings.SplitSeq(strings.TrimSuffix(fields, "\r\n"), "\r\n") {
		label, _ := cutLine(line)
		for _, role := range []string{"Registrant", "Tech"} {
			if strings.HasPrefix(label, role+" ") || strings.HasPrefix(label, "Registry "+role+" ") {
				label = role
			}
		}
		at := slices.Index(order, label)
		if at < 0 {
			at = len(order)
		}
		if at < last {
			t.Errorf("%s: %q stands too late:\n%s", q.line, label, fields)
			return
		}
		last = at
	}
}

func (s *services) askWHOIS(t *testing.T, line string) string {
	t.Helper()
	conn, err := net.Dial("tcp", s.whois.Addr().String())
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = conn.Close() }()
	if err := conn.SetDeadline(time.Now().Add(10 * time.Second)); err != nil {
		t.Fatal(err)
	}
	if _, err := io.WriteString(conn, line+"\r\n"); err != nil {
		t.Fatal(err)
	}
	answer, err := io.ReadAll(conn)
	if err != nil {
		t.Fatal(err)
	}
	return string(answer)
}

// readWHOIS returns the values of an answer by label; lines without one have the label "".
func readWHOIS(answer string) map[string][]string {
	fields := map[string][]string{}
	for line := range strings.SplitSeq(strings.TrimSuffix(answer, "\r\n"), "\r\n") {
		label, value := cutLine(strings.TrimPrefix(line, "% "))
		fields[label] = append(fields[label], value)
	}
	return fields
}

func cutLine(line string) (label, value string) {
	if label, value, found := strings.Cut(line, ": "); found {
		return label, value
	}
	return "", line
}

// redacted is what WHOIS shows instead of a value.
const redacted = "REDACTED FOR PRIVACY"

// exception is a member of RDAP's answers that WHOIS does not have, and why.
type exception struct {
	kinds string // of objects; "" for all
	paths *regexp.Regexp
	why   string
	isMet bool
}

func (e *exception) covers(kind, path string) bool {
	covers := (e.kinds == "" || strings.Contains(e.kinds, kind)) && e.paths.MatchString(path)
	e.isMet = e.isMet || covers
	return covers
}

func exceptions() []*exception {
	only := func(kinds, paths, why string) *exception {
		return &exception{kinds: kinds, paths: regexp.MustCompile("^(" + paths + ")$"), why: why}
	}
	return []*exception{
		only("", `rdapConformance|(.*\.)?(objectClassName|roles|links|eventAction|card\.version|publicIds\[.*\]\.type)|(notices|remarks)\[.*\]\.title`, "they are the form of an answer in JSON"),
		only("", `notices\[(Terms of Service|Status Codes|Outdated Data)\]\.description|(.*\.)?events\[last update of RDAP database\]\.eventDate`, "checkEnd compares them"),
		only("", `(entities\[registrar\]\.)?entities\[abuse\]\.card\.fn`, "a jCard needs a name; this one is made of the registrar's"),
		only("domain nameserver contact", `entities\[registrar\]\.card\.(street|city|region|code|country|voice|fax|email)`, "WHOIS shows the address of a registrar to who asks for the registrar"),
		only("domain", `entities\[(registrant|technical)\]\.status`, "WHOIS shows the statuses of a contact to who asks for the contact"),
		only("domain", `redacted\[(Admin|Billing) Contact\]`, "in WHOIS a contact that is removed has no lines, which the comparison proves"),
		only("domain", `nameservers\.unicodeName`, "the format of WHOIS has one name of each server; who asks for the server sees both"),
		only("domain", `secureDNS\.(maxSigLife|keyData\..*)`, "the format of WHOIS has DS data only"),
	}
}
