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

	"cadastre/fsm/core"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
	"cadastre/zone"
)

// The flags of a CSYNC record (RFC 7477 section 2.1.1.2).
const (
	csyncImmediate  = 1
	csyncSOAMinimum = 2
)

const (
	// maxWishedServers is the most that any TLD allows.
	maxWishedServers = 13
	// maxNSEC3Iterations is where validators give up (RFC 9276 appendix A).
	maxNSEC3Iterations = 100
)

// serversWish is the delegation that the CSYNC record of one server asks for. It has no servers if
// there is no such record.
type serversWish struct {
	// servers are sorted by name. A server has addresses only if it is inside the domain.
	servers  []registry.HostAttribute
	signedAt time.Time
	// addresses is the number of name server addresses that agreed on the change.
	addresses int
}

func (w *serversWish) text() string { return fmt.Sprint(w.servers) }

func (c *child) isInside(host registry.DomainName) bool {
	return host == c.Name || host.IsBelow(c.Name)
}

// presentServers returns the present delegation as a serversWish, so that the two can be compared.
func (c *child) presentServers() *serversWish {
	w := &serversWish{}
	for _, host := range c.Servers {
		host.Addresses = slices.SortedFunc(slices.Values(host.Addresses), netip.Addr.Compare)
		if !c.isInside(host.Name) {
			host.Addresses = nil
		}
		w.servers = append(w.servers, host)
	}
	slices.SortFunc(w.servers, func(a, b registry.HostAttribute) int { return strings.Compare(string(a.Name), string(b.Name)) })
	return w
}

// wishedServers returns the name servers that the zone asks for, or nil if it asks for no change.
// The error says why the registry does not make a change that was asked for.
func (c *child) wishedServers(ctx context.Context, state State) (*serversWish, error) {
	answers := c.glance(ctx, dns.TypeCSYNC)
	if len(answers) == 0 {
		return nil, nil
	}
	if records, _ := Records(answers[0], string(c.Name), dns.TypeCSYNC); len(records) == 0 {
		return nil, nil
	}
	wishes, err := agreed(askEach(ctx, c, func(at server) (*serversWish, error) { return c.serversWishAt(ctx, state, at) }))
	if err != nil || len(wishes[0].servers) == 0 || wishes[0].text() == c.presentServers().text() {
		return nil, err
	}
	w := slices.MinFunc(wishes, func(a, b *serversWish) int { return a.signedAt.Compare(b.signedAt) })
	w.addresses = len(wishes)
	var published *registry.Delegation // with the glue that the registry has for servers in other domains
	if err := state.View(func(tx *store.ReadTx) error {
		published = zone.DelegationOf(tx, &registry.Domain{Name: c.Name, HostAttributes: w.servers})
		return nil
	}); err != nil {
		return nil, fmt.Errorf("read the glue of the new name servers: %w", err)
	}
	published.DS = c.DS
	test := c.Test(ctx, published)
	if failures := test.Failures(); len(failures) > 0 {
		return nil, fmt.Errorf("the new name servers would not work: %s", failures[0].String())
	}
	if !test.IsComplete() {
		return nil, errors.New("the new name servers could not all be tested")
	}
	return w, nil
}

// verifiedZone reads a signed zone from one server.
type verifiedZone struct {
	*child
	at   server
	keys Keys
}

// serversWishAt returns what the CSYNC record at one server asks for. It follows RFC 7477 section
// 3.1: all records are validated, and come from one serial of the zone.
func (c *child) serversWishAt(ctx context.Context, state State, at server) (*serversWish, error) {
	apex, err := c.signedZone(ctx, at)
	if err != nil {
		return nil, err
	}
	z := &verifiedZone{child: c, at: at}
	if z.keys, err = apex.trusted(c.DS, false); err != nil {
		return nil, fmt.Errorf("the DS records do not lead to the zone's keys: %w", err)
	}
	w := &serversWish{}
	var records []dns.RR
	if records, w.signedAt, err = z.read(ctx, c.Name, dns.TypeCSYNC); err != nil || len(records) == 0 {
		return w, err
	}
	first, _ := Records(apex.soa, string(c.Name), dns.TypeSOA)
	rrtypes, err := csyncTypes(records, serialOf(first))
	if err != nil {
		return nil, err
	}
	if w.servers, err = z.servers(ctx, state, rrtypes); err != nil {
		return nil, err
	}
	last, soaSignedAt, err := z.read(ctx, c.Name, dns.TypeSOA)
	if soaSignedAt.After(w.signedAt) { // the CSYNC record may stay as it is while the name servers change
		w.signedAt = soaSignedAt
	}
	if err == nil && serialOf(last) != serialOf(first) {
		err = errors.New("the zone changed while it was read")
	}
	return w, err
}

func serialOf(records []dns.RR) uint32 {
	for _, rr := range records {
		if soa, is := rr.(*dns.SOA); is {
			return soa.Serial
		}
	}
	return 0
}

// csyncTypes returns the types of records that a CSYNC record asks to copy now.
func csyncTypes(records []dns.RR, serial uint32) ([]uint16, error) {
	csync, is := records[0].(*dns.CSYNC)
	switch {
	case !is || len(records) > 1:
		return nil, errors.New("a zone may have only one CSYNC record (RFC 7477 section 2)")
	case csync.Flags&^(csyncImmediate|csyncSOAMinimum) != 0:
		return nil, errors.New("the CSYNC record has an unknown flag")
	case csync.Flags&csyncImmediate == 0:
		return nil, errors.New("the CSYNC record lacks the flag immediate, and this registry has no other way to approve it")
	case csync.Flags&csyncSOAMinimum != 0 && int32(serial-csync.Serial) < 0: // RFC 1982
		return nil, fmt.Errorf("the CSYNC record waits for serial %d, and the zone has %d", csync.Serial, serial)
	}
	for _, rrtype := range csync.TypeBitMap {
		if rrtype != dns.TypeNS && rrtype != dns.TypeA && rrtype != dns.TypeAAAA {
			return nil, fmt.Errorf("the CSYNC record lists %s, and only NS, A and AAAA records are copied", dns.Type(rrtype))
		}
	}
	return csync.TypeBitMap, nil
}

