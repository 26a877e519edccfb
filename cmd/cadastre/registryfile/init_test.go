package registryfile

import (
	"cmp"
	"fmt"
	"io"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"cadastre/cmd/cadastre/cli"
	"cadastre/query/invoice"
	"cadastre/registry"
	"cadastre/registry/idn"
)

func TestInitAsks(t *testing.T) {
	var (
		w       answers
		prompts strings.Builder
	)
	typed := []string{
		".is", "Lén, Example's Registry", "Quay 1, 101, Reykjavík", "desk@nic.test", "123", "24", "45678", "IS14 0159 2600 7654 5510 7303 39", "", "5000", "7000",
		"192.0.2.1 2001:db8::1, 192.0.2.2, 192.0.2.3", "", "desk@nic.test@smtp.nic.test:465", "yes", "https://s3.test/nic",
	}
	if err := w.complete(&cli.App{Stdin: strings.NewReader(strings.Join(typed, "\n")), Stderr: &prompts}, true); err != nil {
		t.Fatal(err, prompts.String())
	}
	f := mustParse(t, w.text())
	p, seller, mail := &f.TLD.Policy, &f.billing.Seller, &f.Shared.Mail
	if p.Currency != "ISK" || registry.FormatAmount(p.RenewPriceMinor, "ISK") != "5000" || registry.FormatAmount(p.DirectRenewPriceMinor, "ISK") != "7000" ||
		f.billing.TimeZone != "Atlantic/Reykjavik" || f.Shared.Portal.CallingCode != "+354" ||
		seller.Name != "Lén, Example's Registry" || seller.PostalCode != "101" || seller.City != "Reykjavík" || seller.Country != "IS" ||
		len(f.Nodes) != 3 || len(f.Nodes[0].Addresses) != 2 || mail.User != "desk@nic.test" || mail.TLS != "implicit" || f.Shared.EPP.Host != "epp.nic.test" {
		t.Errorf("the file is\n%s", w.text())
	}
	if backup := f.Shared.Backup; backup.Destination != "https://s3.test/nic" || backup.LoginFile != "backup-login" {
		t.Errorf("the backups are set up as %+v", backup)
	}
	if p.Signing.Layout != registry.LayoutSplit || p.Signing.Denial != registry.DenialNSEC3 {
		t.Errorf("the zone is signed as %+v, want NSEC3 with a KSK and a ZSK", p.Signing)
	}
	for _, want := range []string{"0061-007A", "00F0 ", "00FD-00FE"} { // a to z, ð, ý and þ
		if !strings.Contains(p.IDNCustomTables[0], want) {
			t.Errorf("the table lacks %s:\n%s", want, p.IDNCustomTables[0])
		}
	}
}

func TestInitAsksAgainAtOnce(t *testing.T) {
	// Each question gets a wrong answer first, where there is one.
	typed := [][]string{
		{"no name", "xx"}, {"Atlantis", "NL"}, {"Registry"}, {"Arnhem", "Quay 1, 6811 AA, Arnhem"}, {"desk", "desk@nic.test"}, {"123"},
		{"a fifth", "21"}, {"NL000099998B57"}, {"NL19ABNA0417164300", "NL91ABNA0417164300"}, {"20,000", "20000"}, {"free", "24.20"},
		{"192.0.2", "192.0.2.1"}, {"no domain", "nic.xx"}, {"smtp.nic.test", "smtp.nic.test:587"}, {"perhaps", "no"},
		{"s3", "sftp://depot@storage.test/backups"}, {"a key", standInHostKey}, {"no host", none},
		{"co.yy", "co, .org.xx"}, {"net=review", "org=review"}, {"never", "expire"}, {"ns.nic.xx", "ns.nic.xx=192.0.2.9,2001:db8::9 ns.provider.test"},
	}
	var (
		w       answers
		prompts strings.Builder
	)
	input := strings.NewReader(strings.Join(slices.Concat(typed...), "\n"))
	if err := w.complete(&cli.App{Stdin: input, Stderr: &prompts}, true); err != nil {
		t.Fatal(err, prompts.String())
	}
	for _, tries := range typed {
		if isRefused := strings.Contains(prompts.String(), ": "+tries[0]+" does not work: "); isRefused != (len(tries) == 2) {
			t.Errorf("%q is refused: %t\n%s", tries[0], isRefused, prompts.String())
		}
	}
	var got []string
	for _, tld := range mustParse(t, w.text()).TLDs() {
		p := &tld.Policy
		got = append(got, fmt.Sprint(tld.Name, " ", p.AutoRenew, p.RenewPriceMinor, p.DirectEnabled, " ", p.ApexServers[1].Name))
	}
	const same = " false 2000000 true ns.provider.test"
	if want := []string{"xx" + same, "co.xx" + same, "org.xx" + same}; !slices.Equal(got, want) {
		t.Errorf("the zones are %q, want %q", got, want)
	}
}

