package e2e

import (
	"fmt"
	"net/http"
	"os"
	"strings"
	"testing"

	"github.com/miekg/dns"

	"cadastre/cmd/cadastre/devcmd"
	"cadastre/internal/devcluster"
	"cadastre/registry/policy/document"
	"cadastre/test/clitest"
	"cadastre/test/devtest"
)

// TestManualShowsTheModelPolicies wants each model in the manual as the program has it.
func TestManualShowsTheModelPolicies(t *testing.T) {
	page, err := os.ReadFile(manualDir + "/reference/model-policies.md")
	if err != nil {
		t.Fatal(err)
	}
	for _, name := range document.ModelNames() {
		settings, err := os.ReadFile("../../registry/policy/document/models/" + name + ".toml")
		if err != nil || !strings.Contains(string(page), "\n"+string(settings)+"```") {
			t.Errorf("the manual does not show the model %s: %v", name, err)
		}
	}
}

// modelRegistry is a registry with a TLD of each model. Command lines have their words between spaces.
type modelRegistry struct {
	t *testing.T
	*devtest.Cluster
}

// says runs a command and wants the parts in its output, whatever its exit status.
func (m modelRegistry) says(line string, parts ...string) {
	m.t.Helper()
	r := m.CLI(strings.Fields(line)...)
	for _, part := range parts {
		if !strings.Contains(r.Stdout+r.Stderr, part) {
			m.t.Errorf("%s: want %q in %+v", line, part, r)
		}
	}
}

func (m modelRegistry) does(line string) string {
	m.t.Helper()
	return m.MustCLI(strings.Fields(line)...)
}

// shows wants a name to be known to RDAP and WHOIS and delegated in the DNS, or none of that. No
// answer may hold a person's identity number.
func (m modelRegistry) shows(name string, isRegistered bool) {
	m.t.Helper()
	status, rdap, err := askRDAP(m.t.Context(), m.Info(), m.Node("n1"), "domain/"+name, devcluster.Files{})
	if err != nil || (status == http.StatusOK) != isRegistered {
		m.t.Errorf("RDAP for %s: %d, %v", name, status, err)
	}
	whois, err := devcmd.QueryWHOIS(m.t.Context(), m.Node("n1").WHOIS, name)
	if err != nil || strings.Contains(whois, "Creation Date:") != isRegistered {
		m.t.Errorf("WHOIS for %s: %s, %v", name, whois, err)
	}
	if strings.Contains(rdap+whois, personsNumber) {
		m.t.Errorf("the public sees the number of a person:\n%s\n%s", rdap, whois)
	}
	m.delegates(name, isRegistered)
}

func (m modelRegistry) delegates(name string, isDelegated bool) {
	m.t.Helper()
	m.Eventually(catchUpTime, "the DNS for "+name, func() error {
		reply, err := devcmd.QueryDNS(m.t.Context(), m.Node("n1").DNS, name+".", dns.TypeNS)
		if err == nil && (strings.Contains(fmt.Sprint(reply.Ns), "ns1.host.invalid") != isDelegated || (reply.Rcode == dns.RcodeNameError) == isDelegated) {
			err = fmt.Errorf("it answers\n%s", reply)
		}
		return err
	})
}

const (
	personsNumber = "756.9217.0769.85"
	modelServers  = " --ns ns1.host.invalid,ns2.host.invalid"
)

// TestStoryModelPolicies applies each model and meets each of its rules as a registrar does.
func TestStoryModelPolicies(t *testing.T) {
	t.Parallel()
	m := modelRegistry{t, devtest.Start(t, program(t), "--nodes", "1")}
	for _, pair := range []string{"country li", "country-companies com.li", "bank bank", "city city", "open open"} {
		tld := strings.Fields(pair)[1]
		text := devtest.Run(t, program(t), strings.Fields("tld model "+pair+" --server a.nic.example --server b.provider.invalid")...).Stdout
		text = strings.Replace(text, "disclosed = []", "disclosed = ['id', 'name', 'org', 'street', 'city', 'postal_code', 'phone', 'fax', 'email']", 1)
		m.does("tld apply --yes --strict -f " + clitest.TempFile(t, tld+".toml", text))
		m.does("registrar set registrar-a --add-tld " + tld)
	}
	m.does("epp create host ns1.host.invalid")
	m.does("epp create host ns2.host.invalid")
	const address = " --name N --street S --pc 1 --city C --email a@host.invalid --voice +423.1 --cc "
	m.does("epp create contact local" + address + "LI --kind person --identity national:CH:" + personsNumber)
	m.does("epp create contact abroad" + address + "FR")
	m.does("epp create contact firm" + address + "LI --org Firm --kind organisation --identity company:LI:FL-0001")
	m.does("epp create contact trader" + address + "LI --org Trader --kind person")
	m.country()
	m.bank()
	m.cityAndOpen()
	m.parking()
	m.does("check")
}

