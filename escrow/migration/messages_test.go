package migration_test

import (
	"fmt"
	"testing"

	"cadastre/escrow/migration"
	"cadastre/registry"
	"cadastre/store"
)

// It is 1 March, and notices come 30 and 7 days before the expiry.
func TestADryRunCountsTheMessagesThatFollow(t *testing.T) {
	w := worldOfAcme(t, false)
	w.do("operator", "registrar_create", `"id": "house", "roid": "H", "currency": "EUR", "tlds": ["example"], "house": true`)
	w.do("operator", "billing_settings", `"seller": {"name": "Registry", "country": "NO", "tax_number": "NO123", "registration_number": "123"},
		"tax": {"category": "S", "rate": 2500}, "bank_accounts": [{"currency": "EUR", "iban": "NL91ABNA0417164300"}]`)
	w.setPolicy(func(p *registry.TLDPolicy) {
		p.DirectEnabled = true
		p.ExpiryNoticeDays = []uint32{30, 7}
		p.ExpiryGraceDays = 20
	})
	rows := "sponsor," + sheetHead
	for i, row := range [][3]string{
		{"house", "2027-03-20", "ada"},
		{"house", "2027-03-25", "ada"}, // in the same request
		{"house", "2027-03-12", "bo"},  // with a notice on 5 March too
		{"house", "2027-04-03", "cy"},  // only with a notice on 4 March
		{"house", "2028-03-20", "di"},
		{"acme", "2027-03-20", "ed"},
	} {
		rows += fmt.Sprintf("%s,name%d.example,%s,%s,%[4]s@mail.test,Oslo,NO\n", row[0], i, row[1], row[2])
	}
	w.take(domainRows(t, "sponsor,name,expires_at\nhouse,name2.example,2029-01-01\n"), migration.Options{}) // so that one name is corrected
	source := domainRows(t, rows)
	s := w.take(source, migration.Options{DryRun: true})
	want(t, "2 3 2", s.Messages.PaymentRequests, s.Messages.NamesToPay, s.Messages.ExpiryNotices)
	wantAll(t, s.Text("report"), " 2 payment requests", " 2 expiry notices within 7 days")

	w.take(source, migration.Options{})
	w.pass(date("2027-03-02"))
	references := map[string]bool{}
	for i := range 6 {
		roid := w.domain(registry.DomainName(fmt.Sprintf("name%d.example", i))).ROID
		w.View(func(tx *store.ReadTx) {
			for _, request := range tx.PaymentRequests(store.RequestsFor(roid), 10) {
				references[request.Reference] = true
			}
		})
	}
	want(t, "2 0", len(references), w.take(source, migration.Options{DryRun: true}).Messages.PaymentRequests)
}
