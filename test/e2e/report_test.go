package e2e

import (
	"encoding/csv"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/miekg/dns"

	"cadastre/cmd/cadastre/cli"
	"cadastre/internal/devcluster"
	"cadastre/test/clitest"
	"cadastre/test/devtest"
)

// countingClients keep what they have sent, by TLD and column of the activity report.
type countingClients struct {
	t    *testing.T
	c    *devtest.Cluster
	sent map[string]map[string]int
}

// repeat sends a request some times. tlds are those for which it is to count.
func (k *countingClients) repeat(times int, tlds, columns string, send func() error) {
	k.t.Helper()
	for range times {
		if err := send(); err != nil {
			k.t.Fatal(columns, err)
		}
	}
	for tld := range strings.FieldsSeq(tlds) {
		for column := range strings.FieldsSeq(columns) {
			k.sent[tld][column] += times
		}
	}
}

func (k *countingClients) query(node devcluster.Node) {
	for name, tlds := range map[string]string{"a.example": "example", "B.EXAMPLE": "example", "a.other": "other", "a.invalid": ""} {
		for i, network := range []string{"udp", "tcp"} {
			k.repeat(4+i, tlds, fmt.Sprintf("dns-%s-queries-received dns-%[1]s-queries-responded", network), func() error {
				client := &dns.Client{Net: network, Timeout: clientTimeout}
				_, _, err := client.ExchangeContext(k.t.Context(), new(dns.Msg).SetQuestion(name+".", dns.TypeNS), node.DNS)
				return err
			})
		}
		k.repeat(3, tlds, "whois-43-queries", func() error {
			conn, err := new(net.Dialer).DialContext(k.t.Context(), "tcp", node.WHOIS)
			if err != nil {
				return err
			}
			defer func() { _ = conn.Close() }()
			_ = conn.SetDeadline(time.Now().Add(clientTimeout))
			_, _ = io.WriteString(conn, name+"\r\n")
			_, err = io.ReadAll(conn)
			return err
		})
		for path, what := range map[string][2]string{
			"domain/" + name: {tlds, "rdap-queries"}, "help": {"example other", "rdap-queries"}, "lookup?name=" + name: {tlds, "web-whois-queries"},
		} {
			k.repeat(1, what[0], what[1], func() error {
				_, _, err := askRDAP(k.t.Context(), k.c.Info(), node, path, devcluster.Files{})
				return err
			})
		}
	}
}

// command sends every command that is reported, each another number of times. Most are refused.
func (k *countingClients) command(node devcluster.Node) {
	client, times := faultSession(k.t, k.c.Info(), node.EPP), 0
	send := func(tlds, column, object, verb, content, extension string) {
		element, _, _ := strings.Cut(verb, " ")
		frame := fmt.Sprintf(`<epp xmlns="urn:ietf:params:xml:ns:epp-1.0"><command><%s><%s xmlns="urn:ietf:params:xml:ns:%s-1.0">%s</%[2]s></%[2]s>%[5]s</command></epp>`,
			verb, element, object, content, extension)
		times = times%7 + 1
		k.repeat(times, tlds, column, func() error { _, err := client.Exchange(k.t.Context(), []byte(frame)); return err })
	}
	const both, name, id = "example other", "<name>a.example</name>", "<id>carl</id>"
	for _, verb := range []string{"check", "info", "update", "delete"} {
		send("example", "srs-dom-"+verb, "domain", verb, name, "")
	}
	for _, verb := range []string{"check", "create", "info", "update", "delete"} {
		send(both, "srs-host-"+verb, "host", verb, "<name>ns.provider.invalid</name>", "")
		send(both, "srs-cont-"+verb, "contact", verb, id, "") // of a create this breaks the schema
	}
	for _, op := range []string{"approve", "cancel", "query", "reject", "request"} {
		send("example", "srs-dom-transfer-"+op, "domain", `transfer op="`+op+`"`, name, "")
		send(both, "srs-cont-transfer-"+op, "contact", `transfer op="`+op+`"`, id, "")
	}
	for _, op := range []string{"request", "report"} {
		send("example", "srs-dom-rgp-restore-"+op, "domain", "update", name+"<chg/>",
			`<extension><update xmlns="urn:ietf:params:xml:ns:rgp-1.0"><restore op="`+op+`"/></update></extension>`)
	}
	send("other", "srs-host-info", "host", "info", "<name>ns.a.other</name>", "")
	send(both, "srs-dom-check", "domain", "check", name+"<name>b.example</name><name>a.other</name>", "")
	send("example", "srs-dom-renew", "domain", "renew", name+"<curExpDate>2001-01-01</curExpDate>", "")
	for created, tld := range map[string]string{"a.example": "example", "-bad.example": "example", "a.other": "other", "a.invalid": ""} {
		send(tld, "srs-dom-create", "domain", "create", "<name>"+created+"</name><authInfo><pw/></authInfo>", "")
	}
}

func (k *countingClients) compare(month, node string) {
	k.t.Helper()
	for tld, sent := range k.sent {
		show := func(kind string) [][]string {
			var r devcluster.Result
			k.c.Eventually(catchUpTime, "all nodes give their counts", func() error {
				if r = k.c.CLI("report", "show", kind, "--tld", tld, "--month", month, "--node", node); r.Code != cli.ExitOK || strings.Contains(r.Stderr, "No answer") {
					return fmt.Errorf("%+v", r)
				}
				return nil
			})
			rows, err := csv.NewReader(strings.NewReader(r.Stdout)).ReadAll()
			if err != nil {
				k.t.Fatal(err)
			}
			return rows
		}
		rows := show("activity")
		if len(rows) != 2 || len(rows[0]) != 38 || rows[1][0] != fmt.Sprint(len(k.c.Info().Registrars)) {
			k.t.Fatalf("activity: %q", rows)
		}
		for i, column := range rows[0][2:] {
			if got := rows[1][2+i]; got != fmt.Sprint(sent[column]) {
				k.t.Errorf("%s, %s: %s is %s, and %d were sent", month, tld, column, got, sent[column])
			}
		}
		if rows = show("transactions"); rows[1][38] != fmt.Sprint(sent["srs-dom-create"]) || rows[2][38] != "0" {
			k.t.Errorf("%s, %s: the first registrar made %d attempts: %q", month, tld, sent["srs-dom-create"], rows)
		}
	}
}

