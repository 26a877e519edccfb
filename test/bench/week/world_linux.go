package week

import (
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"time"

	"github.com/miekg/dns"

	"cadastre/internal/pause"
	"cadastre/test/bench/bulk"
	"cadastre/test/bench/load"
	"cadastre/test/faults"
)

const (
	// leader is the only voter. far is the replica, in whose network namespace NSD runs too.
	leader, far  = "n1", "n2"
	tld          = "example"
	copiedMetric = "cadastre_seed_sent_bytes_total"
	nsdPort      = "5353"
	roundTrip    = 20 * time.Millisecond
	// followTimeout bounds the wait for the replica and NSD. settleTimeout bounds the wait for the
	// leader, which includes a rollover.
	followTimeout, settleTimeout = 30 * time.Minute, 24 * time.Hour
	followInterval               = 20 * time.Millisecond
	stopTimeout                  = time.Minute
)

const nsdConfig = `server:
  ip-address: FAR@PORT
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
zone:
  name: example
  request-xfr: LEADER NOKEY
  allow-notify: LEADER NOKEY
`

const leaderConfig = `[[dns.transfer]]
from = ["FAR/32"]
[[dns.secondary]]
name = "nsd"
address = "FAR:PORT"
`

// world is the cluster with its secondary.
type world struct {
	*options
	cluster *faults.Cluster
	session *load.Session
	hasNSD  bool
	// firstCopy is the size of the replica's first copy of the state.
	firstCopy float64
}

func newWorld(ctx context.Context, o *options) (*world, error) {
	bin, err := filepath.Abs(o.bin)
	if err != nil {
		return nil, err
	}
	c, err := faults.Start(ctx, faults.Config{
		Binary: bin, Dir: o.dir, Layout: faults.Layout{Voters: 1, Replicas: 1, Links: []faults.Link{{A: leader, B: far, RoundTrip: roundTrip}}},
		Signed: true, MoreSigning: "layout = \"ksk-zsk\"\ndnskey_ttl_seconds = 3600\n", Clock: "manual", ReplicasWait: true,
	})
	if err != nil {
		return nil, err
	}
	info := c.Info()
	return &world{options: o, cluster: c, session: load.NewSession(info, info.Registrars[0], info.Nodes[0].EPP)}, nil
}

func (w *world) close() error {
	w.session.Close()
	var err error
	if w.hasNSD { // NSD ends its child processes only on an orderly shutdown
		err = w.stop("nsd")
	}
	return errors.Join(err, w.cluster.Close())
}

func (w *world) stop(id string) error {
	return errors.Join(w.cluster.Signal(id, syscall.SIGTERM), w.cluster.AwaitEnd(id, stopTimeout))
}

func (w *world) cli(ctx context.Context, args ...string) (string, error) {
	return w.cluster.Run(ctx, append(args, "--dev", w.dir, "--node", leader)...)
}

// expand puts addresses and paths into a configuration.
func (w *world) expand(text string) string {
	return strings.NewReplacer("FAR", w.cluster.Address(far), "LEADER", w.cluster.Address(leader), "PORT", nsdPort, "DIR", w.dir).Replace(text)
}

// restart starts the leader again, with budget as its resign_kb_per_second. The function meanwhile
// runs while the leader is stopped.
func (w *world) restart(ctx context.Context, budget int, meanwhile func() error) error {
	path := w.cluster.Info().Nodes[0].Config
	config, err := os.ReadFile(path)
	if err = errors.Join(err, w.stop(leader)); err != nil {
		return err
	}
	var text strings.Builder
	for line := range strings.Lines(strings.TrimSuffix(string(config), w.expand(leaderConfig))) {
		if !strings.HasPrefix(line, "resign_kb_per_second") {
			text.WriteString(line)
		}
		if line == "[keys]\n" {
			fmt.Fprintf(&text, "resign_kb_per_second = %d\n", budget)
		}
	}
	if err := errors.Join(os.WriteFile(path, []byte(text.String()+w.expand(leaderConfig)), 0o600),
		meanwhile()); err != nil { //nolint:gosec // in a directory of its own
		return err
	}
	if err := w.cluster.StartNode(leader); err != nil {
		return err
	}
	return errors.Join(load.AwaitPublished(ctx, w.cli), w.cluster.WaitReady(ctx, leader))
}

// fill gives the leader its names and has them published.
func (w *world) fill(ctx context.Context) error {
	if err := errors.Join(load.MakeHost(ctx, w.cluster.Info()), load.AwaitPublished(ctx, w.cli)); err != nil {
		return err
	}
	const noBudget = 1 << 20
	return w.restart(ctx, noBudget, func() error {
		_, err := bulk.Fill(ctx, bulk.Config{StoreDir: bulk.StoreDirs(w.cluster.Info())[0], Domains: w.names, Seed: 1, SignedPercent: w.signed})
		return err
	})
}

