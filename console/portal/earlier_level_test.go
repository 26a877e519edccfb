package portal

import (
	"net/http"
	"testing"

	"cadastre/registry"
	"cadastre/store"
)

// atLevel6 applies commands by the rules of release 0.3.0.
func (w *world) atLevel6(lines ...string) {
	w.t.Helper()
	setLevel := func(level uint32) {
		must(w.t, w.Store.Update(func(tx *store.Tx) error { tx.SetFeatureLevel(level); tx.Keep(); return nil }))
	}
	setLevel(6)
	w.Must(lines...)
	setLevel(registry.MaxFeatureLevel)
}

func TestOfferThatEndedAtLevel6StaysEnded(t *testing.T) {
	w := newWorld(t)
	w.as("holder").post(shop+"/handover", "email", "next@mail.test")
	link := w.link("next@mail.test", "/accept")
	w.atLevel6(`staff domain_server_transfer {"name": "shop.example", "to": "reg-a"}`)
	w.Must(`staff domain_server_transfer {"name": "shop.example", "to": "nic"}`)
	if offers := w.requests(registry.RequestUnconfirmed); len(offers) > 0 {
		t.Errorf("the offer is still stored: %+v", offers[0])
	}
	w.client().post(link, person()...).is(http.StatusNotFound)
}

func TestNameServerOfOneLabelFromLevel6CanStay(t *testing.T) {
	w := newWorld(t)
	w.atLevel6(`nic host_create {"name": "ns1", "roid": "HNS1"}`, `nic domain_update {"name": "shop.example", "add_name_servers": ["ns1"]}`)
	w.as("holder").post(shop+"/servers", "servers", "ns1\nns2.hoster.test").is(http.StatusSeeOther)
	if got := w.domain("shop.example").NameServers; len(got) != 2 {
		t.Errorf("the name servers are %v, want ns1 and ns2.hoster.test", got)
	}
}
