package dnsedge

import (
	"math/rand/v2"
	"testing"

	"github.com/miekg/dns"
)

// TestBatchAnswersAsOne answers queries of all sorts in batches whose slots are used again and again: each gets the reply
// that it gets alone.
func TestBatchAnswersAsOne(t *testing.T) {
	names := []string{"example", "www.b.example", "b.example", "absent.example", "a.b.absent.example", "www.signed.example", "nic.example", "a.nic.example",
		"deep.e.example", "x.insecure.deep.e.example", "alias.nic.example", "org", "www.elsewhere.test", ".", "a-much-longer-label-than-the-others.example"}
	types := []uint16{dns.TypeA, dns.TypeDS, dns.TypeNS, dns.TypeSOA, dns.TypeANY, dns.TypeRRSIG, dns.TypeAXFR}
	views := map[string]*View{
		"unsigned": exampleView(t), "nsec3": signedView(t, signing{}), "opt-out": signedView(t, signing{optOut: true}), "nsec": signedView(t, signing{nsec: true}),
		"none": nil,
	}
	random := rand.New(rand.NewPCG(9, 10))
	for name, view := range views {
		t.Run(name, func(t *testing.T) {
			batch, queries := make([]lookahead, 7), make([][]byte, 7)
			var r Responder
			for range 400 {
				for i := range batch {
					m := newQuery(names[random.IntN(len(names))], types[random.IntN(len(types))])
					if random.IntN(4) > 0 {
						m.SetEdns0(1232, random.IntN(3) > 0)
					}
					q := pack(t, m)
					switch random.IntN(12) {
					case 0:
						q = q[:random.IntN(len(q))]
					case 1:
						q[random.IntN(len(q))] ^= byte(1 << random.IntN(8))
					}
					queries[i] = q
					batch[i].read(q, view)
				}
				lookAhead(batch)
				for i := range batch {
					got, o := r.reply(nil, queries[i], view, &Client{}, &batch[i])
					want, alone, _ := r.respond(nil, queries[i], view, &Client{})
					if string(got) != string(want) || o != alone {
						t.Fatalf("query %x gets\n%x in a batch and\n%x alone", queries[i], got, want)
					}
				}
			}
		})
	}
}
