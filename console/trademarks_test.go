package console_test

import (
	"net/http"
	"testing"
	"time"

	"cadastre/test/clitest"
	"cadastre/test/tmchtest"
)

// TestStoryClearinghouseInTheConsole shows a signed mark beside its application, without its persons.
func TestStoryClearinghouseInTheConsole(t *testing.T) {
	t.Parallel()
	s, ca := newSite(t, 1), tmchtest.NewAuthority(time.Date(2027, 3, 16, 0, 0, 0, 0, time.UTC))
	s.setPolicyTables(t, "test", "launch_phases", "type = 'sunrise'\napplications = true\nends_at = 2027-06-01T00:00:00Z")
	c := s.as(t, "policy")
	c.get("/launch").follow("Trademark Clearinghouse").has("Signed marks are refused", "Claims list")
	s.as(t, "scoped").get("/clearinghouse").is(http.StatusForbidden)
	s.run(t, "tmch", "load", "--ca", clitest.TempFile(t, "ca", string(ca.PEM())), "--crl", clitest.TempFile(t, "crl", string(ca.CRL())),
		"--unsigned", "--smdrl", clitest.TempFile(t, "smdrl", tmchtest.KeyList("smd-id", time.Date(2027, 3, 16, 0, 0, 0, 0, time.UTC))))
	mark := tmchtest.MarkFile(ca.Sign(tmchtest.Mark{ID: "7-1", Signer: tmchtest.GoodSigner, Labels: []string{"shop"}}))
	s.epp(t, "registrar-a", "create", "domain", "shop.test", "--phase", "sunrise", "--smd", clitest.TempFile(t, "shop.smd", mark))
	rivals := c.get("/launch/shop.test").has("7-1", "Salt & Stone", "Held by Quarry Ltd", "For tiles").lacks("Test Holder", "Test Road")
	rivals.follow("Allocate").submit("Allocate 1", "reason", "the only one").has("1 application is allocated")
	c.get("/clearinghouse").has("Reports of .test, sunrise", "1 open").lacks("Signed marks are refused")
}
