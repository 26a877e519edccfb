package years_test

import (
	"context"
	"fmt"
	"net/netip"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/miekg/dns"

	"cadastre/dnsedge"
	"cadastre/registry"
	"cadastre/store"
	"cadastre/test/nameserver"
	"cadastre/zone/caches"
)

const nsdConfig = `server:
  ip-address: 127.0.0.1@PORT
  zonesdir: "DIR"
  database: ""
  pidfile: "DIR/nsd.pid"
  xfrdfile: "DIR/xfrd.state"
  xfrdir: "DIR"
  zonelistfile: "DIR/zone.list"
  username: ""
  chroot: ""
  server-count: 1
  identity: "IDENTITY"
remote-control:
  control-enable: no
`

const knotConfig = `server:
  listen: 127.0.0.1@PORT
  identity: IDENTITY
  rundir: DIR
  background-workers: 1
  udp-workers: 1
  tcp-workers: 1
database:
  storage: DIR
  journal-db-max-size: 64M
  timer-db-max-size: 8M
  kasp-db-max-size: 16M
remote:
  - id: primary
    address: 127.0.0.1@PRIMARY
acl:
  - id: all
    address: 127.0.0.1
    action: [notify, transfer]
zone:
`

const bindConfig = `options {
  directory "DIR";
  pid-file "DIR/named.pid";
  session-keyfile "DIR/session.key";
  managed-keys-directory "DIR";
  listen-on port PORT { 127.0.0.1; };
  listen-on-v6 { none; };
  server-id "IDENTITY";
  recursion no;
  dnssec-validation no;
  notify no;
  allow-transfer { 127.0.0.1; };
};
controls { };
`

// followers are the kinds of secondaries, each with what its configuration says of a zone.
func followers() []nameserver.Config {
	return []nameserver.Config{
		{Name: "nsd", Command: []string{"nsd", "-d", "-c"}, Text: nsdConfig + each("zone:\n  name: ZONE\n  zonefile: \"ZONE.zone\"\n  request-xfr: 127.0.0.1@PRIMARY NOKEY\n  allow-notify: 127.0.0.1 NOKEY\n  provide-xfr: 127.0.0.1 NOKEY\n")},
		{Name: "knot", Command: []string{"knotd", "-c"}, Text: knotConfig + each("  - domain: ZONE\n    storage: DIR\n    master: primary\n    acl: all\n    zonefile-sync: -1\n    journal-content: all\n")},
		{Name: "bind", Command: []string{"named", "-f", "-c"}, Text: bindConfig + each("zone \"ZONE\" { type secondary; file \"ZONE.zone\"; masterfile-format text; primaries { 127.0.0.1 port PRIMARY; }; allow-notify { 127.0.0.1; }; };\n")},
	}
}

func each(zone string) string {
	return strings.ReplaceAll(zone, "ZONE", "example") + strings.ReplaceAll(zone, "ZONE", "test")
}

// Snapshot shows a zone to transfers.
func (s *source) Snapshot(ctx context.Context, tld string, fn func(context.Context, dnsedge.Snapshot) error) error {
	return s.w.state.LongView(ctx, func(ctx context.Context, tx *store.ReadTx) error {
		return fn(ctx, &snapshot{tx: tx, tld: registry.DomainName(tld)})
	})
}

type snapshot struct {
	tx  *store.ReadTx
	tld registry.DomainName
}

func (s *snapshot) Serial() uint32 { return s.tx.ZoneState(s.tld).Serial }

func (s *snapshot) Apex() []byte {
	rrs, _ := s.tx.Published(s.tld, s.tld)
	return rrs
}

func (s *snapshot) EachOwner(fn func(rrs []byte) error) (err error) {
	each := func(rrs []byte) bool { err = fn(rrs); return err == nil }
	if s.tx.EachPublished(s.tld, func(o store.OwnerRecords) bool { return each(o.RRs) }); err == nil {
		s.tx.EachNSEC3(s.tld, each)
	}
	return err
}

func (s *snapshot) Changes(from uint32, fn func(dnsedge.Change) error) (reaches bool, err error) {
	number, found := s.tx.PublicationOf(s.tld, from)
	if !found {
		return false, nil
	}
	reaches = s.tx.EachPublication(s.tld, number, func(p store.Publication) bool {
		for i, o := range p.Owners {
			key := string(o.Owner)
			if o.NSEC3 {
				key = "\x00" + string(o.ChainKey)
			}
			if err = fn(dnsedge.Change{Key: key, Before: o.Before, After: o.RRs, IsLast: i == len(p.Owners)-1}); err != nil {
				return false
			}
		}
		return true
	})
	return reaches, err
}

