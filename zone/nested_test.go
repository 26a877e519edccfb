package zone_test

import (
	"net/netip"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"cadastre/registry"
	"cadastre/zone"
)

// TestTLDBelowAnother: xx delegates com.xx with the addresses that resolvers need to get there, and
// leaves out what com.xx says itself.
func TestTLDBelowAnother(t *testing.T) {
	one, two := []netip.Addr{netip.MustParseAddr("192.0.2.1")}, []netip.Addr{netip.MustParseAddr("192.0.2.2")}
	parent := &registry.TLD{Name: "xx", Policy: registry.TLDPolicy{ApexTTLSeconds: 86400, DelegationTTLSeconds: 3600,
		ApexServers: []registry.ApexServer{{Name: "a.nic.xx", Addresses: one}, {Name: "b.nic.com.xx", Addresses: two}}}}
	child := &registry.TLD{Name: "com.xx", Policy: registry.TLDPolicy{ApexTTLSeconds: 7200, DelegationTTLSeconds: 600,
		Signing:     registry.SigningPolicy{DSTTLSeconds: 1800},
		ApexServers: []registry.ApexServer{{Name: "a.nic.com.xx", Addresses: one}, {Name: "a.nic.xx"}, {Name: "ns.org.xx", Addresses: two}}}}
	other := &registry.TLD{Name: "yy", Policy: registry.TLDPolicy{ApexTTLSeconds: 1, DelegationTTLSeconds: 1,
		ApexServers: []registry.ApexServer{{Name: "ns.dns.com.xx", Addresses: two}}}}
	state := objects{
		domains: map[registry.DomainName]*registry.Domain{
			"shop.com.xx": {Name: "shop.com.xx", TLD: "com.xx", NameServers: []registry.DomainName{"ns.shop.com.xx"}},
			"user.xx":     {Name: "user.xx", TLD: "xx", NameServers: []registry.DomainName{"ns.shop.com.xx"}},
		},
		hosts: map[registry.DomainName]*registry.Host{"ns.shop.com.xx": {Name: "ns.shop.com.xx", Superordinate: "shop.com.xx", Addresses: one}},
		tlds:  []*registry.TLD{child, parent, other},
		keys:  map[registry.DomainName][]registry.ZoneKey{"com.xx": {{Role: registry.KeyCSK, Algorithm: 13, PublicKey: []byte{1}}}},
	}
	for _, test := range []struct {
		tld   *registry.TLD
		owner registry.DomainName
		want  string
		glue  bool
	}{
		{parent, "com.xx", "3600 NS a.nic.com.xx., 3600 NS a.nic.xx., 3600 NS ns.org.xx., 1800 DS", false},
		{parent, "a.nic.com.xx", "3600 A 192.0.2.1", true},
		{parent, "b.nic.com.xx", "86400 A 192.0.2.2", true}, // its own server
		{parent, "ns.org.xx", "3600 A 192.0.2.2", false},
		{parent, "ns.shop.com.xx", "", true},
		{parent, "ns.dns.com.xx", "", true},
		{child, "b.nic.com.xx", "600 A 192.0.2.2", false},
		{child, "ns.dns.com.xx", "600 A 192.0.2.2", false},
		{child, "ns.shop.com.xx", "600 A 192.0.2.1", true},
	} {
		var got []string
		for _, rr := range zone.Content(state, test.tld, test.owner, 1) {
			fields := strings.Fields(rr.String())
			if fields[3] == "DS" {
				fields = fields[:4] // the digest is checked where a resolver validates
			}
			got = append(got, strings.Join(append(fields[1:2], fields[3:]...), " "))
		}
		if diff := cmp.Diff(test.want, strings.Join(got, ", ")); diff != "" {
			t.Errorf("%s in the zone %s (-want +got):\n%s", test.owner, test.tld.Name, diff)
		}
		if glue := zone.LiesBelowCut(state, test.tld, test.owner); glue != test.glue {
			t.Errorf("%s in the zone %s is glue: %v", test.owner, test.tld.Name, glue)
		}
	}
}
