package portal

import (
	"fmt"
	"net/http"
	"regexp"
	"strings"
	"testing"
	"time"

	"cadastre/query/invoice"
	"cadastre/registry"
	"cadastre/store"
)

const billingSettings = `"seller": {"name": "Registry", "country": "NL", "tax_number": "NL000099998B57", "registration_number": "1"},
	"tax": {"category": "S", "rate": 2100}, "number_prefix": "INV-"`

// billCustomers makes a payment request for each name, and returns their references by name.
func (w *world) billCustomers(names ...string) map[string]string {
	w.Must(`staff billing_settings {` + billingSettings + `}`)
	w.setPolicy(func(p *registry.TLDPolicy) {
		p.DirectEnabled, p.DirectRenewPriceMinor, p.ExpiryNoticeDays, p.ExpiryGraceDays = true, 1210, []uint32{30}, 20
	})
	for _, name := range names {
		w.Must(fmt.Sprintf(`staff billing_request {"names": [%q]}`, name))
	}
	references := map[string]string{}
	w.View(func(tx *store.ReadTx) {
		for _, p := range tx.PaymentRequests(store.OpenRequests, len(names)) {
			references[string(p.Items[0].Name)] = p.Reference
		}
	})
	return references
}

const bothNames = "shop.example second.example"

// ticks sends the form that has the offered names, with a tick at the chosen ones.
func (c *client) ticks(offered, chosen string) *answer {
	fields := []string{"names", offered}
	for name := range strings.FieldsSeq(chosen) {
		fields = append(fields, tickPrefix+name, "yes")
	}
	return c.post("/payments", fields...)
}

func TestOneRequestForAllOwnNames(t *testing.T) {
	w := newWorld(t)
	w.billCustomers()
	w.Must(`nic domain_create {"name": "second.example", "registrant": "holder"}`)
	w.pass(320 * 24 * time.Hour)
	c := w.as("holder")
	c.get("/payments").is(http.StatusOK, "second.example", "shop.example")
	for _, names := range []string{"", "bert.example", "far.example", "shop.example bert.example", "shop.example shop.example"} {
		if a := c.ticks(names, names); a.Code < http.StatusBadRequest || a.Code >= http.StatusInternalServerError {
			t.Errorf("a request for %q is answered with %d", names, a.Code)
		}
	}
	c.get(c.ticks(bothNames, bothNames).Header().Get("Location")).is(http.StatusOK, "To pay: 24.20 EUR")
	w.requireConsistent()
}

func TestExpiredNameIsUrgentAndHasOneAction(t *testing.T) {
	w := newWorld(t)
	w.billCustomers()
	marked := func(id, path string) string {
		var found []string
		for _, match := range regexp.MustCompile(`class="(?:note stop )?(urgent|main|harm)">(\w+)`).FindAllStringSubmatch(w.as(id).get(path).Body.String(), -1) {
			found = append(found, match[1]+" "+match[2])
		}
		return strings.Join(found, ", ")
	}
	want := func(id, path, marks string) {
		t.Helper()
		if got := marked(id, path); got != marks {
			t.Errorf("%s sees %q on %s, want %q", id, got, path, marks)
		}
	}
	want("bert", "/names", "")
	want("holder", shop, "main Name, harm Delete")
	w.pass(w.domain("shop.example").ExpiresAt.Add(time.Hour).Sub(w.now()))
	want("bert", "/names", "urgent Expired, main Pay")
	want("holder", shop, "urgent Expired, main Pay, harm Delete")
	want("tech", "/names", "urgent Expired")
	w.as("tech").get(shop).is(http.StatusOK, "its holder has to contact its registrar").lacks("Renew")
}

// The name has 20 days of grace and 30 of redemption. No statement arrives, so it outlasts each by two weeks.
func TestPagesPromiseNothingAfterTheLastDay(t *testing.T) {
	w := newWorld(t)
	w.billCustomers()
	passDays := func(days int) {
		for range days {
			w.pass(24 * time.Hour)
		}
	}
	w.pass(w.domain("shop.example").ExpiresAt.Add(time.Hour).Sub(w.now()))
	w.as("holder").get(shop).is(http.StatusOK, "unless it is renewed by").lacks("too late")
	passDays(21)
	w.as("holder").get(shop).is(http.StatusOK, "the last day to renew it has passed")
	passDays(15)
	w.as("holder").get(shop).is(http.StatusOK, "can still be restored (until").lacks("too late")
	passDays(30)
	w.as("holder").get(shop).is(http.StatusOK, "the last day to restore it has passed").lacks("can still be restored")
	passDays(14)
	w.as("holder").get(shop).is(http.StatusOK, "it will soon be free").lacks("restore")
}

func TestRequestHasItsValuesInGroups(t *testing.T) {
	w := newWorld(t)
	reference := w.billCustomers("shop.example")["shop.example"]
	grouped := regexp.MustCompile(`....`).ReplaceAllString(reference, "$0 ")
	w.as("holder").get("/payments/"+reference).is(http.StatusOK, "Amount 12.10 EUR Payment reference "+grouped).lacks("Account")
}

