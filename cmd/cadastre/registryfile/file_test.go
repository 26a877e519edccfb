package registryfile

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"cadastre/internal/tomlfile"
	"cadastre/query/invoice"
	"cadastre/registry"
)

// manualsFile returns the example of the production page.
func manualsFile(t testing.TB) string {
	t.Helper()
	page, err := os.ReadFile("../../../docs/getting-started/production.md")
	if err != nil {
		t.Fatal(err)
	}
	return regexp.MustCompile("(?s)```toml registry\n(.*?)```").FindStringSubmatch(string(page))[1]
}

func mustParse(t *testing.T, text string) *File {
	t.Helper()
	f, mistakes := parse("r.toml", text, ForTrial)
	if len(mistakes) > 0 {
		t.Fatalf("%s\n%s", strings.Join(mistakes, "\n"), text)
	}
	return f
}

// TestEveryMistakeIsReportedAtItsLine plants each mistake alone, and then all at once.
func TestEveryMistakeIsReportedAtItsLine(t *testing.T) {
	planted := []struct{ old, new, want string }{
		{"'country'", "'village'", "the models are"},
		{"epp_host", "epp_name", `unknown key "epp_name"`},
		{"'192.0.2.2'", "'192.0.2'", "no IP address"},
		{"'2001:db8::3'", "'2001:db8::1'", "already an address of n1"},
		{"currency = 'EUR'\n", "currency = 'EUX'\n", "no such currency"},
		{"create_price = '12.00'", "create_price = 12.00", "write it in quotes"},
		{"restore_price = '40.00'", "restore_price = 'forty'", "restore_price"},
		{"'und-Latn'", "'klingon'", "klingon"},
		{"[45, 14, 3]", "45", "a list"},
		{"Europe/Amsterdam", "Europe/Arnhem", "time zone"},
		{"terms_days", "term_days", `unknown key "term_days"`},
		{"rate = '21'", "rate = '21%%'", "percentage"},
		{"NL91", "NL19", "check digits"},
		{"'Arnhem'", "Arnhem", "needs quotes"},
		{"rdap.registry.test/", "rdap.registry.test:8444/", "need the same port"},
		{"'https://my.registry.test/'", "'my.registry.test'", "portal.base_url"},
		{"['en']", "['is', 'en']", `no texts in "is"`},
		{"agree_to_terms = true", "agree_to_terms = false", "terms of service"},
		{"registry.test:587", "registry.test", "host:port"},
		{"'Example Registry <notices@registry.test>'", "'Example Registry'", "no sender"},
		{"mail.operators", "node_id = 'n1' #", "setup decides"},
	}
	good := manualsFile(t)
	mustParse(t, good)
	all, patterns := good, []string{}
	for _, p := range planted {
		before, _, found := strings.Cut(good, p.old)
		if !found {
			t.Fatalf("the file lacks %s", p.old)
		}
		pattern := fmt.Sprintf("r.toml:%d: .*%s.*", strings.Count(before, "\n")+1, p.want)
		all, patterns = strings.Replace(all, p.old, p.new, 1), append(patterns, pattern)
		requireMistakes(t, strings.Replace(good, p.old, p.new, 1), pattern)
	}
	requireMistakes(t, all, patterns...)
}

func requireMistakes(t *testing.T, text string, patterns ...string) {
	t.Helper()
	_, mistakes := parse("r.toml", text, ForTrial)
	if got, want := strings.Join(mistakes, "\n"), strings.Join(patterns, "\n"); !regexp.MustCompile("^" + want + "$").MatchString(got) {
		t.Errorf("the mistakes are\n%s\nwant\n%s", got, want)
	}
}

