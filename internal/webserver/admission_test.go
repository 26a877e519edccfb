package webserver

import (
	"bufio"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"os"
	"runtime"
	"strings"
	"testing"
	"time"
	"weak"

	"cadastre/internal/places"
	"cadastre/test/await"
)

// waitTimeout bounds every wait of the tests.
const waitTimeout = 20 * time.Second

func listen(t *testing.T) net.Listener {
	t.Helper()
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = listener.Close() })
	return listener
}

func dial(t *testing.T, port net.Listener) net.Conn {
	t.Helper()
	conn, err := net.Dial("tcp", port.Addr().String())
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = conn.Close() })
	_ = conn.SetDeadline(time.Now().Add(waitTimeout))
	return conn
}

func wantClosed(t *testing.T, conn net.Conn) {
	t.Helper()
	if _, err := io.Copy(io.Discard, conn); errors.Is(err, os.ErrDeadlineExceeded) {
		t.Fatal("the connection is still open")
	}
}

// loopback is the trusted proxy of the tests that need clients with addresses of their own.
var loopback = netip.MustParsePrefix("127.0.0.1/32")

// service is a server whose handler does what the path says.
type service struct {
	*testing.T
	Port
	// client speaks HTTP/2, over one connection.
	client *http.Client
	// begun tells that a handler has reached the point at which it waits. finish ends /work.
	begun, finish chan struct{}
	// late is the place of the connection that has asked for /late.
	late weak.Pointer[places.Place]
}

func startService(t *testing.T, connections, forms int, proxies ...netip.Prefix) *service {
	sample := httptest.NewUnstartedServer(nil)
	sample.EnableHTTP2 = true
	sample.StartTLS()
	t.Cleanup(sample.Close)
	logger := slog.New(slog.DiscardHandler)
	s := &service{T: t, client: sample.Client(), begun: make(chan struct{}, 100), finish: make(chan struct{})}
	s.Port = Port{Listener: listen(t), TLS: sample.TLS, Admission: NewAdmission(places.NewRoom(connections), forms, logger), TrustedProxies: proxies}
	go func() { _ = Serve(t.Context(), s, []Port{s.Port}, logger) }()
	return s
}

func (s *service) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	switch r.URL.Path {
	case "/work":
		s.begun <- struct{}{}
		<-s.finish
	case "/late":
		s.late = weak.Make(r.Context().Value(connKey{}).(*placedConn).place)
		s.begun <- struct{}{}
		<-r.Context().Done()
		_ = http.NewResponseController(w).SetWriteDeadline(time.Now().Add(time.Hour))
		s.begun <- struct{}{}
	case "/known", "/registrar":
		if !KeepPlace(r, r.URL.Path == "/registrar") {
			http.Error(w, "later", http.StatusServiceUnavailable)
			return
		}
		s.begun <- struct{}{}
	}
	if _, err := io.Copy(io.Discard, r.Body); errors.Is(err, ErrTooManyForms) {
		http.Error(w, "later", http.StatusServiceUnavailable)
	}
	for chunk := make([]byte, minDownloadBytes); r.URL.Path == "/endless"; {
		if _, err := w.Write(chunk); err != nil {
			return
		}
	}
}

// send opens a connection in HTTP/1.1, and sends a request whose body is still to come.
func (s *service) send(path string, bodyBytes int) (net.Conn, error) {
	conn := tls.Client(dial(s.T, s.Listener), &tls.Config{InsecureSkipVerify: true})
	_, err := fmt.Fprintf(conn, "POST %s HTTP/1.1\r\nHost: x\r\nContent-Length: %d\r\n\r\n", path, bodyBytes)
	return conn, err
}

func (s *service) begin(path string, bodyBytes int) net.Conn {
	s.Helper()
	conn, err := s.send(path, bodyBytes)
	if err != nil {
		s.Fatal(err)
	}
	return conn
}

func (s *service) wantAnswer(conn net.Conn) {
	s.Helper()
	if response, err := http.ReadResponse(bufio.NewReader(conn), nil); err != nil || response.StatusCode != http.StatusOK {
		s.Fatalf("the answer is %v, %v", response, err)
	}
}

// awaitRoom returns when a newcomer has got an answer.
func (s *service) awaitRoom() {
	s.Helper()
	await.True(s.T, waitTimeout, "an answer for a newcomer", func() bool {
		conn, err := s.send("/", 0)
		if err == nil {
			_, err = http.ReadResponse(bufio.NewReader(conn), nil)
		}
		_ = conn.Close()
		return err == nil
	})
}

