package objectcmd

import (
	"context"
	"errors"
	"net"
	"net/netip"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/miekg/dns"

	"cadastre/cluster/clusterpb"
	"cadastre/cmd/cadastre/cli"
	"cadastre/epp/eppxml"
	"cadastre/registry"
	"cadastre/zone/probe"
)

const (
	// maxProbes limits how many addresses of a domain's name servers are queried. All are queried
	// at once.
	maxProbes = 26
)

// probeDelegation asks a node's name server for the delegation, and the domain's own name servers
// for the domain.
func probeDelegation(ctx context.Context, client *cli.Client, scope cli.DNSScope, f *clusterpb.ExplainNameResponse) (*probeResult, error) {
	members, err := client.Members(ctx, &clusterpb.MembersRequest{Local: true})
	out := &probeResult{isNodeHidden: err != nil && errors.Is(cli.UserError(err), registry.CodeAuthorization)}
	if err != nil && !out.isNodeHidden {
		return nil, cli.UserError(err)
	}
	for _, m := range members.GetMembers() {
		if m.GetReachable() && m.GetDnsAddress() != "" {
			out.node = m.GetId()
			out.registryError = probeNode(ctx, m.GetDnsAddress(), f.GetDomain())
		}
	}
	if out.registryError != "" {
		return out, nil
	}
	var ds []string
	for _, rr := range f.GetPublished() {
		if rest, isDS := strings.CutPrefix(rr, "DS "); isDS {
			ds = append(ds, strings.Join(strings.Fields(rest), " "))
		}
	}
	out.servers = probeServers(ctx, f.GetDomain(), serverAddresses(ctx, scope, f.GetServers()), ds)
	return out, nil
}

// probeNode returns the problem with a node's answer for a delegated name, or "".
func probeNode(ctx context.Context, address, domain string) string {
	answer, _, err := ask(ctx, address, domain, dns.TypeNS)
	switch {
	case err != nil:
		return err.Error()
	case answer.Rcode != dns.RcodeSuccess:
		return dns.RcodeToString[answer.Rcode]
	case len(answer.Ns)+len(answer.Answer) == 0:
		return "an answer without a delegation"
	default:
		return ""
	}
}

// serverAddresses lists the addresses of the name servers, from the registry or else from the
// resolver, and marks those that may not be asked.
func serverAddresses(ctx context.Context, scope cli.DNSScope, servers []*clusterpb.DelegatedServer) (out []serverAnswer) {
	for _, s := range servers {
		addresses := s.GetAddresses()
		switch {
		case len(addresses) > 0:
		case scope.Resolver == "":
			out = append(out, serverAnswer{name: s.GetName(), skipped: "finding its address needs a resolver (--resolver)"})
		default:
			found, err := scope.LookupHost(ctx, s.GetName())
			if err != nil {
				out = append(out, serverAnswer{name: s.GetName(), problem: "its name has no address: " + err.Error()})
			}
			addresses = found
		}
		for _, address := range addresses {
			answer := serverAnswer{name: s.GetName(), address: net.JoinHostPort(address, cli.DNSPort)}
			switch ip, err := netip.ParseAddr(address); {
			case err != nil:
				answer.problem = "this is no IP address"
			case probe.IsDocumentationAddress(ip):
				answer.problem = "the address is for documentation only"
			case !scope.Allows(ip):
				answer.skipped = "it is outside this machine (--outside)"
			}
			out = append(out, answer)
		}
	}
	return out[:min(len(out), maxProbes)]
}

// probeServers asks all addresses at once.
func probeServers(ctx context.Context, domain string, servers []serverAnswer, ds []string) []serverAnswer {
	var asking sync.WaitGroup
	for i := range servers {
		if s := &servers[i]; s.problem == "" && s.skipped == "" {
			asking.Go(func() { s.probe(ctx, domain, ds) })
		}
	}
	asking.Wait()
	return servers
}

func (s *serverAnswer) probe(ctx context.Context, domain string, ds []string) {
	answer, took, err := ask(ctx, s.address, domain, dns.TypeSOA)
	s.took = took
	if err != nil {
		s.problem = "does not answer: " + err.Error()
		return
	}
	if why := probe.WhyNotServed(answer, domain, dns.TypeSOA); why != "" {
		s.problem = "does not serve the domain: " + why
		return
	}
	if len(ds) == 0 {
		return
	}
	keys, _, err := ask(ctx, s.address, domain, dns.TypeDNSKEY)
	if err != nil {
		s.problem = "does not answer for DNSKEY: " + err.Error()
		return
	}
	s.chain = brokenChain(domain, answer, keys, ds)
}

// brokenChain returns the reason why the DS records do not lead to a valid signature of the SOA
// record, or "" if they do.
func brokenChain(domain string, soa, keys *dns.Msg, ds []string) string {
	var signers []registry.DelegationSigner
	for _, text := range ds {
		if d, isRecord := eppxml.ParseDS(text); isRecord {
			signers = append(signers, registry.DelegationSigner{KeyTag: d.KeyTag, Algorithm: d.Alg, DigestType: d.DigestType, Digest: d.Digest})
		}
	}
	trusted, findings := probe.TrustKeys(registry.DomainName(domain), keys, signers, time.Now())
	if finding := trusted.Verify(soa, domain, dns.TypeSOA, time.Now()); finding != nil {
		findings = append(findings, *finding)
	}
	if at := slices.IndexFunc(findings, func(f registry.Finding) bool { return f.Fault.IsDNSSEC() }); at >= 0 {
		return findings[at].String()
	}
	return ""
}

// ask queries a server for its own, authoritative data.
func ask(ctx context.Context, address, name string, rrtype uint16) (*dns.Msg, time.Duration, error) {
	return cli.ExchangeDNS(ctx, probe.NewQuery(name, rrtype), address)
}
