package portal

import (
	"fmt"
	"net/http"
	"strings"
	"testing"

	"cadastre/registry"
	"cadastre/store"
)

func TestLoginReachesBothSpellingsOfAMailbox(t *testing.T) {
	w := newWorld(t)
	w.contact("reg-a", "jo-1", "old@mail.test")
	w.contact("reg-a", "jo-2", "jo@xn--bcher-kva.test")
	w.Must(`reg-a contact_update {"id": "jo-1", "additional_email": {"address": "jo@bücher.test", "primary": true}}`,
		`reg-a domain_create {"name": "first.example", "registrant": "jo-1"}`, `reg-a domain_create {"name": "second.example", "registrant": "jo-2"}`)
	for _, typed := range []string{"Jo <JO@Bücher.test>", "jo@xn--bcher-kva.test"} {
		c := w.client()
		c.post("/login", "email", typed).is(http.StatusOK)
		c.post(w.link("jo@xn--bcher-kva.test", "/enter")).leadsTo("/names")
		c.get("/names").is(http.StatusOK, "first.example", "second.example")
	}
	w.requireConsistent()
}

func TestSingleWordsAreNoNameServers(t *testing.T) {
	w := newWorld(t)
	c := w.as("tech")
	c.post(shop+"/servers", "servers", ",").is(http.StatusUnprocessableEntity, "“,” is not the full name")
	c.post(shop+"/servers", "servers", "ns1\nns2").is(http.StatusUnprocessableEntity, "“ns1” is not the full name of a name server")
	c.post(shop+"/servers", "servers", "ns1.host.test and ns2.host.test").is(http.StatusUnprocessableEntity, "“and” is not the full name")
	if servers := w.domain("shop.example").NameServers; len(servers) > 0 {
		t.Errorf("the name has the servers %v", servers)
	}
}

func TestPastedDSRecords(t *testing.T) {
	w := newWorld(t)
	c, half := w.as("tech"), strings.Repeat("a1", 16)
	c.post(shop+"/dnssec", "records",
		fmt.Sprintf("shop.example. in ds 1 13 2 %s%[1]s ; old\r\nshop.example. 3600 IN DS 2 13 2 (\r\n  %[1]s\r\n  %[1]s )", half)).leadsTo(saved)
	c.post(shop+"/dnssec", "records", "blog.example. 3600 IN DS 3 13 2 "+half+half).
		is(http.StatusUnprocessableEntity, "belongs to blog.example., and not to shop.example")
	c.post(shop+"/dnssec", "records", "257 3 13 "+strings.Repeat("mdsx", 21)+"mA==").is(http.StatusUnprocessableEntity, "That is a DNSKEY record")
	c.post(shop+"/dnssec", "records", "; no answer").is(http.StatusUnprocessableEntity, "“; no answer” is not such a record")
	if ds := w.domain("shop.example").DS; len(ds) != 2 || ds[0].KeyTag != 1 || ds[1].KeyTag != 2 || len(ds[1].Digest) != 32 {
		t.Errorf("the name has the records %+v", ds)
	}
}

func TestSearchTakesNamesAsPeopleWriteThem(t *testing.T) {
	w := newWorld(t)
	for _, typed := range []string{"WWW.free.example", "free%E3%80%82example", "https://www.free.example/shop", "Free.", "www.free"} {
		w.client().get("/?q="+typed).is(http.StatusOK, "free.example Available").lacks("www.free.example<")
	}
	w.client().get("/?q=www.example").is(http.StatusOK, "www.example Available")
}

func TestApplicationFromKosovoWithAPastedNumber(t *testing.T) {
	w := newWorld(t)
	c := w.client()
	c.post("/apply", person("name", "new.example", "years", "1", "country", "xk",
		"voice", "\u202a+38338123456\u202c", "email", "mailto:arta@mail.test")...).is(http.StatusOK)
	c.post(w.link("arta@mail.test", "/confirm")).is(http.StatusOK, "We have your application")
	must(t, w.decide(w.requests(registry.RequestWaiting)[0].ID, "APPROVE"))
	registrant := w.domain("new.example").Registrant
	w.View(func(tx *store.ReadTx) {
		if holder, _ := tx.Contact(registrant); holder.Voice.Number != "+383.38123456" ||
			holder.Postal[0].CountryCode != "XK" || holder.Email != "arta@mail.test" {
			t.Errorf("the holder is %+v", holder)
		}
	})
}

func TestApplicationWithTheNameOfACountry(t *testing.T) {
	w := newWorld(t)
	c := w.client()
	c.post("/apply", person("name", "new.example", "years", "1", "country", "montenegro", "email", "ana@mail.test")...).is(http.StatusOK)
	c.post(w.link("ana@mail.test", "/confirm")).is(http.StatusOK, "We have your application")
	must(t, w.decide(w.requests(registry.RequestWaiting)[0].ID, "APPROVE"))
	registrant := w.domain("new.example").Registrant
	w.View(func(tx *store.ReadTx) {
		if holder, _ := tx.Contact(registrant); holder.Postal[0].CountryCode != "ME" {
			t.Errorf("the holder is %+v", holder)
		}
	})
}