func (s *service) awaitForms(count int) {
	s.Helper()
	await.True(s.T, waitTimeout, "the forms", func() bool { return s.Admission.forms.Count() == count })
}

// post sends a form in HTTP/2 for a client of the proxy. It returns the status, or 0 for none.
func (s *service) post(client, path string, body io.Reader) int {
	request, _ := http.NewRequestWithContext(s.Context(), http.MethodPost, "https://"+s.Listener.Addr().String()+path, body)
	request.Header.Set("X-Forwarded-For", client)
	response, err := s.client.Do(request)
	if err != nil {
		return 0
	}
	defer response.Body.Close()
	return response.StatusCode
}

// stall begins a form in HTTP/2. finish sends the rest, and returns the status.
func (s *service) stall(client string) (finish func() int) {
	body, rest := io.Pipe()
	s.Cleanup(func() { _ = rest.Close() })
	status := make(chan int, 1)
	go func() { status <- s.post(client, "/", body) }()
	return func() int {
		_ = rest.Close()
		return <-status
	}
}

func TestConnectionsThatWaitForAStrangerGiveWay(t *testing.T) {
	for name, occupy := range map[string]func(s *service) net.Conn{
		"silent": func(s *service) net.Conn { return dial(s.T, s.Listener) },
		"idle": func(s *service) net.Conn {
			conn := s.begin("/", 0)
			s.wantAnswer(conn)
			return conn
		},
		"half a form": func(s *service) net.Conn {
			conn := s.begin("/", 100)
			s.awaitForms(1)
			return conn
		},
		"a download beyond the share": func(s *service) net.Conn {
			conn := s.begin("/endless", 0)
			s.wantAnswer(conn)
			return conn
		},
	} {
		t.Run(name, func(t *testing.T) {
			s := startService(t, 1, 1)
			conn := occupy(s)
			s.awaitRoom()
			wantClosed(t, conn)
		})
	}
}

func TestAnswersUnderWayNeverGiveWay(t *testing.T) {
	s := startService(t, downloadsDivisor, 1)
	download := s.begin("/endless", 0)
	s.wantAnswer(download)
	upload := s.begin("/known", 1)
	waiting := []net.Conn{upload}
	for len(waiting) < downloadsDivisor-2 {
		waiting = append(waiting, s.begin("/work", 0))
	}
	for range waiting {
		<-s.begun
	}
	silent := dial(t, s.Listener) // it takes the last place, and is the least idle
	s.awaitRoom()
	wantClosed(t, silent)
	close(s.finish)
	_, _ = upload.Write([]byte("a"))
	for _, conn := range waiting {
		s.wantAnswer(conn)
	}
	if _, err := io.CopyN(io.Discard, download, 16<<20); err != nil { // more than the kernel holds
		t.Errorf("the download ends with %v", err)
	}
}

func TestRegistrarsKeepOnlyTheirPartOfThePort(t *testing.T) {
	s := startService(t, 2*registrarsDivisor, 1)
	uploads := []net.Conn{s.begin("/registrar", 1), s.begin("/registrar", 1)}
	for range uploads {
		<-s.begun
	}
	further, staff := s.post("192.0.2.1", "/registrar", nil), s.post("192.0.2.1", "/known", nil)
	if further != http.StatusServiceUnavailable || staff != http.StatusOK {
		t.Errorf("a further registrar gets %d, and staff get %d", further, staff)
	}
	_, _ = uploads[0].Write([]byte("a"))
	s.wantAnswer(uploads[0])
	if later := s.post("192.0.2.1", "/registrar", nil); later != http.StatusOK {
		t.Errorf("after one has ended, a registrar gets %d", later)
	}
}

func TestSixteenRequestsShareAConnectionThatGrowsWithThem(t *testing.T) {
	s := startService(t, MaxPlaces, 1)
	s.post("192.0.2.1", "/", nil) // it opens the connection
	for range 16 {
		go s.post("192.0.2.1", "/work", nil)
		<-s.begun
	}
	if count := s.Admission.connections.Count(); count != maxPlacesOfConnection-1 {
		t.Errorf("%d places are taken", count)
	}
	close(s.finish)
	await.True(t, waitTimeout, "one connection of one place", func() bool { return s.Admission.connections.Count() == 1 })
}