// age lets two weeks pass. The signatures of names that were signed together are first renewed from
// day 7 to day 10.5, and again from day 14 to day 21, which is the week that is measured. The first
// renewal advances in half hours, because steps of an hour would leave every other hour of the
// measured week empty.
func (w *world) age(ctx context.Context) error {
	const halfHours = 84*2 + 1
	err := w.advance(ctx, "7d")
	for i := 0; err == nil && i < halfHours; i++ {
		err = w.advance(ctx, "30m")
	}
	if err == nil {
		err = w.advance(ctx, "83h30m")
	}
	return err
}

// copy has the replica and NSD make their first copies, and only then limits the link.
func (w *world) copy(ctx context.Context) error {
	config := filepath.Join(w.dir, "nsd.conf")
	if err := w.restart(ctx, w.budget, func() error { return os.WriteFile(config, []byte(w.expand(nsdConfig)), 0o600) }); err != nil {
		return err
	}
	if err := w.cluster.Join(ctx, far, leader); err != nil {
		return err
	}
	joined := w.cluster.SentBytes(leader, far)
	w.cluster.AddProgram("nsd", far, "nsd", "-d", "-c", config)
	if err := w.cluster.StartNode("nsd"); err != nil {
		return err
	}
	w.hasNSD = true
	zone, err := load.ReadZoneStatus(ctx, w.cli)
	if err != nil {
		return err
	}
	if err := w.awaitFollowers(ctx, zone.Serial); err != nil {
		return err
	}
	fmt.Printf("%d names, %d%% signed; the first copies: %d MB for the replica, %d MB for NSD\n",
		w.names, w.signed, joined/1e6, (w.cluster.SentBytes(leader, far)-joined)/1e6)
	w.cluster.SetSpeed(leader, far, int64(w.mbitPS)*1e6)
	w.firstCopy, err = w.cluster.Metric(ctx, leader, copiedMetric)
	return err
}

// pass advances the clock by span, and returns the zone's status once everything is published.
func (w *world) pass(ctx context.Context, span string) (load.ZoneStatus, error) {
	if err := w.advance(ctx, span); err != nil {
		return load.ZoneStatus{}, err
	}
	return load.ReadZoneStatus(ctx, w.cli)
}

// advance moves the clock by span. "clock advance" stops waiting after some minutes, which a
// rollover may outlast, so it is then repeated with a span of one second.
func (w *world) advance(ctx context.Context, span string) error {
	for first := time.Now(); ; span = "1s" {
		began := time.Now()
		_, err := w.cli(ctx, "clock", "advance", span)
		if err == nil || time.Since(began) < time.Minute || time.Since(first) > settleTimeout {
			return err
		}
	}
}

// awaitFollowers waits until the replica and NSD serve the serial.
func (w *world) awaitFollowers(ctx context.Context, serial uint32) error {
	ctx, cancel := context.WithTimeout(ctx, followTimeout)
	defer cancel()
	query := new(dns.Msg).SetQuestion(tld+".", dns.TypeSOA)
	for _, port := range []string{"53", nsdPort} {
		server := net.JoinHostPort(w.cluster.Address(far), port)
		for {
			if reply, err := dns.ExchangeContext(ctx, query, server); err == nil && len(reply.Answer) == 1 {
				if soa, is := reply.Answer[0].(*dns.SOA); is && int32(soa.Serial-serial) >= 0 {
					break
				}
			}
			if err := pause.For(ctx, followInterval); err != nil {
				return fmt.Errorf("%s does not serve serial %d: %w", server, serial, err)
			}
		}
	}
	return nil
}

// verify fails if anybody made a second full copy, or if the state is wrong.
func (w *world) verify(ctx context.Context) error {
	var errs []error
	metric := func(id, name string) float64 {
		value, err := w.cluster.Metric(ctx, id, name)
		errs = append(errs, err)
		return value
	}
	whole := metric(leader, `cadastre_dns_transfers_total{kind="axfr"}`)
	changes := metric(leader, `cadastre_dns_transfers_total{kind="ixfr"}`)
	copied := metric(leader, copiedMetric) - w.firstCopy
	fmt.Printf("NSD got %.0f whole zones and %.0f incremental transfers; the replica copied %.0f bytes of the state after its first copy\n",
		whole, changes, copied)
	if whole != 1 || copied != 0 {
		errs = append(errs, errors.New("there was a full copy after the first"))
	}
	_, _, err := w.cluster.EqualHashes(ctx, followTimeout)
	_, checkErr := w.cli(ctx, "check")
	return errors.Join(append(errs, err, checkErr)...)
}
