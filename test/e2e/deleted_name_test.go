package e2e

import (
	"encoding/json"
	"net/http"
	"strings"
	"testing"

	"cadastre/cmd/cadastre/devcmd"
	"cadastre/internal/devcluster"
	"cadastre/test/clitest"
	"cadastre/test/devtest"
)

// TestStoryDeletedNameOfAReseller: every door says when a deleted name becomes free and who sold it.
func TestStoryDeletedNameOfAReseller(t *testing.T) {
	t.Parallel()
	c := devtest.Start(t, program(t), "--nodes", "1", "--clock", "2027-03-01T12:00:00Z")
	c.MustCLI("epp", "create", "org", "resale", "--role", "reseller", "--name", "Resale Ltd")
	c.MustCLI("epp", "create", "domain", "gone.example")
	link := clitest.TempFile(t, "link.xml", `<?xml version="1.0"?><epp xmlns="urn:ietf:params:xml:ns:epp-1.0"><command>
<update><domain:update xmlns:domain="urn:ietf:params:xml:ns:domain-1.0"><domain:name>gone.example</domain:name></domain:update></update>
<extension><orgext:update xmlns:orgext="urn:ietf:params:xml:ns:epp:orgext-1.0"><orgext:add><orgext:id role="reseller">resale</orgext:id></orgext:add></orgext:update></extension>
</command></epp>`)
	c.MustCLI("epp", "--raw", link)
	c.MustCLI("clock", "advance", "6d")
	if info := c.MustCLI("epp", "info", "domain", "gone.example"); strings.Contains(info, "endDate=") {
		t.Errorf("after the add grace period there is another one: %s", info)
	}
	c.MustCLI("epp", "delete", "domain", "gone.example")

	// Deleted on 7 March; thirty days of redemption and five more follow.
	const restorable, free = "endDate=2027-04-06T12:00:00.000Z", "2027-04-11T12:00:00Z"
	if info := c.MustCLI("epp", "info", "domain", "gone.example"); !strings.Contains(info, "rgpStatus [s=redemptionPeriod]: "+restorable) {
		t.Errorf("EPP says %s", info)
	}
	if status := c.MustCLI("domain", "status", "gone.example"); !strings.Contains(status, "free_at: "+free) {
		t.Errorf("the status is %s", status)
	}
	if list := c.MustCLI("domain", "list", "--status", "redemptionPeriod", "--csv"); !strings.Contains(list, ","+free+",") {
		t.Errorf("the list is %s", list)
	}
	whois, err := devcmd.QueryWHOIS(t.Context(), c.Node("n1").WHOIS, "gone.example")
	if err != nil || !strings.Contains(whois, "Deletion Date: "+free) || !strings.Contains(whois, "Reseller: Resale Ltd") {
		t.Errorf("WHOIS says %v %s", err, whois)
	}
	status, body, err := askRDAP(t.Context(), c.Info(), c.Node("n1"), "domain/gone.example", devcluster.Files{})
	if err != nil || status != http.StatusOK || !json.Valid([]byte(body)) || !strings.Contains(body, `{"eventAction":"deletion","eventDate":"`+free+`"}`) || !strings.Contains(body, `"roles":["reseller"]`) || !strings.Contains(body, "Resale Ltd") {
		t.Errorf("RDAP says %d %v %s", status, err, body)
	}
}
