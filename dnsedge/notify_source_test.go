package dnsedge

import (
	"net"
	"net/netip"
	"runtime"
	"testing"
	"time"
)

func TestNotifyLeavesFromItsSource(t *testing.T) {
	if runtime.GOOS != "linux" {
		t.Skip("SKIPPED: needs a second loopback address")
	}
	conn, err := net.ListenUDP("udp4", &net.UDPAddr{IP: net.IPv4(127, 0, 0, 1)})
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()
	z := newTransferZone()
	z.step(t, "")
	secondary := Secondary{Name: "lab", Address: conn.LocalAddr().(*net.UDPAddr).AddrPort(), Source: netip.MustParseAddr("127.0.0.2")}
	serveTransfers(t, z, TransferConfig{Secondaries: []Secondary{secondary}}, nil)
	if err := conn.SetReadDeadline(time.Now().Add(20 * time.Second)); err != nil {
		t.Fatal(err)
	}
	if _, from, err := conn.ReadFromUDPAddrPort(make([]byte, udpQueryOctets)); err != nil || from.Addr() != secondary.Source {
		t.Errorf("the first message came from %v, %v", from, err)
	}
	secondary.Source = netip.IPv6Loopback()
	if _, err := newNotifier([]Secondary{secondary}, nil, discard(), nil); err == nil {
		t.Error("a source of another address family was accepted")
	}
}
