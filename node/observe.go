package node

import (
	"context"
	"crypto/x509"
	"fmt"
	"net/netip"
	"slices"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"cadastre/cluster/clusterpb"
	"cadastre/cluster/health"
	"cadastre/cluster/identity"
	"cadastre/cluster/observe"
	"cadastre/fsm"
	"cadastre/fsm/fsmpb"
	"cadastre/internal/pause"
	"cadastre/registry"
	"cadastre/store"
)

// startObserving starts the checks that each node makes of its own services.
func (n *node) startObserving(s *stage) {
	keepAt := func(part string, do func(context.Context)) {
		s.start(func(ctx context.Context) error {
			n.keepAt(ctx, part, do)
			return nil
		})
	}
	keepAt("check of host names", n.observeHosts)
	if n.dns != nil {
		keepAt("validation of zones", n.observeZones)
	}
}

func (n *node) observeZones(ctx context.Context) {
	var zones observe.Zones
	wait := health.WatchInterval
	for pause.For(ctx, wait) == nil {
		if n.dns.IsLoading() {
			continue
		}
		answer := n.dns.Answerer()
		_ = n.store.View(func(tx *store.ReadTx) error { // it fails while the state is replaced
			findings := zones.Check(tx, answer, time.Now())
			n.watch.SetObserved("zones", findings)
			wait = observe.ZonesInterval
			if len(findings) > 0 { // whoever repairs it wants to see that soon
				wait = health.WatchInterval
			}
			return nil
		})
	}
}

// observeParents runs while the node leads.
func (n *node) observeParents(ctx context.Context) {
	publish := func(report observe.Report, err error) {
		if err == nil { // it fails while the state is replaced
			n.watch.SetObserved("parents", report.Findings)
			n.watch.SetAwaited(report.Coming)
		}
	}
	defer publish(observe.Report{}, nil)
	parents := observe.Parents{Store: n.store, Ask: observe.AskParent, Network: observe.MachineNetwork(), Record: n.recordWalk}
	parents.Network.AskOthers = func(ctx context.Context, req *clusterpb.AskNameServersRequest) [][]*clusterpb.NameServerAnswer {
		return n.server.AskNameServersAtVoters(ctx, req, observe.AskTimeout)
	}
	publish(parents.Recall())
	for wait := time.Duration(0); pause.For(ctx, wait) == nil; wait = health.WatchInterval {
		publish(parents.Check(ctx))
	}
}

func (n *node) recordWalk(ctx context.Context, walked *fsmpb.ZoneWalked) {
	ctx, cancel := context.WithTimeout(ctx, health.WatchInterval)
	defer cancel()
	result, err := n.raft.Propose(ctx, &fsmpb.Command{
		Actor: &fsmpb.Actor{Kind: fsmpb.ActorKind_ACTOR_KIND_SYSTEM, Id: "observer"},
		Body:  &fsmpb.Command_ZoneWalked{ZoneWalked: walked},
	})
	if err == nil {
		err = fsm.ResultError(result)
	}
	if err != nil {
		n.logger.Warn("what a zone's name servers have answered is not stored yet", "tld", walked.GetTld(), "error", err)
	}
}

// askNameServers sends queries for the leader, but only about a zone whose parent is watched.
func (n *node) askNameServers(ctx context.Context, req *clusterpb.AskNameServersRequest) (*clusterpb.AskNameServersResponse, error) {
	var isWatched bool
	err := n.store.View(func(tx *store.ReadTx) error {
		tld, exists := tx.TLD(registry.DomainName(req.GetZone()))
		isWatched = exists && tx.ParentServer(tld) != ""
		return nil
	})
	if err != nil || !isWatched {
		return &clusterpb.AskNameServersResponse{}, err
	}
	return &clusterpb.AskNameServersResponse{Answers: observe.MachineNetwork().Ask(ctx, req)}, nil
}

func (n *node) observeHosts(ctx context.Context) {
	for pause.For(ctx, health.WatchInterval) == nil {
		services := n.namedServices()
		_ = n.store.View(func(tx *store.ReadTx) error { // it fails while the state is replaced
			n.watch.SetObserved("hosts", observe.CheckHosts(tx, services))
			return nil
		})
	}
}

// namedServices lists the services that clients reach directly, by a public host name. One that
// listens only on loopback is behind a proxy, or part of a trial.
func (n *node) namedServices() (services []observe.Service) {
	epp := webService{name: "epp", address: n.cfg.EPP.Listen, host: n.reloadedConfig().EPP.Host}
	for _, s := range append(n.cfg.webServices(), epp) {
		address, _ := netip.ParseAddrPort(s.address) // one without a host is no loopback address
		if s.address == "" || !s.hasPublicHost() || len(s.proxies) > 0 || address.Addr().IsLoopback() {
			continue
		}
		certificate, remedy := n.shownCertificate(s)
		services = append(services, observe.Service{
			Name: s.name, Host: registry.DomainName(s.host), Certificate: certificate, Remedy: remedy,
		})
	}
	return services
}

// shownCertificate returns the certificate of a service, and how it would get one with its host name.
func (n *node) shownCertificate(s webService) (certificate *x509.Certificate, remedy string) {
	for _, files := range n.certificates {
		if files.service == s.name {
			pair, _ := files.get(nil) // once there is a certificate, this does not fail
			return pair.Leaf, fmt.Sprintf("put a certificate with that name into the file of %s.tls_cert", s.name)
		}
	}
	own := n.creds.Certificate()
	if s.name != "epp" && n.acme != nil {
		if ordered := n.acme.Certificate(s.host); ordered != nil {
			return ordered.Leaf, ""
		}
		return own, `see docs/operators/web.md, "An order fails"`
	}
	hosts := slices.Concat(identity.Hosts(own), n.cfg.WebHosts(), []string{s.host, n.reloadedConfig().EPP.Host})
	slices.Sort(hosts)
	hosts = slices.DeleteFunc(slices.Compact(hosts), func(host string) bool { return host == "" })
	return own, identity.NodeIssueAdvice(n.cfg.NodeID, hosts)
}

// collectObserved counts the findings of each kind that need a person.
func collectObserved(out chan<- prometheus.Metric, desc *prometheus.Desc, findings []*clusterpb.NodeFinding) {
	counts := map[string]float64{}
	for _, f := range findings {
		if f.GetUrgency() != health.Note {
			counts[f.GetKind()]++
		}
	}
	for _, kind := range observe.Kinds() {
		gauges(out)(desc, counts[kind], kind)
	}
}

// clockJump returns by how much the machine's clock has been set forward since a moment of this process.
func clockJump(since time.Time) time.Duration {
	now := time.Now()
	return now.Round(0).Sub(since.Round(0)) - now.Sub(since)
}
