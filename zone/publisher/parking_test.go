package publisher_test

import (
	"fmt"
	"math/rand/v2"
	"net/netip"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/miekg/dns"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
)

func parkingAt(address string) registry.ParkingPolicy {
	return registry.ParkingPolicy{Addresses: []netip.Addr{netip.MustParseAddr(address), netip.MustParseAddr("2001:db8::7")}}
}

// ownersWith returns the names that have a record with the text.
func (n *signingNode) ownersWith(t *testing.T, text string) []string {
	t.Helper()
	owners := []string{}
	for _, rr := range n.zoneRecords(t) {
		if rr.Header().Rrtype != dns.TypeRRSIG && strings.Contains(rr.String(), text) {
			owners = append(owners, rr.Header().Name)
		}
	}
	slices.Sort(owners)
	return owners
}

// TestParkingAndOwnRecords changes names and the policy at random. After each round exactly the
// names without servers are parked, and the validators of other projects accept the zone.
func TestParkingAndOwnRecords(t *testing.T) {
	records := []registry.OwnRecord{ // their mark has a hyphen, so that the base64 of a random key cannot contain it
		{Name: "example", Type: registry.RecordTXT, Data: `own-data "text" \ ` + strings.Repeat("long ", 120)},
		{Name: "_nicname._tcp.example", Type: registry.RecordSRV, Data: "0 0 43 own-data.example.net"},
		{Name: "_other._tcp.example", Type: registry.RecordSRV, Data: "0 0 44 own-data.example.net"},
		{Name: "nic.example", Type: registry.RecordMX, Data: "10 own-data.example.net"},
		{Name: "key._domainkey.nic.example", Type: registry.RecordTXT, Data: "own-data"},
	}
	for name, signing := range map[string]registry.SigningPolicy{
		"nsec3 opt-out": {Denial: registry.DenialNSEC3, OptOut: true}, "nsec3": {Denial: registry.DenialNSEC3}, "nsec": {Denial: registry.DenialNSEC},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			random := rand.New(rand.NewPCG(1, uint64(len(name))))
			n := newSigningNode(t, registry.SigningPolicy{})
			n.raiseLevel(t)
			n.addDelegation(t, "first")
			servers, hold := []string{"ns.first.net"}, []string{"clientHold"}
			var isDelegated, isHeld [6]bool
			for i := range isDelegated {
				n.asRegistrar(t, &fsmpb.Command{Body: &fsmpb.Command_DomainCreate{DomainCreate: &fsmpb.DomainCreate{Name: fmt.Sprintf("d%d.example", i), Roid: fmt.Sprint("P", i)}}})
			}
			for round, address := range []string{"198.51.100.7", "198.51.100.7", "198.51.100.7", "198.51.100.8", "", "198.51.100.7"} {
				n.policy.Parking, n.policy.Records = registry.ParkingPolicy{}, nil
				if address != "" {
					n.policy.Parking = parkingAt(address)
				}
				wantOwn, wantParked := []string{}, []string{}
				for _, r := range records {
					if random.IntN(3) > 0 {
						n.policy.Records, wantOwn = append(n.policy.Records, r), append(wantOwn, string(r.Name)+".")
					}
				}
				n.sign(t, []registry.SigningPolicy{{}, signing}[min(round, 1)]) // signing begins with parked names in the zone
				for i := range isDelegated {
					update := &fsmpb.DomainUpdate{Name: fmt.Sprintf("d%d.example", i)}
					switch choice := random.IntN(4); {
					case choice == 0:
					case choice == 1 && isHeld[i]:
						update.RemoveStatuses, isHeld[i] = hold, false
					case choice == 1:
						update.AddStatuses, isHeld[i] = hold, true
					case isDelegated[i]:
						update.RemoveNameServers, isDelegated[i] = servers, false
					default:
						update.AddNameServers, isDelegated[i] = servers, true
					}
					if len(update.AddStatuses)+len(update.RemoveStatuses)+len(update.AddNameServers)+len(update.RemoveNameServers) > 0 {
						n.update(t, update)
					}
					if address != "" && !isDelegated[i] && !isHeld[i] {
						wantParked = append(wantParked, update.Name+".", "www."+update.Name+".")
					}
				}
				n.tick(t)
				n.settle(t)
				slices.Sort(wantParked)
				slices.Sort(wantOwn)
				if diff := cmp.Diff([][]string{wantParked, wantOwn}, [][]string{n.ownersWith(t, "198.51.100."), n.ownersWith(t, "own-data")}); diff != "" {
					t.Fatalf("round %d (-want +got):\n%s", round, diff)
				}
				if address != "" && len(n.ownersWith(t, address)) != len(wantParked) {
					t.Fatalf("round %d: some names have a former parking address", round)
				}
				if round > 0 {
					n.validate(t)
				}
			}
		})
	}
}
