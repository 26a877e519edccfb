package probe

import (
	"testing"
	"time"

	"github.com/miekg/dns"

	"cadastre/registry"
)

// TestEd448 verifies a signature that ldns-signzone has made.
func TestEd448(t *testing.T) {
	keys := Keys{records("shop.example. 60 DNSKEY 257 3 16 1adxF+ko3+XeZNKQro0bkMaTFfNJyXEfN82ZFXX/TOeJq1N5Kt90ziF5UWdmbS2YEELbbTfwH0kA")[0].(*dns.DNSKEY)}
	const signature = "shop.example. 60 RRSIG SOA 16 2 60 20270101000000 20260101000000 32973 shop.example. " +
		"DPuXvbz0EYJbPUJcCqT4WDxNWHXV9/dXIpJqGFu7kIxSDySmFDYcUlsjlg00UzzSB5j33ZmUNL0ABCJHB9gyg4qM5SVawSzW3k22d3BSlSEyrn0xE7/0ewhKYm5JK9UEZwmuuHOMMCIbm7oFgIVigwcA"
	for soa, want := range map[string]registry.Fault{
		"shop.example. 60 SOA ns1.operator.net. h.shop.example. 7 14400 3600 604800 60": 0,
		"Shop.Example. 17 SOA NS1.operator.net. h.shop.example. 7 14400 3600 604800 60": 0,
		"shop.example. 60 SOA ns1.operator.net. h.shop.example. 8 14400 3600 604800 60": registry.FaultBadSignature,
	} {
		found := keys.Verify(&dns.Msg{Answer: records(soa, signature)}, "shop.example", dns.TypeSOA, time.Date(2026, 6, 1, 0, 0, 0, 0, time.UTC))
		if (found == nil) != (want == 0) || (found != nil && found.Fault != want) {
			t.Errorf("%s: %v, want fault %d", soa, found, want)
		}
	}
}
