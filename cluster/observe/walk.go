package observe

import (
	"cmp"
	"context"
	"crypto/rand"
	"encoding/hex"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"slices"
	"strings"
	"time"

	"github.com/miekg/dns"

	"cadastre/cluster/clusterpb"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
	"cadastre/zone/probe"
)

const (
	// queryTimeout bounds one question to a name server or to the machine's resolver.
	queryTimeout = 3 * time.Second
	// AskTimeout bounds Network.Ask, which has three questions in a row.
	AskTimeout = 3 * queryTimeout
	// maxAddressesOfServer bounds the addresses of one name that are asked.
	maxAddressesOfServer = 8
	// maxServers bounds the names of a referral that are asked. A policy has at most 13.
	maxServers = store.MaxWalkedAddresses / maxAddressesOfServer
	dnsPort    = 53
)

// Network is how a machine reaches name servers.
type Network struct {
	// Exchange sends a query as a resolver does: over UDP, and over TCP if the answer does not fit.
	Exchange func(ctx context.Context, server netip.Addr, query *dns.Msg) (*dns.Msg, error)
	// Lookup asks a resolver for the addresses of a host. If it has none, the error is a net.DNSError with IsNotFound.
	Lookup func(ctx context.Context, host string) ([]string, error)
	// IsLocal reports whether an address is one of this machine. It may be nil.
	IsLocal func(netip.Addr) bool
	// AskOthers has the other voters run Ask, and returns the answers of each. It may be nil.
	AskOthers func(context.Context, *clusterpb.AskNameServersRequest) [][]*clusterpb.NameServerAnswer
}

// MachineNetwork returns the network and the resolver of this machine.
func MachineNetwork() Network {
	exchange := func(ctx context.Context, server netip.Addr, query *dns.Msg) (*dns.Msg, error) {
		if probe.IsDocumentationAddress(server) {
			return nil, errors.New("the address is for documentation only")
		}
		return probe.Exchange(ctx, "udp", netip.AddrPortFrom(server, dnsPort).String(), query, queryTimeout)
	}
	lookup := func(ctx context.Context, host string) ([]string, error) {
		return probe.LookupHost(ctx, probe.MachineResolvers(), host, queryTimeout)
	}
	return Network{Exchange: exchange, Lookup: lookup, IsLocal: isOnInterface}
}

func isOnInterface(address netip.Addr) bool {
	own, _ := net.InterfaceAddrs() // without them, no address counts as local
	return slices.ContainsFunc(own, func(a net.Addr) bool {
		prefix, err := netip.ParsePrefix(a.String())
		return err == nil && prefix.Addr() == address
	})
}

// Visit is what a resolver makes of one address of a zone's name server. The address is empty if none was found.
type Visit struct {
	store.ServerAddress
	// Problem is empty if a resolver accepts the answer.
	Problem string
	// records are the SOA and DNSKEY records with their signatures, or nil if the server did not give the zone.
	records *dns.Msg
	// isLocal is set if the server's own machine has asked.
	isLocal bool
}

// Works reports whether a resolver accepts the answer.
func (v Visit) Works() bool { return v.Problem == "" }

// HasZone reports whether the server gave the zone, valid or not.
func (v Visit) HasZone() bool { return v.records != nil }

// String names the server and its address.
func (v Visit) String() string {
	if v.Address == "" {
		return string(v.Name)
	}
	return fmt.Sprintf("%s at %s", v.Name, v.Address)
}

// Walk asks the servers to which a delegation leads, and validates their answers with its DS records. A
// signature may be valid by any of the clocks. The remembered addresses stand in for a resolver that fails.
func (n Network) Walk(ctx context.Context, c *Child, d *Delegation, remembered []store.ServerAddress, clocks ...time.Time) []Visit {
	request := &clusterpb.AskNameServersRequest{Zone: string(c.Name), Servers: c.serversToAsk(d)}
	answers := n.Ask(ctx, request)
	request.Servers = nil
	for _, answer := range answers {
		for _, known := range remembered {
			if answer.GetResolverFails() && string(known.Name) == answer.GetName() {
				request.Servers = append(request.Servers, &fsmpb.ServerAddress{Name: answer.GetName(), Address: known.Address})
			}
		}
	}
	answers = append(answers, n.Ask(ctx, request)...)
	ds := signersOf(d.DS)
	var visits []Visit
	request.Servers = nil
	for _, answer := range answers {
		visit := judge(c.Name, answer, ds, clocks)
		visits = append(visits, visit)
		if !visit.Works() || visit.isLocal {
			request.Servers = append(request.Servers, &fsmpb.ServerAddress{Name: answer.GetName(), Address: answer.GetAddress()})
		}
	}
	if len(request.Servers) > 0 && n.AskOthers != nil {
		byVoter := n.AskOthers(ctx, request)
		others := slices.Concat(byVoter...)
		if len(byVoter) > 0 && len(others) == 0 {
			distrustLocal(visits, remembered)
		}
		for _, answer := range others {
			visits = withBetter(visits, judge(c.Name, answer, ds, clocks))
		}
	}
	return visits[:min(len(visits), store.MaxWalkedAddresses)]
}