// At every time of day, one of the two zones has another date than UTC.
func TestRequestAndInvoiceNameTheSameDays(t *testing.T) {
	for zone, hours := range map[string]int{"Etc/GMT-14": 14, "Etc/GMT+12": -12} {
		t.Run(zone, func(t *testing.T) {
			w := newWorld(t)
			reference := w.billCustomers("shop.example")["shop.example"]
			w.Must(fmt.Sprintf(`staff billing_settings {%s, "time_zone": %q, "offsets": [{"from_ms": 1000, "seconds": %d}]}`, billingSettings, zone, hours*3600))
			expiry := func() time.Time { return w.domain("shop.example").ExpiresAt.In(time.FixedZone(zone, hours*3600)) }
			from, unpaid := expiry(), w.as("holder").get("/payments/"+reference)
			w.Must(fmt.Sprintf(`staff billing_book {"registrar": %q, "kind": "payment", "amount_minor": 1210}`, reference))
			w.pass(time.Minute)
			term := func(layout string) string { return from.Format(layout) + " to " + expiry().Format(layout) }

			unpaid.is(http.StatusOK, term("2 January 2006"))
			w.View(func(tx *store.ReadTx) {
				issued, err := invoice.Find(tx, "", "INV-000001")
				must(t, err)
				document, err := invoice.DocumentOf(tx, issued)
				must(t, err)
				if got, want := document.Lines[0].Description, term(time.DateOnly); !strings.Contains(got, want) {
					t.Errorf("the invoice says %q, want %s", got, want)
				}
			})
		})
	}
}

func TestOnlyItsCustomerCancelsAnOrder(t *testing.T) {
	w := newWorld(t)
	path := "/payments/" + w.billCustomers("shop.example")["shop.example"]
	w.as("bert").post(path).is(http.StatusNotFound)
	c := w.as("holder")
	c.get(path).is(http.StatusOK, "To pay", "Cancel this order")
	for range 2 {
		c.post(path).is(http.StatusSeeOther)
	}
	c.get(path).is(http.StatusOK, "No longer valid").lacks("Cancel this order")
	w.requireConsistent()
}

// worldWithTwoDueNames returns the path of the request for shop.example and second.example, an hour before they expire.
func worldWithTwoDueNames(t *testing.T) (w *world, standing string) {
	w = newWorld(t)
	w.billCustomers()
	w.Must(`nic domain_create {"name": "second.example", "registrant": "holder"}`)
	w.pass(w.domain("shop.example").ExpiresAt.Add(-time.Hour).Sub(w.now()))
	return w, w.as("holder").ticks(bothNames, bothNames).Header().Get("Location")
}

func TestNoPageAsksTwiceForAName(t *testing.T) {
	w, standing := worldWithTwoDueNames(t)
	c := w.as("holder")
	c.get(standing).is(http.StatusOK, "To pay: 24.20 EUR", "Tick the names that you want to keep").lacks("Cancel this order")
	first := c.ticks(bothNames, "shop.example").Header().Get("Location")
	for _, path := range []string{"/payments", standing, "/names", shop, "/names/second.example"} {
		c.get(path).is(http.StatusOK).lacks("24.20")
	}
	c.get("/payments").is(http.StatusOK, "To pay: 12.10 EUR", "takes the place of this request")
	for path, want := range map[string]string{shop: first, standing: first, "/names/second.example": standing} {
		if !strings.Contains(c.get(path).Body.String(), `href="`+want+`"`) {
			t.Errorf("%s does not lead to %s", path, want)
		}
	}

	c.get(c.ticks(bothNames, "second.example").Header().Get("Location")).is(http.StatusOK, "To pay: 12.10 EUR")
	c.get(first).is(http.StatusOK, "No longer valid")
	c.ticks(bothNames, "").is(http.StatusUnprocessableEntity, "Tick at least one name")
	w.requireConsistent()
}

func TestCreditWaitsForTheTicks(t *testing.T) {
	w, standing := worldWithTwoDueNames(t)
	w.Must(fmt.Sprintf(`staff billing_book {"registrar": %q, "kind": "payment", "amount_minor": 1210}`, strings.TrimPrefix(standing, "/payments/")))
	for range 22 {
		w.pass(24 * time.Hour)
	}
	c := w.as("holder")
	page := c.get(standing).is(http.StatusOK, "Your credit of 12.10 EUR waits").lacks("To pay")
	if strings.Contains(page.Body.String(), " checked") {
		t.Error("the page proposes a name")
	}
	c.get(shop).is(http.StatusOK, "Choose the names to keep").lacks("too late", "Pay 12.10")
	order := c.ticks(bothNames, "second.example").Header().Get("Location")
	w.pass(time.Minute)
	c.get(order).is(http.StatusOK, "Paid", "INV-000001")
	w.requireConsistent()
}
