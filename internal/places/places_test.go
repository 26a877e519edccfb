package places

import (
	"context"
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

func TestARegistrarsPoolOutlastsAFlood(t *testing.T) {
	for name, flood := range map[string]func(*Pool, netip.Addr) *guest{"silent": arrive, "speaking": speak} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				p := newPool(1000, 200)
				floodFor := func(milliseconds int) {
					for n := range milliseconds {
						flood(p, addressIn(n%250))
					}
				}
				floodFor(2000)
				var sessions []*guest
				for range 20 { // all come before the node has read from any
					sessions = append(sessions, arrive(p, netip.MustParseAddr("192.0.2.1")))
				}
				for _, g := range sessions {
					g.Touch(time.Now())
				}
				floodFor(400)
				for i, g := range sessions {
					if g.hasGivenWay {
						t.Errorf("session %d has given way within a round trip", i)
					}
				}
			})
		})
	}
}

func TestWhenAQueueWaits(t *testing.T) {
	const limit = 2 * maxOfUsualNetwork
	ofProxy := func(int) netip.Addr { return netip.Addr{} }
	for name, c := range map[string]struct {
		client func(int) netip.Addr
		act    func(*Place)
		wait   time.Duration
	}{
		"for newcomers":             {addressIn, func(*Place) {}, newcomerTime},
		"longer for a proxy":        {ofProxy, (*Place).MarkSilent, replyTime},
		"not for silent ones":       {addressIn, (*Place).MarkSilent, 0},
		"not for large ones":        {addressIn, func(place *Place) { place.Resize(2) }, 0},
		"not for a crowded network": {func(int) netip.Addr { return addressIn(1) }, func(*Place) {}, 0},
		"no longer for busy ones": {addressIn, func(place *Place) {
			time.AfterFunc(newcomerTime-queueRetry, func() { place.Touch(time.Now()) })
		}, newcomerTime},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				p := newPool(limit, limit)
				for n := range limit {
					c.act(p.Queue(t.Context(), c.client(n), &guest{}))
				}
				began := time.Now()
				if p.Queue(t.Context(), addressIn(limit), &guest{}) == nil || time.Since(began) != c.wait {
					t.Errorf("the wait is %s, want %s", time.Since(began), c.wait)
				}
			})
		})
	}
}

func TestABurstIsDelayedAndNobodyGivesWay(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := newPool(10, 10)
		for n := range 200 {
			time.AfterFunc(400*time.Millisecond, p.Queue(t.Context(), addressIn(n), &guest{}).Leave)
		}
		if refused := p.Stats().Refused; refused != 0 {
			t.Errorf("%d have given way", refused)
		}
	})
}

func TestAQueueWaitsForHeldPlacesUntilItsContextEnds(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := newPool(1, 1)
		held := speak(p, addressIn(1))
		held.Hold()
		ctx, cancel := context.WithTimeout(t.Context(), 2*replyTime)
		defer cancel()
		if p.Queue(ctx, addressIn(2), &guest{}) != nil || ctx.Err() == nil {
			t.Fatal("the queue has not waited to the end")
		}
		held.Leave()
		if arrive(p, addressIn(2)).Place == nil {
			t.Error("the client has lost its share")
		}
	})
}

func TestGrowthTakesTheSparePlacesFirst(t *testing.T) {
	p := newPool(SpareDivisor, 1)
	var guests [SpareDivisor]guest
	for n := range guests {
		guests[n].Place = p.Queue(t.Context(), addressIn(n), &guests[n])
	}
	growing := &guests[SpareDivisor-1]
	growing.Resize(2)
	if p.Count() != SpareDivisor+1 || p.Stats().Refused != 0 {
		t.Errorf("%d places are taken, and %d have given way", p.Count(), p.Stats().Refused)
	}
	growing.Resize(3)
	growing.Resize(4) // it has no place any more
	if !growing.hasGivenWay || p.Count() != SpareDivisor-1 {
		t.Errorf("the large one has given way: %t, and %d places are taken", growing.hasGivenWay, p.Count())
	}
}

func TestTheSampleFindsTheOnlyPlaceThatIsNotHeld(t *testing.T) {
	const limit = 10 * maxSampled
	p := newPool(limit, 1)
	for n := range limit - 1 {
		p.Enter(addressIn(n), &guest{}).Hold()
	}
	for n := range 10 {
		if p.Enter(addressIn(limit+n), &guest{}) == nil {
			t.Fatal("a newcomer is refused")
		}
	}
}

func TestPoolsShareARoom(t *testing.T) {
	room, logger := NewRoom(2), slog.New(slog.DiscardHandler)
	site, api := room.NewPool(1, logger), room.NewPool(1, logger)
	first := &guest{}
	site.Enter(addressIn(1), first)
	site.Enter(addressIn(2), &guest{}).Hold()
	if api.Enter(addressIn(1), &guest{}) == nil || !first.hasGivenWay || site.Stats().Refused != 1 || api.Stats().Refused != 0 {
		t.Errorf("the first has given way: %t, and the pools count %+v and %+v", first.hasGivenWay, site.Stats(), api.Stats())
	}
	if site.Enter(addressIn(1), &guest{}) == nil {
		t.Error("the client has not got its share back")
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
