package probe

import (
	"context"
	"errors"
	"fmt"
	"net/netip"
	"slices"
	"strings"
	"time"

	"github.com/miekg/dns"

	"cadastre/registry"
)

// parentTimeout bounds one question to the parent of one of the registry's zones.
const parentTimeout = 5 * time.Second

// ErrNotDelegated is the answer of a parent that does not have the zone at all.
const ErrNotDelegated = notDelegatedError("the answer is NXDOMAIN")

type notDelegatedError string

func (e notDelegatedError) Error() string { return string(e) }

// AskParentDS asks a name server of a zone's parent, or a resolver, for the zone's DS records.
func AskParentDS(ctx context.Context, server string, zone registry.DomainName) ([]dns.RR, error) {
	reply, err := askForDS(ctx, server, zone)
	if err != nil {
		return nil, err
	}
	return ParentDS(reply, zone)
}

func askForDS(ctx context.Context, server string, zone registry.DomainName) (*dns.Msg, error) {
	query := new(dns.Msg).SetQuestion(dns.Fqdn(string(zone)), dns.TypeDS)
	return Exchange(ctx, "tcp", server, query, parentTimeout)
}

// ParentDS returns the DS records of a zone in a reply. Keys are deleted once the parent has none, so an empty
// reply counts only with the SOA record of a zone above (RFC 2308 section 2.2).
func ParentDS(reply *dns.Msg, zone registry.DomainName) ([]dns.RR, error) {
	const advice = "set signing.parent_server to a name server of the parent or to a resolver"
	apex := dns.Fqdn(string(zone))
	records, _ := Records(reply, apex, dns.TypeDS)
	isFromAbove := slices.ContainsFunc(reply.Ns, func(rr dns.RR) bool {
		head := rr.Header()
		return head.Rrtype == dns.TypeSOA && dns.IsSubDomain(head.Name, apex) && dns.CountLabel(head.Name) < dns.CountLabel(apex)
	})
	switch {
	case reply.Rcode == dns.RcodeNameError:
		return nil, ErrNotDelegated
	case reply.Rcode != dns.RcodeSuccess:
		return nil, fmt.Errorf("the answer is %s", dns.RcodeToString[reply.Rcode])
	case reply.Truncated:
		return nil, errors.New("the answer is truncated")
	case !reply.Authoritative && !reply.RecursionAvailable:
		return nil, errors.New("the answer is neither authoritative nor from a resolver: " + advice)
	case len(records) == 0 && (!isFromAbove || len(reply.Answer) > 0):
		return nil, errors.New("the answer has no DS record, but does not show that the parent has none: " + advice)
	}
	return records, nil
}

// AskDelegation returns a zone's DS records, and the name servers and glue to which a server of the parent
// refers. Without a referral it returns no servers: a resolver, or a server of both zones, tells what the zone says itself.
func AskDelegation(ctx context.Context, server string, zone registry.DomainName) (ds []dns.RR, servers []registry.ApexServer, err error) {
	reply, err := askForDS(ctx, server, zone)
	if err != nil {
		return nil, nil, err
	}
	ds, err = ParentDS(reply, zone)
	if err != nil || !reply.Authoritative { // only the parent's own servers have authority over DS records
		return ds, nil, err
	}
	reply, err = Exchange(ctx, "tcp", server, NewQuery(string(zone), dns.TypeNS), parentTimeout)
	if err != nil || reply.Rcode != dns.RcodeSuccess || reply.Authoritative || len(reply.Answer) > 0 {
		return ds, nil, err
	}
	referral, _ := Records(&dns.Msg{Answer: reply.Ns}, string(zone), dns.TypeNS)
	for _, rr := range referral {
		if ns, ok := rr.(*dns.NS); ok {
			name := registry.DomainName(strings.ToLower(strings.TrimSuffix(ns.Ns, ".")))
			servers = append(servers, registry.ApexServer{Name: name, Addresses: AddressesIn(reply.Extra, ns.Ns)})
		}
	}
	return ds, servers, nil
}

// AddressesIn returns the addresses that records give a host, whose name ends with a dot.
func AddressesIn(records []dns.RR, server string) (addresses []netip.Addr) {
	for _, rr := range records {
		var address netip.Addr
		switch rr := rr.(type) {
		case *dns.A:
			address, _ = netip.AddrFromSlice(rr.A)
		case *dns.AAAA:
			address, _ = netip.AddrFromSlice(rr.AAAA)
		}
		if address.IsValid() && strings.EqualFold(rr.Header().Name, server) {
			addresses = append(addresses, address.Unmap())
		}
	}
	return addresses
}
