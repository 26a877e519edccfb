package nodecmd

import (
	"strings"
	"testing"

	"cadastre/registry"
	"cadastre/registry/policy"
	"cadastre/registry/policy/document"
)

func TestTheExampleOfARecipientHoldsAllNamesOfACountry(t *testing.T) {
	for name, wanted := range map[registry.DomainName]bool{"no": true, "co.uk": true, "xn--p1ai": true, "bank": false} {
		tld := document.Default(name, []registry.ApexServer{{Name: "ns.provider.test"}})
		text, err := document.TOML(tld)
		if err != nil {
			t.Fatal(err)
		}
		if read, err := document.Read(strings.NewReader(text+escrowExample(tld)), "policy.toml"); err != nil || len(read.Policy.Escrow) != 0 {
			t.Fatalf("%s, as setup writes it: %v", name, err)
		}
		_, block, _ := strings.Cut(escrowExample(tld), "icann.md.")
		read, err := document.Read(strings.NewReader(text+strings.ReplaceAll(block, "\n# ", "\n")), "policy.toml")
		if err != nil || len(read.Policy.Escrow) != 1 || read.Policy.Escrow[0].AllRegistrars != wanted {
			t.Errorf("%s, without the marks of comments: %v, want one recipient with all_registrars = %t", name, err, wanted)
			continue
		}
		isWarned := func() bool { return strings.Contains(strings.Join(policy.Warnings(read), "\n"), "all_registrars") }
		if isWarned() {
			t.Errorf("%s: the example gets a warning", name)
		}
		if read.Policy.Escrow[0].AllRegistrars = false; isWarned() != wanted {
			t.Errorf("%s without all_registrars: warned = %t", name, !wanted)
		}
	}
}
