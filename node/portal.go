package node

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/netip"
	"net/url"

	"cadastre/console/portal"
	"cadastre/epp"
	"cadastre/epp/orders"
	"cadastre/query/invoice"
	"cadastre/registry"
)

// PortalConfig configures the site for registrants.
type PortalConfig struct {
	Listen    string   `toml:"listen,omitempty" is:"address" doc:"The node serves the site over HTTPS at this address. If it is empty, the node does not serve it."`
	BaseURL   string   `toml:"base_url,omitempty" doc:"Registrants reach the site at this URL, which has no path and another host name than the console. It is required with listen, and on every node that sends mail."`
	TLSCert   string   `toml:"tls_cert,omitempty" is:"file" doc:"This PEM file has the certificate chain that browsers see. If it is empty, they see the node's own certificate. A renewed file is used from the next connection on."`
	TLSKey    string   `toml:"tls_key,omitempty" is:"file" doc:"This PEM file has the private key for tls_cert. Set both or neither."`
	Name      string   `toml:"name,omitempty" doc:"Every page shows this name of the registry."`
	Logo      string   `toml:"logo,omitempty" is:"file" doc:"Every page shows this PNG, JPEG, WebP or SVG file of at most 512 KiB beside the name."`
	Language  string   `toml:"language,omitempty" omitted:"en" doc:"Visitors get this language if the site has none that their browser asks for. The program has texts for en and de."`
	Languages []string `toml:"languages,omitempty" doc:"The site offers only these languages, such as ['is', 'en']. They must include language, and the first stands in for it if it is omitted. If the list is empty, the site offers all that have texts."`
	TimeZone  string   `toml:"time_zone,omitempty" doc:"The site, the lookup page and mail to registrants give dates in this zone, such as Atlantic/Reykjavik. If it is empty, they use that of the billing settings, or else UTC."`
	TextDir   string   `toml:"text_dir,omitempty" is:"file" doc:"Files LANGUAGE/NAME.toml in this directory replace built-in texts or add languages. They are read at the start."`

	CallingCode string `toml:"calling_code,omitempty" doc:"An empty field for a telephone number shows this code of the registry's country, such as +354."`

	TrustedProxies []netip.Prefix `toml:"trusted_proxies,omitempty" doc:"Reverse proxies in these networks name the client in X-Forwarded-For. Limits then apply to that client. The header of anybody else is ignored."`
}

func (c *PortalConfig) validate(consoleURL string) error {
	if _, err := invoice.LoadTimeZone(c.TimeZone); err != nil {
		return fmt.Errorf(`key "portal.time_zone": %w`, err)
	}
	switch {
	case c.CallingCode != "" && !registry.IsPhoneNumber(c.CallingCode+".1"):
		return errors.New(`key "portal.calling_code": give a plus and one to three digits, such as +354`)
	case c.Listen+c.BaseURL+c.TLSCert+c.TLSKey == "": // The other keys also apply to the lookup page of RDAP.
		return nil
	case (c.TLSCert == "") != (c.TLSKey == ""):
		return errors.New(`keys "portal.tls_cert" and "portal.tls_key" must be set together`)
	case !isSiteAddress(c.BaseURL):
		return errors.New(`key "portal.base_url": give the address at which registrants reach the site, without a path, such as https://my.nic.example/`)
	case hostOf(c.BaseURL) == hostOf(consoleURL):
		return errors.New(`key "portal.base_url": it needs another host name than "console.base_url", because browsers share cookies among the ports of a host`)
	}
	return nil
}

func hostOf(address string) string {
	if parsed, err := url.Parse(address); err == nil {
		return parsed.Hostname()
	}
	return ""
}

func (c *PortalConfig) look() *portal.Look {
	look := &portal.Look{Name: c.Name, LogoFile: c.Logo, Language: c.Language, Languages: c.Languages, TextDir: c.TextDir, CallingCode: c.CallingCode}
	if c.TimeZone != "" {
		look.TimeZone, _ = invoice.LoadTimeZone(c.TimeZone) // validate has read it
	}
	return look
}

// openPortal builds the site, if the node has one.
func (n *node) openPortal() error {
	c := &n.cfg.Portal
	if c.Listen == "" {
		return nil
	}
	getCertificate, err := n.webCertificate("portal")
	if err := cmp.Or(err, n.openEPPService()); err != nil {
		return err
	}
	n.portal, err = portal.New(portal.Config{
		Look: *c.look(), State: n.store, Cluster: consoleCluster{n}, Logger: n.logger.With("service", "portal"), Panics: n.panics,
		NodeID: n.cfg.NodeID, RDAPURL: n.cfg.RDAP.BaseURL, Meter: n.meter,
		Exchange: func(ctx context.Context, order *portal.Order) ([]byte, error) {
			person := &epp.Person{Registrar: order.Registrar, Contact: order.Contact, Request: order.Request}
			response := n.desk.Exchange(ctx, person, order.Frame)
			return response, person.Refusal
		},
		Try: func(ctx context.Context, registrar registry.RegistrarID, contact registry.ContactID, frames [][]byte) ([]orders.Verdict, error) {
			return n.desk.Try(ctx, &epp.Person{Registrar: registrar, Contact: contact}, frames)
		},
	})
	if err != nil {
		return err
	}
	n.portalPort.TLS = n.creds.ConsoleServerTLS(getCertificate, false)
	n.portalPort.Admission = n.newPageAdmission("portal")
	return nil
}

func (n *node) servePortal(ctx context.Context) error { return n.portal.Serve(ctx, n.portalPort) }
