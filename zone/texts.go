package zone

import (
	"slices"
	"strings"

	"github.com/miekg/dns"
)

// Texts writes records for people, in one order: type and content, without signatures, TTLs and the
// proof of absence.
func Texts(rrs []dns.RR) (texts []string) {
	for _, rr := range rrs {
		if t := rr.Header().Rrtype; t != dns.TypeRRSIG && t != dns.TypeNSEC {
			texts = append(texts, dns.TypeToString[t]+" "+strings.TrimPrefix(rr.String(), rr.Header().String()))
		}
	}
	slices.Sort(texts)
	return texts
}
