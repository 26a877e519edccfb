package zone

import (
	"cmp"
	"net/netip"
	"slices"
	"strings"

	"github.com/miekg/dns"

	"cadastre/registry"
	"cadastre/registry/policy"
)

// maxStringBytes is the longest string of a TXT record (RFC 1035 section 3.3).
const maxStringBytes = 255

// OwnNames returns the names below the apex at which the policy of the TLD puts records, other than
// the addresses of name servers.
func OwnNames(tld *registry.TLD) (names []registry.DomainName) {
	for i := range tld.Policy.Records {
		if name := tld.Policy.Records[i].Name; name != tld.Name && !slices.Contains(names, name) {
			names = append(names, name)
		}
	}
	if tld.Policy.Automation.DSYNC {
		names = append(names, policy.NotifyName(tld.Name))
	}
	return names
}

// ownRecords returns the records that the TLD's policy puts at owner, sorted by type and content.
// If hasAddresses is true, owner is a name server, and the addresses in the policy are left out in
// favour of the server's own.
func ownRecords(tld *registry.TLD, owner registry.DomainName, hasAddresses bool) []dns.RR {
	var rrs []dns.RR
	var addresses []netip.Addr
	for _, r := range tld.Policy.Records {
		if r.Name != owner {
			continue
		}
		data, err := policy.ParseRecordData(r.Type, r.Data)
		switch {
		case err != nil: // policy.CheckPolicy refuses such records
		case data.Address.IsValid():
			addresses = append(addresses, data.Address)
		default:
			rrs = append(rrs, ownRecord(header(owner, dns.StringToType[string(r.Type)], tld.Policy.ApexTTLSeconds), data))
		}
	}
	slices.SortFunc(rrs, func(a, b dns.RR) int {
		return cmp.Or(cmp.Compare(a.Header().Rrtype, b.Header().Rrtype), cmp.Compare(a.String(), b.String()))
	})
	if hasAddresses || len(addresses) == 0 {
		return rrs
	}
	return append(addressRecords(owner, addresses, tld.Policy.ApexTTLSeconds, tld.Policy.ApexTTLSeconds), rrs...)
}

func ownRecord(head dns.RR_Header, data policy.RecordData) dns.RR {
	switch head.Rrtype {
	case dns.TypeMX:
		return &dns.MX{Hdr: head, Preference: data.Numbers[0], Mx: fqdn(data.Target)}
	case dns.TypeSRV:
		return &dns.SRV{Hdr: head, Priority: data.Numbers[0], Weight: data.Numbers[1], Port: data.Numbers[2], Target: fqdn(data.Target)}
	}
	txt := &dns.TXT{Hdr: head}
	escape := strings.NewReplacer(`\`, `\\`, `"`, `\"`) // the library takes the form of a zone file
	for part := range slices.Chunk([]byte(data.Text), maxStringBytes) {
		txt.Txt = append(txt.Txt, escape.Replace(string(part)))
	}
	return txt
}

// textOf joins the strings of a TXT record, without the escapes of a zone file.
func textOf(rr *dns.TXT) string {
	packed, err := Pack([]dns.RR{rr})
	if err != nil {
		return strings.Join(rr.Txt, "")
	}
	var text []byte
	for data := packed[len(packed)-int(rr.Hdr.Rdlength):]; len(data) > 0; data = data[1+int(data[0]):] {
		text = append(text, data[1:1+int(data[0])]...)
	}
	return string(text)
}

// parkedRecords returns the parking addresses if owner is a parked domain, or www below one.
func parkedRecords(objects Objects, tld *registry.TLD, owner registry.DomainName) []dns.RR {
	if !tld.Policy.Parking.IsOn() {
		return nil
	}
	name := owner.AncestorWithLabels(tld.Name.Labels() + 1)
	if owner != name && owner != registry.ParkedWWW(name) {
		return nil
	}
	if domain, found := objects.Domain(name); !found || !policy.IsParked(tld, domain) || len(withheld(objects, tld, name, dns.TypeNS)) > 0 {
		return nil
	}
	ttlSeconds := policy.ParkingTTLSeconds(tld)
	return addressRecords(owner, tld.Policy.Parking.Addresses, ttlSeconds, ttlSeconds)
}
