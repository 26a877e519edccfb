package migration_test

import (
	"testing"
	"time"

	"cadastre/escrow"
	"cadastre/escrow/migration"
)

func TestDepositsAfterAFreezeHaveItsChanges(t *testing.T) {
	old := newWorld(t, date("2027-03-01"))
	old.enable("acme", "beta")
	old.take(domainTable(t, "name,sponsor,expires_at\na.example,acme,2027-03-01T12:00:00Z\nb.example,acme,2027-03-01T12:00:00Z\n"), migration.Options{})
	old.do("operator", "freeze", `"tld": "example", "on": true`)
	old.pass(date("2027-03-02").Add(time.Hour))
	files := []string{old.deposit(escrow.Full, date("2027-03-02"))}
	old.do("operator", "domain_server_transfer", `"name": "a.example", "to": "beta"`)
	old.do("operator", "freeze", `"tld": "example"`)
	old.pass(date("2027-03-03").Add(time.Hour))
	sameLines(t, "the deposits of a day", depositText(files[0]), depositText(old.deposit(escrow.Full, date("2027-03-02"))))

	w := newWorld(t, old.now())
	w.take(deposits(append(files, old.deposit(escrow.Diff, date("2027-03-03")))...), migration.Options{})
	want(t, "beta 2028-03-01 12:00:00", w.domain("a.example").Sponsor, w.domain("b.example").ExpiresAt)
}
