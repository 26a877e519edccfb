package node

import (
	"errors"
	"net"
	"net/netip"
	"net/url"
	"slices"

	"cadastre/internal/openid"
)

// ConsoleConfig configures the console, the web interface for staff and registrars.
type ConsoleConfig struct {
	Listen         string         `toml:"listen" is:"address" doc:"The node serves the console over HTTPS at this address. If it is empty, the console is off."`
	CertListen     string         `toml:"cert_listen,omitempty" is:"address" doc:"The node serves the same pages at this second address to users who log in with a client certificate."`
	BaseURL        string         `toml:"base_url,omitempty" omitted:"https://localhost:PORT/" doc:"Users reach the console at this URL, which has no path. Use the same URL on all nodes."`
	PayIn          string         `toml:"pay_in,omitempty" doc:"The console shows this text to registrars as the bank details for payments, unless the billing settings have an account in their currency."`
	TestRegistries int            `toml:"test_registries" range:"0 to 100" doc:"The node may run this many test registries for registrars. Run them on a replica if you can."`
	TestPort       int            `toml:"test_port,omitempty" doc:"The EPP ports of the test registries start at this number. It is required if test_registries is above 0."`
	TestURL        string         `toml:"test_url,omitempty" doc:"This is the base_url of the node that runs the test registries. The other nodes link to it."`
	TLSCert        string         `toml:"tls_cert,omitempty" is:"file" doc:"This PEM file has the certificate chain that browsers see. If it is empty, they see the node's own certificate. A renewed file is used from the next connection on."`
	TLSKey         string         `toml:"tls_key,omitempty" is:"file" doc:"This PEM file has the private key for tls_cert. Set both or neither."`
	TrustedProxies []netip.Prefix `toml:"trusted_proxies,omitempty" doc:"Reverse proxies in these networks name the client in X-Forwarded-For. Limits, sessions and logs then have that client, except at cert_listen. The header of anybody else is ignored."`
	OpenID         []OpenIDConfig `toml:"openid,omitempty" doc:"Each entry is an OpenID provider at which console users log in. Each needs a client_id."`
}

// baseURL returns the URL of the console, or "" on a node that has no console and knows of none.
func (c *ConsoleConfig) baseURL() string {
	if _, port, err := net.SplitHostPort(c.Listen); err == nil && c.BaseURL == "" {
		return "https://localhost:" + port + "/"
	}
	return c.BaseURL
}

func (c *ConsoleConfig) validate() error {
	switch {
	case (c.TLSCert == "") != (c.TLSKey == ""):
		return errors.New(`keys "console.tls_cert" and "console.tls_key" must be set together`)
	case c.Listen == "":
		return nil
	case slices.ContainsFunc(c.OpenID, func(p OpenIDConfig) bool { return p.ClientID == "" }):
		return errors.New(`key "console.openid.client_id": nobody can log in at a provider without it`)
	case c.Listen == c.CertListen:
		return errors.New(`key "console.cert_listen": it needs an address of its own, other than "console.listen"`)
	}
	if c.TestURL != "" && !isSiteAddress(c.TestURL) {
		return errors.New(`key "console.test_url": give the base_url of the node with the test registries, such as https://test.nic.example:8443/`)
	}
	if !isSiteAddress(c.baseURL()) {
		return errors.New(`key "console.base_url": give the address at which people reach the console, without a path, such as https://console.nic.example:8443/`)
	}
	return validateOpenID("console", c.OpenID, c.baseURL())
}

func isSiteAddress(address string) bool {
	site, err := url.Parse(address)
	return err == nil && site.Hostname() != "" && address == "https://"+site.Host+"/"
}

func (c *ConsoleConfig) openIDProviders() (*openid.Providers, error) {
	return openIDProviders("console", c.OpenID, c.baseURL())
}
