package console_test

import (
	"strings"
	"testing"

	"cadastre/test/await"
)

// testParkingPages switches parking on and off again, and opts a registrar out of automation.
func testParkingPages(t *testing.T, s *site) {
	s.epp(t, "registrar-a", "create", "domain", "idle.example")
	c := s.as(t, "policy")
	c.get("/tlds/example").follow("Change Zone").submit(showChanges, "parking.addresses", "198.51.100").is(422).has("not an IP address")
	c.get("/tlds/example").follow("Change Zone").submit(showChanges, "parking.addresses", "198.51.100.7").has("does not allow a gTLD").submit("Change 1 setting", "reason", "parking")
	await.True(t, waitTimeout, "the name is parked", func() bool {
		return strings.Contains(c.get("/domains/idle.example").Body, "Registered and parked")
	})
	c.get("/domains/idle.example").has("A 198.51.100.7").lacks("Not in the DNS")
	c.get("/tlds/example").follow("Go back").submit("Change 1 setting", "reason", "undone")

	const access = "/registrars/registrar-a/access"
	s.as(t, "manager-b").get(access + "/automation").lacks("Follow the zones")
	s.as(t, "tech-a").get(access).follow("Change automatic updates").submit(showChanges, "automation", "off").submit("Change automatic updates").has("Opted out")
	s.run(t, "registrar", "set", "registrar-a", "--no-automation=false")
	s.as(t, "tech-a").get(access).lacks("Opted out")
}
