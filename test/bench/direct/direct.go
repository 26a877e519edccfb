// Package direct measures how much the payment requests to direct customers delay registrations and
// login links. All names fall due on one day, and each has a holder of its own.
//
// Start with direct.go.
package direct

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"time"

	"cadastre/internal/devcluster"
	"cadastre/test/bench/bulk"
	"cadastre/test/bench/load"
)

const (
	// The goals: what the requests may add to the p99 of a create, and to the slowest login link.
	maxCreateDelay, maxLinkDelay = 100 * time.Millisecond, 2 * time.Second
	// createPause keeps the creates from using up the processors themselves.
	createPause = 10 * time.Millisecond
)

const billingSettings = `number_prefix = "INV-"
seller = {name = "Example Registry", city = "Arnhem", country = "NL", tax_number = "NL000099998B57", registration_number = "12345678"}
tax = {category = "S", rate = "21"}
bank_account = [{currency = "EUR", iban = "NL91ABNA0417164300"}]
`

type bench struct {
	c    *devcluster.Cluster
	info *devcluster.Info
	// names is the number of names that fall due. creates, logins and mailed count the names
	// registered, the links asked for and the payment requests received.
	names, creates, logins, mailed int
}

// Run is the subcommand "direct"; args are its flags.
func Run(ctx context.Context, args []string) (err error) {
	b := &bench{}
	flags := flag.NewFlagSet("direct", flag.ExitOnError)
	bin := flags.String("bin", "bin/cadastre", "the program")
	flags.IntVar(&b.names, "names", 100_000, "how many names fall due")
	if err := load.ParseFlags(flags, args); err != nil {
		return err
	}
	port, err := devcluster.FreeBasePort()
	if err != nil {
		return err
	}
	dir, err := os.MkdirTemp("", "cadastre-bench-")
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(dir)) }()
	config := devcluster.Config{Binary: *bin, Dir: filepath.Join(dir, "cluster"), BasePort: port, Args: []string{"--clock", "manual"}}
	if b.c, _, err = bulk.StartFilled(ctx, config, bulk.Config{Domains: b.names, IsRetail: true}); err != nil {
		return err
	}
	defer func() { err = errors.Join(err, b.c.Stop()) }()
	if b.info, err = b.c.Info(); err != nil {
		return err
	}
	if err := b.billCustomers(ctx, dir); err != nil {
		return err
	}
	return b.compare(ctx)
}

func (b *bench) cli(ctx context.Context, args ...string) (string, error) {
	return b.c.Run(ctx, append(args, "--dev", b.c.Dir())...)
}

// billCustomers sets up the billing of direct customers, and advances the manual clock to a few
// days before the payment requests are due.
func (b *bench) billCustomers(ctx context.Context, dir string) error {
	policy, err := b.cli(ctx, "tld", "show", b.info.TLDs[0])
	policy = regexp.MustCompile(`(?m)^expiry_(notices|grace_days) =.*\n|^\[(portal|direct)\]\n(([^\[\n].*)?\n)*`).ReplaceAllString(policy, "")
	policy = "expiry_notices = [30]\nexpiry_grace_days = 20\nportal.enabled = true\ndirect.enabled = true\n" + policy
	policyFile := filepath.Join(dir, "policy.toml")
	billingFile := filepath.Join(dir, "billing.toml")
	if err = errors.Join(err, os.WriteFile(policyFile, []byte(policy), 0o600), os.WriteFile(billingFile, []byte(billingSettings), 0o600)); err != nil {
		return err
	}
	for _, args := range [][]string{
		{"registrar", "set", b.info.Registrars[0].ID, "--house"}, {"billing", "settings", "-f", billingFile},
		{"tld", "apply", "-f", policyFile, "--yes"}, {"clock", "advance", "333d"},
	} {
		if _, err := b.cli(ctx, args...); err != nil {
			return err
		}
	}
	return errors.Join(load.MakeHost(ctx, b.info), load.AwaitQuiet(ctx, b.c))
}

// makeRequests advances the clock so that the payment requests are made, and returns once the last
// customer has their request.
func (b *bench) makeRequests(ctx context.Context) error {
	began := time.Now()
	if _, err := b.cli(ctx, "clock", "advance", "4d"); err != nil {
		return err
	}
	if out, err := b.cli(ctx, "billing", "requests", "--contact", bulk.ContactID(b.names-1)); !strings.Contains(out, "unpaid") {
		return errors.Join(errors.New("the last customer has no request"), err)
	}
	fmt.Printf("made %d requests in %.1f s\n", b.names, time.Since(began).Seconds())
	return nil
}

func (b *bench) compare(ctx context.Context) error {
	nothing := func(context.Context) error { return nil }
	rest, err := b.measure(ctx, "at rest", nothing)
	if err != nil {
		return err
	}
	making, err := b.measure(ctx, "while requests are made", b.makeRequests)
	if err != nil {
		return err
	}
	mailing, err := b.measure(ctx, "while requests are mailed", nothing)
	switch {
	case err != nil:
		return err
	case b.mailed == 0 || b.mailed >= b.names:
		return fmt.Errorf("%d of %d requests were mailed, so the sender was not at work during the whole measurement", b.mailed, b.names)
	case max(making.create, mailing.create) > rest.create+maxCreateDelay, max(making.link, mailing.link) > rest.link+maxLinkDelay:
		return fmt.Errorf("the requests add more than %v to creates, or more than %v to login links", maxCreateDelay, maxLinkDelay)
	}
	return nil
}

// latency has the p99 of creates, and the time of the slowest login link.
type latency struct{ create, link time.Duration }

func (b *bench) measure(ctx context.Context, when string, work func(context.Context) error) (took latency, err error) {
	err = load.PrintCost(b.info, func() (err error) {
		took, err = b.createDuring(ctx, when, work)
		return err
	})
	return took, err
}

// createDuring registers names until the work is done and a round of login links has arrived.
func (b *bench) createDuring(ctx context.Context, when string, work func(context.Context) error) (latency, error) {
	s := load.NewSession(b.info, b.info.Registrars[1], b.info.Nodes[0].EPP)
	defer s.Close()
	err := s.Connect(ctx)
	var creates, links load.Samples
	done := make(chan error, 2)
	began := time.Now()
	mailed := b.mailed
	go func() { done <- work(ctx) }()
	go func() { done <- b.timeLinks(ctx, &links) }()
	for ; err == nil && len(done) < cap(done); b.creates++ {
		sent := time.Now()
		isMade := false
		if isMade, err = s.Create(ctx, fmt.Sprintf("new-%d.%s", b.creates, b.info.TLDs[0]), load.HostName); err == nil && !isMade {
			err = errors.New("a create was refused")
		}
		creates = append(creates, time.Since(sent))
		load.Pause(ctx, createPause)
	}
	if err = errors.Join(err, <-done, <-done); err != nil {
		return latency{}, err
	}
	if _, err := b.takeMail(); err != nil {
		return latency{}, err
	}
	fmt.Printf("%s: %d requests mailed in %.0f s\n  creates:     %v\n  login links: %v\n", when, b.mailed-mailed, time.Since(began).Seconds(), creates, links)
	return latency{creates.Quantile(0.99), links.Quantile(1)}, nil
}
