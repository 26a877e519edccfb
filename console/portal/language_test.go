package portal

import (
	"fmt"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"cadastre/admin/diagnose"
	"cadastre/fsm"
	"cadastre/fsm/core"
	"cadastre/registry"
	"cadastre/registry/policy/document"
	"cadastre/store"
)

func TestExpiredNameIsNotCalledActive(t *testing.T) {
	w := newWorld(t)
	w.setPolicy(func(p *registry.TLDPolicy) { p.AutoRenew, p.ExpiryGraceDays = false, 30 })
	w.pass(392 * 24 * time.Hour)
	c, end := w.as("holder"), w.domain("shop.example").ExpiresAt.UTC().AddDate(0, 0, 30)
	for _, path := range []string{"/names", shop, "/lookup?name=shop.example"} {
		c.get(path).is(http.StatusOK, "Expired; unless it is renewed by "+end.Format("2 January 2006, 15:04 UTC,"), "Expired on").lacks("Active", "Expires on")
	}
	w.View(func(tx *store.ReadTx) {
		facts, err := diagnose.Facts(tx, "shop.example")
		must(t, err)
		if text := diagnose.Explain("shop.example", facts).Text(); !strings.Contains(text, "Expired; can be renewed until "+end.UTC().Format("2 Jan 2006 15:04")+" UTC") {
			t.Errorf("domain why says: %s", text)
		}
	})
	w.Must(`staff billing_settings {"no_invoices": true, "time_zone": "Asia/Tokyo", "offsets": [{"from_ms": 1000, "seconds": 32400}]}`)
	c.get(shop).is(http.StatusOK, end.Add(9*time.Hour).Format("2 January 2006, 15:04 JST"))
}

func TestNotAvailableSaysWhy(t *testing.T) {
	w := newWorld(t)
	w.setPolicy(func(p *registry.TLDPolicy) {
		p.MinLabelLength, p.MaxLabelLength, p.RefuseDigitsOnly, p.ReservedLabels = 3, 8, true, []string{"police"}
	})
	for typed, want := range map[string]string{
		"shop": "registered already", "police": "has reserved it", "ab": "at least 3 characters", "abcdefghi": "at most 8 characters", "123": "only of digits",
		"жук": "not allowed here", "a.new.example": "directly below .example",
	} {
		w.client().get("/?q="+url.QueryEscape(typed)).is(http.StatusOK, "Not available", want)
	}
	w.client().get("/lookup?name=police.example").is(http.StatusNotFound, "has reserved it")
	w.setPolicy(func(p *registry.TLDPolicy) { p.PortalApplications = false })
	w.client().get("/lookup?name=police.example").is(http.StatusNotFound, "A registrar can tell you").lacks("reserved")
}

func TestRefusalsAreTranslated(t *testing.T) {
	w := newWorld(t)
	w.setPolicy(func(p *registry.TLDPolicy) {
		p.RegistrantCountries, p.RequiredContacts, p.MinNameServers, p.MaxDelegationSigners = []string{"CH", "AT"}, []string{"admin"}, 2, 1
	})
	c, digest := w.as("holder"), strings.Repeat("AB", 32)
	c.get("/?lang=de")
	for want, request := range map[string][]string{
		"hier liegen: Schweiz, Österreich.":  append([]string{"/data/holder/change"}, person("country", "DE")...),
		"braucht einen Kontakt in der Rolle": {shop + "/contacts", "remove", "admin:admin"},
		"Eine Domain hat 2 bis":              {shop + "/servers", "servers", "ns1.hoster.test"},
		"öffentliche IP-Adressen":            {shop + "/servers", "servers", "ns1.hoster.test ns.shop.example 127.0.0.1"},
		"um einen aktuellen, etwa 13":        {shop + "/dnssec", "records", "1 5 2 " + digest},
		"höchstens 1 DNSSEC":                 {shop + "/dnssec", "records", "1 13 2 " + digest + "\n2 13 2 " + digest},
	} {
		c.post(request[0], request[1:]...).is(http.StatusUnprocessableEntity, want)
	}
	v := &visit{server: w.server, language: "de"}
	for n := range 256 {
		fault := registry.Fault(n)
		text := v.ruleText(&registry.Error{Rule: registry.NewRule("delegation", "fault", fault.String(), "server", "ns.hoster.test")})
		if fault.Severity() == registry.SeverityFailure && !strings.Contains(text, "ns.hoster.test") {
			t.Errorf("%s: %s", fault, text)
		}
	}
}

