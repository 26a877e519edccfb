package node

import (
	"context"
	"errors"
	"net"
	"strings"

	"cadastre/epp"
	"cadastre/whois"
)

// serviceSteps returns the steps that build the services from the configuration and its files. Both
// the node's start and Check run them, so a step must not open a port, write a file, or use the
// state or Raft.
func (n *node) serviceSteps() []func() error {
	return []func() error{
		n.openWebhooks, n.openACME, n.openEPP, n.openEPPService, n.openWHOIS, n.openRDAP, n.openConsole, n.openPortal, n.openAPI, n.openMail, n.openDNS,
	}
}

func (n *node) openWebhooks() (err error) {
	n.webhooks, err = n.cfg.Webhooks.read()
	return err
}

func (n *node) openEPP() error {
	if n.cfg.EPP.Listen == "" {
		return nil
	}
	getCertificate, err := n.ownCertificate("epp", n.cfg.EPP.TLSCert, n.cfg.EPP.TLSKey)
	if err != nil {
		return err
	}
	n.eppTLS = n.registrarTLS(getCertificate)
	n.epp, err = epp.New(n.eppConfig())
	return err
}

func (n *node) openWHOIS() error {
	if c := &n.cfg.WHOIS; c.Listen != "" {
		n.whois = whois.New(whois.Config{
			Address: c.Listen, Viewer: n.store, Meter: n.meter, Logger: n.logger.With("service", "whois"), Limit: c.RateLimit.limit(),
			Connections: n.cfg.DerivePortLimits().WHOIS,
		})
	}
	return nil
}

func (n *node) openDNS() (err error) {
	if len(n.cfg.DNS.Listen) > 0 {
		n.dns, err = n.newDNS()
	}
	return err
}

// openEdges builds the services that face clients, such as EPP, WHOIS and DNS, and opens their
// ports.
func (n *node) openEdges(ctx context.Context) (err error) {
	if len(n.cfg.DNS.Listen) > 0 {
		n.published = n.raft.Subscribe()
	}
	for _, step := range append(n.serviceSteps(), n.listenWeb, n.listenRDAP, n.listenConsole) {
		if err := step(); err != nil {
			return err
		}
	}
	if n.epp != nil {
		if err := n.epp.Listen(ctx); err != nil {
			return portError("epp", "epp.listen", n.cfg.EPP.Listen, err)
		}
	}
	if n.whois != nil {
		if err := n.whois.Listen(); err != nil {
			return portError("whois", "whois.listen", n.cfg.WHOIS.Listen, err)
		}
	}
	if n.dns != nil {
		if err := n.dns.Listen(ctx); err != nil {
			address := strings.Join(n.cfg.DNS.Listen, " or ")
			if failure, ok := errors.AsType[*net.OpError](err); ok && failure.Addr != nil {
				address = failure.Addr.String()
			}
			return portError("dns", "dns.listen", address, err)
		}
	}
	n.metrics, err = n.listen("metrics.listen", n.cfg.Metrics.Listen)
	return err
}

// listen opens a TCP port, which is closed again if the start fails. It returns nil for an empty
// address.
func (n *node) listen(key, address string) (net.Listener, error) {
	if address == "" {
		return nil, nil
	}
	listener, err := net.Listen("tcp", address)
	if err != nil {
		service, _, _ := strings.Cut(key, ".")
		return nil, portError(service, key, address, err)
	}
	n.listeners = append(n.listeners, listener)
	return listener, nil
}
