package registry

import (
	"errors"
	"net/netip"
	"strings"

	"cadastre/registry/idn/unicode15"
)

// The types of a zone's own records, beside RecordA and RecordAAAA.
const (
	RecordMX  RecordType = "MX"
	RecordSRV RecordType = "SRV"
	RecordTXT RecordType = "TXT"
)

// OwnRecord is a record that the registry publishes for itself, at the apex or under a reserved
// label.
type OwnRecord struct {
	// Name is absolute. Its labels may begin with an underscore.
	Name DomainName
	Type RecordType
	// Data is as in a zone file, but names have no final dot and text has no quotes.
	Data string
}

// ParkingPolicy holds the settings for names without name servers.
type ParkingPolicy struct {
	Addresses  []netip.Addr `toml:"addresses" range:"up to 8 IP addresses" label:"Parking addresses" doc:"A domain without name servers, and www below it, resolves to these addresses. Without any address, such a domain is not in the DNS."`
	TTLSeconds uint32       `toml:"ttl_seconds" zero:"300" range:"1 to 86400" label:"TTL of parked names" doc:"Resolvers may keep the parking addresses for this long after a domain is delegated."`
}

// IsOn reports whether the TLD parks names.
func (p *ParkingPolicy) IsOn() bool { return len(p.Addresses) > 0 }

// ParkedWWW returns the name below a parked domain that is parked with it.
func ParkedWWW(domain DomainName) DomainName { return "www." + domain }

// IsParkable reports whether the domain would be in the zone, if only it had name servers.
func (d *Domain) IsParkable() bool {
	return d.Redirect == nil && !d.HasNameServers() && d.mayResolve()
}

// ParseOwnerName is ParseDomainName for the owner of a record, whose labels may begin with an
// underscore (RFC 8552).
func ParseOwnerName(s string) (DomainName, error) {
	_, err := ParseDomainName(strings.ReplaceAll("."+s, "._", ".x")[1:])
	if bad, is := errors.AsType[*Error](err); is {
		return "", nameError(s, bad.Reason)
	}
	return DomainName(unicode15.Lower(strings.TrimSuffix(s, "."))), nil
}
