package faults

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/miekg/dns"
	"golang.org/x/sync/errgroup"

	"cadastre/internal/devcluster"
	"cadastre/test/bench/load"
)

const (
	// resolveInterval is the time between two questions, whether or not the first has its answer.
	resolveInterval = 100 * time.Millisecond
	// resolveTimeout is how long the resolver waits for a node. It does not ask again.
	resolveTimeout = 2 * time.Second
)

var errWrongAnswer = errors.New("wrong answer")

// keepResolving asks the nodes alternately for name, which all of them serve, and for a name that
// does not exist. stop ends the questions, and returns their number and the first failure.
func keepResolving(nodes []devcluster.Node, name string) (stop func() (int, error)) {
	var questions errgroup.Group
	stopped := make(chan struct{})
	count := 0
	questions.Go(func() error {
		for ticks := time.Tick(resolveInterval); ; count++ {
			select {
			case <-stopped:
				return nil
			case <-ticks:
			}
			if count%2 == 0 {
				questions.Go(func() error { return resolve(nodes, name, true) })
			} else {
				questions.Go(func() error { return resolve(nodes, "never-"+name, false) })
			}
		}
	})
	return func() (int, error) {
		close(stopped)
		err := questions.Wait()
		return count, err
	}
}

// resolve asks all nodes at once. At least one must give the right answer, and none a wrong one.
func resolve(nodes []devcluster.Node, name string, exists bool) error {
	asked := time.Now()
	errs := make([]error, len(nodes))
	var asking sync.WaitGroup
	for i, n := range nodes {
		asking.Go(func() {
			query := new(dns.Msg).SetQuestion(dns.Fqdn(name), dns.TypeNS)
			reply, _, err := (&dns.Client{Timeout: resolveTimeout}).ExchangeContext(context.Background(), query, n.DNS)
			if err == nil {
				err = checkReply(reply, name, exists)
			}
			if err != nil {
				errs[i] = fmt.Errorf("%s: %w", n.ID, err)
			}
		})
	}
	asking.Wait()
	if err := errors.Join(errs...); !slices.Contains(errs, nil) || errors.Is(err, errWrongAnswer) {
		return fmt.Errorf("resolve %s at %s: %w", name, asked.Format(time.StampMilli), err)
	}
	return nil
}

func checkReply(reply *dns.Msg, name string, exists bool) error {
	isDelegated := slices.ContainsFunc(reply.Ns, func(rr dns.RR) bool {
		ns, isNS := rr.(*dns.NS)
		return isNS && ns.Hdr.Name == dns.Fqdn(name) && ns.Ns == dns.Fqdn(load.HostName)
	})
	switch {
	case exists && reply.Rcode == dns.RcodeSuccess && isDelegated, !exists && reply.Rcode == dns.RcodeNameError && reply.Authoritative:
		return nil
	case reply.Rcode == dns.RcodeServerFailure, reply.Rcode == dns.RcodeRefused: // a resolver tries another server
		return errors.New(dns.RcodeToString[reply.Rcode])
	}
	return fmt.Errorf("%w: %s", errWrongAnswer, reply)
}
