package console_test

import "testing"

func TestStoryNameWithoutAHolder(t *testing.T) {
	t.Parallel()
	s := newSite(t, 1, "--clock", "2027-03-10T10:00:00Z")
	s.run(t, "registrar", "create", "house", "--house", "--tld", "example")
	s.billCustomers(t)
	s.run(t, "house", "create", "domain", "nobody.example")
	s.run(t, "clock", "set", "2028-02-01T10:00:00Z")

	const waiting = "1 name is due and has no holder to ask"
	s.as(t, "support").get("/").follow(waiting).follow("nobody.example").
		has("waits for staff", "Give to a new holder").lacks("Is deleted and leaves the DNS")
	wantMatch(t, s.run(t, "billing", "status"), "no holder to ask for payment: nobody.example")

	s.run(t, "clock", "set", "2028-07-01T10:00:00Z")
	s.run(t, "clock", "advance", "1s")
	s.as(t, "support").get("/").follow(waiting).follow("nobody.example").has("Expired; kept until staff give it a holder")
	s.run(t, "house", "renew", "domain", "nobody.example")
	s.as(t, "support").get("/").lacks(waiting)
	s.run(t, "check")
}
