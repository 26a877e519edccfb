package document_test

import (
	"fmt"
	"net/netip"
	"reflect"
	"testing"

	"cadastre/registry"
	"cadastre/registry/policy/document"
)

func TestAChangeLeavesBehindTheLevelsWithTheOldValue(t *testing.T) {
	must := func(tld *registry.TLD, err error) *registry.TLD {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
		return tld
	}
	servers := func(address, provider string) []registry.ApexServer {
		return []registry.ApexServer{{Name: "a.nic.xx", Addresses: []netip.Addr{netip.MustParseAddr(address)}}, {Name: registry.DomainName(provider)}}
	}
	old := must(document.WithEntries(document.Default("xx", servers("192.0.2.1", "ns.old.test")), map[string]string{"renew_price": "10.00"}))
	level := func(parent *registry.TLD, name registry.DomainName, own map[string]string) *registry.TLD {
		tld, _, err := document.SecondLevel(parent, name, nil)
		return must(document.WithEntries(must(tld, err), own))
	}
	co := level(old, "co.xx", nil)
	org := level(old, "org.xx", map[string]string{"renew_price": "6.00", "min_period_years": "5"})
	zones := []*registry.TLD{old, co, org, level(co, "ltd.co.xx", nil), document.Default("co.yy", old.Policy.ApexServers[1:])}
	change := func(values map[string]string, apex []registry.ApexServer) []document.LeftBehind {
		next := must(document.WithEntries(old, values))
		next.Policy.ApexServers = apex
		return document.LevelsLeftBehind(old, next, zones, document.Reach{Vital: true, Others: true})
	}

	own := map[string]string{"signing.parent_server": "192.0.2.53:53", "first_serial": "7", "sacrificial_domain": "gone.xx"}
	if left := change(own, servers("192.0.2.9", "ns.old.test")); len(left) > 0 {
		t.Errorf("what no level copies leaves behind %v", left)
	}
	left := change(map[string]string{"renew_price": "12.00"}, servers("192.0.2.1", "ns.new.test"))
	const want = "[co.xx has the old value of renew_price, apex_servers ltd.co.xx has the old value of renew_price, apex_servers " +
		"org.xx has the old value of apex_servers]"
	var said []string
	for _, level := range left {
		said = append(said, level.HasOld(level.Keys))
	}
	if fmt.Sprint(said) != want {
		t.Fatalf("left behind: %v", said)
	}
	wanted := org.Policy
	wanted.ApexServers = []registry.ApexServer{{Name: "a.nic.xx"}, {Name: "ns.new.test"}}
	if got := left[2].Next.Policy; !reflect.DeepEqual(document.Entries(left[2].Next), document.Entries(&registry.TLD{Name: "org.xx", Policy: wanted})) {
		t.Errorf("org.xx would get %+v", got)
	}
	if own := left[2].OwnText(); own != "org.xx has its own value of renew_price, and keeps it" {
		t.Errorf("its own price is told as %q", own)
	}
	left = change(map[string]string{"currency": "CZK"}, old.Policy.ApexServers)
	if len(left) != 3 || left[0].Next.Policy.Currency != "CZK" || left[2].Misfit == nil {
		t.Errorf("only org.xx has a price of its own, which must not change its currency, but: %+v", left)
	}
	left = change(map[string]string{"max_period_years": "3"}, old.Policy.ApexServers)
	if len(left) != 3 || left[0].Misfit != nil || left[2].Misfit == nil || left[2].Next != nil {
		t.Errorf("three years at most do not fit only org.xx, but: %+v", left)
	}
}

func TestALevelFollowsTheNameServersAlone(t *testing.T) {
	withServers := func(name registry.DomainName, hosts ...registry.DomainName) *registry.TLD {
		var servers []registry.ApexServer
		for _, host := range hosts {
			servers = append(servers, registry.ApexServer{Name: host})
		}
		return document.Default(name, servers)
	}
	old := withServers("xx", "a.old.test", "b.old.test")
	next := withServers("xx", "a.new.test", "b.new.test")
	next.Policy.RenewPriceMinor = 1200
	zones := []*registry.TLD{
		withServers("co.xx", "a.old.test", "b.old.test"), withServers("org.xx", "b.old.test", "a.old.test"), withServers("gov.xx", "a.old.test", "ns.state.test"),
	}
	for reach, want := range map[document.Reach]string{
		{Vital: true}:  "co.xx [soa.mname apex_servers] 1000 a.new.test; org.xx [apex_servers] 1000 a.new.test; ",
		{Others: true}: "co.xx [renew_price] 1200 a.old.test; org.xx [renew_price] 1200 b.old.test; gov.xx [renew_price soa.mname] 1200 a.old.test; ",
		{}:             "",
	} {
		got := ""
		for _, level := range document.LevelsLeftBehind(old, next, zones, reach) {
			if next := level.Next; next != nil {
				got += fmt.Sprintf("%s %v %d %s; ", next.Name, level.Taken, next.Policy.RenewPriceMinor, next.Policy.ApexServers[0].Name)
			}
		}
		if got != want {
			t.Errorf("%+v: %q, want %q", reach, got, want)
		}
	}
}
