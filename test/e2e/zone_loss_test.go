package e2e

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"cadastre/cmd/cadastre/cli"
	"cadastre/test/await"
	"cadastre/test/devtest"
)

const rehearsedBilling = `terms_days = 14
number_prefix = "INV-"
footer = ["Example Registry, registered in Arnhem"]

[seller]
name = "Example Registry"
street = ["Quay 1"]
postal_code = "6811 AA"
city = "Arnhem"
country = "NL"
tax_number = "NL000099998B57"
registration_number = "12345678"
email = "billing@nic.example"

[tax]
category = "S"
rate = "21"

[[bank_account]]
currency = "EUR"
iban = "NL91 ABNA 0417 1643 00"
bic = "ABNANL2A"
`

// TestStoryZoneLoss has a verification deadline empty a zone. The rehearsal gives the finding that the
// status has on that day, and its advice ends the finding.
func TestStoryZoneLoss(t *testing.T) {
	t.Parallel()
	c, dir := devtest.Start(t, program(t), "--nodes", "1", "--clock", "2027-01-04T10:00:00Z"), t.TempDir()
	zone := "example. 3600 IN SOA a.nic.example. h.nic.example. 1 1 1 1 1\n"
	for i := range 100 {
		zone += fmt.Sprintf("name-%d.example. 3600 IN NS ns.host.invalid.\n", i)
	}
	for name, text := range map[string]string{
		"zone": zone, "billing.toml": rehearsedBilling,
		"script": "+1d billing settings -f billing.toml\n+13d contact request-verification jd1 --withdraw\n",
	} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	c.MustCLI("epp", "create", "contact", "jd1", "--name", "Jane Doe", "--city", "Berlin", "--cc", "DE", "--email", "jd@host.invalid")
	c.MustCLI("import", "zone", filepath.Join(dir, "zone"), "--registrar", "registrar-a", "--registrant", "jd1")
	c.MustCLI("contact", "request-verification", "jd1", "--fields", "name", "--reason", "mail bounces")
	c.MustCLI("clock", "advance", "1m")
	result := c.CLI("rehearse", "--json", "--days", "37")
	found := parseRehearsal(t, result.Stdout, result.Stderr).Findings
	if result.Code != cli.ExitAttention || len(found) != 1 || found[0].Date != "2027-01-18" || !strings.Contains(found[0].Fix, "--withdraw") {
		t.Fatalf("exit status %d, %+v", result.Code, found)
	}
	c.MustCLI("rehearse", "--days", "16", "--script", filepath.Join(dir, "script")) // which must not reach the cluster

	c.MustCLI("clock", "advance", "14d")
	await.True(t, time.Minute, "the status has the finding", func() bool {
		return strings.Contains(c.CLI("status", "--json").Stdout, found[0].Text)
	})
	r := statusReader{t: t, cli: c.CLI}
	r.run(r.remedy("ZoneShrinks/example", "ID", "jd1")[0])
	r.await("ZoneShrinks/example", false)
}
