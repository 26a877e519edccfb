package console_test

import (
	"strings"
	"testing"
)

// TestStoryClerkWorksInTheRegistrysZone has a registry eleven hours behind UTC, where the site's first
// instant, 09:41 UTC on 16 March 2027, is 22:41 on the 15th.
func TestStoryClerkWorksInTheRegistrysZone(t *testing.T) {
	t.Parallel()
	const zone = "Pacific/Pago Pago time"
	s := houseSite(t)
	s.run(t, "house", "create", "contact", "baker", "--name", "Sina Baker", "--city", "Pago Pago", "--cc", "AS", "--email", "sina@mail.invalid", "--why", "a customer")
	s.run(t, "house", "create", "domain", "bakery.example", "--registrant", "baker", "--why", "a customer")
	s.billCustomers(t)
	s.run(t, "billing", "settings", "-f", fileWith(t, "billing.toml", "time_zone = 'Pacific/Pago_Pago'\n"+directBilling))
	clerk := s.as(t, "operator")

	name := clerk.get("/domains/bakery.example").has("Paid until 15 Mar 2028", "15 Mar 2028 22:41 Expires").lacks("16 Mar 2028", "UTC")
	holdsAll(t, name.Body, "15 Mar 2027, 22:41:07 "+zone)
	name.follow("Printable extract").has("15 Mar 2027, 22:41 " + zone)
	clerk.get("/domains?expires_before=2028-03-16").has("bakery.example", "15 Mar 2028")
	clerk.get("/domains?expires_before=2028-03-15").lacks("bakery.example")
	if csv := clerk.get("/domains.csv?expires_before=2028-03-16").Body; !strings.Contains(csv, "bakery.example") || !strings.Contains(csv, "2028-03-16T09:41:07Z") {
		t.Errorf("the export has other rows than the page, or is not in UTC: %s", csv)
	}
	clerk.get("/audit?until=2027-03-15").has("Times are "+zone, "15 Mar 2027, 22:41", "bakery.example")
	clerk.get("/audit?since=2027-03-16").lacks("bakery.example")
	clerk.get("/registrars/registrar-a/statements").has("March 2027").lacks("February 2027")
	clerk.get("/maintenance/new").has("In "+zone).submit(showChanges, "start", "2027-03-31 20:00").
		has("31 Mar 2027, 20:00", "--start 2027-04-01T07:00:00Z").submit("Tell 3 registrars", "reason", "new disks")
	clerk.get("/maintenance").has("30 3120:00 Maintenance", "15, today")

	clerk.get("/domains?status=expired").lacks("bakery.example")
	s.run(t, "clock", "advance", "368d")
	clerk.get("/domains?status=expired").has("bakery.example", "can be renewed until 4 Apr 2028 22:41 SST").lacks("meadow.example", "secret-b.test")

	b := s.browser(t, "operator")
	b.resize(390, 700)
	for name, path := range map[string]string{"requests": "/billing/requests", "names": "/domains?status=expired", "registrars": "/registrars", "entries": "/registrars/registrar-a/statements/2027-03"} {
		b.open(path)
		b.shoot("phone-" + name)
		if hidden := evaluate[[]string](b, `[...document.querySelectorAll("main td")].filter(e => e.getBoundingClientRect().right > innerWidth).map(e => e.innerText)`); len(hidden) > 0 {
			t.Errorf("%s has %q beyond a phone's screen", path, hidden)
		}
	}
}
