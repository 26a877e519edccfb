package node

import (
	"errors"
	"net"
	"net/url"
	"slices"

	"cadastre/internal/openid"
)

// ConsoleConfig is about the registry in a browser.
type ConsoleConfig struct {
	// Listen is the host:port for HTTPS; "" switches it off.
	Listen string `toml:"listen" is:"address"`
	// CertListen has the same pages for people with a certificate.
	CertListen string `toml:"cert_listen,omitempty" is:"address"`
	// BaseURL is where people reach it, by one name for all nodes; "" takes localhost.
	BaseURL string `toml:"base_url,omitempty"`
	// PayIn has the bank details that registrars are shown.
	PayIn string `toml:"pay_in,omitempty"`
	// TestRegistries is how many the node may run for registrars; best on a replica.
	TestRegistries int `toml:"test_registries"`
	// TestPort is where their EPP ports begin.
	TestPort int `toml:"test_port,omitempty"`
	// TestURL is the base_url of the node that runs them, for the other nodes to link to.
	TestURL string `toml:"test_url,omitempty"`
	// TLSCert and TLSKey are as for RDAP.
	TLSCert string `toml:"tls_cert,omitempty" is:"file"`
	TLSKey  string `toml:"tls_key,omitempty" is:"file"`
	// OpenID lists the providers at which people log in.
	OpenID []OpenIDConfig `toml:"openid,omitempty"`
}

// baseURL is "" on a node that has no console and knows of none.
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
		return errors.New(`key "console.base_url": say where people reach the console, without a path, such as https://console.nic.example:8443/`)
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
