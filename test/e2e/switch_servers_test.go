package e2e

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/miekg/dns"

	"cadastre/internal/pause"
)

// switchTTL is that of all records while a registry moves.
const switchTTL = 2

// namedConfig is BIND as an authoritative server that talks to nobody but the primaries of its
// zone.
const namedConfig = `options {
  directory "DIR"; pid-file none; session-keyfile none; server-id "IDENTITY";
  listen-on port PORT { 127.0.0.1; }; listen-on-v6 { none; };
  recursion no; dnssec-validation no; notify no; allow-transfer { 127.0.0.1; };
  min-refresh-time 1; max-refresh-time 2; min-retry-time 1; max-retry-time 2;
};
controls { };
key "%KEY%" { algorithm hmac-sha256; secret "SECRET"; };
include "DIR/zone.conf";
`

// bindServer is BIND with one zone.
type bindServer struct {
	*secondary
	serial uint32
}

func newBIND(t *testing.T, name string) *bindServer {
	// A serial by the date lies ahead of one by Unix time.
	return &bindServer{secondary: newSecondary(t, name, namedConfig, "", "named", "-g", "-4", "-n", "1", "-c"), serial: uint32(time.Now().Year()) * 1e6}
}

func (b *bindServer) write(name, content string) string {
	path := filepath.Join(b.config.Dir, name)
	if err := os.WriteFile(path, []byte(content), 0o600); err != nil {
		b.t.Fatal(err)
	}
	return path
}

func (b *bindServer) serve(statement string) {
	b.write("zone.conf", statement)
	if b.process == nil {
		b.start()
	} else if err := syscall.Kill(b.process.PID(), syscall.SIGHUP); err != nil {
		b.t.Fatal(err)
	}
}

// follow makes it a secondary of the server at the address.
func (b *bindServer) follow(address string) {
	b.serve(fmt.Sprintf(`zone "example" { type secondary; file "copy"; primaries { %s key %q; }; };`, strings.Replace(address, ":", " port ", 1), secondaryKey))
}

// makeKey returns the path of a new key without its suffix.
func (b *bindServer) makeKey(args string) string {
	out := runTool(b.t, "dnssec-keygen", append([]string{"-q", "-K", b.config.Dir}, strings.Fields(args)...)...)
	return filepath.Join(b.config.Dir, strings.TrimSpace(out))
}

// publish signs and serves a new version of a zone, and returns its file.
func (b *bindServer) publish(origin, records string) string {
	b.serial++
	file := b.write(fmt.Sprint("zone-", b.serial), fmt.Sprintf("$TTL %d\n@ SOA a.nic.example. hostmaster.nic.example. %d 1800 900 1209600 %[1]d\n%[3]s", switchTTL, b.serial, records))
	runTool(b.t, "dnssec-signzone", "-S", "-z", "-3", "-", "-M", fmt.Sprint(switchTTL), "-K", b.config.Dir, "-d", b.config.Dir, "-o", origin, file)
	b.serve(fmt.Sprintf(`zone %q { type primary; file "%s.signed"; };`, origin, file))
	return file + ".signed"
}

func askDNSSEC(address, name string, rrtype uint16) (*dns.Msg, error) {
	client := &dns.Client{Net: "tcp", Timeout: clientTimeout}
	reply, _, err := client.ExchangeContext(context.Background(), new(dns.Msg).SetQuestion(name, rrtype).SetEdns0(1232, true), address)
	return reply, err
}

// resolverWatch asks a validating resolver all the while.
type resolverWatch struct {
	address                  string
	secure, insecure, failed atomic.Int64
	firstFailure             atomic.Pointer[string]
	stop                     func()
}

// watchResolver starts unbound, which trusts the root's key alone and can reach nothing but the
// servers given.
func watchResolver(t *testing.T, anchor string, root *bindServer, servers []*bindServer) *resolverWatch {
	at := func(b *bindServer) string { return strings.Replace(b.address, ":", "@", 1) }
	config := strings.NewReplacer("ANCHOR", anchor, "server:\n", "server:\n  do-ip6: no\n  outgoing-interface: 127.0.0.1\n  do-not-query-address: 192.0.2.0/24\n  aggressive-nsec: no\n").Replace(unboundConfig)
	config += fmt.Sprintf("  stub-addr: %s\nstub-zone:\n  name: \".\"\n  stub-addr: %s\n", at(servers[1]), at(root))
	unbound := newSecondary(t, "unbound", config, at(servers[0]), "unbound", "-d", "-c")
	unbound.start()
	ctx, cancel := context.WithCancel(t.Context())
	var asking sync.WaitGroup
	w := &resolverWatch{address: unbound.address, stop: func() { cancel(); asking.Wait() }}
	t.Cleanup(w.stop)
	asking.Go(func() {
		for i := 0; pause.For(ctx, 50*time.Millisecond) == nil; i++ {
			w.ask("example.", dns.TypeSOA, dns.RcodeSuccess, true)
			w.ask("secure.example.", dns.TypeDS, dns.RcodeSuccess, true)
			w.ask("plain.example.", dns.TypeDS, dns.RcodeSuccess, false)
			w.ask(fmt.Sprintf("absent-%d.example.", i), dns.TypeA, dns.RcodeNameError, false) // which no cache has
		}
	})
	return w
}

func (w *resolverWatch) ask(name string, rrtype uint16, rcode int, hasAnswer bool) {
	switch reply, err := askDNSSEC(w.address, name, rrtype); {
	case err != nil || reply.Rcode != rcode || hasAnswer != (len(reply.Answer) > 0):
		w.firstFailure.CompareAndSwap(nil, new(fmt.Sprint(time.Now(), err, reply)))
		w.failed.Add(1)
	case reply.AuthenticatedData:
		w.secure.Add(1)
	default:
		w.insecure.Add(1)
	}
}

// withSettings replaces the lines of a TOML document that have the same keys.
func withSettings(t *testing.T, document string, lines ...string) string {
	t.Helper()
	for _, line := range lines {
		key, _, _ := strings.Cut(line, " ")
		old := regexp.MustCompile(`(?m)^ *` + key + ` = .*$`)
		if !old.MatchString(document) {
			t.Fatalf("there is no %s in\n%s", key, document)
		}
		document = old.ReplaceAllLiteralString(document, line)
	}
	return document
}
