package migration_test

import (
	"fmt"
	"testing"
	"time"

	"cadastre/escrow/migration"
	"cadastre/registry"
	"cadastre/store"
)

// acceptingOverdue has the options of an import whose objects may be past their dates.
func acceptingOverdue() migration.Options {
	return migration.Options{Accept: []string{"charged", "expired", "overdue_transfer"}}
}

func TestAnImportStopsBeforeALossThatNobodyAccepted(t *testing.T) {
	const head = "name,sponsor,expires_at,expiry_grace_ends_at,transfer,transfer_requested_at,transfer_act_at\nfine.example,acme,2028-01-01,,,,\n"
	for loss, row := range map[string]string{
		"charged":          "old.example,acme,2019-03-01,,,,",
		"expired":          "old.example,acme,2027-01-01,2027-02-01,,,",
		"overdue_transfer": `old.example,acme,2028-01-01,,"pending, acme to beta",2027-02-01,2027-02-06`,
	} {
		w := newWorld(t, date("2027-03-01"))
		source := domainTable(t, head+row+"\n")
		wantAll(t, w.take(source, migration.Options{DryRun: true}, "["+loss+"]").Text(""), "nothing without --accept "+loss)
		_, report, err := w.try(source, migration.Options{Accept: []string{"phone"}})
		wantAll(t, fmt.Sprint(err), "nothing was imported", "add --accept "+loss)
		wantAll(t, report, "domain old.example", "["+loss+"]")
		w.View(func(tx *store.ReadTx) {
			_, hasRegistrar := tx.Registrar("acme")
			want(t, "false false", hasRegistrar, tx.HasDomain("fine.example"))
		})
		want(t, "0 2", w.take(source, migration.Options{Accept: []string{loss}}).Misfits, w.countDomains())
	}
}

func TestOnlyAChangeNeedsConsent(t *testing.T) {
	w := newWorld(t, date("2027-03-01"))
	w.setPolicy(func(p *registry.TLDPolicy) { p.AutoRenew = false })
	const old = "name,sponsor,expires_at\nold.example,acme,2027-01-01\n"
	w.take(domainTable(t, old), acceptingOverdue())
	w.pass(w.now().Add(time.Hour))
	w.take(domainTable(t, old+"new.example,acme,2028-01-01\n"), migration.Options{}, "[expired]")

	_, _, err := w.try(domainTable(t, old+"new.example,acme,2026-01-01\n"), migration.Options{})
	wantAll(t, fmt.Sprint(err), "1 would leave the zone", "--accept expired")
	want(t, "2028-01-01 00:00:00", w.domain("new.example").ExpiresAt)
}

func TestANameWhoseHolderGetsAnotherIDNeedsConsentToo(t *testing.T) {
	w := newWorld(t, date("2027-03-01"))
	const id = "an-id-that-is-far-too-long"
	source := tables(t, "", id+",acme,a@b.test,Jo,Town,US\n", "")
	source.Domains = domainTable(t, "name,sponsor,expires_at,registrant\nold.example,acme,2019-03-01,"+id+"\n").Domains
	_, _, err := w.try(source, migration.Options{Accept: []string{"contact_id"}})
	wantAll(t, fmt.Sprint(err), "--accept charged")
}
