package rdap_test

import (
	"bufio"
	"crypto/tls"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"cadastre/internal/prefixlimit"
	"cadastre/rdap"
)

// TestWhatClientsAccept: compression and tags are compared as RFC 9110 has it.
func TestWhatClientsAccept(t *testing.T) {
	w := newWorld(t, nil)
	answer := func(name, value string) *httptest.ResponseRecorder {
		r := httptest.NewRequest(http.MethodGet, "https://rdap.example/domain/one.example", nil)
		r.Header.Set(name, value)
		out := httptest.NewRecorder()
		w.ServeHTTP(out, r)
		return out
	}
	for accepted, want := range map[string]string{
		"gzip": "gzip", "br, GZIP;q=0.5": "gzip", "gzip;q=1.0": "gzip", "gzip;q=0": "", "br, gzip; q=0.000": "", "br": "", "x-gzipped": "", "": "",
	} {
		if got := answer("Accept-Encoding", accepted).Header().Get("Content-Encoding"); got != want {
			t.Errorf("Accept-Encoding %q gets %q", accepted, got)
		}
	}
	tag := answer("X", "").Header().Get("Etag")
	for match, want := range map[string]int{"*": 304, tag: 304, strings.TrimPrefix(tag, "W/"): 304, `"1", ` + tag: 304, `"1"`: 200} {
		if got := answer("If-None-Match", match).Code; got != want {
			t.Errorf("If-None-Match %s is answered %d, want %d", match, got, want)
		}
	}
}

// TestAddressesThatCannotBeRead are refused, and nobody waits for the rest of what is no request.
func TestAddressesThatCannotBeRead(t *testing.T) {
	config, pool := serverTLS(t)
	w := newWorld(t, func(cfg *rdap.Config) { cfg.TLS = config })
	w.run(t)
	for sent, want := range map[string]string{
		"GET /domain/%zz HTTP/1.1\r\nHost: x\r\n\r\n":                      "HTTP/1.1 400 Bad Request",
		"GET /domain/one.example HTTP/1.1\nHost: x\nConnection: close\n\n": `"ldhName":"one.example"`,
		"GET /domain/one.example HTTP/1.0\r\n\r\n":                         `"href":"https://` + w.Addr().String() + `/domain/one.example"`,
		"GARBAGE\r\n": "HTTP/1.1 400 Bad Request",
	} {
		l := dialLine(t, w, &tls.Config{RootCAs: pool})
		if err := l.conn.SetDeadline(time.Now().Add(5 * time.Second)); err != nil { // less than a request is waited for
			t.Fatal(err)
		}
		l.write(sent)
		if answer, err := io.ReadAll(l.conn); err != nil || !strings.Contains(string(answer), want) {
			t.Errorf("%q is answered %q, %v", sent, answer, err)
		}
	}
}

// TestRedirects: pages and searches keep their question, lookups have no use for one (-13004).
func TestRedirects(t *testing.T) {
	config, _ := serverTLS(t)
	w := newWorld(t, func(cfg *rdap.Config) { cfg.TLS = config })
	w.run(t)
	_, port, err := net.SplitHostPort(w.Addr().String())
	if err != nil {
		t.Fatal(err)
	}
	for _, test := range []struct{ host, path, want string }{
		{"rdap.example", "/lookup?name=one.example", "https://rdap.example:" + port + "/lookup?name=one.example"},
		{"rdap.example:80", "/domains?name=one*", "https://rdap.example:" + port + "/domains?name=one*"},
		{"[::1]", "/domain/one.example?x=1", "https://[::1]:" + port + "/domain/one.example"},
		{"rdap.example", "/domain/one.example?farv1_dnt=true&x=1&farv1_qp=legalActions", "https://rdap.example:" + port + "/domain/one.example?farv1_dnt=true&farv1_qp=legalActions"},
		{"[::1]:80", "/entity/292?", "https://[::1]:" + port + "/entity/292"},
	} {
		conn, err := net.Dial("tcp", w.RedirectAddr().String())
		if err != nil {
			t.Fatal(err)
		}
		if _, err := io.WriteString(conn, "GET "+test.path+" HTTP/1.1\r\nHost: "+test.host+"\r\nConnection: close\r\n\r\n"); err != nil {
			t.Fatal(err)
		}
		response, err := http.ReadResponse(bufio.NewReader(conn), nil)
		if err != nil {
			t.Fatal(err)
		}
		if got := response.Header.Get("Location"); got != test.want {
			t.Errorf("%s at %s is redirected to %s, want %s", test.path, test.host, got, test.want)
		}
		_, _ = response.Body.Close(), conn.Close()
	}
}

func TestPagesAreLimitedAsPages(t *testing.T) {
	w := newWorld(t, func(cfg *rdap.Config) { cfg.Limit = prefixlimit.Config{PerSecond: 1, Burst: 1} })
	w.ask("/lookup?name=one.example", "", nil)
	out := w.ask("/lookup?name=one.example", "", nil)
	if out.Code != 429 || out.Header().Get("Retry-After") == "" || !strings.HasPrefix(out.Header().Get("Content-Type"), "text/html") || !strings.Contains(out.Body.String(), "too many attempts from your network") {
		t.Errorf("a page too many is answered %d %v %s", out.Code, out.Header(), out.Body)
	}
}

// TestTagsOfOthers: what a registrar or an asker wrote holds no tag (-40100).
func TestTagsOfOthers(t *testing.T) {
	w := newWorld(t, nil)
	out := w.ask("/domains?name=one*&x=<script>alert(1)</script>", "", nil)
	if out.Code != 200 || strings.Contains(out.Body.String(), "<") || !strings.Contains(out.Body.String(), `\u003cscript\u003e`) {
		t.Errorf("the answer is %d %s", out.Code, out.Body)
	}
}