// distrustLocal keeps the leader's own address from answering for the first time while no other voter can confirm that.
func distrustLocal(visits []Visit, remembered []store.ServerAddress) {
	for i, visit := range visits {
		if visit.isLocal && !slices.Contains(remembered, visit.ServerAddress) {
			visits[i] = Visit{ServerAddress: visit.ServerAddress, Problem: "no other voter has asked it"}
		}
	}
}

// serversToAsk lists the addresses of the referral, or without one those of the policy.
func (c *Child) serversToAsk(d *Delegation) (list []*fsmpb.ServerAddress) {
	servers := c.Servers
	if d.HasServers {
		servers = d.Servers
	}
	for _, server := range servers[:min(len(servers), maxServers)] {
		if len(server.Addresses) == 0 {
			list = append(list, &fsmpb.ServerAddress{Name: string(server.Name)})
		}
		for _, address := range server.Addresses[:min(len(server.Addresses), maxAddressesOfServer)] {
			list = append(list, &fsmpb.ServerAddress{Name: string(server.Name), Address: address.String()})
		}
	}
	return list
}

// withBetter takes in another voter's visit where that voter got further. A query to the machine's own
// address passes no firewall, so it counts only if the address is that of all voters, as with anycast.
func withBetter(visits []Visit, other Visit) []Visit {
	if other.Address == "" {
		return visits
	}
	visits = slices.DeleteFunc(visits, func(v Visit) bool { return v.Name == other.Name && v.Address == "" })
	at := slices.IndexFunc(visits, func(v Visit) bool { return v.ServerAddress == other.ServerAddress })
	if at < 0 {
		return append(visits, other)
	}
	isBetter := !visits[at].Works() && other.HasZone()
	if visits[at].isLocal != other.isLocal {
		isBetter = !other.isLocal
	}
	if isBetter {
		visits[at] = other
	}
	return visits
}

// Ask asks all servers for the zone at once, from this machine.
func (n Network) Ask(ctx context.Context, request *clusterpb.AskNameServersRequest) []*clusterpb.NameServerAnswer {
	servers := request.GetServers()[:min(len(request.GetServers()), store.MaxWalkedAddresses)]
	return slices.Concat(inParallel(servers, func(server *fsmpb.ServerAddress) []*clusterpb.NameServerAnswer {
		addresses, err := n.addressesOf(ctx, server)
		if err != nil {
			return []*clusterpb.NameServerAnswer{n.withoutAddress(ctx, server.GetName(), err)}
		}
		return inParallel(addresses, func(address string) *clusterpb.NameServerAnswer {
			answer := &clusterpb.NameServerAnswer{Name: server.GetName(), Address: address}
			records, err := n.fetch(ctx, request.GetZone(), address)
			if err != nil {
				answer.Problem = err.Error()
			}
			answer.Records = records
			parsed, _ := netip.ParseAddr(address) // fetch has reported a bad one
			answer.IsLocal = n.IsLocal != nil && n.IsLocal(parsed)
			return answer
		})
	})...)
}

func (n Network) addressesOf(ctx context.Context, server *fsmpb.ServerAddress) ([]string, error) {
	if server.GetAddress() != "" {
		return []string{server.GetAddress()}, nil
	}
	ctx, cancel := context.WithTimeout(ctx, queryTimeout)
	defer cancel()
	addresses, err := n.Lookup(ctx, dns.Fqdn(server.GetName()))
	slices.Sort(addresses)
	return addresses[:min(len(addresses), maxAddressesOfServer)], err
}

// withoutAddress tells a name that does not resolve from a resolver that does not work, by asking for a name that no cache has.
func (n Network) withoutAddress(ctx context.Context, name string, err error) *clusterpb.NameServerAnswer {
	if isNotFound(err) {
		return &clusterpb.NameServerAnswer{Name: name, Problem: "the name has no address"}
	}
	if _, absence := n.addressesOf(ctx, &fsmpb.ServerAddress{Name: strings.ToLower(rand.Text()) + ".arpa"}); isNotFound(absence) {
		return &clusterpb.NameServerAnswer{Name: name, Problem: "the name does not resolve: " + err.Error()}
	}
	return &clusterpb.NameServerAnswer{Name: name, Problem: "the machine's resolver does not work: " + err.Error(), ResolverFails: true}
}

