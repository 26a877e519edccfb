package e2e

import (
	"testing"

	"cadastre/registry"
	"cadastre/registry/policy/document"
	"cadastre/test/clitest"
	"cadastre/test/devtest"
)

// TestStoryDinars runs a registry whose only currency has three decimals, and never names it.
func TestStoryDinars(t *testing.T) {
	t.Parallel()
	tld := document.Default("example", []registry.ApexServer{{Name: "a.nic.test"}})
	tld.Policy.Currency = "KWD"
	text, err := document.TOML(tld)
	if err != nil {
		t.Fatal(err)
	}
	c := devtest.Start(t, program(t), "--nodes", "1", "--tld-file", clitest.TempFile(t, "example.toml", text))
	c.MustCLI("registrar", "create", "house", "--house", "--tld", "example")
	requireLines(t, "payment", c.MustCLI("registrar", "set", "house", "--deposit", "1,001.250"), "the balance is 1001.250 KWD")
	requireLines(t, "fee", c.MustCLI("billing", "fee", "house", "--amount", "0.250", "--reason", "Lock"), "the balance is 1001.000 KWD")
	requireLines(t, "a single fils", c.CLI("billing", "fee", "house", "--amount", "0.255", "--reason", "Lock").Stderr, "steps of 0.010")
	requireLines(t, "ledger", c.MustCLI("registrar", "ledger", "house"), "-0.250")
	c.MustCLI("premium", "load", "--tld", "example", "-f", clitest.TempFile(t, "premium.csv", "gold,A,5.250,5.250,8\n"))
	requireLines(t, "premium names", c.MustCLI("premium", "list", "--tld", "example"), "5.250", "8.000")
	c.MustCLI("token", "create", "--name", "silver.example", "--price", "2.750")
	requireLines(t, "tokens", c.MustCLI("token", "list"), "2.750")
	requireLines(t, "prices", c.MustCLI("tld", "list"), "10.000")
}