// TestStorySecondariesHoldTheSameZone lets NSD, Knot DNS and BIND follow two zones for half a year.
func TestStorySecondariesHoldTheSameZone(t *testing.T) {
	w := newWorld(t, 3)
	w.catchUp()
	transfers := &dnsedge.TransferConfig{Source: &source{w: w}, Allow: []dnsedge.TransferRule{{From: []netip.Prefix{netip.MustParsePrefix("127.0.0.1/32")}}}}
	transfers.MaxTransfersPerClient = len(followers()) * len(w.zones) // they share one address
	var servers []string
	var configs []nameserver.Config
	for _, c := range followers() {
		if c.Command[0] = nameserver.Find(c.Command[0]); c.Command[0] == "" {
			t.Logf("SKIPPED: %s is not installed (apt-get install nsd knot bind9)", c.Name)
			continue
		}
		ports, err := nameserver.Reserve()
		if err != nil {
			t.Fatal(err)
		}
		c.Dir, c.Ports = t.TempDir(), ports
		transfers.Secondaries = append(transfers.Secondaries, dnsedge.Secondary{Name: c.Name, Address: netip.MustParseAddrPort(ports.Address())})
		servers, configs = append(servers, ports.Address()), append(configs, c)
	}
	w.serveWith(transfers, func(server *dnsedge.Server) {
		for _, c := range configs {
			c.Text = strings.ReplaceAll(c.Text, "PRIMARY", fmt.Sprint(server.Addrs()[0].Port()))
			process, err := nameserver.Start(t.Context(), c)
			if err != nil {
				t.Fatal(err)
			}
			defer process.Stop()
		}
		w.follow(servers) // a server may forget a NOTIFY that comes during its first transfer
		w.after = func() {
			if w.step%10 == 0 {
				w.follow(servers)
			}
		}
		w.run(w.at.AddDate(0, 6, 0))
		w.follow(servers)
		for _, z := range w.zones {
			for i, server := range servers {
				if diff := cmp.Diff(z.lines(z.everything()), z.lines(transfer(t, z.apex(), server))); diff != "" {
					t.Errorf("%s of %s differs: -published +served\n%s", z.name, configs[i].Name, diff)
				}
			}
		}
	})
}

// follow waits until all servers have the present zones.
func (w *world) follow(servers []string) {
	select {
	case w.news <- struct{}{}:
	default:
	}
	for _, z := range w.zones {
		for _, server := range servers {
			for deadline := time.Now().Add(toolTimeout); ; time.Sleep(20 * time.Millisecond) {
				reply, err := ask(new(dns.Msg).SetQuestion(z.apex(), dns.TypeSOA), server)
				if err == nil && len(reply.Answer) == 1 && reply.Answer[0].(*dns.SOA).Serial == z.served.Serial() {
					break
				}
				if time.Now().After(deadline) {
					w.fail("%s does not follow to serial %d of %s: %v\n%v", server, z.served.Serial(), z.name, err, reply)
				}
			}
		}
	}
}

func transfer(t *testing.T, apex, server string) (rrs []dns.RR) {
	t.Helper()
	envelopes, err := new(dns.Transfer).In(new(dns.Msg).SetAxfr(apex), server)
	if err != nil {
		t.Fatal(err)
	}
	for e := range envelopes {
		if e.Error != nil {
			t.Fatal(e.Error)
		}
		rrs = append(rrs, e.RR...)
	}
	return rrs[:len(rrs)-1] // the SOA comes twice
}

// everything returns all published records.
func (z *zone) everything() (rrs []dns.RR) {
	for _, owners := range []map[string][]caches.Record{z.Owners, z.Hashed} {
		for _, records := range owners {
			for _, r := range records {
				rrs = append(rrs, r.RR)
			}
		}
	}
	return rrs
}

func (z *zone) lines(rrs []dns.RR) (lines []string) {
	for _, rr := range rrs {
		lines = append(lines, strings.ToLower(strings.Join(strings.Fields(rr.String()), " ")))
	}
	slices.Sort(lines)
	return lines
}
