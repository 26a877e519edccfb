package zone_test

import (
	"net/netip"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"cadastre/registry"
	"cadastre/zone"
)

func TestMatchPolicy(t *testing.T) {
	c, err := zone.ReadDelegations(strings.NewReader(`$ORIGIN example.
@ SOA a.nic h.nic 1 2 3 4 5
@ NS a.nic
@ TXT "v=spf1 " "\"-all\""
@ TXT forgotten
a.nic A 192.0.2.1
www.nic A 192.0.2.80
nic MX 10 MAIL.example.net.
_nicname._tcp SRV 0 0 43 whois.nic
parked A 198.51.100.7
www.parked A 198.51.100.7
hosted A 203.0.113.1
hoster A 198.51.100.7
ns.hoster A 192.0.2.53
client NS ns.hoster
`), "")
	if err != nil {
		t.Fatal(err)
	}
	c.MatchPolicy(&registry.TLDPolicy{
		ApexServers: []registry.ApexServer{{Name: "a.nic.example"}},
		Parking:     registry.ParkingPolicy{Addresses: []netip.Addr{netip.MustParseAddr("198.51.100.7")}},
		Records: []registry.OwnRecord{
			{Name: "example", Type: "TXT", Data: `v=spf1 "-all"`},
			{Name: "www.nic.example", Type: "A", Data: "192.0.2.80"},
			{Name: "nic.example", Type: "MX", Data: "10 mail.example.net"},
		},
	})
	want := []zone.Skipped{
		{5, "example", "the policy lacks this TXT record: add it to [[records]]"},
		{9, "_nicname._tcp.example", "a record of type SRV is no part of a delegation"},
		{12, "hosted.example", "the name has no NS records: it is not delegated"},
	}
	if diff := cmp.Diff(want, c.Skipped); diff != "" {
		t.Error(diff)
	}
	if len(c.Parked) != 1 || c.Parked[0].Name != "parked.example" || len(c.Parked[0].Hosts) != 0 {
		t.Errorf("parked: %+v", c.Parked)
	}
	if hosts := c.Undelegated[0].Hosts; len(hosts) != 1 || hosts[0].Name != "ns.hoster.example" {
		t.Errorf("the parking address of hoster.example became a host: %+v", hosts)
	}
}
