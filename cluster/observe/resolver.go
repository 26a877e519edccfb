package observe

import (
	"bytes"
	"crypto/rand"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/miekg/dns"

	"cadastre/registry"
	"cadastre/zone"
	"cadastre/zone/probe"
)

// resolver validates the answers for one zone by RFC 4035 section 5. It trusts each key that has signed
// the zone's DNSKEY set, since Parents checks the DS records.
type resolver struct {
	zone   registry.DomainName
	answer Answerer
	now    time.Time
	keys   probe.Keys
}

// validate checks the keys, the SOA record, a denial, and the delegation that it is told for the serial, if any.
func (r *resolver) validate(delegationAt func(serial uint32) registry.DomainName) error {
	reply, err := r.ask(r.zone, dns.TypeDNSKEY, dns.RcodeSuccess)
	if err != nil {
		return err
	}
	r.keys = recordsOfType[*dns.DNSKEY](reply.Answer)
	if len(r.keys) == 0 {
		return errors.New("it has no DNSKEY record")
	}
	if err := r.verify(reply.Answer); err != nil {
		return err
	}
	reply, err = r.ask(r.zone, dns.TypeSOA, dns.RcodeSuccess)
	if err != nil {
		return err
	}
	soa := recordsOfType[*dns.SOA](reply.Answer)
	if len(soa) == 0 {
		return errors.New("it has no SOA record")
	}
	if err := r.verify(reply.Answer); err != nil {
		return err
	}
	if err := r.validateDenial(); err != nil {
		return err
	}
	name := delegationAt(soa[0].Serial)
	if name == "" {
		return nil
	}
	reply, err = r.ask(name, dns.TypeDS, dns.RcodeSuccess)
	if err != nil {
		return err
	}
	if len(reply.Answer) == 0 {
		return fmt.Errorf("it lacks the DS records of %s", name)
	}
	return r.verify(reply.Answer)
}

func (r *resolver) ask(name registry.DomainName, rrtype uint16, wantedCode int) (*dns.Msg, error) {
	query, err := probe.NewQuery(string(name), rrtype).Pack()
	if err != nil {
		return nil, err
	}
	reply := new(dns.Msg)
	if err := reply.Unpack(r.answer(query)); err != nil {
		return nil, fmt.Errorf("the answer for %s %s cannot be read: %w", name, dns.Type(rrtype), err)
	}
	if reply.Rcode != wantedCode {
		return nil, fmt.Errorf("the answer for %s %s is %s", name, dns.Type(rrtype), dns.RcodeToString[reply.Rcode])
	}
	return reply, nil
}

// verify requires a valid signature of each set of records in a section.
func (r *resolver) verify(section []dns.RR) error {
	isVerified := map[dns.Question]bool{}
	for _, rr := range section {
		set := dns.Question{Name: rr.Header().Name, Qtype: rr.Header().Rrtype}
		if set.Qtype == dns.TypeRRSIG || isVerified[set] {
			continue
		}
		isVerified[set] = true
		what := fmt.Sprintf("the %s set of %s", dns.Type(set.Qtype), strings.TrimSuffix(set.Name, "."))
		switch fault := r.keys.Verify(&dns.Msg{Answer: section}, set.Name, set.Qtype, r.now); {
		case fault == nil:
		case fault.Fault == registry.FaultExpiredSignature:
			return fmt.Errorf("the signature of %s is valid from %s, and the node's time is %s",
				what, fault.Got, r.now.UTC().Format("2006-01-02 15:04"))
		default:
			return fmt.Errorf("%s has no valid signature", what)
		}
	}
	return nil
}

// validateDenial asks for a name that nobody can register. It is another each time, so that it meets other NSEC3 records.
func (r *resolver) validateDenial() error {
	name := "_" + registry.DomainName(strings.ToLower(rand.Text())) + "." + r.zone
	reply, err := r.ask(name, dns.TypeA, dns.RcodeNameError)
	if err != nil {
		return err
	}
	if err := r.verify(reply.Ns); err != nil {
		return err
	}
	hashed := recordsOfType[*dns.NSEC3](reply.Ns)
	hasEncloser := slices.ContainsFunc(hashed, func(rr *dns.NSEC3) bool { return rr.Match(dns.Fqdn(string(r.zone))) })
	isDenied := func(absent registry.DomainName) bool {
		if hasEncloser { // RFC 5155 section 8.4
			return slices.ContainsFunc(hashed, func(rr *dns.NSEC3) bool { return rr.Cover(dns.Fqdn(string(absent))) })
		}
		return slices.ContainsFunc(recordsOfType[*dns.NSEC](reply.Ns), func(rr *dns.NSEC) bool { return covers(rr, absent) })
	}
	if !isDenied(name) || !isDenied("*."+r.zone) {
		return errors.New("its answer for a name that does not exist lacks the proof")
	}
	return nil
}

// covers reports whether a name lies between an NSEC record and the next. The last one of a zone points to the apex.
func covers(rr *dns.NSEC, name registry.DomainName) bool {
	keyOf := func(text string) []byte {
		return zone.CanonicalKey(registry.DomainName(strings.ToLower(strings.TrimSuffix(text, "."))))
	}
	owner := keyOf(rr.Hdr.Name)
	next := keyOf(rr.NextDomain)
	key := keyOf(string(name))
	isLast := bytes.Compare(next, owner) <= 0
	return bytes.Compare(owner, key) < 0 && (isLast || bytes.Compare(key, next) < 0)
}

func recordsOfType[T dns.RR](records []dns.RR) (found []T) {
	for _, rr := range records {
		if typed, ok := rr.(T); ok {
			found = append(found, typed)
		}
	}
	return found
}
