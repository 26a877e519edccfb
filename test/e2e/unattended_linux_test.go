package e2e

import (
	"crypto/tls"
	"crypto/x509"
	"errors"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/miekg/dns"

	"cadastre/cluster/health"
	"cadastre/cluster/identity"
	"cadastre/cmd/cadastre/cli"
	"cadastre/internal/devcluster"
	"cadastre/test/clitest"
	"cadastre/test/devtest"
	"cadastre/test/zonecheck"
)

var unattendedYears = flag.Int("unattended-years", 0, "years of TestUnattended; from 10 on, the CA is replaced")

const (
	// stepDays is less than the week that a signature has left when it is renewed.
	stepDays       = 5
	unattendedStep = stepDays * 24 * time.Hour
	rebootDays     = 50
	// registrarLifetime is nine and a half years.
	registrarLifetime = 83220 * time.Hour
	// stepTimeout bounds each wait, on a busy machine.
	stepTimeout = 3 * time.Minute
)

// unattended is a registry of three nodes whose wall clock runs fast.
type unattended struct {
	*offlineCluster
	binary   string
	clock    *shiftedClock
	day      int
	ca       string
	password string
	// registrar has the files with which the registrar connects.
	registrar identity.Paths
}

// TestUnattended has no operator until the CA's last year. Machines reboot, a registrar works, and
// every node's zone must verify at all times.
func TestUnattended(t *testing.T) {
	if *unattendedYears == 0 {
		t.Skip("SKIPPED: run it with make unattended")
	}
	u := &unattended{binary: buildShifted(t), clock: newShiftedClock(t)}
	u.offlineCluster = killAll(t, devtest.Start(t, u.binary))
	u.c.LeaveZonesBroken() // the usual program cannot reach these nodes in the end; each step verifies
	u.ca = filepath.Join(u.c.Dir, "ca")
	u.password = clitest.TempFile(t, "password", u.info.Registrars[0].Password)
	for _, n := range u.info.Nodes {
		u.startWith(u.binary, n.ID)
	}
	u.waitVoters("n1", 3)
	u.equipRegistrar(registrarLifetime)
	u.epp(u.node("n1"), "create", "host", "ns.host.invalid")
	u.work(u.node("n1"))
	if *unattendedYears >= 10 {
		u.liveUntil(9*365 - stepDays)
		u.replaceCA()
	}
	u.liveUntil(*unattendedYears * 365)
	u.operator().run([]string{"ca", "renew"})
	u.operator().run([]string{"check"})
}

func (u *unattended) operator() statusReader {
	return statusReader{t: u.t, cli: func(args ...string) devcluster.Result {
		return devtest.Run(u.t, u.binary, append(args, "--addr", u.node("n1").Admin,
			"--ca", u.info.CA, "--cert", u.info.Operator.Cert, "--key", u.info.Operator.Key)...)
	}}
}

// equipRegistrar gives the registrar a certificate, and the present ca.crt.
func (u *unattended) equipRegistrar(lifetime time.Duration) {
	id := u.info.Registrars[0].ID
	dir := u.t.TempDir()
	r := devtest.Run(u.t, u.binary, "ca", "registrar", id, "--dir", u.ca, "--out", dir, "--lifetime", lifetime.String())
	if r.Code != cli.ExitOK {
		u.t.Fatal(r.Stderr)
	}
	u.registrar = identity.PathsIn(dir, id)
	u.operator().run([]string{"registrar", "set", id, "--add-epp-cert", u.registrar.Certificate})
}

// replaceCA does what the status and docs/operators/certificates.md say.
func (u *unattended) replaceCA() {
	r := u.operator()
	requireFailure(u.t, r.cli("status"), "expired")
	r.run([]string{"ca", "renew"})
	r.await("AuthorityEnds/cluster", false)
	u.liveUntil(u.day + 2*stepDays)
	r.run(r.remedy("AuthorityEnds/cluster", "CA", u.ca)[0])
	u.work(u.node("n2")) // with the old files
	u.c.Eventually(stepTimeout, "the reminder of the unfinished replacement", func() error {
		if strings.Contains(r.cli("status", "--json").Stdout, "AuthorityRotationUnfinished/") {
			return nil
		}
		// Nodes look at their metrics by a timer, so time must not run away from it.
		<-time.After(health.WatchInterval)
		u.liveUntil(u.day + stepDays)
		return errors.New("the status lacks it")
	})
	finish := r.remedy("AuthorityRotationUnfinished/cluster", "CA", u.ca)[0]
	r.run([]string{"ca", "renew"})
	u.equipRegistrar(registrarLifetime)
	r.run(finish)
	r.await("AuthorityRotationUnfinished/cluster", false)
	r.await("AuthorityEnds/cluster", false)
	u.work(u.node("n3"))
	u.t.Logf("day %d: the CA is replaced", u.day)
}

