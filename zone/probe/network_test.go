package probe

import (
	"context"
	"encoding/binary"
	"io"
	"net"
	"net/netip"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/miekg/dns"

	"cadastre/registry"
)

// fakeNetwork connects a client to handlers in memory, so that tests can run on the clock of
// testing/synctest and nothing is sent anywhere. The tests with real servers are in test/dnslab.
type fakeNetwork struct {
	mu sync.Mutex
	// answer returns the bytes with which an address answers, nil for silence.
	answer func(q fakeQuery) []byte
	asked  []fakeQuery
}

type fakeQuery struct {
	*dns.Msg
	addr    netip.Addr
	network string
	at      time.Time
}

const fakeResolver = "192.0.2.53:53"

func (q fakeQuery) isToResolver() bool { return q.addr == netip.MustParseAddrPort(fakeResolver).Addr() }

func (n *fakeNetwork) client(perSecond int) *Client {
	return NewClient(Config{Resolver: fakeResolver, QueriesPerSecond: perSecond, Dial: n.dial})
}

func (n *fakeNetwork) set(answer func(fakeQuery) []byte) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.answer = answer
}

// take returns the queries since the last call.
func (n *fakeNetwork) take() (asked []fakeQuery) {
	n.mu.Lock()
	defer n.mu.Unlock()
	asked, n.asked = n.asked, nil
	return asked
}

func (n *fakeNetwork) dial(_ context.Context, network, address string) (net.Conn, error) {
	near, far := net.Pipe()
	go func() {
		defer far.Close()
		buffer := make([]byte, 512)
		for {
			size, err := far.Read(buffer)
			if err != nil {
				return
			}
			q := fakeQuery{Msg: new(dns.Msg), addr: netip.MustParseAddrPort(address).Addr(), network: network, at: time.Now()}
			if err := q.Unpack(buffer[map[string]int{"tcp": 2}[network]:size]); err != nil {
				panic(err)
			}
			n.mu.Lock()
			answer := n.answer
			n.asked = append(n.asked, q)
			n.mu.Unlock()
			reply := answer(q)
			if reply == nil {
				continue
			}
			if network == "tcp" {
				reply = append(binary.BigEndian.AppendUint16(nil, uint16(len(reply))), reply...)
			}
			go func() { _, _ = far.Write(reply) }() // the client may have gone
			_, _ = io.Copy(io.Discard, far)
		}
	}()
	return near, nil
}

func records(lines ...string) (all []dns.RR) {
	for _, line := range lines {
		rr, err := dns.NewRR(line)
		if err != nil {
			panic(err)
		}
		all = append(all, rr)
	}
	return all
}

func packed(m *dns.Msg) []byte {
	bytes, err := m.Pack()
	if err != nil {
		panic(err)
	}
	return bytes
}

// The two name servers of most tests, which are in different networks.
func serverA() netip.Addr { return netip.MustParseAddr("198.51.100.1") }
func serverB() netip.Addr { return netip.MustParseAddr("203.0.113.1") }

// healthy answers as the resolver, and as the servers a.test and b.test of any domain.
func healthy(q fakeQuery) *dns.Msg {
	m, asked := new(dns.Msg).SetReply(q.Msg), q.Question[0]
	m.Authoritative = !q.isToResolver()
	switch {
	case asked.Qtype == dns.TypeSOA:
		m.Answer = records(asked.Name + " SOA a.test. mail.test. 1 2 3 4 5")
	case asked.Qtype == dns.TypeNS:
		m.Answer = records(asked.Name+" NS a.test.", asked.Name+" NS B.Test.")
	case asked.Qtype == dns.TypeA && asked.Name == "a.test.":
		m.Answer = records("a.test. A " + serverA().String())
	case asked.Qtype == dns.TypeA && asked.Name == "b.test.":
		m.Answer = records("b.test. A " + serverB().String())
	}
	return m
}

func allHealthy(q fakeQuery) []byte { return packed(healthy(q)) }

// except has one address answer differently.
func except(addr netip.Addr, answer func(q fakeQuery, usual *dns.Msg) []byte) func(fakeQuery) []byte {
	return func(q fakeQuery) []byte {
		if q.addr == addr {
			return answer(q, healthy(q))
		}
		return allHealthy(q)
	}
}

func silent(fakeQuery, *dns.Msg) []byte { return nil }

func refusing(q fakeQuery, _ *dns.Msg) []byte {
	return packed(new(dns.Msg).SetRcode(q.Msg, dns.RcodeRefused))
}

func lenientTLD() *registry.TLD {
	return &registry.TLD{Name: "example", Policy: registry.TLDPolicy{AllowPrivateAddresses: true}}
}

func delegationTo(name string, servers ...string) *registry.Delegation {
	d := &registry.Delegation{Name: registry.DomainName(name)}
	for _, server := range servers {
		host, glue, hasGlue := strings.Cut(server, "/")
		if d.Servers = append(d.Servers, registry.HostAttribute{Name: registry.DomainName(host)}); hasGlue {
			d.Servers[len(d.Servers)-1].Addresses = []netip.Addr{netip.MustParseAddr(glue)}
		}
	}
	return d
}

// busiestSecond returns the most queries that any one second had among those that count.
func busiestSecond(asked []fakeQuery, counts func(fakeQuery) bool) (most int) {
	asked = slices.DeleteFunc(slices.Clone(asked), func(q fakeQuery) bool { return !counts(q) })
	slices.SortFunc(asked, func(a, b fakeQuery) int { return a.at.Compare(b.at) })
	for first, last := 0, 0; last < len(asked); last++ {
		for asked[last].at.Sub(asked[first].at) >= time.Second {
			first++
		}
		most = max(most, last-first+1)
	}
	return most
}