// TestStoryReports compares reports with what clients sent to voters and a replica, across restarts
// and the end of a month.
func TestStoryReports(t *testing.T) {
	t.Parallel()
	c := devtest.Start(t, program(t), "--replicas", "1", "--tld", "example,other", "--clock", "2027-02-20T00:00:00Z")
	newClients := func() *countingClients {
		return &countingClients{t: t, c: c, sent: map[string]map[string]int{"example": {}, "other": {}}}
	}
	c.MustCLI("report", "show", "activity", "--tld", "example", "--month", "2027-02") // has the queries by which the cluster saw that it is ready
	c.MustCLI("clock", "set", "2027-03-20")
	march, april := newClients(), newClients()
	march.compare("2027-03", "n1")
	for _, node := range c.Info().Nodes {
		march.query(node)
	}
	march.command(c.Node("n2"))
	march.command(c.Node("n4"))
	c.MustCLI("clock", "set", "2027-04-02")
	march.compare("2027-03", "n3")
	april.command(c.Node("n1"))
	april.query(c.Node("n4"))
	c.MustCLI("clock", "set", "2027-05-02")
	delivered := takeReportsOf(t, c.Node("n2"))
	c.Stop()
	c.Run()
	april.compare("2027-04", "n4")
	march.compare("2027-03", "n2")

	c.MustCLI("report", "send", "--tld", "example", "--node", "n2")
	for kind, path := range map[string]string{"transactions": "registrar-transactions", "activity": "registry-functions-activity"} {
		got, _ := delivered.Load("PUT /report/" + path + "/example/2027-04")
		if want := c.MustCLI("report", "show", kind, "--tld", "example", "--month", "2027-04"); got != want {
			t.Errorf("ICANN got %q, want %q", got, want)
		}
	}
	refusedReports(t, c)
	c.KillNode("n4")
	requireLines(t, "a report while a node is down", c.CLI("report", "show", "activity", "--tld", "example").Stderr, "No answer from", "n4")
}

// takeReportsOf plays ICANN for a node from its next start on. It has closed March.
func takeReportsOf(t *testing.T, node devcluster.Node) *sync.Map {
	var delivered sync.Map
	icann := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body)
		delivered.Store(r.Method+" "+r.URL.Path, string(body))
		code := 1000
		if strings.HasSuffix(r.URL.Path, "2027-03") {
			w.WriteHeader(http.StatusBadRequest)
			code = 2002
		}
		_, _ = fmt.Fprintf(w, `<response xmlns="urn:ietf:params:xml:ns:iirdea-1.0"><result code="%d"><msg>so</msg></result></response>`, code)
	}))
	t.Cleanup(icann.Close)
	content, err := os.ReadFile(node.Config)
	if err != nil {
		t.Fatal(err)
	}
	config := fmt.Sprintf("%s\n[escrow]\nicann_url = %q\nicann_password_dir = %q\n", content, icann.URL, filepath.Dir(clitest.TempFile(t, "example", "secret\n")))
	if err := os.WriteFile(node.Config, []byte(config), 0o600); err != nil {
		t.Fatal(err)
	}
	return &delivered
}

func refusedReports(t *testing.T, c *devtest.Cluster) {
	manager := c.Info().People[0]
	people := map[string][]string{
		"keeper":  {"--dev", c.Dir},
		"olga":    operatorOf(t, c, "olga", t.TempDir(), "n2"),
		"manager": {"--addr", c.Node("n2").Admin, "--ca", c.Info().CA, "--cert", manager.Cert, "--key", manager.Key},
	}
	c.MustCLI("person", "set", "olga", "--role", "viewer", "--tld", "other", "--node", "n2")
	for _, test := range [][3]string{
		{"keeper", "send --tld example --node n1", "escrow.icann_url"},
		{"keeper", "send --tld example --node n2 --month 2027-05", "when its month is over"},
		{"keeper", "send --tld example --node n2 --month 2027-03", "code 2002"},
		{"keeper", "send --tld other --node n2", "no password"},
		{"keeper", "show activity --tld example --month 3/2027", ""},
		{"keeper", "show activity --tld example --month 13/2027", "written as 2027-03"},
		{"manager", "show statement --registrar registrar-a", ""},
		{"manager", "show statement --registrar registrar-b", "you may see only the data of registrar-a"},
		{"manager", "show transactions --tld example", "you may see only the data of registrar-a"},
		{"olga", "show transactions --tld other", ""},
		{"olga", "show transactions --tld example", "some TLDs only"},
		{"olga", "show statement --registrar registrar-a", "some TLDs only"},
		{"olga", "send --tld other", "needs the role"},
	} {
		r := devtest.Run(t, program(t), append(strings.Fields("report "+test[1]), people[test[0]]...)...)
		if isRefused := test[2] != ""; isRefused != (r.Code != cli.ExitOK) || isRefused != (r.Stdout == "") || !strings.Contains(r.Stderr, test[2]) {
			t.Errorf("%q: %+v", test, r)
		}
	}
}
