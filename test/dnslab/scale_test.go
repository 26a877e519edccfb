package dnslab_test

import (
	"bufio"
	"context"
	"crypto"
	"crypto/ecdsa"
	"crypto/elliptic"
	"encoding/base64"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"io"
	"log/slog"
	"net"
	"net/netip"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"runtime/metrics"
	"slices"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/miekg/dns"
	"golang.org/x/net/ipv4"

	"cadastre/fsm/fsmpb"
	"cadastre/internal/panics"
	"cadastre/registry"
	"cadastre/store"
	"cadastre/test/await"
	"cadastre/test/dnslab"
	"cadastre/zone/probe"
)

// The simulated internet. Domain i has two of the servers, of which one in a hundred is silent. One
// domain in 50 is with the same large operator, one in 33 is lame, and one in five is signed.
const (
	scaleDomains = 1_000_000
	scaleServers = 50_000
	// scaleHours is the part of the week's schedule that is run.
	scaleHours = 4
	// simulatorVariable makes the test program the simulator of all servers and of the resolver.
	simulatorVariable = "CADASTRE_DNSLAB_SIMULATOR"
)

func serversOf(domain int) [2]int {
	if domain%50 == 0 {
		return [2]int{1, 2}
	}
	return [2]int{domain * 7919 % scaleServers, (domain*7919 + 1 + domain/scaleServers) % scaleServers}
}

func isSilent(server int) bool { return server%100 == 99 }
func isLame(domain int) bool   { return domain%33 == 0 }
func isSigned(domain int) bool { return domain%5 == 0 }

// addressOf spreads the servers over 500 networks.
func addressOf(server int) netip.Addr {
	return netip.AddrFrom4([4]byte{198, byte(18 + server%500/250), byte(server % 250), byte(1 + server/500)})
}

func serverAt(addr netip.Addr) int {
	b := addr.As4()
	return (int(b[3])-1)*500 + (int(b[1])-18)*250 + int(b[2])
}

// scaleKey returns the one key of all signed domains, under the name of one.
func scaleKey(private *ecdsa.PrivateKey, name string) *dns.DNSKEY {
	public, _ := private.PublicKey.Bytes()
	return &dns.DNSKEY{
		Hdr: dns.RR_Header{Name: name, Rrtype: dns.TypeDNSKEY, Class: dns.ClassINET}, Flags: 257, Protocol: 3, Algorithm: dns.ECDSAP256SHA256,
		PublicKey: base64.StdEncoding.EncodeToString(public[1:]),
	}
}

func scalePrivateKey() *ecdsa.PrivateKey {
	private, _ := ecdsa.ParseRawPrivateKey(elliptic.P256(), []byte("the key of all simulated domains"))
	return private
}

// load is what the simulated servers have seen.
type load struct {
	Queries, Servers int
	// BusiestServer and BusiestNetwork are the most queries within any one second.
	BusiestServer, BusiestNetwork int
}

type simulator struct {
	private *ecdsa.PrivateKey
	mu      sync.Mutex
	load    load
	// recent has the arrivals of the last second, by address and by network.
	recent map[netip.Prefix][]time.Time
}

func (s *simulator) count(addr netip.Addr) {
	s.mu.Lock()
	defer s.mu.Unlock()
	now := time.Now()
	arrive := func(bits int) int {
		target, _ := addr.Prefix(bits)
		if s.recent[target] == nil && bits == 32 {
			s.load.Servers++
		}
		s.recent[target] = append(slices.DeleteFunc(s.recent[target], func(at time.Time) bool { return now.Sub(at) >= time.Second }), now)
		return len(s.recent[target])
	}
	s.load.Queries++
	s.load.BusiestServer, s.load.BusiestNetwork = max(s.load.BusiestServer, arrive(32)), max(s.load.BusiestNetwork, arrive(24))
}