func TestNamesAreInTheOrderOfTheAlphabet(t *testing.T) {
	w := newWorld(t)
	w.setPolicy(func(p *registry.TLDPolicy) { p.IDNTables = []string{"de"} })
	var want, got []string
	for n := range namesOfPage + 2 {
		want = append(want, fmt.Sprintf("%c%02d.example", []rune("aä")[n%2], n))
		name, err := registry.ParseTypedName(want[n])
		must(t, err)
		w.Must(fmt.Sprintf(`nic domain_create {"name": %q, "registrant": "bert"}`, name))
	}
	c := w.as("bert")
	for path := "/names"; path != ""; {
		a := c.get(path)
		got = append(got, regexp.MustCompile(`\S+\.example`).FindAllString(a.text(), -1)...)
		path = regexp.MustCompile(`/names\?after=[^"]+`).FindString(a.Body.String())
	}
	if !slices.Equal(got, append(want, "bert.example")) {
		t.Errorf("the pages list %q", got)
	}
}

func TestLookupShowsOnlyWhatIsPublic(t *testing.T) {
	w := newWorld(t)
	w.as("holder").get("/lookup?name=shop.example").is(http.StatusOK, "Example Registry", "Country Switzerland").lacks("Lane 1", "@mail.test")
	w.setPolicy(func(p *registry.TLDPolicy) { p.PortalEnabled, p.PortalApplications = false, false })
	c := w.client()
	w.stopClock()
	for range 30 {
		c.get("/lookup?name=far.other").is(http.StatusOK)
	}
	c.get("/lookup?name=far.other").is(http.StatusTooManyRequests)
}

func TestLookupOffersEachEnding(t *testing.T) {
	newWorld(t).client().get("/lookup?name="+url.QueryEscape("їжак")).is(http.StatusNotFound, "Look up їжак.example", "Look up їжак.other").lacks("not registered")
}

func TestLookupCallsASecondLevelAnEnding(t *testing.T) {
	w := newWorld(t)
	put := w.Command(`staff tld_put {"name": "co.example", "roid": "TCO"}`)
	w.View(func(tx *store.ReadTx) {
		tld, _ := tx.TLD("example")
		level, _, err := document.SecondLevel(tld, "co.example", nil)
		must(t, err)
		put.GetTldPut().Policy = core.PolicyToProto(&level.Policy)
	})
	result, err := w.Registry.Propose(t.Context(), put)
	must(t, err)
	must(t, fsm.ResultError(result))
	w.client().get("/lookup?name=co.example").is(http.StatusNotFound, "Names are registered directly below .co.example.").
		lacks("not registered", "whether it is available")
}

func TestLongNameIsCalledTooLong(t *testing.T) {
	c := newWorld(t).client()
	for _, label := range []string{strings.Repeat("ї", 58), strings.Repeat("a", 64)} {
		c.get("/?q="+url.QueryEscape(label)).is(http.StatusUnprocessableEntity, "is too long")
	}
}

func TestDoubtfulPhoneIsRefused(t *testing.T) {
	w := newWorld(t)
	for _, number := range []string{"+380 044 123 45 67", "+380 44 1234567 / 68"} {
		w.client().post("/apply", person("name", "new.example", "years", "1", "email", "a@mail.test", "voice", number)...).
			is(http.StatusUnprocessableEntity, "only one telephone number")
	}
}