func TestMissingSettings(t *testing.T) {
	without := func(pattern string) string {
		return regexp.MustCompile("(?m)^("+pattern+").*").ReplaceAllString(manualsFile(t), "")
	}
	requireMistakes(t, without(`name =|seller.tax_number|mail.from`), "r.toml:7: .*name of the TLD.*", "r.toml:29: .*tax number.*", "r.toml:45: .*mail.from.*")
	requireMistakes(t, without(`bank_account|mail.(relay|user|password|from|operators)|portal.base_url`),
		"r.toml:20: the site needs portal.base_url.*", "r.toml:21: .*need a bank_account.*", "r.toml:38: .*need mail.*")
	requireMistakes(t, without(`seller.(street|city|postal_code|country)`), "r.toml:29: invoices need the registry's address.*")
	requireMistakes(t, strings.Replace(manualsFile(t), "[{ currency = 'EUR'", "[{ currency = 'USD'", 1), "r.toml:28: .*bank_account in EUR")
	requireMistakes(t, manualsFile(t)+"[[dns.transfer]]\nkey = 'k'\n", `r.toml:.*"dns.transfer" is a setting of the nodes: write "node.".*`)
	requireMistakes(t, "", "r.toml: there is no node.*", "r.toml: .*name of the TLD.*")
	requireMistakes(t, "nodes.n1 = ['192.0.2.1'\n[tld]\nname = 'li'\n", "r.toml:2: .*")
}

func TestWhatIsDerived(t *testing.T) {
	f := mustParse(t, strings.Replace(manualsFile(t), "console.registry.test/", "console.registry.test:8443/", 1))
	if got, want := fmt.Sprint(f.TLD.Policy.ApexServers[2]), "{c.nic.example [192.0.2.3 2001:db8::3]}"; got != want {
		t.Errorf("the third name server is %s, want %s", got, want)
	}
	settings := f.NodeSettings(f.Nodes[1])
	for key, want := range map[string]string{
		"console.listen": "':8443'", "portal.listen": "':443'", "portal.name": "'Example Registry'",
		"dns.listen": "['192.0.2.2:53', '[2001:db8::2]:53']", "gossip.seeds": "['192.0.2.1:7948', '192.0.2.3:7948']",
	} {
		if got := tomlfile.Format(settings[key]); got != want {
			t.Errorf("%s is %s, want %s", key, got, want)
		}
	}
	want := "127.0.0.1 192.0.2.2 2001:db8::2 console.registry.test epp.registry.test localhost my.registry.test rdap.registry.test"
	if got := strings.Join(f.Hosts(f.Nodes[1]), " "); got != want {
		t.Errorf("the certificate is for %s, want %s", got, want)
	}
}

func TestShortFile(t *testing.T) {
	f := mustParse(t, "nodes.zurich = ['192.0.2.1']\nnodes.bern = ['198.51.100.1']\n[tld]\nname = 'jp'\ncurrency = 'JPY'\ncreate_price = '1200'\n")
	if commands, err := f.Commands(); err != nil || len(commands) != 1 || f.Nodes[0].ID != "zurich" || registry.FormatAmount(f.TLD.Policy.CreatePriceMinor, "JPY") != "1200" {
		t.Errorf("%d commands, %v, nodes %v, price %d", len(commands), err, f.Nodes, f.TLD.Policy.CreatePriceMinor)
	}
	warnings := strings.Join(f.warnings(), "\n")
	if !strings.Contains(warnings, "IPv6") || !strings.Contains(warnings, "no renew_price") || strings.Contains(warnings, "no create_price") {
		t.Errorf("the warnings are\n%s", warnings)
	}
	own := mustParse(t, "nodes.n1 = ['192.0.2.1']\n[tld]\nname = 'jp'\napex_servers = [{ name = 'ns.provider.test' }]\n")
	if p := &own.TLD.Policy; fmt.Sprint(p.ApexServers) != "[{ns.provider.test []}]" || p.SOAMName != "ns.provider.test" {
		t.Errorf("the name servers are %v, and the SOA names %s", p.ApexServers, p.SOAMName)
	}
}

