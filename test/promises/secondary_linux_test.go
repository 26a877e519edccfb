package promises

import (
	"context"
	"fmt"

	"cadastre/test/nameserver"
)

// secondaryConfig has NSD listen for the nodes at the address in its verb, and for the story on loopback.
const secondaryConfig = `server:
  ip-address: 127.0.0.1@PORT
  ip-address: %s@5353
  identity: "IDENTITY"
  zonesdir: "DIR"
  database: ""
  pidfile: "DIR/nsd.pid"
  xfrdfile: "DIR/xfrd.state"
  xfrdir: "DIR"
  zonelistfile: "DIR/zone.list"
  username: ""
  chroot: ""
  server-count: 1
  xfrd-reload-timeout: 0
  rrl-ratelimit: 0
remote-control:
  control-enable: no
`

// startSecondary starts an empty NSD, which copies both zones from any node.
func (r *registry) startSecondary() {
	config := fmt.Sprintf(secondaryConfig, r.cluster.CallerAddress())
	for _, tld := range r.cluster.Info().TLDs {
		config += fmt.Sprintf("zone:\n  name: %s\n  provide-xfr: 127.0.0.1 NOKEY\n", tld)
		for _, n := range r.cluster.Info().Nodes {
			config += fmt.Sprintf("  request-xfr: %[1]s NOKEY\n  allow-notify: %[1]s NOKEY\n", r.cluster.Address(n.ID))
		}
	}
	ctx, cancel := context.WithTimeout(r.t.Context(), longestPause)
	defer cancel()
	secondary, err := nameserver.Start(ctx, nameserver.Config{
		Name:    "nsd",
		Command: []string{nameserver.Find("nsd"), "-d", "-c"},
		Text:    config,
		Dir:     r.t.TempDir(),
	})
	r.require(err)
	r.secondary = secondary
	r.t.Cleanup(r.stopSecondary)
}

func (r *registry) stopSecondary() {
	if r.secondary != nil {
		r.secondary.Stop()
		r.secondary = nil
	}
}

// nameServerAddresses returns where the sound nodes and the secondary answer, by their names.
func (r *registry) nameServerAddresses() map[string]string {
	addresses := map[string]string{"the secondary": r.secondary.Address()}
	for _, n := range r.soundNodes() {
		addresses[n.ID] = n.DNS
	}
	return addresses
}

// loseSecondary has the secondary fail while names change, until the status reports it.
func (s *story) loseSecondary() {
	s.note("loses the secondary")
	s.stopSecondary()
	s.carryOut(s.register())
	s.awaitFinding(`^SecondaryBehind/\w+/nsd$`)
	s.startSecondary()
	s.auditDNS()
}
