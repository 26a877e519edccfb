package node

import (
	"crypto/tls"
	"fmt"
	"net"
	"slices"
	"strings"

	"cadastre/internal/webserver"
	"cadastre/registry"
)

// webService is a service over HTTPS, which can share its address with the others.
type webService struct {
	// name is the name of the service's table in the configuration.
	name, address string
	// host is the name in its base_url as TLS carries it, or "" if there is none.
	host      string
	cert, key string
	proxies   webserver.Proxies
	// isDefault is set for the service that gets the connections whose host name matches no other
	// service.
	isDefault bool
}

// webServices lists the web services that are switched on.
func (c *Config) webServices() []webService {
	return slices.DeleteFunc([]webService{
		{"rdap", c.RDAP.Listen, serverName(c.RDAP.BaseURL), c.RDAP.TLSCert, c.RDAP.TLSKey, nil, true},
		{"console", c.Console.Listen, serverName(c.Console.baseURL()), c.Console.TLSCert, c.Console.TLSKey, c.Console.TrustedProxies, false},
		{"portal", c.Portal.Listen, serverName(c.Portal.BaseURL), c.Portal.TLSCert, c.Portal.TLSKey, c.Portal.TrustedProxies, false},
		{"api", c.API.Listen, serverName(c.API.BaseURL), c.API.TLSCert, c.API.TLSKey, c.API.TrustedProxies, false},
	}, func(s webService) bool { return s.address == "" })
}

// WebHosts returns the host names at which the web services are reached.
func (c *Config) WebHosts() (hosts []string) {
	for _, s := range c.webServices() {
		if s.host != "" {
			hosts = append(hosts, s.host)
		}
	}
	return hosts
}

// convertHosts converts the host names in the base URLs to their ASCII form, which browsers use.
func (c *Config) convertHosts() {
	for _, base := range []*string{&c.RDAP.BaseURL, &c.Console.BaseURL, &c.Portal.BaseURL, &c.API.BaseURL} {
		if host, name := hostOf(*base), serverName(*base); name != "" && !strings.EqualFold(strings.TrimSuffix(host, "."), name) {
			*base = strings.Replace(*base, host, name, 1)
		}
	}
}

func serverName(baseURL string) string {
	host := hostOf(baseURL)
	name, err := registry.ParseTypedName(host)
	if err != nil || net.ParseIP(host) != nil {
		return ""
	}
	return string(name)
}

// webGroups returns the services of each address. Port 0 stands for a free port, and is not shared.
func (c *Config) webGroups() (groups [][]webService) {
	for _, s := range c.webServices() {
		i := slices.IndexFunc(groups, func(group []webService) bool { return group[0].address == s.address })
		if i < 0 || strings.HasSuffix(s.address, ":0") {
			groups = append(groups, []webService{s})
		} else {
			groups[i] = append(groups[i], s)
		}
	}
	return groups
}

// validateSharing requires that the services of an address can be told apart.
func (c *Config) validateSharing() error {
	for _, group := range c.webGroups() {
		for i, s := range group {
			if len(group) > 1 && s.host == "" && !s.isDefault {
				return fmt.Errorf(`key "%s.base_url": the service shares the address %s, so give it a URL with a host name of its own, such as https://%[1]s.nic.example/`,
					s.name, s.address)
			}
			if j := slices.IndexFunc(group[:i], func(other webService) bool { return other.host == s.host }); j >= 0 {
				return fmt.Errorf(`keys "%s.base_url" and "%s.base_url": both services are %s at the address %s; give each a host name of its own`,
					group[j].name, s.name, s.host, s.address)
			}
		}
	}
	return nil
}

// webCertificate returns the source of a service's certificate: its files, or else the ACME server.
// If it returns nil, the service presents the node's own certificate.
func (n *node) webCertificate(name string) (func(*tls.ClientHelloInfo) (*tls.Certificate, error), error) {
	services := n.cfg.webServices()
	s := services[slices.IndexFunc(services, func(s webService) bool { return s.name == name })]
	if s.cert != "" || n.acme == nil {
		return n.ownCertificate(s.name, s.cert, s.key)
	}
	ofNode := n.creds.PublicServerTLS(nil).GetCertificate
	return func(hello *tls.ClientHelloInfo) (*tls.Certificate, error) {
		if certificate := n.acme.Certificate(s.host); certificate != nil {
			return certificate, nil
		}
		return ofNode(hello)
	}, nil
}

// listenWeb opens the ports of the web services. A port gets a router if it is shared, or if an
// ACME challenge may arrive there.
func (n *node) listenWeb() error {
	ports := map[string]*webserver.Port{"rdap": &n.rdapPort, "console": &n.consolePort, "portal": &n.portalPort, "api": &n.apiPort}
	n.unrouted = webserver.NewUnrouted(n.cfg.DerivePortLimits().Unrouted, n.logger.With("service", "router"))
	for _, group := range n.cfg.webGroups() {
		listener, err := n.listen(group[0].name+".listen", group[0].address)
		if err != nil {
			return err
		}
		if len(group) == 1 && n.acme == nil {
			port := ports[group[0].name]
			port.Listener, port.TrustedProxies = listener, group[0].proxies
			continue
		}
		router := webserver.NewRouter(listener, n.unrouted)
		if n.acme != nil {
			router.Challenge = n.acme.Challenge
		}
		n.routers = append(n.routers, router)
		for _, s := range group {
			if s.isDefault || len(group) == 1 {
				s.host = ""
			}
			port := ports[s.name]
			port.Listener = router.Route(s.host, s.proxies)
			port.TrustedProxies = s.proxies
			for _, other := range group {
				if other.name != s.name {
					ports[other.name].OtherHosts = append(ports[other.name].OtherHosts, s.host)
				}
			}
		}
	}
	return nil
}
