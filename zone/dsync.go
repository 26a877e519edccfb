package zone

import (
	"cmp"
	"encoding/binary"
	"encoding/hex"

	"github.com/miekg/dns"

	"cadastre/internal/dnswire"
	"cadastre/registry"
	"cadastre/registry/policy"
)

// TypeDSYNC is the type of the records that say where to send notifications (RFC 9859 section 2).
const TypeDSYNC = 66

const (
	schemeNotify = 1
	dnsPort      = 53
)

// dsyncRecords returns the DSYNC records at owner. They have no wildcard, so a sender finds them
// with its second query (RFC 9859 section 4.1).
func dsyncRecords(tld *registry.TLD, owner registry.DomainName) (rrs []dns.RR) {
	a := &tld.Policy.Automation
	if !a.DSYNC || owner != policy.NotifyName(tld.Name) {
		return nil
	}
	add := func(about uint16) {
		data := append(binary.BigEndian.AppendUint16(nil, about), schemeNotify)
		data = binary.BigEndian.AppendUint16(data, uint16(cmp.Or(a.DSYNCPort, dnsPort)))
		data = append(data, dnswire.NameOf(string(a.DSYNCTarget))...)
		rrs = append(rrs, &dns.RFC3597{Hdr: header(owner, TypeDSYNC, tld.Policy.ApexTTLSeconds), Rdata: hex.EncodeToString(data)})
	}
	if a.DS {
		add(dns.TypeCDS)
	}
	if a.CSYNC {
		add(dns.TypeCSYNC)
	}
	return rrs
}
