package fsm_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"cadastre/registry"
	"cadastre/store"
)

// TestRenamesOfMuchUsedHostsLeaveTimeForOthers: each rewrites two thousand domains, and the sixth
// within ten seconds has to wait.
func TestRenamesOfMuchUsedHostsLeaveTimeForOthers(t *testing.T) {
	w := registryWith(t, "tld_expire.json")
	w.must(`reg-a domain_create {"name": "hoster.example", "registrant": "c-one"}`)
	var servers []string
	for n := range 6 {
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
	for n := range 5 {
		if got := rename(n); got != "ok" {
			t.Fatalf("rename %d: %s", n+1, got)
		}
	}
	if got := rename(5); !strings.Contains(got, "send the command again in 10s") {
		t.Errorf("the sixth rename: %s", got)
	}
	w.must(`reg-a host_create {"name": "ns9.hoster.example", "addresses": ["wAACCg=="]}`)
	w.must(`reg-a host_update {"name": "ns9.hoster.example", "new_name": "new9.hoster.example"}`)
	w.now = w.now.Add(10 * time.Second)
	if got := rename(5); got != "ok" {
		t.Errorf("the sixth rename later: %s", got)
	}
}
