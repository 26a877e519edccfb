package console_test

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// TestStoryFiguresAreThoseInForce has a registrar that pays 21% tax, 10.00 a year and 40.00 for a restore.
func TestStoryFiguresAreThoseInForce(t *testing.T) {
	t.Parallel()
	s := newSite(t, 1)
	settings := filepath.Join(t.TempDir(), "billing.toml")
	const seller = "[seller]\nname = 'Registry'\ncountry = 'NL'\ntax_number = 'NL000099998B57'\nregistration_number = '1'\n"
	must(t, os.WriteFile(settings, []byte(seller+"[tax]\ncategory = 'S'\nrate = '21'\n"), 0o600))
	s.run(t, "billing", "settings", "-f", settings)
	s.run(t, "billing", "details", "registrar-a", "--country", "NL", "--name", "Acme")
	a := s.as(t, "tech-a")

	t.Run("tax", func(t *testing.T) {
		a.order("domain/renew", "name", "meadow.example", "years", "2").has("Renew meadow.example for 20.00 EUR plus tax", "With 21% tax, this comes to 24.20 EUR")
		a.get("/registrars/registrar-a/prices").has("without tax")
	})
	t.Run("ticks", func(t *testing.T) {
		b := s.browser(t, "tech-a")
		b.open("/do/domain/create?preview=1&registrant=holder-a&name=one.example&name=two.example&name=three.example")
		b.has("Register 3 names for 30.00 EUR plus tax", "all 3 names come to 36.30 EUR")
		b.shoot("order-with-tax")
		for _, step := range [][2]string{
			{"one.example", "Register 2 names for 20.00 EUR"}, {"two.example", "Register 1 name for 10.00 EUR"},
			{"three.example", "Nothing is ticked"}, {"one.example", "Register 1 name for 10.00 EUR"},
		} {
			b.click(step[0])
			b.has(step[1])
		}
		b.click("Register 1 name")
		b.has("Registered 1 of 3 names")

		b.open("/do/domain/renew?preview=1&name=one.example&name=meadow.example")
		evaluate[bool](b, `document.querySelector("[data-tick-all]").click(), true`)
		b.has("Nothing is ticked")
		b.click("Change the entries")
		b.has(showChanges)
	})
	t.Run("transfer", func(t *testing.T) {
		s.as(t, "manager-b").order("domain/transfer", "name", "meadow.example").has("Paid until 16 Mar 2028 16 Mar 2029")
	})
	t.Run("application", func(t *testing.T) {
		s.applyForShop(t)
		a.order("domain/create", "name", "wish.test", "phase", "landrush", "registrant", "holder-a").has("Apply for wish.test for 10.00 EUR", "the registry decides")
	})
	t.Run("restore", func(t *testing.T) {
		s.run(t, "clock", "set", "2028-03-13T09:00:00Z") // three days before both names expire
		s.epp(t, "registrar-a", "delete", "domain", "one.example")
		a.order("domain/delete", "name", "meadow.example").has("Registered since 16 Mar 2027").submit("Delete")
		a.order("domain/restore", "name", "meadow.example").has("It expires, and is renewed for a further 10.00 EUR").submit("Restore meadow.example for 40.00 EUR")
		s.run(t, "clock", "advance", "4d")
		a.order("domain/report", "name", "meadow.example", "cause", "a mistake").has("10.00 EUR, because it has expired since the restore").
			submit("Send the report on meadow.example for 10.00 EUR")
		a.order("domain/restore", "name", "one.example").has("includes its renewal").submit("Restore one.example for 50.00 EUR").
			submit(showChanges, "cause", "a mistake").has("10.00 EUR, the rest of the price that you agreed to").submit("Send the report on one.example for 10.00 EUR")
		eventually(t, "each name has cost 40.00 and 10.00", func() bool {
			charges := s.as(t, "billing-a").get("/registrars/registrar-a/ledger.csv?month=2028-03").Body
			return strings.Count(charges, ",-40.00,") == 2 && strings.Count(charges, ",-10.00,") == 2
		})
	})
}

func TestStoryKeysSayWhatTheParentIsToHave(t *testing.T) {
	t.Parallel()
	s := newSite(t, 1)
	keeper := s.as(t, "keeper")
	awaitAdvice := func(text string) (p *page) {
		eventually(t, text, func() bool {
			if p = keeper.get("/tlds/example/keys"); !strings.Contains(p.Text, text) {
				s.run(t, "clock", "advance", "6h")
			}
			return strings.Contains(p.Text, text)
		})
		return p
	}
	confirm := func(p *page) *page {
		return p.follow("Confirm that the DS").submit("Confirm", "reason", "looked it up")
	}
	confirm(awaitAdvice("The parent is to have this DS record")).has("The parent has this DS record, and is to keep it")
	keeper.get("/overview").lacks("needs its DS record")

	keeper.get("/tlds/example/keys").follow("Roll a key").submit("Start the rollover", "reason", "it is time").
		has("is to keep it", "Do not give the parent a DS record yet")
	ready := awaitAdvice("Have the parent replace this DS record with that of key").has("The parent is to have this DS record").lacks("Do not give")
	if records := regexp.MustCompile(`IN\s+DS`).FindAllString(ready.Text, -1); len(records) != 2 {
		t.Errorf("want the old and the new DS record: %s", ready.Text)
	}
	keeper.get("/overview").has("The new key of example needs its DS record at the parent")
	s.as(t, "support").get("/overview").lacks("needs its DS record")
	if os.Getenv("CADASTRE_TEST_PICTURES") != "" {
		b := s.browser(t, "keeper")
		b.open("/tlds/example/keys")
		b.shoot("keys-in-a-rollover")
	}
	confirm(ready).has("Have it remove this one", "is to keep it")
	keeper.get("/overview").lacks("needs its DS record")
}
