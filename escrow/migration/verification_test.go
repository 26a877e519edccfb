package migration_test

import (
	"strings"
	"testing"

	"cadastre/escrow/migration"
	"cadastre/registry"
)

const holderTable = "id,sponsor,email,name,city,country_code\nholder,acme,a@b.test,Jo,Town,US\n"

// worldWithRequest has the imported contact "holder", whose e-mail address staff asked about on
// 1 March 2027, and no name yet.
func worldWithRequest(t *testing.T) (w *world, domains *migration.Tables) {
	w = newWorld(t, date("2027-03-01"))
	w.setPolicy(func(p *registry.TLDPolicy) { p.VerifyDeleteAfterDays = 90 })
	contacts := writeFile(t, "c.csv", holderTable)
	w.take(&migration.Tables{Contacts: contacts}, migration.Options{})
	w.do("operator", "contact_verification_request", `"id": "holder", "fields": ["email"]`)
	domains = domainTable(t, "name,sponsor,expires_at,registrant,name_servers,statuses\na.example,acme,2028-01-01,holder,ns.b.test,ok\n")
	domains.Contacts = contacts
	return w, domains
}

func TestARepeatedImportKeepsADeadline(t *testing.T) {
	w, domains := worldWithRequest(t)
	w.pass(date("2027-03-20"))
	w.take(domains, migration.Options{})
	want(t, "{1 0 1 0 0}", w.take(domains, migration.Options{}).Domains)
	want(t, "true", w.domain("a.example").Verification.Holds())
	w.wantConsistent()
}

func TestADepositCarriesADeadline(t *testing.T) {
	old, domains := worldWithRequest(t)
	old.take(domains, migration.Options{})
	old.pass(date("2027-03-20"))
	w := newWorld(t, old.now())
	w.take(deposits(old.depositNow()), migration.Options{})
	d := w.domain("a.example")
	want(t, "[serverHold] 2027-05-30 00:00:00", d.Statuses, d.Verification.DeleteAt)
	w.wantConsistent()
	w.do("operator", "contact_verify", `"id": "holder", "check": {"method": "reachability"}`)
	wantAll(t, w.zone(), "a.example.")
}

func TestADepositCarriesAnUnconfirmedAddress(t *testing.T) {
	old := newWorld(t, date("2027-03-01"))
	old.take(&migration.Tables{
		Contacts: writeFile(t, "c.csv", "id,sponsor,email,name,city,country_code,has_unconfirmed_email\nholder,acme,a@b.test,Jo,Town,US,true\nadmin,acme,b@b.test,Al,Town,US,\n"),
		Domains:  writeFile(t, "d.csv", "name,sponsor,expires_at,registrant,contact_admin\na.example,acme,2030-01-01,holder,admin\n"),
	}, migration.Options{})
	w := newWorld(t, old.now())
	w.take(deposits(old.depositNow()), migration.Options{})
	want(t, "true false", w.contact("holder").HasUnconfirmedEmail, w.contact("admin").HasUnconfirmedEmail)
}

func TestACorrectedValueLosesItsCheck(t *testing.T) {
	w := newWorld(t, date("2027-03-01"))
	w.take(&migration.Tables{Contacts: writeFile(t, "c.csv",
		"id,sponsor,email,name,city,country_code,check\nholder,acme,a@b.test,Jo,Town,US,field=address&state=verified&at=2027-01-01\n")}, migration.Options{})
	want(t, "verified", w.contact("holder").Checks.Of(registry.CheckedAddress).State)
	w.take(&migration.Tables{Contacts: writeFile(t, "c.csv", strings.Replace(holderTable, "Town", "City", 1))}, migration.Options{}, "corrected")
	want(t, "0", len(w.contact("holder").Checks))
}

func TestANumberInTheWrongColumnIsNotRepeated(t *testing.T) {
	w := newWorld(t, date("2027-03-01"))
	_, report, err := w.try(&migration.Tables{Contacts: writeFile(t, "c.csv",
		"id,sponsor,email,name,city,country_code,kind\nholder,acme,a@b.test,Jo,Town,US,national:CH:756123\n")}, migration.Options{})
	if err != nil {
		report += err.Error()
	}
	want(t, "true false", strings.Contains(report, "want person or organisation"), strings.Contains(report, "756123"))
}

func TestAnImportTakesAMovedDeadline(t *testing.T) {
	inBothModes(t, false, func(t *testing.T, w *world) {
		old, domains := worldWithRequest(t)
		old.take(domains, migration.Options{})
		w.take(deposits(old.depositNow()), migration.Options{})
		old.do("operator", "freeze", `"tld": "example", "on": true`)
		old.pass(date("2027-03-06"))
		old.do("operator", "freeze", `"tld": "example"`)
		old.pass(date("2027-03-07"))
		w.pass(old.now())
		for _, corrected := range []string{"1", "0"} {
			want(t, corrected, w.take(deposits(old.depositNow()), migration.Options{}).Domains.Corrected)
		}
		v := w.domain("a.example").Verification
		want(t, "2027-03-20 00:00:00 2027-06-04 00:00:00", v.HoldAt, v.DeleteAt)
	})
}