// answer returns nil for silence.
func (s *simulator) answer(to netip.Addr, query *dns.Msg) *dns.Msg {
	m, q := new(dns.Msg).SetReply(query), query.Question[0]
	label, _, _ := strings.Cut(q.Name, ".")
	number, _ := strconv.Atoi(strings.TrimLeft(label, "dns"))
	header := dns.RR_Header{Name: q.Name, Rrtype: q.Qtype, Class: dns.ClassINET}
	if to.IsLoopback() {
		if q.Qtype == dns.TypeA {
			m.Answer = []dns.RR{&dns.A{Hdr: header, A: addressOf(number).AsSlice()}}
		}
		return m
	}
	if s.count(to); isSilent(serverAt(to)) {
		return nil
	}
	if m.Authoritative = !isLame(number); !m.Authoritative {
		return m.SetRcode(query, dns.RcodeRefused)
	}
	key := scaleKey(s.private, q.Name)
	switch q.Qtype {
	case dns.TypeSOA:
		m.Answer = []dns.RR{&dns.SOA{Hdr: header, Ns: "ns.hosting.", Mbox: "mail.hosting.", Serial: 1}}
	case dns.TypeNS:
		for _, server := range serversOf(number) {
			m.Answer = append(m.Answer, &dns.NS{Hdr: header, Ns: fmt.Sprintf("ns%d.hosting.", server)})
		}
	default:
		m.Answer = []dns.RR{key}
	}
	if now := uint32(time.Now().Unix()); isSigned(number) {
		sig := &dns.RRSIG{KeyTag: key.KeyTag(), SignerName: q.Name, Algorithm: key.Algorithm, Inception: now - 3600, Expiration: now + 3600}
		if sig.Sign(crypto.Signer(s.private), m.Answer) == nil {
			m.Answer = append(m.Answer, sig)
		}
	}
	return m
}

// simulate answers on port 53 of all addresses until standard input ends, and then prints the load.
func simulate() error {
	s := &simulator{private: scalePrivateKey(), recent: map[netip.Prefix][]time.Time{}}
	listener, err := net.Listen("tcp4", ":53")
	if err != nil {
		return err
	}
	go func() {
		_ = dns.ActivateAndServe(listener, nil, dns.HandlerFunc(func(w dns.ResponseWriter, query *dns.Msg) {
			if m := s.answer(w.LocalAddr().(*net.TCPAddr).AddrPort().Addr().Unmap(), query); m != nil {
				_ = w.WriteMsg(m)
			}
		}))
	}()
	socket, err := net.ListenUDP("udp4", &net.UDPAddr{Port: 53})
	if err != nil {
		return err
	}
	conn := ipv4.NewPacketConn(socket)
	if err := conn.SetControlMessage(ipv4.FlagDst, true); err != nil {
		return err
	}
	_ = socket.SetReadBuffer(4 << 20)
	go func() {
		for buffer := make([]byte, 512); ; {
			n, control, from, err := conn.ReadFrom(buffer)
			query := new(dns.Msg)
			if err != nil || query.Unpack(buffer[:n]) != nil {
				return
			}
			to, _ := netip.AddrFromSlice(control.Dst.To4())
			if m := s.answer(to, query); m != nil {
				packed, _ := m.Pack()
				_, _ = conn.WriteTo(packed, &ipv4.ControlMessage{Src: control.Dst}, from)
			}
		}
	}()
	fmt.Println("ready")
	_, _ = io.Copy(io.Discard, os.Stdin)
	s.mu.Lock()
	return json.NewEncoder(os.Stdout).Encode(s.load)
}

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

// scaleNode is a node with no other, and no log: within four hours nothing is to be committed.
type scaleNode struct{}

func (scaleNode) Live(context.Context) []string { return []string{"n1"} }

func (scaleNode) TestOn(context.Context, string, *registry.Delegation, registry.Urgency) (*registry.DelegationTest, error) {
	return nil, os.ErrNotExist
}

func (scaleNode) Propose(context.Context, *fsmpb.Command) (*fsmpb.Result, error) {
	return nil, os.ErrInvalid
}

func fillScale(st *store.Store, now time.Time) {
	private := scalePrivateKey()
	for first := 0; first < scaleDomains; first += 20_000 {
		must(0, st.Update(func(tx *store.Tx) error {
			tx.BeginEntry(uint64(first+1), 1)
			tx.SetNow(now)
			tx.PutTLD(&registry.TLD{Name: "example", ROID: "T-EX", Policy: registry.TLDPolicy{AllowPrivateAddresses: true, Automation: registry.Automation{Checks: true}}})
			for i := first; i < first+20_000; i++ {
				d := &registry.Domain{Name: registry.DomainName(fmt.Sprintf("d%07d.example", i)), TLD: "example", ExpiresAt: now.AddDate(1, 0, 0)}
				d.ROID, d.Sponsor, d.CreatedAt = registry.ROID(fmt.Sprintf("D%07d-EX", i)), "registrar", now
				for _, server := range serversOf(i) {
					d.NameServers = append(d.NameServers, registry.DomainName(fmt.Sprintf("ns%d.hosting", server)))
				}
				if isSigned(i) {
					ds := scaleKey(private, string(d.Name)+".").ToDS(dns.SHA256)
					d.DS = []registry.DelegationSigner{{KeyTag: ds.KeyTag, Algorithm: ds.Algorithm, DigestType: ds.DigestType, Digest: must(hex.DecodeString(ds.Digest))}}
				}
				tx.PutDomain(nil, d)
				tx.Keep()
			}
			tx.EndEntry()
			return nil
		}))
	}
	must(0, st.Flush())
}

