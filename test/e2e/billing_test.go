package e2e

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"cadastre/query/invoice"
	"cadastre/test/await"
	"cadastre/test/clitest"
	"cadastre/test/devtest"
)

const billingSettings = `number_prefix = "INV-"
terms_days = 14
[seller]
name = "Registry"
country = "NL"
tax_number = "NL000099998B57"
registration_number = "1"
[tax]
category = "S"
rate = "21"
`

// TestStoryBilling closes a month by the command line. The leader is killed in the middle of the
// closing, and afterwards the registry is restored from a backup that lacks the invoices.
func TestStoryBilling(t *testing.T) {
	t.Parallel()
	c := devtest.Start(t, program(t), "--clock", "2027-03-10T10:00:00Z")
	requireLines(t, "settings", c.MustCLI("billing", "settings", "-f", clitest.TempFile(t, "billing.toml", billingSettings)), "An invoice for registrar-b would lack a billing address")
	c.MustCLI("billing", "settings", "-f", clitest.TempFile(t, "again.toml", c.MustCLI("billing", "settings")))
	c.MustCLI("billing", "details", "registrar-a", "--country", "NL", "--name", "Ünïcode")
	requireLines(t, "details", c.MustCLI("billing", "details", "registrar-a", "--city", "Ede"), "Ünïcode", "Ede", "RF")
	changes := []string{"billing", "details", "registrar-a", "--tax-change", "2027-09-01 E Exempt by law", "--tax-change", "2027-07-01 S 19"}
	requireLines(t, "changes of tax", c.MustCLI(changes...), "2027-07-01 S 19", "2027-09-01 E Exempt by law")
	requireLines(t, "another rate on that day", c.MustCLI("billing", "details", "registrar-a", "--tax-change", "2027-07-01 S 20"), "S 20", "Exempt by law")
	if got := c.MustCLI("billing", "details", "registrar-a", "--tax-change="); strings.Contains(got, "Tax change") {
		t.Errorf("the changes are still there:\n%s", got)
	}
	payment := []string{"registrar", "set", "registrar-b", "--add-currency", "USD", "--currency", "USD", "--deposit", "10.00", "--reference", "R-1"}
	requireLines(t, "payment", c.MustCLI(payment...), "the balance is 10.00 USD")
	requireLines(t, "the same payment", c.CLI(payment...).Stderr, "already booked")
	c.MustCLI("billing", "fee", "registrar-a", "--amount", "100", "--reason", "Lock")
	c.MustCLI("billing", "fee", "registrar-b", "--amount", "100", "--currency", "USD", "--reason", "Lock")
	backup, dir := filepath.Join(t.TempDir(), "march.backup"), t.TempDir()
	c.MustCLI("clock", "set", "2027-04-01")
	c.MustCLI("backup", "--out", backup)

	requireLines(t, "close", c.CLI("billing", "close", "--month", "2027-03").Stderr, "waits, because the invoice for registrar-b lacks a billing address")
	await.True(t, time.Minute, "status says that the closing waits", func() bool { return strings.Contains(c.CLI("status").Stdout, "closing of a month waits") })
	o := killAll(t, c) // between the two invoices
	o.start("n2")
	o.start("n3")
	await.True(t, time.Minute, "a new leader takes the address", func() bool {
		return o.try("n2", "billing", "details", "registrar-b", "--country", "US", "--tax-category", "O").Code == 0
	})
	await.True(t, time.Minute, "the month is closed", func() bool { return strings.Contains(o.try("n2", "billing", "status").Stdout, "2027-04 can be closed") })
	totals := func(node string, flags ...string) (text string) {
		var list []invoice.Invoice
		decodeJSON(t, o.operate(node, append([]string{"billing", "invoices", "--json"}, flags...)...), &list)
		for _, i := range list {
			text += fmt.Sprintf("%s %s %s %s; ", i.Number, i.Total, i.Currency, i.DueOn)
		}
		return text
	}
	const issued = "INV-000001 121.00 EUR ; INV-000002 100.00 USD 2027-04-15; "
	if got := totals("n2", "--month", "2027-03", "--out", dir); got != issued {
		t.Errorf("issued %q, want %q", got, issued)
	}
	if file, err := os.ReadFile(filepath.Join(dir, "INV-000002.pdf")); err != nil || !strings.HasPrefix(string(file), "%PDF") {
		t.Errorf("the PDF file: %v", err)
	}
	requireLines(t, "export", o.operate("n2", "billing", "export"), "2027-03,registrar-b,USD,INV-000002,,fee,")
	requireLines(t, "unpaid", o.operate("n2", "billing", "overdue", "--all"), "INV-000002", "90.00")
	o.stop("n2")
	o.stop("n3")

	data := o.node("n1").Data
	if err := errors.Join(os.Rename(data, data+".lost"), os.Mkdir(data, 0o700), os.Rename(data+".lost/keys", data+"/keys")); err != nil {
		t.Fatal(err)
	}
	o.restore("--from", backup, "--config", o.node("n1").Config)
	o.start("n1")
	o.waitVoters("n1", 1)
	requireLines(t, "close after the restore", o.try("n1", "billing", "close", "--month", "2027-03").Stderr, "cadastre billing resume")
	requireLines(t, "resume without the files", o.try("n1", "billing", "resume", "--last", "INV-000002").Stderr, "supply its UBL file")
	o.operate("n1", "billing", "resume", "--last", "INV-000002", "--from", dir)
	requireLines(t, "close again", o.operate("n1", "billing", "close", "--month", "2027-03"), "Invoices and credit notes: 0")
	o.operate("n1", "billing", "credit", "registrar-a", "--invoice", "INV-000001", "--amount", "10", "--reason", "Too much")
	if got, want := totals("n1"), issued+"INV-000003 -12.10 EUR ; "; got != want {
		t.Errorf("after the restore %q, want %q", got, want)
	}
	o.operate("n1", "check")
	o.stop("n1")
}
