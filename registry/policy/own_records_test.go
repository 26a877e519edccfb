package policy_test

import (
	"net/netip"
	"strings"
	"testing"

	"cadastre/registry"
	"cadastre/registry/policy"
)

// FuzzParseRecordData requires that what is accepted has a canonical form, which is accepted too.
func FuzzParseRecordData(f *testing.F) {
	f.Add("A", "192.0.2.1")
	f.Add("AAAA", "2001:DB8:0::1")
	f.Add("MX", "010  Mail.Example.NET.")
	f.Add("MX", "10 192.0.2.1.")
	f.Add("SRV", "0 0 0 .")
	f.Add("TXT", `v=spf1 "\`)
	f.Fuzz(func(t *testing.T, of, text string) {
		data, err := policy.ParseRecordData(registry.RecordType(of), text)
		if err != nil {
			return
		}
		again, err := policy.ParseRecordData(registry.RecordType(of), data.String())
		if err != nil || again.String() != data.String() {
			t.Errorf("%s %q is written as %q, which is read as %q, %v", of, text, data, again, err)
		}
	})
}

func TestWarningsAboutTheZone(t *testing.T) {
	warns := func(tld *registry.TLD, text string) bool {
		return strings.Contains(strings.Join(policy.Warnings(tld), "\n"), text)
	}
	for servers, want := range map[string]bool{
		"192.0.2.1,192.0.2.200":                               true,
		"192.0.2.1,192.0.3.1":                                 false,
		"192.0.2.1 2001:db8:1:1::1,192.0.2.2 2001:db8:1:2::1": true,
		"192.0.2.1 2001:db8:1::1,192.0.2.2 2001:db8:2::1":     false,
		"192.0.2.1,192.0.2.2,":                                false, // the third is outside the TLD
		"192.0.2.1":                                           false, // has its own warning
	} {
		tld := &registry.TLD{Name: "example"}
		for _, addresses := range strings.Split(servers, ",") {
			var server registry.ApexServer
			for _, text := range strings.Fields(addresses) {
				server.Addresses = append(server.Addresses, netip.MustParseAddr(text))
			}
			tld.Policy.ApexServers = append(tld.Policy.ApexServers, server)
		}
		if got := warns(tld, "in one network"); got != want {
			t.Errorf("servers at %s: a warning about one network: %v", servers, got)
		}
	}
	for name, want := range map[registry.DomainName]bool{"example": true, "co.example": true, "xx": false, "com.xx": false} {
		tld := &registry.TLD{Name: name}
		if warns(tld, "parking") {
			t.Errorf("%s: a warning without parking", name)
		}
		tld.Policy.Parking.Addresses = []netip.Addr{netip.MustParseAddr("198.51.100.7")}
		if got := warns(tld, "parking"); got != want {
			t.Errorf("%s: a warning about parking: %v", name, got)
		}
	}
}
