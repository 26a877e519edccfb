package observe_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/miekg/dns"

	"cadastre/cluster/clusterpb"
	"cadastre/cluster/observe"
	"cadastre/registry"
	"cadastre/store"
	"cadastre/test/logtest"
)

func (w *world) check(zones *observe.Zones, answer observe.Answerer, now time.Time) (findings []*clusterpb.NodeFinding) {
	w.View(func(tx *store.ReadTx) { findings = zones.Check(tx, answer, now) })
	return findings
}

// altered changes the replies to one type of question.
func altered(t *testing.T, answer observe.Answerer, question uint16, change func(*dns.Msg)) observe.Answerer {
	return func(query []byte) []byte {
		reply := new(dns.Msg)
		logtest.Check(t, reply.Unpack(answer(query)))
		if reply.Question[0].Qtype == question {
			change(reply)
		}
		packed, err := reply.Pack()
		logtest.Check(t, err)
		return packed
	}
}

func spoilSignatures(reply *dns.Msg) {
	for _, rr := range slices.Concat(reply.Answer, reply.Ns) {
		if sig, ok := rr.(*dns.RRSIG); ok {
			sig.Expiration++
		}
	}
}

func dropProof(reply *dns.Msg) {
	reply.Ns = slices.DeleteFunc(reply.Ns, func(rr dns.RR) bool {
		return rr.Header().Rrtype == dns.TypeNSEC || rr.Header().Rrtype == dns.TypeNSEC3
	})
}

func TestSoundZonesHaveNoFinding(t *testing.T) {
	for name, policy := range map[string]string{
		"unsigned": "", "NSEC": signing(registry.DenialNSEC, ""), "NSEC3": signing(registry.DenialNSEC3, ""),
		"opt-out": signing(registry.DenialNSEC3, `, "opt_out": true`),
	} {
		w := newWorld(t)
		w.putTLD("example", policy)
		w.addRegistrar()
		var zones observe.Zones
		for round := range 12 { // the first has an empty zone
			answer := w.serve()
			if round == 8 { // the name server has not seen the deletion yet
				w.Do("reg-a", "domain_delete", `"name": "d6.example"`)
				w.settle()
			}
			for range 10 {
				if findings := w.check(&zones, answer, w.Now); len(findings) > 0 {
					t.Fatalf("%s, round %d: %v", name, round, findings)
				}
			}
			w.register(fmt.Sprint("d", round), round%3 == 0)
		}
	}
}

func TestTwoFailuresInARowAreUrgent(t *testing.T) {
	for _, denial := range []registry.Denial{registry.DenialNSEC, registry.DenialNSEC3} {
		w := newWorld(t)
		w.putTLD("example", signing(denial, ""))
		w.addRegistrar()
		w.register("older", true)
		w.register("newest", true)
		w.register("plain", false)
		sound := w.serve()
		for want, c := range map[string]struct {
			answer observe.Answerer
			ahead  time.Duration
		}{
			"the DNSKEY set of example has no valid":    {answer: altered(t, sound, dns.TypeDNSKEY, spoilSignatures)},
			"it has no DNSKEY record":                   {answer: altered(t, sound, dns.TypeDNSKEY, func(m *dns.Msg) { m.Answer = nil })},
			"the SOA set of example has no valid":       {answer: altered(t, sound, dns.TypeSOA, spoilSignatures)},
			"example SOA is SERVFAIL":                   {answer: altered(t, sound, dns.TypeSOA, func(m *dns.Msg) { m.Rcode = dns.RcodeServerFailure })},
			"has no valid signature":                    {answer: altered(t, sound, dns.TypeA, spoilSignatures)},
			"lacks the proof":                           {answer: altered(t, sound, dns.TypeA, dropProof)},
			"the DS set of newest.example has no valid": {answer: altered(t, sound, dns.TypeDS, spoilSignatures)},
			"is valid from":                             {answer: sound, ahead: -2 * time.Hour},
			"and the node's time is":                    {answer: sound, ahead: 60 * 24 * time.Hour},
		} {
			var zones observe.Zones
			fail := func() []*clusterpb.NodeFinding { return w.check(&zones, c.answer, w.Now.Add(c.ahead)) }
			if early := slices.Concat(fail(), w.check(&zones, sound, w.Now), fail()); len(early) > 0 {
				t.Errorf("%s: single failures are reported: %v", want, early)
			}
			findings := fail()
			if summary(findings) != "now ZoneInvalid" || !strings.Contains(findings[0].GetText(), want) {
				t.Errorf("%s, %s: the findings are %v", denial, want, findings)
			}
			if left := w.check(&zones, sound, w.Now); len(left) > 0 {
				t.Errorf("%s: the finding outlasts its cause: %v", want, left)
			}
		}
	}
}
