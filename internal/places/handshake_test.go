package places

import (
	"bytes"
	"crypto/tls"
	"log/slog"
	"net"
	"strings"
	"testing"
)

// shakeHands returns the server's error for a client that sends these bytes.
func shakeHands(t *testing.T, p *Pool, sent []byte) error {
	t.Helper()
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer listener.Close()
	client, err := net.Dial("tcp", listener.Addr().String())
	if err != nil {
		t.Fatal(err)
	}
	defer client.Close()
	go func() { _, _ = client.Write(sent) }()
	conn, err := listener.Accept()
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()
	place := p.Enter(addressIn(1), conn)
	defer place.Leave()
	_, err = place.Handshake(t.Context(), conn, &tls.Config{})
	return err
}

func TestFailedHandshakesAreCountedAndFewAreLogged(t *testing.T) {
	var log bytes.Buffer
	p := New(1, 1, slog.New(slog.NewTextHandler(&log, nil)))
	for range 5 * handshakeLines {
		if shakeHands(t, p, []byte("GET / HTTP/1.1\r\n\r\n")) == nil {
			t.Fatal("the handshake succeeds")
		}
	}
	if lines := strings.Count(log.String(), "handshake failed"); lines != handshakeLines || p.Stats().FailedHandshakes != 5*handshakeLines {
		t.Errorf("%d are counted and %d logged", p.Stats().FailedHandshakes, lines)
	}
}

func TestAPartOfAHelloIsSilence(t *testing.T) {
	server, client := net.Pipe()
	place := newPool(1, 1).Enter(addressIn(1), server)
	go func() {
		_, _ = client.Write([]byte{22})
		_ = client.Close()
	}()
	if _, err := place.Handshake(t.Context(), server, &tls.Config{}); err == nil || !place.isSilent.Load() {
		t.Errorf("the handshake ends with %v, and the place is silent: %t", err, place.isSilent.Load())
	}
}

func TestALongHandshakeIsCutOff(t *testing.T) {
	record := append([]byte{22, 3, 1, 0x40, 0}, make([]byte, 0x4000)...)
	copy(record[5:], []byte{1, 0, 0xff, 0xff}) // a ClientHello of 64 KiB
	err := shakeHands(t, newPool(1, 1), bytes.Repeat(record, 3))
	if err == nil || !strings.Contains(err.Error(), "longer than") {
		t.Errorf("the handshake ends with %v", err)
	}
}