func isNotFound(err error) bool {
	lookup, ok := errors.AsType[*net.DNSError](err)
	return ok && lookup.IsNotFound
}

// fetch returns the zone's SOA and DNSKEY records in wire format. If only the query for the keys
// fails, it returns the SOA record with the error, since only validation needs them.
func (n Network) fetch(ctx context.Context, zone, address string) ([]byte, error) {
	server, err := netip.ParseAddr(address)
	if err != nil {
		return nil, err
	}
	soa, err := n.query(ctx, server, zone, dns.TypeSOA)
	if err != nil {
		return nil, err
	}
	keys, keysErr := n.query(ctx, server, zone, dns.TypeDNSKEY)
	records, err := (&dns.Msg{Answer: slices.Concat(soa, keys)}).Pack()
	if err == nil && keysErr != nil {
		err = fmt.Errorf("the query for DNSKEY fails: %w", keysErr)
	}
	return records, err
}

// query returns the records of an authoritative answer for the zone's apex.
func (n Network) query(ctx context.Context, server netip.Addr, zone string, rrtype uint16) ([]dns.RR, error) {
	reply, err := n.Exchange(ctx, server, probe.NewQuery(zone, rrtype))
	if err != nil {
		return nil, err
	}
	if why := probe.WhyNotServed(reply, zone, rrtype); why != "" {
		return nil, errors.New(why)
	}
	return reply.Answer, nil
}

func judge(zone registry.DomainName, answer *clusterpb.NameServerAnswer, ds []registry.DelegationSigner, clocks []time.Time) Visit {
	visit := Visit{Problem: answer.GetProblem(), isLocal: answer.GetIsLocal()}
	visit.Name = registry.DomainName(answer.GetName())
	visit.Address = answer.GetAddress()
	if visit.Problem != "" && len(answer.GetRecords()) == 0 {
		return visit
	}
	records := new(dns.Msg)
	if err := records.Unpack(answer.GetRecords()); err != nil || soaOf(zone, records) == nil {
		visit.Problem = "malformed answer"
		return visit
	}
	visit.records = records
	for _, now := range clocks {
		visit.Problem = whyInvalid(zone, records, ds, now)
		if visit.Works() {
			return visit
		}
	}
	visit.Problem = cmp.Or(answer.GetProblem(), visit.Problem)
	return visit
}

// whyInvalid says why a validating resolver rejects the SOA record, or returns "".
func whyInvalid(zone registry.DomainName, records *dns.Msg, ds []registry.DelegationSigner, now time.Time) string {
	if len(ds) == 0 {
		return ""
	}
	var fault *registry.Finding
	if keys, faults := probe.TrustKeys(zone, records, ds, now); keys == nil {
		fault = &faults[0]
	} else {
		fault = keys.Verify(records, string(zone), dns.TypeSOA, now)
	}
	switch {
	case fault == nil, fault.Fault == registry.FaultUnknownAlgorithm:
		return ""
	case fault.Fault == registry.FaultNoKeys:
		return "it gives no DNSKEY record"
	case fault.Fault == registry.FaultDSMismatch:
		return "its keys do not match the parent's DS records"
	case fault.Fault == registry.FaultExpiredSignature:
		return "its signatures are valid only from " + fault.Got
	default:
		return "its records have no valid signature"
	}
}

func soaOf(zone registry.DomainName, records *dns.Msg) *dns.SOA {
	set, _ := probe.Records(records, string(zone), dns.TypeSOA)
	if found := recordsOfType[*dns.SOA](set); len(found) > 0 {
		return found[0]
	}
	return nil
}

// signersOf returns the DS records that resolvers use. They ignore those whose algorithm or digest
// type they do not know (RFC 4035 section 5.2, RFC 6840 section 5.2).
func signersOf(records []dns.RR) (signers []registry.DelegationSigner) {
	algorithms := []uint8{dns.RSASHA1, dns.RSASHA1NSEC3SHA1, dns.RSASHA256, dns.RSASHA512, dns.ECDSAP256SHA256, dns.ECDSAP384SHA384, dns.ED25519, dns.ED448}
	digestTypes := []uint8{dns.SHA1, dns.SHA256, dns.SHA384}
	for _, ds := range recordsOfType[*dns.DS](records) {
		if !slices.Contains(algorithms, ds.Algorithm) || !slices.Contains(digestTypes, ds.DigestType) {
			continue
		}
		digest, _ := hex.DecodeString(ds.Digest) // the library has written it
		signers = append(signers, registry.DelegationSigner{KeyTag: ds.KeyTag, Algorithm: ds.Algorithm, DigestType: ds.DigestType, Digest: digest})
	}
	return signers
}