func (m modelRegistry) country() {
	m.says("epp check domain a.li 123.li gov.li com.li ab.li", "Label too short", "digits only", "Reserved name", "A TLD")
	m.says("epp create domain one.li --registrant local", "2003", "type admin")
	m.says("epp create domain one.li --registrant abroad --contact admin:abroad"+modelServers, "2306", "must be in LI")
	m.shows("one.li", false)
	m.does("epp create domain one.li --registrant abroad --contact admin:local" + modelServers)
	m.does("epp create domain ab.li --registrant local --contact admin:local" + modelServers)
	m.shows("one.li", true)
	m.says("epp create domain one.com.li --registrant local --contact admin:local", "2003", "field org")
	m.says("epp create domain one.com.li --registrant trader --contact admin:local"+modelServers, "2306", "kind organisation")
	m.does("epp update contact trader --kind organisation")
	m.says("epp create domain one.com.li --registrant trader --contact admin:local"+modelServers, "2003", "needs an identity number")
	m.shows("one.com.li", false)
	for _, name := range []string{"a.li", "123.li", "gov.li"} {
		m.says("epp create domain "+name+" --registrant local --contact admin:local"+modelServers, "2306")
		m.shows(name, false)
	}
	m.does("epp create domain one.com.li --registrant firm --contact admin:local" + modelServers)
	m.shows("one.com.li", true)
	m.says("epp update contact firm --identity=", "2003", "one.com.li uses this contact")

	stricter := strings.NewReplacer("min_label_length = 2", "min_label_length = 4", "local_contact = 'admin'", "local_contact = ''").Replace(m.does("tld show li"))
	m.says("tld apply --yes -f "+clitest.TempFile(m.t, "li.toml", stricter), "2 registered names do not meet min_label_length, such as ab.li.",
		"1 registered name does not meet registrant_countries: one.li.", "Applied to .li.")
	m.does("epp renew domain ab.li")
	m.shows("ab.li", true)
}

func (m modelRegistry) bank() {
	const create = "epp create domain first.bank --contact admin:local --contact tech:local" + modelServers + " --registrant "
	m.says("epp check domain bankers.bank", "Reserved name")
	m.says(create+"firm", "2306", "needs DNSSEC")
	m.shows("first.bank", false)
	m.MustCLI(append(strings.Fields(create+"firm --ds"), "12345 13 2 "+strings.Repeat("ab", 32))...)
	m.says("epp info domain first.bank", "pendingCreate")
	m.delegates("first.bank", false)
}

func (m modelRegistry) cityAndOpen() {
	m.says("epp check domain ab.city my-police-1.city", "Reserved name")
	long := strings.Repeat("x", 40) + ".city"
	m.says("epp check domain x"+long, "Label too long")
	m.says("epp create domain x"+long+" --registrant abroad"+modelServers, "2306", "at most 40 characters")
	m.shows("x"+long, false)
	m.does("epp create domain " + long + " --registrant abroad" + modelServers)
	m.shows(long, true)
	for _, letter := range "abcdefghij" {
		m.does("epp create domain shop-" + string(letter) + ".city --registrant local" + modelServers)
	}
	m.says("epp create domain shop-k.city --registrant local"+modelServers, "2306", "at most 10 names")
	m.shows("shop-j.city", true)
	m.shows("shop-k.city", false)

	m.says("reserved load --tld open --class blocked -f "+clitest.TempFile(m.t, "words.txt", "*Casino*\nrude\n"), "2 labels blocked")
	m.says("reserved list --tld open", "*casino*  blocked")
	m.says("epp check domain my-casino.open de.open", "Blocked name", "Reserved name")
	m.says("epp create domain my-casino.open --registrant abroad"+modelServers, "2306", "blocked")
	m.shows("my-casino.open", false)
	m.does("reserved remove *casino* --tld open")
	m.does("epp create domain my-casino.open --registrant abroad" + modelServers)
	m.shows("my-casino.open", true)
}

// parking wants a parked name to resolve, while RDAP and WHOIS show it without name servers.
func (m modelRegistry) parking() {
	const address = "198.51.100.7"
	before, after, _ := strings.Cut(m.does("tld show li"), "[parking]")
	m.does("tld apply --yes -f " + clitest.TempFile(m.t, "li.toml", before+"[parking]"+strings.Replace(after, "addresses = []", "addresses = ['"+address+"']", 1)))
	m.does("epp create domain parked.li --registrant local --contact admin:local")
	m.Eventually(catchUpTime, "the parking address", func() error {
		reply, err := devcmd.QueryDNS(m.t.Context(), m.Node("n1").DNS, "www.parked.li.", dns.TypeA)
		if err == nil && !strings.Contains(fmt.Sprint(reply.Answer), address) {
			err = fmt.Errorf("it answers\n%s", reply)
		}
		return err
	})
	_, rdap, rdapErr := askRDAP(m.t.Context(), m.Info(), m.Node("n1"), "domain/parked.li", devcluster.Files{})
	whois, whoisErr := devcmd.QueryWHOIS(m.t.Context(), m.Node("n1").WHOIS, "parked.li")
	for _, answer := range []string{rdap, whois} {
		if !strings.Contains(answer, "inactive") || strings.Contains(answer, address) || strings.Contains(answer, personsNumber) {
			m.t.Errorf("a parked name is shown as %s (%v, %v)", answer, rdapErr, whoisErr)
		}
	}
}
