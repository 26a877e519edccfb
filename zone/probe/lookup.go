package probe

import (
	"cmp"
	"context"
	"errors"
	"net"
	"slices"
	"sync"
	"time"

	"github.com/miekg/dns"
)

const (
	// maxResolvers bounds the resolvers that are asked, as in resolv.conf(5).
	maxResolvers = 3
	// localResolver is asked on a machine that names none, as in resolv.conf(5).
	localResolver = "127.0.0.1:53"
)

// MachineResolvers returns the host and port of each resolver that this machine names.
func MachineResolvers() (resolvers []string) {
	config, err := dns.ClientConfigFromFile("/etc/resolv.conf")
	if err != nil {
		return nil
	}
	for _, server := range config.Servers[:min(len(config.Servers), maxResolvers)] {
		resolvers = append(resolvers, net.JoinHostPort(server, config.Port))
	}
	return resolvers
}

// LookupHost returns the addresses that the DNS has for a host. Unlike package net it does not read
// /etc/hosts, which often gives a machine's own name a loopback address. The resolvers are asked in
// turn and share the timeout. The error is a *net.DNSError.
func LookupHost(ctx context.Context, resolvers []string, host string, timeout time.Duration) ([]string, error) {
	if len(resolvers) == 0 {
		resolvers = []string{localResolver}
	}
	if deadline, hasDeadline := ctx.Deadline(); hasDeadline {
		timeout = min(timeout, time.Until(deadline))
	}
	share := timeout / time.Duration(len(resolvers))
	failure := &net.DNSError{Name: host}
	for _, resolver := range resolvers {
		var (
			found   [2][]string
			errs    [2]error
			lookups sync.WaitGroup
		)
		for i, rrtype := range []uint16{dns.TypeA, dns.TypeAAAA} {
			lookups.Go(func() { found[i], errs[i] = askResolver(ctx, resolver, host, rrtype, share) })
		}
		lookups.Wait()
		if addresses := slices.Concat(found[:]...); len(addresses) > 0 {
			return addresses, nil
		}
		err := cmp.Or(errs[:]...)
		if err == nil {
			return nil, &net.DNSError{Name: host, Server: resolver, Err: "no such host", IsNotFound: true}
		}
		failure.Server = resolver
		failure.Err = err.Error()
	}
	return nil, failure
}

// askResolver returns the addresses of one type, also those behind an alias. Having none is no error.
func askResolver(ctx context.Context, resolver, host string, rrtype uint16, timeout time.Duration) (addresses []string, err error) {
	answer, err := Exchange(ctx, "udp", resolver, new(dns.Msg).SetQuestion(dns.Fqdn(host), rrtype), timeout)
	switch {
	case err != nil:
		return nil, err
	case answer.Rcode != dns.RcodeSuccess && answer.Rcode != dns.RcodeNameError:
		return nil, errors.New(rcodeText(answer))
	case len(answer.Answer) == 0 && !answer.Authoritative && !answer.RecursionAvailable:
		return nil, errors.New("it is no resolver")
	}
	owner := dns.Fqdn(host)
	for _, rr := range answer.Answer {
		if alias, isAlias := rr.(*dns.CNAME); isAlias {
			owner = alias.Target
		}
	}
	for _, address := range AddressesIn(answer.Answer, owner) {
		addresses = append(addresses, address.String())
	}
	return addresses, nil
}
