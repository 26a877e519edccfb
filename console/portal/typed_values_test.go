package portal

import (
	"net/http"
	"strings"
	"testing"
)

func TestAllWrongFieldsAreMarkedAtOnce(t *testing.T) {
	w := newWorld(t)
	a := w.client().post("/apply", "name", "new.example", "years", "1", "kind", "organisation", "person", "Jürg Müller", "street", "Seeweg 3",
		"country", "CH", "voice", "044 123", "email", "juerg").
		is(http.StatusUnprocessableEntity, "“City”", "the whole telephone number", "one e-mail address")
	page := a.Body.String()
	for _, kept := range []string{`id="wrong-org"`, `value="044 123"`, `value="Seeweg 3"`, `<option value="CH" selected>Switzerland`} {
		if !strings.Contains(page, kept) {
			t.Errorf("the form lacks %s", kept)
		}
	}
	if marked := strings.Count(page, "aria-invalid"); marked != 4 {
		t.Errorf("%d fields are marked, want 4", marked)
	}
}

func TestValuesAreReadAsPeopleTypeThem(t *testing.T) {
	w := newWorld(t)
	c := w.as("holder")
	c.post("/data/holder/change", "street", "Kade 1", "city", "Arnhem", "country", "Nederland", "voice", "06 12345678")
	c.get("/data").is(http.StatusOK, "+31 612345678", "Netherlands")
	c.post("/names/shop.example/servers", "servers", "Nameserver 1: ns1.shop.example 185.12.4.300").
		is(http.StatusUnprocessableEntity, "“185.12.4.300” is not an IP address")
	w.client().post("/report", "name", "https://shop.example/", "category", "spam", "details", "Call \u200e+31 6 12345678\u200e now").
		is(http.StatusOK, "shop.example")
}
