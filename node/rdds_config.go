package node

import (
	"errors"
	"fmt"
	"net/netip"

	"cadastre/internal/openid"
	"cadastre/internal/prefixlimit"
)

// What a client of RDAP or WHOIS may ask unless the configuration says otherwise.
const (
	defaultRDDSPerSecond = 25
	defaultRDDSBurst     = 100
)

// RDDSLimitConfig bounds what a client may ask of RDAP or WHOIS: an IPv4 address or IPv6 /64, and
// with eight times as much the /24 or /48 around it.
type RDDSLimitConfig struct {
	PerSecond float64        `toml:"per_second,omitempty" zero:"25" doc:"One IPv4 address or IPv6 /64 may send this many queries per second, and its /24 or /48 eight times as many. A search counts as ten queries. A negative value turns the limit off."`
	Burst     float64        `toml:"burst,omitempty" zero:"100" doc:"A client that has been quiet may send this many queries at once."`
	Exempt    []netip.Prefix `toml:"exempt,omitempty" doc:"Clients in these networks are not limited."`
}

func (c *RDDSLimitConfig) limit() prefixlimit.Config {
	limit := prefixlimit.Config{PerSecond: c.PerSecond, Burst: c.Burst, Exempt: c.Exempt}
	if limit.PerSecond == 0 {
		limit.PerSecond = defaultRDDSPerSecond
	}
	if limit.Burst == 0 {
		limit.Burst = defaultRDDSBurst
	}
	return limit
}

func (c *RDDSLimitConfig) validate(service string) error {
	if c.Burst < 0 {
		return fmt.Errorf(`key "%s.rate_limit.burst": want how many questions may come at once, or 0 for the usual number`, service)
	}
	return nil
}

// WHOISConfig is about port 43.
type WHOISConfig struct {
	Listen    string          `toml:"listen" is:"address" doc:"The node accepts WHOIS connections at this address. An empty value turns WHOIS off."`
	RateLimit RDDSLimitConfig `toml:"rate_limit,omitempty" reload:"yes" doc:"These settings limit the WHOIS queries of each client."`
}

// RDAPConfig is about registration data over HTTPS.
type RDAPConfig struct {
	Listen         string          `toml:"listen" is:"address" doc:"The node serves RDAP over HTTPS at this address, usually on port 443. If it is empty, RDAP is off."`
	RedirectListen string          `toml:"redirect_listen,omitempty" is:"address" doc:"The node redirects plain HTTP requests at this address to HTTPS. If it is empty, there is no redirect."`
	TLSCert        string          `toml:"tls_cert,omitempty" is:"file" doc:"This PEM file has the certificate chain that RDAP clients see. If it is empty, they see the node's own certificate. A renewed file is used from the next connection on."`
	TLSKey         string          `toml:"tls_key,omitempty" is:"file" doc:"This PEM file has the private key for tls_cert. Set both or neither."`
	BaseURL        string          `toml:"base_url,omitempty" omitted:"the host of each request" doc:"Links in answers start with this URL, such as https://rdap.nic.example/. It must end with a slash."`
	RateLimit      RDDSLimitConfig `toml:"rate_limit,omitempty" reload:"yes" doc:"These settings limit the RDAP queries of each client."`
	OpenID         []OpenIDConfig  `toml:"openid,omitempty" doc:"Each entry is an OpenID provider that identifies authorised RDAP users (RFC 9560). A user's disclosure grant decides what the user sees."`
}

func (c *RDAPConfig) validate() error {
	if (c.TLSCert == "") != (c.TLSKey == "") {
		return errors.New(`keys "rdap.tls_cert" and "rdap.tls_key" must be set together`)
	}
	if n := len(c.BaseURL); c.BaseURL != "" && (n < len("https://x/") || c.BaseURL[:8] != "https://" || c.BaseURL[n-1] != '/') {
		return errors.New(`key "rdap.base_url": want an address that begins with https:// and ends with a slash`)
	}
	if c.Listen != "" && c.Listen == c.RedirectListen {
		return errors.New(`key "rdap.redirect_listen": plain HTTP needs an address of its own, other than "rdap.listen"`)
	}
	return errors.Join(c.RateLimit.validate("rdap"), validateOpenID("rdap", c.OpenID, c.BaseURL))
}

func (c *RDAPConfig) openIDProviders() (*openid.Providers, error) {
	return openIDProviders("rdap", c.OpenID, c.BaseURL)
}
