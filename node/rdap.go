package node

import (
	"context"
	"fmt"

	"cadastre/cluster"
	"cadastre/fsm/fsmpb"
	"cadastre/rdap"
	"cadastre/registry"
)

// openRDAP builds the RDAP server, if the node has one.
func (n *node) openRDAP() (err error) {
	c := &n.cfg.RDAP
	if c.Listen == "" {
		return nil
	}
	getCertificate, err := n.webCertificate("rdap")
	if err != nil {
		return err
	}
	providers, err := c.openIDProviders()
	if err != nil {
		return err
	}
	pages, err := n.lookupPages()
	if err != nil {
		return err
	}
	n.rdap, err = rdap.New(rdap.Config{
		TLS: n.creds.PublicServerTLS(getCertificate), BaseURL: c.BaseURL,
		Viewer: n.store, Recorder: &disclosureRecorder{forwarder: n.forwarder, nodeID: n.cfg.NodeID}, Identify: identifyClient, OpenID: providers,
		Pages: pages, Meter: n.meter, Limit: c.RateLimit.limit(), Room: n.shareWebRoom(), Logger: n.logger.With("service", "rdap"),
	})
	return err
}

// listenRDAP takes the port for redirects, and hands the server its ports.
func (n *node) listenRDAP() error {
	if n.rdap == nil {
		return nil
	}
	redirect, err := n.listen("rdap.redirect_listen", n.cfg.RDAP.RedirectListen)
	n.rdap.Attach(n.rdapPort.Listener, redirect, n.rdapPort.OtherHosts)
	return err
}

// disclosureRecorder puts disclosures into the log.
type disclosureRecorder struct {
	forwarder *cluster.Forwarder
	nodeID    string
}

// Record commits the disclosure.
func (r *disclosureRecorder) Record(ctx context.Context, d *registry.Disclosure) error {
	result, err := r.forwarder.Propose(ctx, &fsmpb.Command{
		Actor: &fsmpb.Actor{Kind: fsmpb.ActorKind_ACTOR_KIND_SYSTEM, Id: "rdap"},
		Body: &fsmpb.Command_DisclosureRecord{DisclosureRecord: &fsmpb.DisclosureRecord{
			GrantId: d.GrantID, Kind: uint32(d.Kind), Key: d.Key, Node: r.nodeID, Address: d.Address, QueryPurpose: d.QueryPurpose,
		}},
	})
	if err != nil {
		return err
	}
	if code := registry.Code(result.GetCode()); !code.IsSuccess() {
		return fmt.Errorf("put the disclosure on record: %w", code)
	}
	return nil
}
