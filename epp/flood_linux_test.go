package epp

import (
	"context"
	"crypto/tls"
	"io"
	"net"
	"sync"
	"testing"
	"time"

	"cadastre/test/slowlink"
)

// floodPlaces is the size of the flooded port.
const floodPlaces = 32

// flood connects from four networks of loopback until ctx ends, and sends the same on each connection.
func flood(ctx context.Context, address, sent string) {
	var open [4 * floodPlaces]net.Conn
	hangUp := func(conn net.Conn) {
		if conn != nil {
			_ = conn.Close()
		}
	}
	pace := time.NewTicker(time.Millisecond) // the port is filled a dozen times in each round trip
	defer pace.Stop()
	for n := 0; ctx.Err() == nil; n++ {
		<-pace.C
		dialer := net.Dialer{LocalAddr: &net.TCPAddr{IP: net.IPv4(127, 1, byte(n%4), byte(1+n%250))}}
		if conn, err := dialer.DialContext(ctx, "tcp", address); err == nil {
			_, _ = io.WriteString(conn, sent)
			hangUp(open[n%len(open)])
			open[n%len(open)] = conn
		}
	}
	for _, conn := range open {
		hangUp(conn)
	}
}

func TestADistantRegistrarLogsInDuringAFlood(t *testing.T) {
	t.Parallel() // it waits most of the time
	for name, sent := range map[string]string{"silent": "", "half a handshake": "\x16\x03\x01\x02\x00\x01"} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			h := newHarness(t, Limits{Connections: floodPlaces}, io.Discard)
			session := h.login(t, registrarB, passwordB)
			ctx, stop := context.WithTimeout(t.Context(), testPatience)
			var flooding sync.WaitGroup
			defer flooding.Wait()
			defer stop()
			flooding.Go(func() { flood(ctx, h.server.Addr().String(), sent) })
			eventually(t, "the port is full", func() bool { return h.server.PortStats().Refused > 0 })

			link := slowlink.To(t, h.server.Addr().String(), 400*time.Millisecond)
			dialer := &tls.Dialer{Config: &tls.Config{Certificates: []tls.Certificate{h.certs[registrarA]}, RootCAs: h.ca.pool()}}
			conn, err := dialer.DialContext(ctx, "tcp", link.Address)
			if err != nil {
				t.Fatal(err)
			}
			defer conn.Close()
			distant := &client{t: t, conn: conn.(*tls.Conn)}
			distant.read()
			before := h.server.PortStats().Refused
			distant.send(loginFrame(registrarA, passwordA))
			if code := distant.readResponse().Code(); code != codeOK {
				t.Fatalf("the login gets %d", code)
			}
			eventually(t, "the flood still goes on", func() bool { return h.server.PortStats().Refused > before+floodPlaces })
			distant.want(codeOK, checkFrame("a.example"))
			session.want(codeOK, checkFrame("a.example"))
		})
	}
}
