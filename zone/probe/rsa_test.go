package probe

import (
	"encoding/base64"
	"strings"
	"testing"
	"time"

	"github.com/miekg/dns"

	"cadastre/registry"
)

func TestUnsupportedRSAIsNotABadSignature(t *testing.T) {
	for _, test := range []struct {
		exponent string // with its length
		bits     int
		want     registry.Fault
	}{
		{"\x05\x01\x00\x00\x00\x01", 2048, registry.FaultUnknownAlgorithm},
		{"\x04\x80\x00\x00\x01", 2048, registry.FaultUnknownAlgorithm},
		{"\x01\x03", 768, registry.FaultUnknownAlgorithm},
		{"\x04\x7f\xff\xff\xff", 1024, registry.FaultBadSignature},
		{"\x01\x03", 256, registry.FaultBadSignature},
		{"\x00\xff\xff", 1024, registry.FaultBadSignature},
	} {
		head := dns.RR_Header{Name: "example.", Rrtype: dns.TypeDNSKEY, Class: dns.ClassINET}
		public := base64.StdEncoding.EncodeToString([]byte(test.exponent + strings.Repeat("\xff", test.bits/8)))
		key := &dns.DNSKEY{Hdr: head, Flags: dns.ZONE, Protocol: 3, Algorithm: dns.RSASHA256, PublicKey: public}
		sig := &dns.RRSIG{
			Hdr: head, TypeCovered: dns.TypeDNSKEY, Algorithm: key.Algorithm, Labels: 1, KeyTag: key.KeyTag(), SignerName: head.Name, Expiration: 2,
		}
		if got := (Keys{key}).verify([]dns.RR{key}, []*dns.RRSIG{sig}, time.Unix(1, 0)); got == nil || got.Fault != test.want {
			t.Errorf("exponent %x, %d bits: got %v, want %v", test.exponent, test.bits, got, test.want)
		}
	}
}
