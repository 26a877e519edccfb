package console_test

import (
	"archive/zip"
	"bytes"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestStoryBillingInTheConsole(t *testing.T) {
	t.Parallel()
	s := newSite(t, 1)
	finance, own, other := s.as(t, "finance"), s.as(t, "billing-a"), s.as(t, "manager-b")
	const home = "/registrars/registrar-a"
	s.run(t, "clock", "set", "2027-06-10T00:00:00Z")
	finance.get("/billing").has("until the registry's details are set").follow("Settings").
		submit(showChanges, "name", hostile, "country", "NL", "tax-number", "NL000099998B57", "registration-number", "1", "tax-category", "S", "tax-rate", "21",
			"accounts", "USD 12345 BANKUS33").
		submit("Change the settings", "reason", "first").has("lack details")
	finance.get(home+"/billing").has("would lack a billing address").submit(showChanges, "country", "NL", "street", "A 1\nB").submit("Change the details", "reason", "contract")
	finance.get(home).follow("Open an account").submit(showChanges, "code", "usd").submit("Open the account", "reason", "contract").has("0.00 USD")
	pay := func() *page {
		return finance.get(home+"/deposit?currency=USD").submit(showChanges, "amount", "21", "reference", "R-1")
	}
	pay().submit("Book", "reason", "bank").has("21.00 USD")
	pay().refusesAt("reference").has("already booked")
	finance.get(home+"/book?currency=USD").submit(showChanges, "amount", "100", "text", hostile).submit("Book 100.00 USD").has("−79.00 USD")
	own.get(home+"/ledger?currency=USD").has("R-1", "Fee")
	own.get(home+"/ledger?currency=USD&kind=drop-fee").has("Drop fees", "No such entries").lacks("R-1")
	own.get(home + "/pay-in").has("USD: 12345")

	s.run(t, "clock", "set", "2027-07-01T00:00:00Z")
	finance.get("/billing").follow("Close a month").has("2027-03 is over").submit(showChanges, "month", "2027-06", "elsewhere", "yes").
		has("will be on no invoice", "In USD: payments of 21.00 and charges of 100.00").
		submit("Close 2027-06")
	eventually(t, "the month is closed", func() bool { return strings.Contains(finance.get("/billing").Text, "2027-07 can be closed") })
	finance.get("/billing").follow("lines.csv").has("registrar-a,USD,INV-000001,,fee").lacks(`,"=1+1`)
	own.get(home+"/statements?currency=USD").follow("July 2027").has("From −79.00 to −100.00 USD", "Tax, INV-000001")
	if file := own.get(home + "/invoices").has("100.00 due by 2027-07-31").follow("INV-000001").is(200); !strings.HasPrefix(file.Body, "%PDF") {
		t.Errorf("the invoice is %.40q", file.Body)
	}
	own.get(home + "/invoices/INV-000001.xml").is(200)
	own.get("/billing/invoices").is(403)
	other.get(home + "/invoices/INV-000001.pdf").is(404)
	other.get("/registrars/registrar-b/invoices/INV-000001.pdf").is(404)

	s.run(t, "clock", "set", "2027-08-02T00:00:00Z")
	finance.get("/billing/unpaid").has("INV-000001", "100.00")
	finance.get("/billing/invoices").follow("Credit note").submit(showChanges, "text", "In error").submit("Issue a credit note for 121.00 USD").has("21.00 USD")
	finance.get("/billing/unpaid").lacks("INV-000001")
	row, _, _ := strings.Cut(strings.Split(own.get(home+"/ledger.csv?currency=USD&kind=deposit").Body, "\n")[1], ",")
	finance.get(home+"/reverse").submit(showChanges, "row", row, "text", "Returned").submit("Take back 21.00 USD").has("0.00 USD")
}

func TestStoryBillingOfTwoCurrenciesAndARestoreInTheConsole(t *testing.T) {
	t.Parallel()
	s := newSite(t, 1)
	dir, node := t.TempDir(), s.info.Nodes[0]
	policy := strings.NewReplacer("example", "shop", "EUR", "USD").Replace(s.run(t, "tld", "show", "example"))
	must(t, os.WriteFile(dir+"/shop.toml", []byte(policy), 0o600))
	s.run(t, "tld", "apply", "-f", dir+"/shop.toml", "--yes")
	s.run(t, "registrar", "set", "registrar-a", "--add-currency", "USD", "--add-tld", "shop", "--currency", "USD", "--deposit", "10.00")
	finance, tech := s.as(t, "finance"), s.as(t, "tech-a")
	tech.order("domain/create", "name", "both.example\nboth.shop\nmore.shop").has("Register 2 names for 10.00 EUR and 10.00 USD", "The account")
	tech.order("domain/create", "name", "both.example\nboth.shop").lacks("does not cover").submit("Register")
	finance.get("/registrars").has("out of money in USD")

	finance.get("/billing").follow("Settings").
		submit(showChanges, "name", "Registry", "country", "NL", "tax-number", "NL000099998B57", "registration-number", "1", "tax-category", "S", "tax-rate", "21").
		submit("Change the settings", "reason", "first")
	for _, id := range []string{"registrar-a", "registrar-b"} {
		s.run(t, "billing", "details", id, "--country", "NL")
	}
	s.run(t, "clock", "set", "2027-04-01T00:00:00Z")
	s.run(t, "backup", "--out", dir+"/backup")
	s.run(t, "billing", "close", "--month", "2027-03")
	s.run(t, "billing", "invoices", "--month", "2027-03", "--out", dir+"/invoices")
	files, err := filepath.Glob(dir + "/invoices/*.xml")
	must(t, err)
	last := strings.TrimSuffix(filepath.Base(files[len(files)-1]), ".xml")
	var archive bytes.Buffer
	packer := zip.NewWriter(&archive)
	must(t, errors.Join(packer.AddFS(os.DirFS(dir+"/invoices")), packer.Close()))

	must(t, s.KillNode(t.Context(), node.ID))
	must(t, errors.Join(os.Rename(node.Data, dir+"/lost"), os.Mkdir(node.Data, 0o700), os.Rename(dir+"/lost/keys", node.Data+"/keys")))
	_, err = s.Run(t.Context(), "restore", "--new-cluster", "--from", dir+"/backup", "--config", node.Config)
	must(t, errors.Join(err, s.StartNode(t.Context(), node.ID)))
	s.as(t, "operator").get("/api-tokens/resume").has("Earlier logins of staff").submit("Resume access", "reason", "checked").has("works again")
	finance = s.as(t, "finance")
	finance.get("/billing/resume").submit(showChanges, "last", last, "files", archive.String()).has("registrar-a, 12.10 USD").
		submit("Resume invoices", "reason", "restored").has("2027-03 is over")
	holdsAll(t, s.run(t, "billing", "close", "--month", "2027-03"), "Invoices and credit notes: 0")

	keeper := s.as(t, "keeper")
	keeper.get("/mail").has("Nothing is sent at the moment")
	keeper.get("/registrars/registrar-a").has("Repeat lost changes by")
	keeper.get("/restore").has("cadastre outbox resume").follow("Periods").has("Periods stand still from 1 Apr 2027").
		follow("End or extend the hold").submit(showChanges, "in_hours", "0").
		submit("Resume periods", "reason", "all are done").has("No restore holds the periods")
}
