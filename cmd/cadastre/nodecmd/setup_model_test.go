package nodecmd

import (
	"net/netip"
	"slices"
	"strings"
	"testing"
)

func TestSetupStartsFromAModelPolicy(t *testing.T) {
	address := netip.MustParseAddr("192.0.2.1")
	tld, err := (&setupOptions{tld: "uk", model: "country"}).policy(address)
	if err != nil {
		t.Fatal(err)
	}
	if p := &tld.Policy; !slices.Equal(p.RegistrantCountries, []string{"GB"}) || p.LocalContact != "admin" || p.ApexServers[0].Name != "a.nic.uk" {
		t.Errorf("the policy is %+v", p)
	}
	if _, err := (&setupOptions{tld: "uk", model: "village"}).policy(address); err == nil || !strings.Contains(err.Error(), "bank, city, open") {
		t.Errorf("an unknown model: %v", err)
	}
}