func TestThePlacesOfAConnection(t *testing.T) {
	rested := usage{readBytes: maxHeaderBytes, requests: maxStreams}
	rested.rest()
	for u, want := range map[usage]int{
		{readBytes: 8 << 10, requests: 1}:                   1,
		{readBytes: maxHeaderBytes}:                         3,
		{readBytes: 1 << 30, requests: 1 << 20}:             maxPlacesOfConnection,
		{readBytes: 1 << 30, requests: maxStreams, kept: 1}: 1,
		rested: 2,
	} {
		if got := u.countPlaces(); got != want {
			t.Errorf("%+v takes %d places, want %d", u, got, want)
		}
	}
}

func TestAStalledFormGivesWay(t *testing.T) {
	s := startService(t, 10, 1, loopback)
	plain := s.begin("/", 100)
	s.awaitForms(1)
	finishFirst := s.stall("192.0.2.1")
	wantClosed(t, plain)
	finishSecond := s.stall("192.0.2.2")
	await.True(t, waitTimeout, "the second form in HTTP/2", func() bool { return s.Admission.forms.Stats().Refused == 2 })
	if second := finishSecond(); second != http.StatusOK {
		t.Errorf("the newest form gets %d, on the connection of one that gave way", second)
	}
	if first := finishFirst(); first == http.StatusOK {
		t.Error("a form that gave way is answered")
	}
	s.awaitForms(0)
}

func TestFormsOfOneClient(t *testing.T) {
	for forms, ofClient := range map[int]int{MaxForms: maxFormsOfClient, 2 * formsDivisor: 2} {
		s := startService(t, MaxPlaces, forms, loopback)
		for n := range ofClient {
			s.stall("192.0.2.1")
			s.awaitForms(n + 1)
		}
		own := s.post("192.0.2.1", "/", strings.NewReader("a"))
		known := s.post("192.0.2.1", "/known", strings.NewReader("a"))
		other := s.post("192.0.2.2", "/", strings.NewReader("a"))
		if own != http.StatusServiceUnavailable || known != http.StatusOK || other != http.StatusOK {
			t.Errorf("of %d forms, a further one gets %d, that of somebody who is known %d, and another client's %d", forms, own, known, other)
		}
	}
}

func TestNoTimerKeepsAClosedConnectionInMemory(t *testing.T) {
	for _, isRequestCancelled := range []bool{true, false} {
		s := startService(t, 1, 1)
		var conn net.Conn
		s.client.Transport.(*http.Transport).DialContext = func(context.Context, string, string) (net.Conn, error) {
			conn = dial(t, s.Listener)
			return conn, nil
		}
		ctx, cancel := context.WithCancel(t.Context())
		defer cancel()
		request, _ := http.NewRequestWithContext(ctx, http.MethodGet, "https://"+s.Listener.Addr().String()+"/late", nil)
		go func() { _, _ = s.client.Do(request) }()
		<-s.begun
		if isRequestCancelled {
			cancel()
		} else {
			_ = conn.Close()
		}
		<-s.begun
		s.awaitRoom()
		await.True(t, waitTimeout, "the connection is collected", func() bool {
			runtime.GC()
			return s.late.Value() == nil
		})
	}
}

func TestIdleConnectionsAreClosed(t *testing.T) {
	s := startService(t, 10, 1)
	port := Port{Listener: listen(t), TLS: s.TLS}
	server := &http.Server{Handler: s, IdleTimeout: 200 * time.Millisecond}
	defer server.Close()
	go func() { _ = s.Admission.Serve(server, port) }()
	for _, protocol := range []string{"h2", "http/1.1"} {
		conn := tls.Client(dial(t, port.Listener), &tls.Config{InsecureSkipVerify: true, NextProtos: []string{protocol}})
		_, _ = io.WriteString(conn, map[string]string{
			"h2": "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n\x00\x00\x00\x04\x00\x00\x00\x00\x00", "http/1.1": "GET / HTTP/1.1\r\nHost: x\r\n\r\n",
		}[protocol])
		wantClosed(t, conn)
	}
}

func TestFailedHandshakesAreCounted(t *testing.T) {
	s := startService(t, 10, 1)
	s.wantAnswer(s.begin("/", 0))
	_, _ = io.WriteString(dial(t, s.Listener), "GET / HTTP/1.1\r\n\r\n")
	await.True(t, waitTimeout, "the count", func() bool { return s.Admission.Stats().FailedHandshakes == 1 })
}
