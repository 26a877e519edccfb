package dnsedge

import (
	"log/slog"
	"net/netip"
	"testing"
)

type closeRecorder struct{ isClosed bool }

func (c *closeRecorder) Close() error {
	c.isClosed = true
	return nil
}

// recordedPlace is a place with its connection.
type recordedPlace struct {
	*tcpPlace
	conn *closeRecorder
}

// connect returns nil if the connection is turned away. The address is 192.0.NETWORK.HOST.
func connect(p *tcpPlaces, network, host byte, isSecondary bool) *recordedPlace {
	conn := &closeRecorder{}
	if place := p.enter(conn, netip.AddrFrom4([4]byte{192, 0, network, host}), isSecondary); place != nil {
		return &recordedPlace{place, conn}
	}
	return nil
}

func hasGivenWay(place *recordedPlace) bool { return place.conn.isClosed }

func TestOneNetworkGetsEightSharesAndASecondaryItsReserve(t *testing.T) {
	p := newTCPPlaces(1000, 32, slog.New(slog.DiscardHandler))
	var open []*recordedPlace
	flood := func(network, host byte, isSecondary bool) (count int) {
		for range 100 {
			if place := connect(p, network, host, isSecondary); place != nil {
				open = append(open, place)
				count++
			}
		}
		return count
	}
	if got := flood(2, 1, false); got != 32 {
		t.Errorf("one client has %d connections", got)
	}
	for host := range byte(40) {
		flood(2, 10+host, false)
	}
	if p.Count() != 8*32 {
		t.Errorf("one network has %d connections", p.Count())
	}
	if got := flood(2, 200, true); got != reservedPerSecondary {
		t.Errorf("a secondary in that network has %d connections", got)
	}
	if got := flood(3, 1, false); got != 32 {
		t.Errorf("a client elsewhere has %d connections", got)
	}
	for _, place := range open {
		p.leave(place.tcpPlace)
	}
	if p.Count() != 0 || len(p.reserves.perClient) != 0 || p.reserves.open() != 0 || flood(2, 1, false) != 32 {
		t.Errorf("places are not given back: %d open, reserves %v", p.Count(), p.reserves.perClient)
	}
}

func TestTransfersAndSecondariesNeverGiveWay(t *testing.T) {
	p := newTCPPlaces(3, 32, slog.New(slog.DiscardHandler))
	secondary := connect(p, 1, 1, true)
	transfer := connect(p, 2, 1, false)
	transfer.Hold()
	idle := connect(p, 3, 1, false)
	newcomer := connect(p, 4, 1, false)
	if newcomer == nil || !hasGivenWay(idle) || hasGivenWay(secondary) || hasGivenWay(transfer) {
		t.Fatal("the idle connection should have given way, and no other")
	}
	newcomer.Hold()
	if connect(p, 5, 1, false) != nil {
		t.Error("a fourth connection got in, although none could give way")
	}
	transfer.Release()
	if connect(p, 5, 1, false) == nil || !hasGivenWay(transfer) {
		t.Error("a connection does not give way after its transfer")
	}
	if p.Count() != 3 || p.Stats().Refused != 3 {
		t.Errorf("%d are open and %d rejected, want 3 of each", p.Count(), p.Stats().Refused)
	}
}

func TestReservesTakeAtMostHalfOfThePort(t *testing.T) {
	p := newTCPPlaces(10, 32, slog.New(slog.DiscardHandler))
	for host := range byte(20) {
		connect(p, host, 1, true)
	}
	if p.reserves.open() != 5 || connect(p, 100, 1, false) == nil {
		t.Errorf("%d of 10 places are reserved", p.reserves.open())
	}
}
