package years_test

import (
	"maps"
	"slices"
	"strings"

	"github.com/miekg/dns"

	"cadastre/dnsedge"
)

// outcome is what a question leads to (RFC 1034 section 4.3.2).
type outcome string

const (
	positive  outcome = "an answer"
	referral  outcome = "a referral"
	noData    outcome = "no data"
	nameError outcome = "NXDOMAIN"
)

// exists reports whether the zone has a name, with records or above one that has some.
func (z *zone) exists(name string) bool {
	if len(z.Owners[name]) > 0 {
		return true
	}
	for owner := range z.Owners {
		if dns.IsSubDomain(name, owner) {
			return true
		}
	}
	return false
}

// expected says what a question leads to, and for a referral where.
func (z *zone) expected(name string, rrtype uint16) (outcome, string) {
	if cut := z.CutAbove(name); cut != "" {
		return referral, cut
	}
	if z.IsCut(name) && rrtype != dns.TypeDS {
		return referral, name
	}
	switch {
	case len(z.Set(name, rrtype)) > 0:
		return positive, ""
	case z.exists(name):
		return noData, ""
	default:
		return nameError, ""
	}
}

// ask puts random questions to a server and validates the answers.
func (z *zone) ask(count int) {
	names := slices.Sorted(maps.Keys(z.Owners))
	types := []uint16{dns.TypeA, dns.TypeDS, dns.TypeNS, dns.TypeMX, dns.TypeAAAA}
	for range count {
		name := pick(z.w, names)
		switch z.w.random.IntN(5) {
		case 0:
			name = z.w.label("none") + "." + z.apex()
		case 1:
			name = "none." + name
		case 2:
			if above := z.Above(name); len(above) > 0 {
				name = pick(z.w, above)
			}
		}
		z.question(name, pick(z.w, types))
	}
}

// askAll puts every question to a server that may have an answer of its own.
func (z *zone) askAll() {
	names := make(map[string]bool)
	for owner := range z.Owners {
		names[owner], names["none."+owner] = true, true
		for _, above := range z.Above(owner) {
			names[above], names["none."+above] = true, true
		}
	}
	for _, name := range slices.Sorted(maps.Keys(names)) {
		for _, rrtype := range []uint16{dns.TypeDS, dns.TypeA, dns.TypeMX} {
			z.question(name, rrtype)
		}
	}
}

// question asks and validates.
func (z *zone) question(name string, rrtype uint16) {
	query := new(dns.Msg).SetQuestion(name, rrtype)
	query.SetEdns0(1232, true)
	packed, err := query.Pack()
	if err != nil {
		z.w.fail("pack a question: %v", err)
	}
	reply := new(dns.Msg)
	if err := reply.Unpack(z.w.responder.Respond(nil, packed, dnsedge.NewView(z.served), dnsedge.Client{Transport: dnsedge.TCP})); err != nil {
		z.w.fail("the answer for %s: %v", name, err)
	}
	want, cut := z.expected(name, rrtype)
	if got := outcomeOf(reply); got != want {
		z.w.fail("%s %s: %s, want %s %s\n%s", name, dns.TypeToString[rrtype], got, want, cut, reply)
	}
	if !z.isSigned() {
		return
	}
	a := newAnswer(z, reply)
	fault := a.signed()
	if fault == "" {
		switch want {
		case referral:
			if len(a.of(cut, dns.TypeDS)) == 0 {
				fault = a.denies(cut, dns.TypeDS)
			}
		case noData:
			fault = a.denies(name, rrtype)
		case nameError:
			fault = a.deniesName(name)
		}
	}
	if fault == "" {
		fault = a.spares()
	}
	if fault != "" {
		z.w.fail("%s %s is %s, but %s\n%s", name, dns.TypeToString[rrtype], want, fault, reply)
	}
}

func outcomeOf(reply *dns.Msg) outcome {
	delegates := slices.ContainsFunc(reply.Ns, func(rr dns.RR) bool { return rr.Header().Rrtype == dns.TypeNS })
	switch {
	case reply.Rcode == dns.RcodeNameError:
		return nameError
	case reply.Rcode != dns.RcodeSuccess || reply.Truncated:
		return outcome(dns.RcodeToString[reply.Rcode])
	case len(reply.Answer) > 0:
		return positive
	case delegates && !reply.Authoritative:
		return referral
	default:
		return noData
	}
}

// lower is for names, which are ASCII here.
func lower(name string) string { return strings.ToLower(name) }
