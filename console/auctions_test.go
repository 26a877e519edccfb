package console_test

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

func TestStoryAuctionPages(t *testing.T) {
	t.Parallel()
	s := newSite(t, 1)
	file := filepath.Join(t.TempDir(), "policy.toml")
	must(t, os.WriteFile(file, []byte(strings.Replace(s.run(t, "tld", "show", "test"), "auction_days = 0", "auction_days = 7", 1)), 0o600))
	s.run(t, "tld", "apply", "-f", file, "--yes")
	s.epp(t, "registrar-a", "create", "domain", "gold.test", "--registrant", "holder-a")
	s.run(t, "clock", "advance", "6d")
	s.epp(t, "registrar-a", "delete", "domain", "gold.test")
	s.run(t, "clock", "advance", "36d")

	s.addPerson(t, "gavel", "--role", "auction")
	s.as(t, "gavel").get("/domains").is(403)
	s.as(t, "scoped").get("/tokens/auctions").is(200).lacks("gold.test")
	s.as(t, "auditor").get("/tokens/auctions").has("gold.test", "Open").lacks("Create one")
	c := s.as(t, "policy")
	preview := c.get("/tokens").follow("Auctions").follow("Create one").submit(showChanges).has("--name gold.test --auction", "until the name becomes free")
	secret := regexp.MustCompile(`[A-Z2-7]{26}`).FindString(preview.submit("Create the allocation token", "reason", "won").is(200).Text)
	c.get("/tokens/auctions").has("Has a winner")
	s.epp(t, "registrar-b", "create", "domain", "gold.test", "--registrant", "holder-b", "--token", secret)
	c.get("/tokens/auctions.csv").has("gold.test,registered")
}
