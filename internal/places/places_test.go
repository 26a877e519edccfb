package places

import (
	"log/slog"
	"net/netip"
	"testing"
	"testing/synctest"
	"time"
)

// guest is an occupant with its place, which is nil if it was refused.
type guest struct {
	*Place
	hasGivenWay bool
}

func (g *guest) Close() error {
	g.hasGivenWay = true
	return nil
}

func newPool(limit, ofClient int) *Pool { return New(limit, ofClient, slog.New(slog.DiscardHandler)) }

// addressIn returns an address in the /24 with that number.
func addressIn(network int) netip.Addr {
	return netip.AddrFrom4([4]byte{10, byte(network >> 8), byte(network), 1})
}

// arrive lets a millisecond of synctest's clock pass, and asks for a place.
func arrive(p *Pool, client netip.Addr) *guest {
	<-time.After(time.Millisecond)
	g := &guest{}
	g.Place = p.Enter(client, g)
	return g
}

// speak is arrive for a client that sends something.
func speak(p *Pool, client netip.Addr) *guest {
	g := arrive(p, client)
	g.Touch(time.Now())
	return g
}

func TestTheIdlestGivesWay(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := newPool(5, 5)
		held := speak(p, addressIn(1))
		held.Hold()
		used, idlest := speak(p, addressIn(2)), speak(p, addressIn(3))
		<-time.After(replyTime)
		used.Touch(time.Now())
		arrive(p, addressIn(4)) // neither silence nor a crowded network counts against a newcomer
		arrive(p, addressIn(4))
		if arrive(p, addressIn(5)).Place == nil || !idlest.hasGivenWay || p.Stats().Refused != 1 {
			t.Errorf("the idlest has given way: %t, and so have %d in all", idlest.hasGivenWay, p.Stats().Refused)
		}
		idlest.Leave()
		if p.Count() != 5 {
			t.Errorf("%d places are taken after the displaced one has left, want 5", p.Count())
		}
	})
}

func TestHeldPlacesNeverGiveWay(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := newPool(1, 1)
		held := speak(p, addressIn(1))
		held.Hold()
		held.Hold()
		held.Release()
		<-time.After(time.Hour)
		if arrive(p, addressIn(2)).Place != nil || held.hasGivenWay {
			t.Fatal("a held place has given way")
		}
		held.Release()
		if arrive(p, addressIn(2)).Place == nil || !held.hasGivenWay {
			t.Error("a released place does not give way, or the refused client has lost its share")
		}
	})
}

func TestADistantClientOutlastsAFlood(t *testing.T) {
	for name, c := range map[string]struct {
		distant, flood func(*Pool, netip.Addr) *guest
		networks       int
	}{
		"silent, from any number of networks":     {speak, arrive, 1 << 16},
		"speaking, from fewer than the places":    {speak, speak, 30},
		"silent, before the client has said much": {arrive, arrive, 30},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				p := newPool(40, 200)
				registrar := netip.MustParseAddr("192.0.2.1")
				for range 5 { // its sessions do not make its network a crowd
					speak(p, registrar).Hold()
				}
				distant := c.distant(p, registrar)
				for n := range 2000 {
					c.flood(p, addressIn(n%c.networks))
				}
				if distant.hasGivenWay || p.Count() != 40 {
					t.Errorf("after two seconds it has given way: %t, and %d places are taken", distant.hasGivenWay, p.Count())
				}
			})
		})
	}
}

func TestAProxyIsNoCrowd(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := newPool(10, 5)
		var ofProxy []*guest
		for range 8 {
			ofProxy = append(ofProxy, speak(p, netip.Addr{}))
		}
		for range 100 {
			speak(p, addressIn(1))
		}
		for i, g := range ofProxy {
			if g.hasGivenWay {
				t.Errorf("connection %d of the proxy has given way", i)
			}
		}
	})
}

func TestShares(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := newPool(3, 2)
		first, second, ofProxy := arrive(p, addressIn(1)), arrive(p, addressIn(1)), arrive(p, netip.Addr{})
		if arrive(p, addressIn(1)).Place != nil || first.hasGivenWay || second.hasGivenWay || ofProxy.hasGivenWay {
			t.Error("a client beyond its share has got a place, or has displaced somebody")
		}
		if ofProxy.Assign(addressIn(1)) {
			t.Error("a client gets beyond its share through a proxy")
		}
		first.Leave()
		first.Leave()
		if !arrive(p, netip.Addr{}).Assign(addressIn(1)) || arrive(p, addressIn(1)).Place != nil {
			t.Error("a place that was left twice has not given back exactly one share")
		}
	})
}

func TestShareOfANetwork(t *testing.T) {
	p := newPool(100, 2)
	for host := range byte(100) {
		p.Enter(netip.AddrFrom4([4]byte{192, 0, 2, host}), &guest{})
	}
	if p.Count() != 16 || p.Enter(addressIn(1), &guest{}) == nil {
		t.Errorf("%d places are taken, want eight times those of an address, and room for others", p.Count())
	}
}

// BenchmarkEnterAFullPool times the worst case: EPP's largest limit, and a network for each place.
func BenchmarkEnterAFullPool(b *testing.B) {
	const limit = 5000
	p := newPool(limit, limit)
	for n := range limit {
		p.Enter(addressIn(n), &guest{})
	}
	for n := limit; b.Loop(); n++ {
		p.Enter(addressIn(n), &guest{})
	}
}
