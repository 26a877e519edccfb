package policy

import (
	"cmp"
	"fmt"
	"slices"

	"cadastre/registry"
)

const (
	// maxParkingAddresses keeps a signed answer for a parked name far below the size of a datagram.
	maxParkingAddresses = 8
	// defaultParkingTTLSeconds is short, because the holder waits this long for the first delegation.
	defaultParkingTTLSeconds = 300
	// maxParkingTTLSeconds is a day, beyond which many resolvers keep nothing anyway.
	maxParkingTTLSeconds = daySeconds
)

// IsParked reports whether the domain resolves to the parking addresses of its TLD.
func IsParked(tld *registry.TLD, d *registry.Domain) bool {
	return tld.Policy.Parking.IsOn() && d.TLD == tld.Name && d.IsParkable()
}

// ParkingTTLSeconds is the TTL of the parking addresses.
func ParkingTTLSeconds(tld *registry.TLD) uint32 {
	return cmp.Or(tld.Policy.Parking.TTLSeconds, defaultParkingTTLSeconds)
}

// ChangesParking reports whether parked names get other records by a change of the TLD.
func ChangesParking(old, next *registry.TLD) bool {
	return !slices.Equal(old.Policy.Parking.Addresses, next.Policy.Parking.Addresses) ||
		(next.Policy.Parking.IsOn() && ParkingTTLSeconds(old) != ParkingTTLSeconds(next))
}

func checkParking(tld registry.DomainName, p *registry.ParkingPolicy) error {
	bad := func(field string, value any, reason string, args ...any) error {
		return &registry.Error{Code: registry.CodeParameterPolicy, Field: field, Value: fmt.Sprint(value), Reason: fmt.Sprintf(reason, args...)}
	}
	switch {
	case len(p.Addresses) > maxParkingAddresses:
		return bad("parking.addresses", len(p.Addresses), "a TLD has at most %d parking addresses", maxParkingAddresses)
	case p.TTLSeconds > maxParkingTTLSeconds:
		return bad("parking.ttl_seconds", p.TTLSeconds, "the TTL of parked names is at most %d seconds", maxParkingTTLSeconds)
	case p.IsOn() && (len(registry.ParkedWWW("."+tld))+registry.MaxLabelOctets > registry.MaxNameOctets || tld.Labels()+2 > registry.MaxNameLabels):
		return bad("parking.addresses", tld, "the name of the TLD is too long to have www below each of its domains")
	}
	for i, addr := range p.Addresses {
		if !isHostAddress(addr) {
			return bad("parking.addresses", addr, "no server can have this address")
		}
		if slices.Contains(p.Addresses[:i], addr) {
			return bad("parking.addresses", addr, "the address is listed twice")
		}
	}
	return nil
}
