package zone

import (
	"fmt"
	"slices"
	"strings"

	"github.com/miekg/dns"
)

// Texts formats records for people, as type and content, and sorts them. It leaves out signatures,
// TTLs and NSEC records.
func Texts(rrs []dns.RR) (texts []string) {
	for _, rr := range rrs {
		if t := rr.Header().Rrtype; t != dns.TypeRRSIG && t != dns.TypeNSEC {
			texts = append(texts, dns.Type(t).String()+" "+dataText(rr))
		}
	}
	slices.Sort(texts)
	return texts
}

// dataText returns the data of a record as a zone file has it.
func dataText(rr dns.RR) string {
	if unknown, is := rr.(*dns.RFC3597); is {
		return fmt.Sprintf(`\# %d %s`, len(unknown.Rdata)/2, unknown.Rdata)
	}
	return strings.TrimPrefix(rr.String(), rr.Header().String())
}
