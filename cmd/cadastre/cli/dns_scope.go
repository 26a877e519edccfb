package cli

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"net/netip"

	"github.com/miekg/dns"
	"github.com/spf13/cobra"

	"cadastre/zone/probe"
)

const (
	// noResolver is the value of --resolver with which no resolver is asked.
	noResolver = "none"
	// lookupTimeout leaves ProbeTimeout to each of the three resolvers that a machine may have.
	lookupTimeout = 3 * ProbeTimeout
)

// DNSFlags are the flags of a command that sends DNS queries from this machine.
type DNSFlags struct {
	resolver string
	outside  bool
}

// AddFlags adds --resolver and --outside to a command.
func (f *DNSFlags) AddFlags(cmd *cobra.Command) {
	cmd.Flags().StringVar(&f.resolver, "resolver", "", "host:port of the resolver to ask, or none (default: this machine's; with --dev: none)")
	cmd.Flags().BoolVar(&f.outside, "outside", false, "with --dev: also ask this machine's resolver and name servers outside this machine")
}

// Scope returns which servers the command may query. With a development cluster it allows none
// outside this machine unless a flag says so, because that cluster's made-up names and addresses
// may belong to somebody.
func (f *DNSFlags) Scope(conn *ConnFlags) (DNSScope, error) {
	scope := DNSScope{LocalOnly: conn.Dev != "" && !f.outside}
	switch {
	case f.resolver == noResolver, f.resolver == "" && scope.LocalOnly:
	case f.resolver == "":
		scope.Resolver = systemResolver()
		scope.isSystem = true
	default:
		scope.Resolver = f.resolver
		if ip, err := netip.ParseAddr(f.resolver); err == nil {
			scope.Resolver = net.JoinHostPort(ip.String(), DNSPort)
		}
		if _, _, err := net.SplitHostPort(scope.Resolver); err != nil {
			return DNSScope{}, &UsageError{fmt.Sprintf("--resolver %q: give an IP address, host:port or %s", f.resolver, noResolver)}
		}
	}
	return scope, nil
}

// systemResolver returns the first resolver of this machine, or "" if it has none.
func systemResolver() string {
	return cmp.Or(probe.MachineResolvers()...)
}

// DNSScope says whom a command may send DNS queries to.
type DNSScope struct {
	// Resolver is the host:port of the resolver, or "" if none is to be asked.
	Resolver string
	// LocalOnly restricts queries to name servers on loopback addresses.
	LocalOnly bool
	// isSystem is true if Resolver is this machine's own resolver. The system may then have further
	// resolvers to fall back on.
	isSystem bool
}

// Allows reports whether a name server at the address may be asked.
func (s DNSScope) Allows(ip netip.Addr) bool {
	return !probe.IsDocumentationAddress(ip) && (!s.LocalOnly || ip.Unmap().IsLoopback())
}

// Ask sends a question to the resolver. A name that does not exist is no error.
func (s DNSScope) Ask(ctx context.Context, name string, rrtype uint16) (*dns.Msg, error) {
	if s.Resolver == "" {
		return nil, errors.New("there is no resolver to ask")
	}
	question := new(dns.Msg).SetQuestion(dns.Fqdn(name), rrtype)
	question.CheckingDisabled = true // With validation, the resolver would hide a broken DNSSEC chain.
	answer, _, err := ExchangeDNS(ctx, question, s.Resolver)
	if err == nil && answer.Rcode != dns.RcodeSuccess && answer.Rcode != dns.RcodeNameError {
		err = errors.New("it answers " + dns.RcodeToString[answer.Rcode])
	}
	return answer, err
}

// LookupHost returns the addresses that the resolver has for a name. Having none is an error.
func (s DNSScope) LookupHost(ctx context.Context, name string) (addresses []string, err error) {
	if s.isSystem {
		return probe.LookupHost(ctx, probe.MachineResolvers(), name, lookupTimeout)
	}
	failure := errors.New("no such host")
	for _, rrtype := range []uint16{dns.TypeA, dns.TypeAAAA} {
		answer, err := s.Ask(ctx, name, rrtype)
		if err != nil {
			failure = err
			continue
		}
		for _, rr := range answer.Answer {
			switch rr := rr.(type) {
			case *dns.A:
				addresses = append(addresses, rr.A.String())
			case *dns.AAAA:
				addresses = append(addresses, rr.AAAA.String())
			}
		}
	}
	if len(addresses) == 0 {
		return nil, fmt.Errorf("ask the resolver %s: %w", s.Resolver, failure)
	}
	return addresses, nil
}