func cpuTime() time.Duration {
	var usage syscall.Rusage
	must(0, syscall.Getrusage(syscall.RUSAGE_SELF, &usage))
	return time.Duration(usage.Utime.Nano() + usage.Stime.Nano())
}

func liveHeap() float64 {
	sample := []metrics.Sample{{Name: "/gc/heap/live:bytes"}}
	metrics.Read(sample)
	return float64(sample[0].Value.Uint64()) / (1 << 20)
}

// BenchmarkMillionDomains runs four hours of the weekly schedule of a million domains, in the rounds
// of ten minutes that a node would make, but without the pauses between them. The servers are
// simulated by a second process, so the processor time is that of the prober and the store.
func BenchmarkMillionDomains(b *testing.B) {
	if os.Getenv(simulatorVariable) != "" {
		must(0, simulate())
		os.Exit(0)
	}
	if dnslab.Enter(b) == nil {
		return
	}
	servers := exec.CommandContext(b.Context(), os.Args[0], "-test.run=^$", "-test.bench=^"+b.Name()+"$")
	servers.Env, servers.Stderr = append(os.Environ(), simulatorVariable+"=1"), os.Stderr
	stop, output := must(servers.StdinPipe()), bufio.NewReader(must(servers.StdoutPipe()))
	must(0, servers.Start())
	must(output.ReadString('\n'))

	now, dir := time.Date(2027, 3, 1, 12, 0, 0, 0, time.UTC), b.TempDir()
	st := must(store.Open(dir))
	defer st.Close()
	fillScale(st, now)
	log := slog.New(slog.NewTextHandler(os.Stderr, nil))
	prober := probe.New(probe.Options{
		NodeID: "n1", State: st, Proposer: scaleNode{}, Peers: scaleNode{}, Dir: dir, Log: log, Panics: panics.New(log),
		Client: probe.NewClient(probe.Config{Resolver: dnslab.Resolver, QueriesPerSecond: 5000}),
	})
	ctx, cancel := context.WithCancel(b.Context())
	var running sync.WaitGroup
	defer running.Wait()
	defer cancel()
	runtime.GC()
	start, heapBefore, heapPeak, goroutines := cpuTime(), liveHeap(), 0.0, 0
	running.Go(func() { prober.Run(ctx) })
	for round := 0; round <= scaleHours*6; round, now = round+1, now.Add(10*time.Minute) {
		must(0, st.Update(func(tx *store.Tx) error { tx.SetNow(now); tx.Keep(); return nil }))
		await.True(b, 10*time.Minute, "the round", func() bool {
			heapPeak, goroutines = max(heapPeak, liveHeap()), max(goroutines, runtime.NumGoroutine())
			through, _ := os.ReadFile(filepath.Join(dir, "prober-scan.json"))
			return string(through) == strconv.Quote(now.Format(time.RFC3339))
		})
	}
	share, stats := 100*float64(cpuTime()-start)/float64(scaleHours*time.Hour), prober.Stats()

	var seen load
	must(0, stop.Close())
	must(0, json.NewDecoder(output).Decode(&seen))
	must(0, servers.Wait())
	b.Logf("%.2f%% of a core; %d tests with %d queries; %d suspects; heap %.0f MiB before and at most %.0f MiB; at most %d goroutines; the servers saw %+v",
		share, stats.Visits, stats.Queries, stats.Suspects, heapBefore, heapPeak, goroutines, seen)
	b.ReportMetric(share, "%core")
	// One in 33 is lame, and about two in 100 have a silent server.
	if due := float64(scaleDomains) * scaleHours / 168; float64(stats.Visits) < 0.95*due || float64(stats.Visits) > 1.05*due || float64(stats.Suspects) < 0.04*due || float64(stats.Suspects) > 0.06*due {
		b.Errorf("want about %.0f tests, of which one in 20 fails", due)
	}
	if share >= 5 || heapPeak-heapBefore > 64 || seen.BusiestServer > probe.ServerQueriesPerSecond || seen.BusiestNetwork > probe.NetworkQueriesPerSecond {
		b.Error("want less than 5% of a core, at most 64 MiB more heap, and no server or network above its limit")
	}
}