func TestInitSaysThatHostNamesInTheTLDNeedAddresses(t *testing.T) {
	for domain, isInTLD := range map[string]bool{"nic.example": true, "NIC.co.example": true, "nic.test": false, "nic.counterexample": false} {
		w := standIns()
		w.domain = domain
		var out strings.Builder
		if err := w.write(&cli.App{Stdout: &out, Stderr: &out}, filepath.Join(t.TempDir(), "registry.toml")); err != nil {
			t.Fatal(err, out.String())
		}
		if strings.Contains(out.String(), "gives them no addresses") != isInTLD {
			t.Errorf("%s: %s", domain, out.String())
		}
	}
}

func TestInitNamesTheMissingFlags(t *testing.T) {
	w := answers{tld: "us", name: "x", address: "x", email: "x@nic.test", registrationNumber: "1", taxRate: none, iban: "1", price: "1", relay: "x", acme: "no"}
	err := w.complete(&cli.App{Stderr: io.Discard}, false)
	if want := "without a terminal, give --time-zone, --direct-price, --nodes"; err == nil || err.Error() != want {
		t.Errorf("%v, want %s", err, want)
	}
}

func TestInitTakesTheNameOfACountry(t *testing.T) {
	w := standIns()
	w.country = "Montenegro"
	w.timeZone = ""
	w.callingCode = ""
	if err := w.complete(&cli.App{Stdin: strings.NewReader(""), Stderr: io.Discard}, true); err != nil {
		t.Fatal(err)
	}
	f := mustParse(t, w.text())
	if f.billing.Seller.Country != "ME" || f.billing.TimeZone != "Europe/Podgorica" || f.Shared.Portal.CallingCode != "+382" {
		t.Errorf("the file is\n%s", w.text())
	}
}

// TestEveryProposalIsValid writes and reads the file of one country for each set of letters.
func TestEveryProposalIsValid(t *testing.T) {
	seen := map[string]bool{}
	for line := range strings.Lines(countries) {
		if strings.HasPrefix(line, "#") {
			continue
		}
		code, c := line[:2], proposalFor(line[:2])
		if err := registry.CheckCurrency(c.currency); err != nil && c.currency != "" {
			t.Errorf("%s: %v", code, err)
		}
		if _, isBuiltIn := idn.Builtin(c.language); !isBuiltIn && c.language != "" && c.letters == "" {
			t.Errorf("%s has a language without letters", code)
		}
		w := answers{
			tld: "example", country: code, name: "x", address: "Quay 1, Town", email: "x@nic.test", registrationNumber: "1", taxRate: none, iban: "1",
			price: "10", directPrice: none, nodes: "192.0.2.1", relay: "smtp.nic.test:587", acme: "no",
		}
		w.timeZone, w.currency = cmp.Or(c.timeZone, "UTC"), cmp.Or(c.currency, "EUR")
		if err := w.complete(&cli.App{Stderr: io.Discard}, false); err != nil {
			t.Fatal(code, err)
		}
		if _, err := invoice.LoadTimeZone(w.timeZone); err != nil {
			t.Errorf("%s: %v", code, err)
		}
		if !seen[c.letters] {
			if _, mistakes := parse(code, w.text(), ForTrial); len(mistakes) > 0 {
				t.Error(mistakes)
			}
		}
		seen[c.letters] = true
	}
}

func TestInitProposesToWatchTheRootOfARealTLD(t *testing.T) {
	const root = "k.root-servers.net:53"
	for tld, want := range map[string]string{"nl": root, "bank": root, "рф": root, "example": "", "test": "", "xx": "", "co.uk": ""} {
		w := standIns()
		w.tld = tld
		w.parentServer = ""
		if err := w.complete(&cli.App{Stderr: io.Discard}, false); err != nil {
			t.Fatal(err)
		}
		if got := mustParse(t, w.text()).TLD.Policy.Signing.ParentServer; got != want {
			t.Errorf("%s has the parent %q, want %q", tld, got, want)
		}
	}
}

func TestInitAsksWhoMayBuyInEachLevel(t *testing.T) {
	for typed, want := range map[string]string{"": "gov mil", "co=review": "co gov mil", "mil.example=anybody": "gov"} {
		w := standIns()
		w.secondLevels = "co gov mil"
		var prompts strings.Builder
		if err := w.complete(&cli.App{Stdin: strings.NewReader(typed + "\n"), Stderr: &prompts}, true); err != nil {
			t.Fatal(err)
		}
		var withReview []string
		for _, tld := range mustParse(t, w.text()).TLDs() {
			if tld.Policy.Approval.Needs(registry.NeedCreate) {
				withReview = append(withReview, tld.Name.FirstLabel())
			}
		}
		if got := strings.Join(withReview, " "); got != want || !strings.Contains(prompts.String(), "[co=anybody gov=review mil=review]") {
			t.Errorf("after %q, staff review %q, want %q\n%s", typed, got, want, prompts.String())
		}
	}
}