// servers returns the delegation with the records of the types copied from the zone.
func (z *verifiedZone) servers(ctx context.Context, state State, rrtypes []uint16) ([]registry.HostAttribute, error) {
	var names []registry.DomainName
	glue := map[registry.DomainName][]netip.Addr{}
	for _, host := range z.presentServers().servers {
		names = append(names, host.Name)
		glue[host.Name] = host.Addresses
	}
	var err error
	if slices.Contains(rrtypes, dns.TypeNS) {
		if names, err = z.serverNames(ctx); err != nil {
			return nil, err
		}
	}
	if err := state.View(func(tx *store.ReadTx) error {
		for _, name := range names {
			// the registry may have the host although the domain does not use it
			if _, isUsed := glue[name]; !isUsed && z.isInside(name) {
				glue[name] = slices.Clone(zone.Glue(tx, name))
			}
		}
		return nil
	}); err != nil {
		return nil, fmt.Errorf("read the glue of the new name servers: %w", err)
	}
	var servers []registry.HostAttribute
	for _, name := range names {
		host := registry.HostAttribute{Name: name, Addresses: glue[name]}
		for _, rrtype := range rrtypes {
			if rrtype == dns.TypeNS || !z.isInside(name) {
				continue
			}
			records, _, err := z.read(ctx, name, rrtype)
			if err != nil {
				return nil, err
			}
			host.Addresses = slices.DeleteFunc(host.Addresses, func(addr netip.Addr) bool { return addr.Is4() == (rrtype == dns.TypeA) })
			host.Addresses = append(host.Addresses, addressesIn(&dns.Msg{Answer: records}, name, rrtype)...)
		}
		if z.isInside(name) && len(host.Addresses) == 0 {
			return nil, fmt.Errorf("%s is inside the domain and would have no glue", name)
		}
		slices.SortFunc(host.Addresses, netip.Addr.Compare)
		servers = append(servers, host)
	}
	return servers, nil
}

func (z *verifiedZone) serverNames(ctx context.Context) (names []registry.DomainName, err error) {
	records, _, err := z.read(ctx, z.Name, dns.TypeNS)
	if err != nil {
		return nil, err
	}
	if len(records) == 0 || len(records) > maxWishedServers {
		return nil, fmt.Errorf("the zone has %d NS records, and a delegation has 1 to %d", len(records), maxWishedServers)
	}
	for _, rr := range records {
		if ns, is := rr.(*dns.NS); is {
			name, err := registry.ParseDomainName(ns.Ns)
			if err != nil {
				return nil, err
			}
			names = append(names, name)
		}
	}
	slices.Sort(names)
	return slices.Compact(names), nil
}

// read returns validated records, and the time since which they are signed. If there are no
// records, the zone must prove that. Otherwise an attacker on the path could take away a name
// server's addresses.
func (z *verifiedZone) read(ctx context.Context, name registry.DomainName, rrtype uint16) ([]dns.RR, time.Time, error) {
	answer, err := z.answer(ctx, z.at, name, rrtype)
	if err != nil {
		return nil, time.Time{}, err
	}
	records, signatures := Records(answer, string(name), rrtype)
	signedAt, isValid := z.keys.signedAt(records, signatures, z.now)
	if !isValid && (len(records) > 0 || !z.provesAbsence(answer, dns.Fqdn(string(name)), rrtype)) {
		return nil, time.Time{}, fmt.Errorf("the answer for %s of %s has no valid signature", dns.Type(rrtype), name)
	}
	return records, signedAt, nil
}

// provesAbsence reports whether a signed NSEC or NSEC3 record of the name itself lacks the type.
func (z *verifiedZone) provesAbsence(answer *dns.Msg, name string, rrtype uint16) bool {
	for _, rr := range answer.Ns[:min(len(answer.Ns), maxKeys)] {
		var types []uint16
		if nsec, is := rr.(*dns.NSEC); is && strings.EqualFold(nsec.Hdr.Name, name) {
			types = nsec.TypeBitMap
		} else if nsec3, is := rr.(*dns.NSEC3); is && nsec3.Iterations <= maxNSEC3Iterations && nsec3.Match(name) {
			types = nsec3.TypeBitMap
		} else {
			continue
		}
		isCut := slices.Contains(types, dns.TypeNS) && !slices.Contains(types, dns.TypeSOA)
		records, signatures := Records(&dns.Msg{Answer: answer.Ns}, rr.Header().Name, rr.Header().Rrtype)
		_, isValid := z.keys.signedAt(records, signatures, z.now)
		return isValid && !isCut && !slices.Contains(types, rrtype) && !slices.Contains(types, dns.TypeCNAME)
	}
	return false
}

func (c *child) serversCommand(w *serversWish, node string, digest []byte) *fsmpb.Command {
	follow := &fsmpb.ServersFollow{Name: string(c.Name), Digest: digest, SignedAtMs: w.signedAt.UnixMilli()}
	for _, host := range w.servers {
		follow.Servers = append(follow.Servers, &fsmpb.HostAttribute{Name: string(host.Name), Addresses: core.AddressesToProto(host.Addresses)})
	}
	return &fsmpb.Command{
		Reason: decisionRecord("a CSYNC record asks for these name servers and addresses", w.signedAt, w.addresses, node),
		Body:   &fsmpb.Command_ServersFollow{ServersFollow: follow},
	}
}
