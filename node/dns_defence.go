package node

import (
	"errors"
	"fmt"
	"net/netip"
	"os"
	"strings"

	"cadastre/dnsedge"
	"cadastre/internal/textfile"
)

// RateLimitConfig bounds the replies over UDP to a client and to the networks around it. Clients that show a DNS cookie
// of this server are not limited.
type RateLimitConfig struct {
	PerSecond int            `toml:"per_second,omitempty" zero:"400" doc:"One IPv4 address or IPv6 /64 gets at most this many replies per second. Larger networks get multiples of it. A negative value turns the limit off."`
	Burst     int            `toml:"burst,omitempty" omitted:"2.5 times per_second" doc:"A client that has been quiet may get this many replies at once."`
	Slip      int            `toml:"slip,omitempty" zero:"1" doc:"One in this many limited replies is sent truncated, so that real clients retry over TCP. The others are dropped. With a negative value, all are dropped."`
	Exempt    []netip.Prefix `toml:"exempt,omitempty" doc:"Clients in these networks are not limited."`
}

func (c *DNSConfig) limit() dnsedge.RateLimit {
	r := c.RateLimit
	return dnsedge.RateLimit{PerSecond: r.PerSecond, Burst: r.Burst, Slip: r.Slip, Exempt: r.Exempt}
}

// readCookieSecrets reads a file with a secret in each line: the first makes cookies, all are good. No error shows any.
func readCookieSecrets(path string) ([]dnsedge.CookieSecret, error) {
	if path == "" {
		return nil, nil
	}
	info, err := os.Stat(path)
	if err != nil {
		return nil, fmt.Errorf("read the cookie secrets: %w", err)
	}
	if info.Size() > maxSecretFileOctets {
		return nil, fmt.Errorf("read the cookie secrets: %s has more than %d bytes", path, maxSecretFileOctets)
	}
	text, err := textfile.ReadFile(path)
	if err != nil {
		return nil, fmt.Errorf("read the cookie secrets: %w", err)
	}
	var secrets []dnsedge.CookieSecret
	number := 0
	for line := range strings.Lines(text) {
		number++
		if line = strings.TrimSpace(line); line == "" || line[0] == '#' {
			continue
		}
		secret, err := dnsedge.ParseCookieSecret(line)
		if err != nil {
			return nil, fmt.Errorf("%s:%d: %w", path, number, err)
		}
		secrets = append(secrets, secret)
	}
	if len(secrets) == 0 {
		return nil, errors.New(path + " has no cookie secret: write one with `openssl rand -hex 16`")
	}
	return secrets, nil
}
