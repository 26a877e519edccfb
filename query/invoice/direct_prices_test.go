package invoice_test

import (
	"strings"
	"testing"

	"google.golang.org/protobuf/encoding/protojson"

	"cadastre/fsm/core"
	"cadastre/query/invoice"
	"cadastre/registry"
	"cadastre/store"
)

func TestDirectPricesChangeFromADate(t *testing.T) {
	d := newDesk(t)
	change := func(edit func(*registry.TLDPolicy)) error {
		var p registry.TLDPolicy
		d.View(func(tx *store.ReadTx) { p = tx.TLDs()[0].Policy })
		edit(&p)
		return d.Send("operator", "tld_put", `"name": "example", "roid": "T", "policy": %s`, protojson.Format(core.PolicyToProto(&p)))
	}
	wantDue := func(reference, want string) {
		t.Helper()
		d.View(func(tx *store.ReadTx) {
			p, _ := tx.PaymentRequest(reference)
			if due := invoice.RequestOf(tx, p).Due; due != want {
				t.Errorf("on %s, %s is due, want %s", d.Now, due, want)
			}
		})
	}
	dearer := registry.DirectPriceChange{From: d.Now.AddDate(0, 0, 7), CreatePriceMinor: 3000, RenewPriceMinor: 1500, RestorePriceMinor: 7000}
	if err := change(func(p *registry.TLDPolicy) { p.DirectPriceChanges = []registry.DirectPriceChange{dearer} }); err != nil {
		t.Fatal(err)
	}
	earlier := d.asks("one")
	d.Now = dearer.From
	d.settle()
	wantDue(earlier, "12.10")
	wantDue(d.asks("two"), "15.00")
	wantDue(d.Do("operator", "billing_request", `"names": ["new.example"], "registrant": "jane"`).GetPaymentRequest(), "30.00")

	overtaken := registry.DirectPriceChange{From: dearer.From.AddDate(0, 0, -1), RenewPriceMinor: 1}
	negative := registry.DirectPriceChange{From: dearer.From.AddDate(1, 0, 0), RenewPriceMinor: -1}
	for words, edit := range map[string]func(*registry.TLDPolicy){
		"in place of direct.":      func(p *registry.TLDPolicy) { p.DirectRenewPriceMinor = 1400 },
		"all earlier changes":      func(p *registry.TLDPolicy) { p.DirectPriceChanges = []registry.DirectPriceChange{overtaken, dearer} },
		"the earliest comes first": func(p *registry.TLDPolicy) { p.DirectPriceChanges = []registry.DirectPriceChange{dearer, overtaken} },
		"between 0 and":            func(p *registry.TLDPolicy) { p.DirectPriceChanges = []registry.DirectPriceChange{dearer, negative} },
	} {
		if err := change(edit); err == nil || !strings.Contains(err.Error(), words) {
			t.Errorf("got %v, want a refusal with %q", err, words)
		}
	}
}
