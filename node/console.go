package node

import (
	"context"
	"crypto/x509"
	"encoding/pem"
	"net"

	"cadastre/cluster"
	"cadastre/cluster/clusterpb"
	"cadastre/console"
	"cadastre/fsm/fsmpb"
	"cadastre/internal/webserver"
	"cadastre/registry"
)

// openConsole builds the console, if the node has one.
func (n *node) openConsole() error {
	c := &n.cfg.Console
	if c.Listen == "" {
		return nil
	}
	getCertificate, err := n.webCertificate("console")
	if err != nil {
		return err
	}
	n.consolePort.TLS = n.creds.ConsoleServerTLS(getCertificate, false)
	// This port trusts no proxy. A proxy could only pass the TLS through, so all headers would come
	// from the client.
	n.consoleCertPort.TLS = n.creds.ConsoleServerTLS(getCertificate, true)
	n.consolePort.Admission = n.newPageAdmission("console")
	n.consoleCertPort.Admission = n.consolePort.Admission
	tests, err := n.openTestRegistries()
	if err != nil {
		return err
	}
	providers, err := c.openIDProviders()
	if err != nil {
		return err
	}
	_, certificatePort, _ := net.SplitHostPort(c.CertListen) // "" without one
	n.console, err = console.New(console.Config{
		EPPService: consoleEPPService{n}, EPPEndpoint: n.eppEndpoint, Tests: tests, TestURL: c.TestURL, PayIn: c.PayIn, Rehearsals: &n.rehearsals,
		NodeID: n.cfg.NodeID, BaseURL: c.baseURL(), CertificatePort: certificatePort, OpenID: providers, State: n.store, Cluster: consoleCluster{n},
		Logger: n.logger.With("service", "console"), Panics: n.panics, Ledger: &n.ledger, Texts: n.usableTexts(), Language: n.cfg.Portal.look().UsualLanguage(),
	})
	return err
}

func (n *node) eppEndpoint() console.EPPEndpoint {
	endpoint := console.EPPEndpoint{Host: n.reloadedConfig().EPP.Host}
	_, endpoint.Port, _ = net.SplitHostPort(n.cfg.EPP.Listen) // "" if the service is off
	if n.cfg.EPP.TLSCert != "" {
		return endpoint
	}
	trusted, _ := n.creds.Authorities()
	for _, ca := range trusted {
		endpoint.CA = append(endpoint.CA, pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: ca.Raw})...)
	}
	return endpoint
}

// listenConsole opens those ports of the console that cannot be shared with other services.
func (n *node) listenConsole() (err error) {
	if n.console == nil {
		return nil
	}
	if n.consoleCertPort.Listener, err = n.listen("console.cert_listen", n.cfg.Console.CertListen); err != nil {
		return err
	}
	return n.listenTestRegistries()
}

func (n *node) serveConsole(ctx context.Context) error {
	ports := []webserver.Port{n.consolePort}
	if n.consoleCertPort.Listener != nil {
		ports = append(ports, n.consoleCertPort)
	}
	return n.console.Serve(ctx, ports)
}

// consoleCluster is the cluster as the console sees it.
type consoleCluster struct{ n *node }

func (c consoleCluster) Admin(caller console.Caller) clusterpb.AdminClient {
	return c.n.server.LocalAdmin(cluster.LocalCaller(caller))
}

func (c consoleCluster) CatchUp(ctx context.Context) error {
	if leader, _ := c.n.raft.Leader(); leader == "" {
		return registry.CodeUnavailable
	}
	return c.n.forwarder.Linearizable(ctx)
}

func (c consoleCluster) Identify(ctx context.Context, cert *x509.Certificate) (*fsmpb.SessionOpen, error) {
	return c.n.server.Identify(ctx, cert)
}

func (c consoleCluster) Propose(ctx context.Context, command *fsmpb.Command) (*fsmpb.Result, error) {
	return c.n.forwarder.Propose(ctx, command)
}
