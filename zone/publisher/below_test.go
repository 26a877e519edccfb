package publisher_test

import (
	"fmt"
	"net"
	"net/netip"
	"strings"
	"testing"

	"github.com/miekg/dns"

	"cadastre/fsm/core"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/zone"
)

// addHoster registers a domain with two name servers below it, one of them deeper, and one that
// others use.
func (n *signingNode) addHoster(t *testing.T, label string) {
	t.Helper()
	domain := label + ".example"
	n.asRegistrar(t, &fsmpb.Command{Body: &fsmpb.Command_HostCreate{HostCreate: &fsmpb.HostCreate{Name: "ns.for-" + label + ".net", Roid: "HN" + label}}})
	n.asRegistrar(t, &fsmpb.Command{Body: &fsmpb.Command_DomainCreate{DomainCreate: &fsmpb.DomainCreate{
		Name: domain, Roid: "HD" + label, NameServers: []string{"ns.for-" + label + ".net"},
		Ds: []*fsmpb.DelegationSigner{{KeyTag: 1, Algorithm: 13, DigestType: 2, Digest: make([]byte, 32)}}}}})
	hosts := []string{"ns1." + domain, "ns.a.deep." + domain, "ns.b.deep." + domain}
	for i, host := range hosts {
		n.asRegistrar(t, &fsmpb.Command{Body: &fsmpb.Command_HostCreate{HostCreate: &fsmpb.HostCreate{
			Name: host, Roid: fmt.Sprintf("H%d%s", i, label), Addresses: core.AddressesToProto([]netip.Addr{netip.MustParseAddr("192.0.2.77")})}}})
	}
	n.asRegistrar(t, &fsmpb.Command{Body: &fsmpb.Command_DomainCreate{DomainCreate: &fsmpb.DomainCreate{
		Name: "client-of-" + label + ".example", Roid: "HC" + label, NameServers: hosts}}})
}

func (n *signingNode) update(t *testing.T, update *fsmpb.DomainUpdate) {
	t.Helper()
	n.asRegistrar(t, &fsmpb.Command{Body: &fsmpb.Command_DomainUpdate{DomainUpdate: update}})
}

// TestHostsBelowADomainThatIsNotDelegated: the addresses of name servers that others use are
// authoritative while the domain above them is on hold. They are signed, and the empty names above
// them have their place in the denial chain, whatever comes first: the hold, or signing.
func TestHostsBelowADomainThatIsNotDelegated(t *testing.T) {
	ways := map[string]registry.SigningPolicy{
		"nsec3 opt-out": {Denial: registry.DenialNSEC3, OptOut: true}, "nsec3": {Denial: registry.DenialNSEC3}, "nsec": {Denial: registry.DenialNSEC},
	}
	for name, signing := range ways {
		t.Run(name, func(t *testing.T) {
			n := newSigningNode(t, registry.SigningPolicy{})
			n.addHoster(t, "early")
			n.addHoster(t, "late")
			n.update(t, &fsmpb.DomainUpdate{Name: "early.example", AddStatuses: []string{"clientHold"}})
			n.settle(t)
			step := func(what string, mustSign ...string) {
				t.Helper()
				n.settle(t)
				n.validate(t)
				signed := map[string]bool{}
				for _, rr := range n.zoneRecords(t) {
					if sig, ok := rr.(*dns.RRSIG); ok && sig.TypeCovered == dns.TypeA {
						signed[sig.Hdr.Name] = true
					}
				}
				for _, owner := range mustSign {
					if !signed[owner] {
						t.Errorf("%s: the address of %s is authoritative and not signed", what, owner)
					}
				}
			}
			n.sign(t, signing)
			step("signing begins", "ns1.early.example.", "ns.a.deep.early.example.")
			n.update(t, &fsmpb.DomainUpdate{Name: "late.example", AddStatuses: []string{"clientHold"}})
			step("a hold", "ns1.late.example.", "ns.b.deep.late.example.")
			n.update(t, &fsmpb.DomainUpdate{Name: "client-of-late.example", RemoveNameServers: []string{"ns.a.deep.late.example"}})
			step("one of two deep servers leaves", "ns.b.deep.late.example.")
			n.update(t, &fsmpb.DomainUpdate{Name: "client-of-late.example", RemoveNameServers: []string{"ns.b.deep.late.example"}})
			step("the other leaves", "ns1.late.example.")
			n.update(t, &fsmpb.DomainUpdate{Name: "early.example", RemoveStatuses: []string{"clientHold"}})
			step("the hold ends", "ns1.late.example.")
			for other, way := range ways {
				n.sign(t, way)
				step("to "+other, "ns1.late.example.")
			}
		})
	}
}

// TestPublishedZonesAreMended: at the raise of the level, a zone that has the address of such a
// host without a signature, as the first release published it, is put right by itself.
func TestPublishedZonesAreMended(t *testing.T) {
	n := newSigningNode(t, registry.SigningPolicy{Denial: registry.DenialNSEC3, OptOut: true})
	n.addHoster(t, "one")
	n.update(t, &fsmpb.DomainUpdate{Name: "one.example", AddStatuses: []string{"clientHold"}})
	n.settle(t)
	_, serial, _ := n.published(t, "example")
	n.mustPropose(t, &fsmpb.Command{Actor: &fsmpb.Actor{Kind: fsmpb.ActorKind_ACTOR_KIND_SYSTEM, Id: "publisher"}, Body: &fsmpb.Command_ZonePublish{ZonePublish: &fsmpb.ZonePublish{
		Tld: "example", BaseSerial: serial, Serial: serial + 1, SignedAs: n.signedAs(t),
		Changes: []*fsmpb.OwnerChange{{Owner: "ns1.one.example", Rrs: unsignedAddress(t, "ns1.one.example.")}},
	}}})
	n.settle(t)
	if text, _, _ := n.published(t, "ns1.one.example"); strings.Contains(text, "RRSIG") {
		t.Fatalf("the fault is not there: %s", text)
	}
	n.raiseLevel(t)
	n.tick(t)
	n.settle(t)
	if text, _, _ := n.published(t, "ns1.one.example"); !strings.Contains(text, "RRSIG") {
		t.Errorf("after the raise there is %s", text)
	}
	n.validate(t)
}

func (n *node) tick(t testing.TB) {
	t.Helper()
	n.mustPropose(t, &fsmpb.Command{Actor: &fsmpb.Actor{Kind: fsmpb.ActorKind_ACTOR_KIND_SYSTEM, Id: "ticker"}, Body: &fsmpb.Command_Tick{Tick: &fsmpb.Tick{}}})
}

func unsignedAddress(t *testing.T, owner string) []byte {
	t.Helper()
	packed, err := zone.Pack([]dns.RR{&dns.A{Hdr: dns.RR_Header{Name: owner, Rrtype: dns.TypeA, Class: dns.ClassINET, Ttl: 3600}, A: net.IPv4(192, 0, 2, 77)}})
	if err != nil {
		t.Fatal(err)
	}
	return packed
}
