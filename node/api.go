package node

import (
	"context"
	"errors"
	"net/netip"

	"cadastre/api"
	"cadastre/cluster"
	"cadastre/cluster/clusterpb"
	"cadastre/epp"
	"cadastre/fsm/fsmpb"
	"cadastre/internal/webserver"
	"cadastre/registry"
)

// APIConfig configures the HTTP API, which serves the registry as JSON over HTTPS.
type APIConfig struct {
	Listen            string         `toml:"listen" is:"address" doc:"The node serves the API over HTTPS at this address. If it is empty, the API is off."`
	BaseURL           string         `toml:"base_url,omitempty" doc:"Programs reach the API at this URL, which has no path. Its host name is needed to share an address with other services, and for [acme]."`
	TLSCert           string         `toml:"tls_cert,omitempty" is:"file" doc:"This PEM file has the certificate chain that clients see. If it is empty, they see the node's own certificate. A renewed file is used from the next connection on."`
	TLSKey            string         `toml:"tls_key,omitempty" is:"file" doc:"This PEM file has the private key for tls_cert. Set both or neither."`
	RequestsPerSecond uint32         `toml:"requests_per_second,omitempty" zero:"100" doc:"One person may make this many requests a second at this node, and ten times as many at once after a rest."`
	TrustedProxies    []netip.Prefix `toml:"trusted_proxies,omitempty" doc:"Reverse proxies in these networks name the client in X-Forwarded-For. Limits and the networks of tokens then apply to that client. The header of anybody else is ignored."`
}

func (c *APIConfig) validate() error {
	if c.BaseURL != "" && !isSiteAddress(c.BaseURL) {
		return errors.New(`key "api.base_url": give the address at which programs reach the API, without a path, such as https://api.nic.example/`)
	}
	if (c.TLSCert == "") != (c.TLSKey == "") {
		return errors.New(`keys "api.tls_cert" and "api.tls_key" must be set together`)
	}
	return nil
}

// openAPI builds the API, if the node has one.
func (n *node) openAPI() error {
	c := &n.cfg.API
	if c.Listen == "" {
		return nil
	}
	getCertificate, err := n.webCertificate("api")
	if err != nil {
		return err
	}
	n.apiPort.TLS = n.creds.ConsoleServerTLS(getCertificate, true)
	logger := n.logger.With("service", "api")
	n.apiPort.Admission = webserver.NewAdmission(n.shareWebRoom(), 0, logger) // the API reads no body of a stranger
	n.api = api.New(api.Config{
		NodeID: n.cfg.NodeID, RequestsPerSecond: int(c.RequestsPerSecond), State: n.store,
		Cluster: apiCluster{consoleCluster{n}}, EPP: apiEPPService{consoleEPPService{n}},
		Logger: logger, Panics: n.panics,
	})
	return nil
}

func (n *node) serveAPI(ctx context.Context) error { return n.api.Serve(ctx, n.apiPort) }

// apiCluster is the cluster as the API sees it.
type apiCluster struct{ consoleCluster }

func (c apiCluster) Admin(caller api.AdminCaller) clusterpb.AdminClient {
	return c.n.server.LocalAdmin(cluster.LocalCaller(caller))
}

func (c apiCluster) Admit(ctx context.Context, caller api.AdminCaller, method string, request any) error {
	return c.n.server.AdmitLocal(ctx, cluster.LocalCaller(caller), method, request)
}

// CatchUp waits until the node has applied all that the leader has committed. It waits through an
// election too, since a program, unlike a person, has no page to look at meanwhile.
func (c apiCluster) CatchUp(ctx context.Context) error { return c.n.forwarder.Linearizable(ctx) }

// apiEPPService is the EPP server as the API sees it.
type apiEPPService struct{ consoleEPPService }

func (d apiEPPService) Exchange(ctx context.Context, from *api.Sender, frame []byte) ([]byte, *fsmpb.Result, error) {
	person := &epp.Person{Registrar: from.Registrar, Name: from.Name, Staff: from.Staff, Reason: from.Reason, Request: from.Request, Seen: from.Seen}
	response := d.n.desk.Exchange(ctx, person, frame)
	return response, person.Result, person.Refusal
}

func (apiEPPService) ResultCode(code registry.Code) int { return epp.ResultCode(code) }
