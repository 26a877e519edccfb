package console_test

import "testing"

func TestFormsReadWhatPeopleType(t *testing.T) {
	s := sample(t)
	finance := s.as(t, "finance")
	deposit := finance.get("/registrars/registrar-a/deposit")
	deposit.submit(showChanges, "amount", "€ 1.000,50", "booked-on", "2000-1-5").has("“€ 1.000,50” is read as 1,000.50 EUR", "“2000-1-5” is read as 5 Jan 2000")
	wrong := deposit.submit(showChanges, "amount", "1,000", "booked-on", "01/03/2000", "reference", "kept").is(422).
		has("Amount in EUR", "could mean 1000 or 1.00", "could mean 1 Mar 2000 or 3 Jan 2000")
	wrong.submit(showChanges, "amount", "5").refusesAt("booked-on").submit(showChanges, "booked-on", "").has("kept", "Book +5.00 EUR")

	support := s.as(t, "support")
	support.get("/domains/hold").submit(showChanges, "names", "https://www.meadow.example/a, meadow.example").has("is read as meadow.example", "1 name")
	support.get("/domains/meadow.example?at=soon").is(422).has("ns1.hoster.invalid", "is no day of the calendar")
	s.as(t, "manager-a").order("host/create", "name", "www.meadow.example", "addresses", "185.12.4.77").has("Create www.meadow.example")
}

func TestFormsLoseNoName(t *testing.T) {
	s := sample(t)
	s.as(t, "support").get("/domains/hold").submit(showChanges, "names", "https://a.example/go?to=x,meadow.example").is(422).has("several names")
	manager := s.as(t, "manager-a")
	update := manager.get("/do/domain/update?name=meadow.example")
	update.submit(showChanges, "ns", "ns1.a.invalid/ns2.a.invalid\nns3.a.invalid").refusesAt("ns").has("several names")
	update.submit(showChanges, "ns", "https://ns1.a.invalid/\nns2.a.invalid").has("is read as ns1.a.invalid")
	manager.get("/do/domain/transfer").has("One on each line: name, code").
		submit(showChanges, "name", "a.example, meadow.example").has("a registered name, and no code")
}

func TestStoryDayIsPickedFromACalendar(t *testing.T) {
	t.Parallel()
	b := newSite(t, 1).browser(t, "finance")
	b.open("/registrars/registrar-a/deposit")
	b.fill("Booking day", "01/03/2027")
	b.enter("Amount", "1,000")
	b.shoot("wrong-fields")
	evaluate[bool](b, `(HTMLInputElement.prototype.showPicker = function () {
		this.value = "2027-03-01";
		this.dispatchEvent(new Event("input"));
	}, document.querySelector("[data-calendar]").click(), true)`)
	b.enter("Amount", "€ 1.000,50")
	b.has("2027-03-01", "is read as 1,000.50 EUR")
	b.shoot("read-differently")
}