func (u *unattended) liveUntil(day int) {
	for u.day < day {
		noError(u.t, u.clock.advance(unattendedStep))
		u.day += stepDays
		for _, n := range u.info.Nodes {
			u.eventually(n, "has a zone that lasts until the next step", u.verifyZone)
		}
		if u.day%rebootDays != 0 {
			continue
		}
		n := u.info.Nodes[u.day/rebootDays%len(u.info.Nodes)]
		u.stop(n.ID)
		u.startWith(u.binary, n.ID)
		u.work(n)
		u.eventually(n, "suits a browser", u.browse)
		u.t.Logf("day %d: %s has rebooted and works", u.day, n.ID)
	}
}

func (u *unattended) eventually(n devcluster.Node, what string, try func(devcluster.Node) error) {
	u.c.Eventually(stepTimeout, fmt.Sprintf("day %d: %s %s", u.day, n.ID, what), func() error { return try(n) })
}

func (u *unattended) verifyZone(n devcluster.Node) error {
	records, err := zonecheck.Transfer(n.DNS, new(dns.Msg).SetAxfr("example."))
	if err != nil {
		return err
	}
	now := u.clock.now()
	next := now.Add(unattendedStep + time.Hour)
	for _, record := range records {
		if signature, ok := record.(*dns.RRSIG); ok && !signature.ValidityPeriod(next) {
			return fmt.Errorf("not renewed: %s", signature)
		}
	}
	return zonecheck.Verify(zonecheck.File(records), now)
}

// work registers a signed name at a node, and waits for it in that node's DNS.
func (u *unattended) work(n devcluster.Node) {
	name := fmt.Sprintf("day-%d-%s.example", u.day, n.ID)
	u.epp(n, "create", "domain", name, "--ns", "ns.host.invalid", "--ds", "12345 13 2 "+strings.Repeat("ab", 32))
	awaitDSAt(u.t, n.DNS, name)
}

// epp repeats a create until the node is up. Code 2302 says that an earlier attempt has done it.
func (u *unattended) epp(n devcluster.Node, args ...string) {
	u.eventually(n, "serves the registrar", func(n devcluster.Node) error {
		r := devtest.Run(u.t, u.binary, append([]string{
			"epp", "--addr", n.EPP, "--id", u.info.Registrars[0].ID, "--password-file", u.password,
			"--ca", u.registrar.CA, "--cert", u.registrar.Certificate, "--key", u.registrar.Key,
		}, args...)...)
		if r.Code != cli.ExitOK && !strings.Contains(r.Stdout+r.Stderr, "2302 Object exists") {
			return errors.New(r.Stdout + r.Stderr)
		}
		return nil
	})
}

func (u *unattended) browse(n devcluster.Node) error {
	authorities, err := os.ReadFile(u.registrar.CA)
	if err != nil {
		return err
	}
	config := &tls.Config{RootCAs: x509.NewCertPool(), Time: u.clock.now}
	config.RootCAs.AppendCertsFromPEM(authorities)
	config.VerifyConnection = func(state tls.ConnectionState) error {
		if cert := state.PeerCertificates[0]; cert.NotAfter.After(cert.NotBefore.AddDate(0, 0, 825)) {
			return errors.New("the certificate lasts more than 825 days")
		}
		return nil
	}
	address := strings.Trim(strings.TrimPrefix(n.RDAP, "https:"), "/")
	conn, err := (&tls.Dialer{Config: config}).DialContext(u.t.Context(), "tcp", address)
	if err != nil {
		return err
	}
	return conn.Close()
}