func TestAttachments(t *testing.T) {
	dir := t.TempDir()
	path, text := filepath.Join(dir, "r.toml"), manualsFile(t)+"portal.text_dir = 'texts'\nportal.logo = '/etc/logo.png'\n"
	if _, mistakes := parse(path, text, ForSetup); len(mistakes) != 2 {
		t.Errorf("two files are missing, but the mistakes are %q", mistakes)
	}
	if err := os.MkdirAll(filepath.Join(dir, "texts/nl"), 0o700); err != nil {
		t.Fatal(err)
	}
	for _, name := range []string{"mail-password", "texts/nl/site.toml", "unnamed"} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte("#"+name), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	f, mistakes := parse(path, text, ForSetup)
	if got := fmt.Sprintf("%s", f.Attachments); len(mistakes) > 0 || got != "map[mail-password:#mail-password texts/nl/site.toml:#texts/nl/site.toml]" {
		t.Errorf("attachments %s, mistakes %q", got, mistakes)
	}
	if _, mistakes := parse(path, strings.Replace(text, "'texts'", "'../texts'", 1), ForSetup); len(mistakes) != 1 {
		t.Errorf("a path that leaves the directory: %q", mistakes)
	}
}

func TestOnlyGivenKeysAreCompared(t *testing.T) {
	f := mustParse(t, manualsFile(t))
	inForce := *f.TLD
	inForce.Policy.RenewPriceMinor, inForce.Policy.RedemptionDays = 1400, 10
	want := []string{"renew_price: 12.00 in the file, 14.00 in force; to apply it: cadastre tld set example renew_price=12.00"}
	if got := f.policyDifferences(&inForce); !slices.Equal(got, want) {
		t.Errorf("the policy differs in %q, want %q", got, want)
	}
	moved := mustParse(t, strings.Replace(manualsFile(t), "db8::3", "db8::33", 1))
	if got := moved.policyDifferences(f.TLD); len(got) != 1 || !strings.HasPrefix(got[0], "name server c.nic.example: [192.0.2.3 2001:db8::33]") {
		t.Errorf("with another address, the policy differs in %q", got)
	}
	shorter := mustParse(t, strings.Replace(manualsFile(t), "nodes.n1", "# nodes.n1", 1))
	if got := shorter.policyDifferences(f.TLD); len(got) > 0 {
		t.Errorf("without the first node, the other name servers differ in %q", got)
	}
	billing := f.billing.BillingSettings
	billing.BankAccounts = []invoice.BillingBankAccount{{Currency: "EUR", IBAN: "NL91ABNA0417164300"}}
	billing.CloseOnDay, billing.Seller.City = 3, "Utrecht"
	got, err := f.billingDifferences(&billing)
	if err != nil || len(got) != 1 || !strings.HasPrefix(got[0], "billing.seller.city: 'Arnhem' in the file, 'Utrecht' in force") {
		t.Errorf("the billing settings differ in %q, %v", got, err)
	}
}

// BenchmarkParse reads right files with many premium names, and wrong ones of such sizes.
func BenchmarkParse(b *testing.B) {
	const premium = "[[tld.premium_names]]\nlabel = 'p%d'\nclass = 'a'\ncreate_price = '9.00'\nrenew_price = '9.00'\nrestore_price = '9.00'\n"
	for _, c := range []struct {
		name, format string
		count        int
		isRight      bool
	}{
		{"right", premium, 1000, true},
		{"right", premium, 7000, true},
		{"misspelt", strings.ReplaceAll(premium, "_price", "price"), 7000, false},
		{"unquoted", strings.ReplaceAll(premium, "'a'", "a"), 7000, false},
		{"unknown", "k%d = 1\n", 2900, false},
		{"unknown", "k%d = 1\n", 80_000, false},
	} {
		text := []byte("nodes.n1 = ['192.0.2.1']\n[tld]\nname = 'li'\n")
		for n := range c.count {
			text = fmt.Appendf(text, c.format, n)
		}
		b.Run(fmt.Sprint(c.name, "/", c.count), func(b *testing.B) {
			for b.Loop() {
				if _, mistakes := parse("r.toml", string(text), ForTrial); (len(mistakes) == 0) != c.isRight {
					b.Fatalf("mistakes: %q", mistakes)
				}
			}
		})
	}
}
