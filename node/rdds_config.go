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

// RDDSLimitConfig bounds what a client may ask of RDAP or WHOIS: an IPv4 address or IPv6 /64, and with eight
// times as much the /24 or /48 around it.
type RDDSLimitConfig struct {
	// PerSecond is the lasting rate; 0 means 25, less than 0 no limit. A search counts for ten.
	PerSecond float64 `toml:"per_second,omitempty"`
	// Burst is how much may be asked at once after a rest; 0 means 100.
	Burst float64 `toml:"burst,omitempty"`
	// Exempt has networks that are not limited.
	Exempt []netip.Prefix `toml:"exempt,omitempty"`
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
	// Listen is the host:port; "" switches the service off.
	Listen    string          `toml:"listen" is:"address"`
	RateLimit RDDSLimitConfig `toml:"rate_limit,omitempty" reload:"yes"`
}

// RDAPConfig is about registration data over HTTPS.
type RDAPConfig struct {
	// Listen is the host:port for HTTPS, best port 443; "" switches the service off.
	Listen string `toml:"listen" is:"address"`
	// RedirectListen is the host:port at which plain HTTP is answered with a redirect to HTTPS; "" for none.
	RedirectListen string `toml:"redirect_listen,omitempty" is:"address"`
	// TLSCert and TLSKey, PEM, are what browsers and other clients trust; without them the node's own certificate serves.
	// Renewed files are used by the next handshake.
	TLSCert string `toml:"tls_cert,omitempty" is:"file"`
	TLSKey  string `toml:"tls_key,omitempty" is:"file"`
	// BaseURL is where the world reaches the service, such as https://rdap.nic.example/; "" takes the host of each request.
	BaseURL   string          `toml:"base_url,omitempty"`
	RateLimit RDDSLimitConfig `toml:"rate_limit,omitempty" reload:"yes"`
	// OpenID lists the OpenID providers whose tokens say who a requester is; what he sees is up to his grant.
	OpenID []OpenIDConfig `toml:"openid,omitempty"`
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
