package nodecmd

import (
	"net/netip"
	"testing"

	"cadastre/internal/tomlfile"
)

func TestWhichAddressesAreTranslated(t *testing.T) {
	for name, c := range map[string]struct {
		listed, machine string
		want            bool
	}{
		"a cloud":                {listed: "192.0.2.1", machine: "172.31.0.5/20", want: true},
		"a provider's network":   {listed: "192.0.2.1", machine: "100.64.3.2/32", want: true},
		"a private cloud":        {listed: "10.9.0.1", machine: "192.168.0.5/24", want: true},
		"its own":                {listed: "10.0.0.5", machine: "10.0.0.5/32"},
		"its neighbour's":        {listed: "10.0.0.6", machine: "10.0.0.5/24"},
		"another public machine": {listed: "192.0.2.1", machine: "198.51.100.1/24"},
	} {
		network := netip.MustParsePrefix(c.machine)
		if got := isTranslated(netip.MustParseAddr(c.listed), network.Addr(), []netip.Prefix{network}); got != c.want {
			t.Errorf("%s: translated is %v", name, got)
		}
	}
}

func TestNodeBehindNATListensPrivatelyAndNamesItsPublicAddresses(t *testing.T) {
	settings := tomlfile.Settings{
		"dns.listen":    []any{"192.0.2.1:53", "192.0.2.2:53", "[2001:db8::1]:53"},
		"gossip.listen": "192.0.2.1:7948",
	}
	listenBehindNAT(settings, func(public netip.Addr) netip.Addr {
		if public.Is4() {
			return netip.MustParseAddr("10.0.0.5")
		}
		return public
	})
	for key, want := range map[string]string{
		"dns.listen":    "['10.0.0.5:53', '[2001:db8::1]:53']",
		"dns.advertise": "['192.0.2.1', '192.0.2.2', '2001:db8::1']",
		"gossip.listen": "'10.0.0.5:7948'",
	} {
		if got := tomlfile.Format(settings[key]); got != want {
			t.Errorf("%s is %s, want %s", key, got, want)
		}
	}
}
