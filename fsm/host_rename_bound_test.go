package fsm_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"cadastre/registry"
	"cadastre/store"
)

// TestRenamesOfMuchUsedHostsLeaveTimeForOthers: each rewrites two thousand domains, and five fit
// into ten seconds. The last of them is kept for another registrar.
func TestRenamesOfMuchUsedHostsLeaveTimeForOthers(t *testing.T) {
	w := registryWith(t, "tld_expire.json")
	w.must(`reg-a domain_create {"name": "hoster.example", "registrant": "c-one"}`)
	w.must(`reg-b contact_create {"id": "c-rival", "email": "rival@example.net", "postal": [{"type": "int", "name": "Rival", "city": "Bern", "country_code": "CH"}]}`)
	w.must(`reg-b domain_create {"name": "rival.example", "registrant": "c-rival"}`)
	w.must(`reg-b host_create {"name": "ns.rival.example", "addresses": ["wAACCg=="]}`)
	servers := []string{`"ns.rival.example"`}
	for n := range 5 {
		w.must(fmt.Sprintf(`reg-a host_create {"name": "ns%d.hoster.example", "addresses": ["wAACCg=="]}`, n))
		servers = append(servers, fmt.Sprintf(`"ns%d.hoster.example"`, n))
	}
	w.must(fmt.Sprintf(`reg-a domain_create {"name": "user.example", "registrant": "c-one", "name_servers": [%s]}`, strings.Join(servers, ", ")))
	var user *registry.Domain
	w.view(func(tx *store.ReadTx) { user, _ = tx.Domain("user.example") })
	w.bulk(renamedUsers-1, func(tx *store.Tx, n int) {
		d := *user
		d.Name, d.ROID = registry.DomainName(fmt.Sprintf("user%d.example", n)), registry.ROID(fmt.Sprintf("BD%d-EX", n))
		tx.PutDomain(nil, &d)
	})
	rename := func(n int) string {
		return w.run(fmt.Sprintf(`reg-a host_update {"name": "ns%d.hoster.example", "new_name": "new%d.hoster.example"}`, n, n))
	}
	for n := range 4 {
		if got := rename(n); got != "ok" {
			t.Fatalf("rename %d: %s", n+1, got)
		}
	}
	if got := rename(4); !strings.Contains(got, "send the command again in 10s") {
		t.Errorf("the fifth rename: %s", got)
	}
	w.must(`reg-b host_update {"name": "ns.rival.example", "new_name": "new.rival.example"}`)
	w.wantAnswer(`reg-b host_update {"name": "new.rival.example", "new_name": "ns.rival.example"}`, "send the command again in 10s")
	w.must(`reg-a host_create {"name": "ns9.hoster.example", "addresses": ["wAACCg=="]}`)
	w.must(`reg-a host_update {"name": "ns9.hoster.example", "new_name": "new9.hoster.example"}`)
	w.now = w.now.Add(10 * time.Second)
	if got := rename(4); got != "ok" {
		t.Errorf("the fifth rename later: %s", got)
	}
}
