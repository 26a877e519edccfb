// Package console measures what ten users of the console cost the name server and EPP, on a dev cluster that `make fill` has made.
// It fails if they cost too much. It leaves the names that it registered in the cluster.
package console

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"flag"
	"fmt"
	"io"
	"net/http"
	"net/http/cookiejar"
	"os"
	"sort"
	"time"

	"cadastre/internal/devcluster"
	"cadastre/test/bench/bulk"
	"cadastre/test/bench/load"
)

// minKeptShare is how much of their rates DNS and EPP are to keep at a million domains.
const minKeptShare = 0.95

// runs is the number of measurements of which the median is taken.
const runs = 5

// bench is a running cluster, of which the first node gets all requests.
type bench struct {
	info             *devcluster.Info
	node             devcluster.Node
	staff, registrar *user
	// domains is the number of names from package bulk that the cluster has.
	domains int
	missed  int
}

// Run is the subcommand "console"; args are its flags.
func Run(ctx context.Context, args []string) (err error) {
	flags := flag.NewFlagSet("console", flag.ExitOnError)
	bin := flags.String("bin", "bin/cadastre", "the program")
	dir := flags.String("dir", "", "folder of a stopped dev cluster that was filled")
	port := flags.Int("base-port", 7000, "where the blocks of ports begin, as the cluster was made with")
	span := flags.Duration("span", 24*time.Second, "how long each of the ten runs takes")
	if err := load.ParseFlags(flags, args); err != nil {
		return err
	}
	if *dir == "" {
		return errors.New("want -dir")
	}
	c, err := devcluster.Start(ctx, devcluster.Config{Binary: *bin, Dir: *dir, BasePort: *port})
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, c.Stop()) }()
	b, err := prepare(ctx, c)
	if err != nil {
		return err
	}
	if err := b.measureThroughput(ctx, *span); err != nil {
		return err
	}
	if b.missed > 0 {
		return fmt.Errorf("%d measurements missed their bounds", b.missed)
	}
	return nil
}

func prepare(ctx context.Context, c *devcluster.Cluster) (*bench, error) {
	info, err := c.Info()
	if err != nil {
		return nil, err
	}
	if len(info.People) == 0 || info.Nodes[0].Console == "" {
		return nil, errors.New("the cluster was made without a console: fill another folder")
	}
	b := &bench{info: info, node: info.Nodes[0]}
	if b.staff, err = newUser("staff", info, info.Operator); err != nil {
		return nil, err
	}
	if b.registrar, err = newUser("registrar", info, info.People[0].Files); err != nil {
		return nil, err
	}
	if _, err := c.Run(ctx, "registrar", "set", info.Registrars[0].ID, "--deposit", "10000000.00", "--reason", "benchmark", "--dev", c.Dir()); err != nil {
		return nil, err
	}
	const mostDomains = 100_000_000
	b.domains = sort.Search(mostDomains, func(i int) bool { return b.staff.get(ctx, "/domains/"+b.name(i)) != nil })
	if b.domains == 0 {
		return nil, errors.New("the console shows none of the names of `make fill`")
	}
	fmt.Printf("%d domains, %d nodes\n", b.domains, len(info.Nodes))
	return b, load.AwaitQuiet(ctx, c)
}

func (b *bench) name(i int) string { return bulk.Name(i) + "." + b.info.TLDs[0] }

// verdict returns the mark to print beside a measurement: "" if its bound holds, and otherwise
// "MISSED". It also counts the misses.
func (b *bench) verdict(holds bool) string {
	if holds {
		return ""
	}
	b.missed++
	return "  MISSED"
}

// user is a member of staff or of a registrar who uses the console with a client certificate.
type user struct {
	kind, origin string
	client       *http.Client
}

func newUser(kind string, info *devcluster.Info, files devcluster.Files) (*user, error) {
	cert, certErr := tls.LoadX509KeyPair(files.Cert, files.Key)
	authority, caErr := os.ReadFile(info.CA)
	jar, jarErr := cookiejar.New(nil)
	port := 0
	_, err := fmt.Sscanf(info.Nodes[0].Console, "https://localhost:%d/", &port)
	if err = errors.Join(certErr, caErr, jarErr, err); err != nil {
		return nil, err
	}
	roots := x509.NewCertPool()
	roots.AppendCertsFromPEM(authority)
	transport := &http.Transport{TLSClientConfig: &tls.Config{RootCAs: roots, Certificates: []tls.Certificate{cert}}, MaxIdleConnsPerHost: simulatedUsers}
	return &user{
		kind: kind, origin: fmt.Sprint("https://localhost:", port-devcluster.PortConsole+devcluster.PortConsoleCert),
		client: &http.Client{Transport: transport, Jar: jar, Timeout: 5 * time.Minute},
	}, nil
}

func (u *user) get(ctx context.Context, address string) error {
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, u.origin+address, http.NoBody)
	if err != nil {
		return err
	}
	response, err := u.client.Do(request)
	if err != nil {
		return err
	}
	defer func() { _ = response.Body.Close() }() // only read
	if _, err = io.Copy(io.Discard, response.Body); err == nil && response.StatusCode != http.StatusOK {
		return fmt.Errorf("%s as %s: %s", address, u.kind, response.Status)
	}
	return err
}
