package objectcmd

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/miekg/dns"

	"cadastre/cluster/clusterpb"
	"cadastre/cmd/cadastre/cli"
	"cadastre/registry"
)

const (
	// maxProbes bounds how many addresses of a domain's name servers are asked, at once.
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
			case cli.IsDocumentationAddress(ip):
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
	switch {
	case err != nil:
		s.problem = "does not answer: " + err.Error()
		return
	case answer.Rcode != dns.RcodeSuccess:
		s.problem = "answers " + dns.RcodeToString[answer.Rcode]
		return
	case !answer.Authoritative || len(answer.Answer) == 0:
		s.problem = "is not authoritative for the domain"
		return
	case len(ds) == 0:
		return
	}
	keys, _, err := ask(ctx, s.address, domain, dns.TypeDNSKEY)
	if err != nil {
		s.problem = "does not answer for DNSKEY: " + err.Error()
		return
	}
	s.chain = fitsDS(keys, ds)
}

// fitsDS returns the reason why no DS record leads to a signed DNSKEY set, or "" if one does.
func fitsDS(answer *dns.Msg, ds []string) string {
	var (
		keys []dns.RR
		sigs []*dns.RRSIG
	)
	for _, rr := range answer.Answer {
		switch rr := rr.(type) {
		case *dns.DNSKEY:
			keys = append(keys, rr)
		case *dns.RRSIG:
			sigs = append(sigs, rr)
		}
	}
	if len(keys) == 0 {
		return "has no DNSKEY records, and the registry has DS records"
	}
	var tags []string
	for _, rr := range keys {
		key := rr.(*dns.DNSKEY) // as sorted above
		tags = append(tags, fmt.Sprint(key.KeyTag()))
		matches := slices.ContainsFunc([]uint8{dns.SHA1, dns.SHA256, dns.SHA384}, func(digest uint8) bool {
			record := key.ToDS(digest)
			return record != nil && slices.ContainsFunc(ds, func(have string) bool {
				return strings.EqualFold(have, fmt.Sprintf("%d %d %d %s", record.KeyTag, record.Algorithm, record.DigestType, record.Digest))
			})
		})
		if matches && slices.ContainsFunc(sigs, func(sig *dns.RRSIG) bool {
			return sig.KeyTag == key.KeyTag() && sig.Verify(key, keys) == nil && sig.ValidityPeriod(time.Now())
		}) {
			return ""
		}
	}
	return fmt.Sprintf("has the keys %s, but none both matches a DS record (%s) and signs the DNSKEY set", strings.Join(tags, ", "), strings.Join(ds, "; "))
}

// ask asks a server for what it has itself.
func ask(ctx context.Context, address, name string, rrtype uint16) (*dns.Msg, time.Duration, error) {
	question := new(dns.Msg)
	question.SetQuestion(dns.Fqdn(name), rrtype)
	question.RecursionDesired = false
	question.SetEdns0(1232, true)
	return cli.ExchangeDNS(ctx, question, address)
}
