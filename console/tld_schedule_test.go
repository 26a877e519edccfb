package console_test

import (
	"strings"
	"testing"
)

// The site's clock stands at 16 March 2027, and every price of example is 10.00 but that of a restore.
func TestStoryDatedSettingsHaveForms(t *testing.T) {
	t.Parallel()
	s := newSite(t, 1)
	t.Run("prices", func(t *testing.T) { testAnnouncedPrices(t, s) })
	t.Run("promotions", func(t *testing.T) { testPromotionForms(t, s) })
	t.Run("phases", func(t *testing.T) { testPhaseForms(t, s) })
}

func testAnnouncedPrices(t *testing.T, s *site) {
	c := s.as(t, "policy")
	announce := func(pairs ...string) *page {
		return c.get("/tlds/example/prices").follow("Announce new prices").submit(showChanges, pairs...)
	}
	announce("from", "2027-03-01").is(422).has("Choose a time to come")
	announce("from", "2027-09-01", "create_price", "30").submit("Announce", "reason", "later").has("1 Sep 2027, 00:00 Usual 30.00 10.00")
	announce("from", "2027-09-01").is(422).has("announced for this time already")
	premium := c.get("/tlds/example/prices").follow("Announce premium prices")
	premium.submit(showChanges, "from", "2027-09-01", "class", "tier-9", "create_price", "900").is(422)
	premium.submit(showChanges, "from", "2027-09-01", "class", "tier-9", "create_price", "900", "renew_price", "900", "restore_price", "80").
		has("Price changes (1 other stays)", "No name on the list of premium names has the class")
	prices := announce("from", "2027-04-01", "create_price", "20", "renew_price", "25").submit("Announce", "reason", "sooner").
		has("In force Usual 10.00 10.00", "1 Apr 2027, 00:00 Usual 20.00 25.00")
	s.as(t, "auditor").get("/tlds/example/prices").has("20.00").lacks("Announce new", "Remove")
	stale := prices.follow("Remove")
	c.get("/tlds/example/announced-retail-prices/set").submit(showChanges, "from", "2027-04-01", "create_price", "36.30").submit("Announce", "reason", "retail")
	form := c.get("/tlds/example").follow("Change Prices")

	s.run(t, "clock", "advance", "20d")
	c.get(stale.URL.RequestURI()).has("in force by now")
	form.submit(showChanges).is(409)
	c.get("/tlds/example?at=2027-03-20").has("Create price 10.00")
	form = c.get("/tlds/example").has("A year costs 20.00", "Create price 20.00 Renew price 25.00", "Retail price of a registration 36.30").follow("Change Prices")
	form.submit(showChanges).has("This is the policy that is in force")
	form.submit(showChanges, "renew_price", "26").has("Renew price 25.00 26.00").submit("Change 1 setting", "reason", "now").
		has("Create price 20.00 Renew price 26.00")
	c.get("/tlds/example").follow("Change Prices").submit(showChanges, "direct.create_price", "37").submit("Change 1 setting", "reason", "now")
	prices = c.get("/tlds/example/prices").has("In force Usual 20.00 26.00", "1 Sep 2027, 00:00 Usual 30.00", "In force 37.00")
	holdsAll(t, s.epp(t, "registrar-a", "renew", "domain", "meadow.example"), "meadow.example")
	s.as(t, "manager-a").get("/registrars/registrar-a/ledger").has("26.00")
	prices.follow("Remove").submit("Remove the announced", "reason", "called off").lacks("1 Sep 2027")
}

func testPromotionForms(t *testing.T, s *site) {
	c := s.as(t, "scoped")
	form := c.get("/tlds/example/prices").has("There is no promotion").follow("Add a promotion")
	add := func(pairs ...string) *page {
		return form.submit(showChanges, append([]string{"name", "Summer", "from", "2027-06-01", "operation", "create"}, pairs...)...)
	}
	add("until", "2027-07-01").is(422).has("either a discount")
	add("until", "2027-05-01", "price", "5").is(422).has("has to end after it begins")
	add("until", "2027-07-01", "discount", "20 %", "years", "1, 2", "registrar", "registrar-a").submit("Add a promotion", "reason", "campaign").
		has("Summer To come", "20% off")
	s.as(t, "manager-a").get("/registrars/registrar-a/promotions").has("Summer", "20% off")
	s.as(t, "manager-b").get("/registrars/registrar-b/promotions").lacks("Summer")
	list := c.get("/tlds/example/prices")
	form = c.get(linkTo(list, "/promotions/set?"))
	form.submit(showChanges).has("This is the policy that is in force")
	form.submit(showChanges, "discount", "", "price", "4").submit("Change the promotion", "reason", "simpler").has("4.00 EUR a year").lacks("20% off")
	c.get(linkTo(list, "/promotions/remove?")).has("that entry has changed")
	c.get("/tlds/example/prices").follow("Remove").submit("Remove the promotion", "reason", "called off").has("There is no promotion")
}

func testPhaseForms(t *testing.T, s *site) {
	c := s.as(t, "policy")
	add := func(pairs ...string) *page {
		return c.get("/tlds/test/phases").follow("Add a phase").submit(showChanges, pairs...)
	}
	add("type", "custom").is(422).has("Give the custom phase a name")
	add("type", "open", "from", "2027-07-01").has("No phase runs from now until 1 Jul 2027, 00:00.").submit("Add a phase", "reason", "launch")
	add("type", "landrush", "until", "2027-06-01", "rule", "applications").has("No phase runs from 1 Jun 2027, 00:00 until 1 Jul 2027, 00:00.").
		submit("Add a phase", "reason", "launch").has("Landrush Running The beginning 1 Jun 2027, 00:00 Staff decide", "Open To come")
	form := c.get("/tlds/test/phases").follow("Change")
	form.submit(showChanges).has("This is the policy that is in force")
	form.submit(showChanges, "until", "2027-07-01").lacks("No phase runs").submit("Change the phase", "reason", "longer")
	c.get("/tlds/test/phases").follow("Remove").submit("Remove the phase", "reason", "called off").
		follow("Remove").has("registration is open to everybody").submit("Remove the phase", "reason", "called off").has("There are none")
}

// linkTo returns the address of the first link of the page that has the text in it.
func linkTo(p *page, part string) string {
	for _, a := range elements(p.root, "a") {
		if address := attribute(a, "href"); strings.Contains(address, part) {
			return address
		}
	}
	p.client.t.Fatalf("%s has no link to %s", p.URL, part)
	return ""
}
