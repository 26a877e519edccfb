// Package undo measures how long it takes until names that a stolen password has redirected are right
// in DNS again, on a dev cluster that `make fill` has made.
package undo

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/miekg/dns"

	"cadastre/epp/eppxml"
	"cadastre/internal/devcluster"
	"cadastre/test/bench/bulk"
	"cadastre/test/bench/load"
)

const (
	thief = "ns.thief.invalid"
	// sessions is the number of sessions that redirect names concurrently.
	sessions = 16
)

// Run is the subcommand "undo"; args are its flags.
func Run(ctx context.Context, args []string) (err error) {
	flags := flag.NewFlagSet("undo", flag.ExitOnError)
	bin := flags.String("bin", "bin/cadastre", "the program")
	dir := flags.String("dir", "", "directory of a stopped dev cluster that was filled")
	port := flags.Int("base-port", 7000, "where the blocks of ports begin, as the cluster was made with")
	names := flags.Int("names", 100_000, "how many names to redirect")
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
	info, err := c.Info()
	if err != nil {
		return err
	}
	return measure(ctx, info, *names, func(ctx context.Context, args ...string) (string, error) {
		return c.Run(ctx, append(args, "--dev", *dir)...)
	})
}

func measure(ctx context.Context, info *devcluster.Info, names int, cli load.CLI) error {
	undo := []string{"undo", "--actor", info.Registrars[0].ID, "--since", time.Now().UTC().Format(time.RFC3339Nano)}
	run := func(more ...string) error {
		_, err := cli(ctx, slices.Concat(undo, more)...)
		return err
	}
	for _, step := range []struct {
		what string
		do   func() error
	}{
		{"redirected over EPP and published", func() error { return errors.Join(redirect(ctx, info, names), load.AwaitPublished(ctx, cli)) }},
		{"found redirected in DNS", func() error { return awaitDNS(ctx, info, names, true) }},
		{"previewed", func() error { return run("--dry-run") }},
		{"previewed again, undone and published", func() error { return errors.Join(run("--yes", "--reason", "benchmark"), load.AwaitPublished(ctx, cli)) }},
		{"found right in DNS", func() error { return awaitDNS(ctx, info, names, false) }},
	} {
		began := time.Now()
		if err := load.PrintCost(info, step.do); err != nil {
			return fmt.Errorf("not %s: %w", step.what, err)
		}
		fmt.Printf("%7.1f s  %d names %s\n", time.Since(began).Seconds(), names, step.what)
	}
	return nil
}

func redirect(ctx context.Context, info *devcluster.Info, names int) error {
	var group sync.WaitGroup
	failures := make([]error, sessions)
	for first := range sessions {
		group.Go(func() {
			s := load.NewSession(info, info.Registrars[0], info.Nodes[first%len(info.Nodes)].EPP)
			defer s.Close()
			_, err := s.Do(ctx, &eppxml.HostCreate{Name: thief}) // refused in all sessions but one
			for i := first; i < names && err == nil; i += sessions {
				var response *eppxml.ParsedResponse
				update := &eppxml.DomainUpdate{Name: bulk.Name(i) + ".example", Add: &eppxml.DomainAddRem{NS: &eppxml.NameServers{HostObjs: []string{thief}}}}
				if response, err = s.Do(ctx, update); err == nil && response.Code() != 1000 {
					err = fmt.Errorf("the update of %s is answered with %d", update.Name, response.Code())
				}
			}
			failures[first] = err
		})
	}
	group.Wait()
	return errors.Join(failures...)
}

// awaitDNS waits until DNS shows each name with the thief's name server or, if isRedirected is
// false, without it. It asks the nodes in turn.
func awaitDNS(ctx context.Context, info *devcluster.Info, names int, isRedirected bool) (err error) {
	for i := 0; i < names && err == nil; i++ {
		name := bulk.Name(i) + ".example."
		err = load.Until(ctx, name+" has the wrong name servers", func() error {
			reply, err := dns.ExchangeContext(ctx, new(dns.Msg).SetQuestion(name, dns.TypeNS), info.Nodes[i%len(info.Nodes)].DNS)
			if err == nil && (len(reply.Ns) < 2 || strings.Contains(fmt.Sprint(reply.Ns), thief) != isRedirected) {
				return fmt.Errorf("%v", reply.Ns)
			}
			return err
		})
	}
	return err
}
