package dnssec

import (
	"crypto"
	"testing"

	"github.com/miekg/dns"
)

func TestZeroTagIsGeneratedAgain(t *testing.T) {
	record, calls := &dns.DNSKEY{}, 0
	private, err := generateWithTag(record, func() (crypto.PrivateKey, error) {
		record.PublicKey = []string{"AAA=", "AAE="}[calls] // the tag is the sum of the data: 0, then 1
		calls++
		return calls, nil
	})
	if err != nil || private != 2 {
		t.Errorf("got key %v, %v; want the second", private, err)
	}
}
