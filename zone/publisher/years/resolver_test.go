package years_test

import (
	"fmt"
	"net"
	"net/netip"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"time"

	"github.com/miekg/dns"

	"cadastre/dnsedge"
)

// resolve has unbound, which starts with the DS records of the parents, answer questions about the
// zones by the clock of the world.
func (w *world) resolve() {
	if !w.has("unbound", "unbound") {
		return
	}
	w.serve(func(server *dnsedge.Server) {
		stop, resolver := w.unbound(server.Addrs()[0])
		defer stop()
		for _, z := range w.zones {
			if z.isStopped() || slices.ContainsFunc(z.parent.ds, z.caches.isLost) {
				continue
			}
			questions := map[string]uint16{z.apex(): dns.TypeSOA, "none." + z.apex(): dns.TypeA, "nic." + z.apex(): dns.TypeTXT, "a.nic." + z.apex(): dns.TypeA}
			for owner := range z.Owners {
				if z.IsCut(owner) {
					questions[owner] = dns.TypeDS
				}
			}
			for name, rrtype := range questions {
				query := new(dns.Msg).SetQuestion(name, rrtype)
				query.SetEdns0(1232, true)
				reply, err := ask(query, resolver)
				if err != nil {
					w.fail("ask unbound for %s: %v", name, err)
				}
				// With opt-out, a name that is missing may be an insecure one (RFC 5155 section 9.2).
				proved := rrtype == dns.TypeSOA || name == "a.nic."+z.apex()
				if reply.Rcode == dns.RcodeServerFailure || (proved && reply.AuthenticatedData != (len(z.parent.ds) > 0)) {
					w.fail("unbound says\n%s\nthe parent has %v", reply, z.parent.ds)
				}
			}
		}
	})
}

// ask waits for an answer while the resolver starts.
func ask(query *dns.Msg, resolver string) (reply *dns.Msg, err error) {
	client := &dns.Client{Net: "tcp", Timeout: 10 * time.Second}
	for deadline := time.Now().Add(toolTimeout); time.Now().Before(deadline); {
		if reply, _, err = client.Exchange(query, resolver); err == nil {
			return reply, nil
		}
		time.Sleep(20 * time.Millisecond)
	}
	return nil, err
}

// unbound starts a resolver that knows the server for our zones and sends nothing beyond this
// machine.
func (w *world) unbound(server netip.AddrPort) (stop func(), address string) {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		w.fail("%v", err)
	}
	port := listener.Addr().(*net.TCPAddr).Port
	_ = listener.Close()
	dir := w.t.TempDir()
	var conf strings.Builder
	fmt.Fprintf(&conf, "server:\n interface: 127.0.0.1\n port: %d\n outgoing-interface: 127.0.0.1\n do-ip6: no\n do-not-query-localhost: no\n chroot: \"\"\n username: \"\"\n", port)
	fmt.Fprintf(&conf, " directory: %q\n pidfile: \"\"\n use-syslog: no\n num-threads: 1\n module-config: \"validator iterator\"\n harden-algo-downgrade: yes\n", dir)
	fmt.Fprintf(&conf, " val-override-date: %q\n root-hints: \"hints\"\n", w.at.Format("20060102150405"))
	for _, z := range w.zones {
		fmt.Fprintf(&conf, " local-zone: %q nodefault\n", z.apex())
		for _, ds := range z.parent.ds {
			fmt.Fprintf(&conf, " trust-anchor: %q\n", strings.ReplaceAll(ds.String(), "\t", " "))
		}
	}
	conf.WriteString("remote-control:\n control-enable: no\n")
	for _, z := range w.zones {
		fmt.Fprintf(&conf, "stub-zone:\n name: %q\n stub-addr: %s@%d\n", z.apex(), server.Addr(), server.Port())
	}
	for name, text := range map[string]string{"conf": conf.String(), "hints": ". 3600 NS a.\na. 3600 A 127.0.0.1\n"} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600); err != nil {
			w.fail("%v", err)
		}
	}
	said := new(strings.Builder)
	command := exec.Command("unbound", "-d", "-c", filepath.Join(dir, "conf"))
	command.Stdout, command.Stderr = said, said
	if err := command.Start(); err != nil {
		w.fail("start unbound: %v", err)
	}
	return func() {
		_ = command.Process.Signal(syscall.SIGTERM)
		_ = command.Wait()
		if w.t.Failed() {
			w.t.Log(said.String())
		}
	}, fmt.Sprintf("127.0.0.1:%d", port)
}
