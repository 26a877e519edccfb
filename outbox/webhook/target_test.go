package webhook

import (
	"context"
	"errors"
	"net"
	"net/netip"
	"slices"
	"strings"
	"testing"
	"time"

	"cadastre/query/events"
	"cadastre/registry"
)

// fakeNetwork resolves every name to the given addresses, and connects to nothing.
func fakeNetwork(dialed *[]string, addresses ...string) *Config {
	return &Config{
		LookUp: func(context.Context, string, string) (found []netip.Addr, _ error) {
			for _, a := range addresses {
				found = append(found, netip.MustParseAddr(a))
			}
			return found, nil
		},
		Dial: func(_ context.Context, _, address string) (net.Conn, error) {
			*dialed = append(*dialed, address)
			return nil, errors.New("this network is a fake")
		},
	}
}

func postTo(c *Config, host string) registry.WebhookProblem {
	return c.post(context.Background(), c.newTransport(), &registry.Webhook{URL: "https://" + host + "/"}, &events.Event{ID: "1"}).problem
}

func TestOnlyPublicAddressesAreDialed(t *testing.T) {
	for _, address := range strings.Fields(`127.0.0.1 127.9.9.9 0.0.0.0 10.0.0.1 172.16.0.1 172.31.255.255 192.168.1.1 169.254.1.1 100.64.0.1 198.18.0.1
		224.0.0.1 255.255.255.255 :: ::1 fe80::1 fe80::1%eth0 fc00::1 fd12::1 fec0::1 ff02::1 ::ffff:127.0.0.1 ::ffff:10.0.0.1 ::10.0.0.1 64:ff9b::10.0.0.1
		64:ff9b:1::1 2002:a00:1::1 2001::1`) {
		var dialed []string
		c := fakeNetwork(&dialed, address)
		for _, host := range []string{"hooks.example.net", net.JoinHostPort(strings.Replace(address, "%", "%25", 1), "8443")} {
			if problem := postTo(c, host); problem != registry.WebhookForbidden || dialed != nil {
				t.Errorf("%s as %s: %q, dialed %v", address, host, problem, dialed)
			}
		}
	}
	var dialed []string
	c := fakeNetwork(&dialed, "10.0.0.1", "172.32.0.1", "::1", "2a00::1", "64:ff9b::172.32.0.1", "10.1.2.3", "::ffff:10.1.2.4")
	c.Allowed = []netip.Prefix{netip.MustParsePrefix("10.1.2.0/24")}
	want := []string{"172.32.0.1:443", "[2a00::1]:443", "[64:ff9b::ac20:1]:443", "10.1.2.3:443", "10.1.2.4:443"}
	if problem := postTo(c, "hooks.example.net"); problem != registry.WebhookConnect || !slices.Equal(dialed, want) {
		t.Errorf("%q, dialed %v, want %v", problem, dialed, want)
	}
}

func TestCheckURL(t *testing.T) {
	for _, bad := range []string{"", "http://a.example/", "https://", "https://u:p@a.example/", "https://a.example/#x", "https://a.example:0/", "https://a.example:70000/", "https://bücher.example/", "https://a.example/a b", "a.example"} {
		if CheckURL(bad) == nil {
			t.Errorf("%q is accepted", bad)
		}
	}
	if err := CheckURL("https://a.example:8443/in?token=1"); err != nil {
		t.Error(err)
	}
}

func TestAskedWait(t *testing.T) {
	now := time.Date(2027, 1, 1, 0, 0, 0, 0, time.UTC)
	for header, want := range map[string]time.Duration{"": 0, "-1": 0, "soon": 0, "120": 2 * time.Minute, "999999": time.Hour, "Fri, 01 Jan 2027 00:05:00 GMT": 5 * time.Minute} {
		if got := askedWait(header, now); got != want {
			t.Errorf("Retry-After: %s gives %s, want %s", header, got, want)
		}
	}
}

func TestKeyFileKeepsTheSecretOutOfTheState(t *testing.T) {
	key, other := Key(strings.Repeat("k", minKeyBytes)), Key(strings.Repeat("o", minKeyBytes))
	kept, plain := key.NewSecret(), Key(nil).NewSecret()
	if key.Text(kept) == "" || other.Text(kept) != "" || Key(nil).Text(kept) != "" || key.Text(registry.WebhookSecret{Salt: kept.Salt}) == key.Text(kept) {
		t.Error("the secret does not depend on the key")
	}
	if key.Text(plain) != Key(nil).Text(plain) {
		t.Error("a new key file changes a secret that was made before")
	}
}
