package dnslab

import (
	"context"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"time"

	"github.com/miekg/dns"

	"cadastre/test/nameserver"
)

// startTimeout is the time that a server gets to load its zones on a busy machine.
const startTimeout = time.Minute

// Software is a name server program.
type Software string

// The programs.
const (
	NSD  Software = "nsd"
	Knot Software = "knotd"
	BIND Software = "named"
)

// Server is an authoritative name server on port 53 of one address.
type Server struct {
	Software Software
	Address  string
	Zones    []Zone
	// Config is further configuration that comes before the zones, such as a policy of Knot DNS.
	Config string
	// Dir has the configuration, the zone files, the log and, for knotc -s, knot.sock.
	Dir string

	lab     *Lab
	process *nameserver.Process
}

// Serve starts a server with at least one zone, and returns when it answers for all of its zones.
func (l *Lab) Serve(s Server) *Server {
	l.t.Helper()
	dir, err := os.MkdirTemp("", "dnslab") // short enough for the path of a socket
	l.must(err)
	s.lab = l
	s.Dir = dir
	l.t.Cleanup(func() {
		s.Stop()
		l.must(os.RemoveAll(dir))
	})
	l.Run("", "ip", "address", "replace", s.Address, "dev", "lo") // BIND listens only where it finds an interface
	s.Restart(s.Zones...)
	return &s
}

// Stop ends the server at once.
func (s *Server) Stop() {
	if s.process != nil {
		s.process.Kill()
		s.process = nil
	}
}

// Log returns the end of the server's log.
func (s *Server) Log() string { return s.process.Log() }

// Restart starts the server anew with the zones.
func (s *Server) Restart(zones ...Zone) {
	s.lab.t.Helper()
	s.Stop()
	s.Zones = zones
	for _, z := range zones {
		s.lab.must(os.WriteFile(s.file(z), []byte(z.Text), 0o600))
	}
	args, config := s.configuration()
	s.process = s.lab.start(string(s.Software), s.Dir, args, config, func() error {
		for _, z := range zones {
			answer, err := Ask(net.JoinHostPort(s.Address, "53"), z.Name, dns.TypeSOA)
			if err != nil || !answer.Authoritative || len(answer.Answer) == 0 {
				return fmt.Errorf("no SOA record of %s: %v, %w", z.Name, answer, err)
			}
		}
		return nil
	})
}

func (s *Server) file(z Zone) string { return filepath.Join(s.Dir, "zone."+strings.Trim(z.Name, ".")) }

func (s *Server) configuration() (args []string, config string) {
	var zone, separator string
	switch s.Software {
	case NSD:
		args = []string{"-d", "-c"}
		zone = "zone:\n  name: %q\n  zonefile: %q\n  %s\n"
		separator = "\n  "
		config = "server:\n  ip-address: " + s.Address + "\n  username: \"\"\n  chroot: \"\"\n  database: \"\"\n  pidfile: \"\"\n  zonelistfile: DIR/list\n" +
			"  xfrdfile: DIR/xfrd\n  xfrdir: DIR\n  rrl-ratelimit: 0\nremote-control:\n  control-enable: no\n" + s.Config + "\n"
	case Knot:
		args = []string{"-c"}
		zone = "  - domain: %q\n    file: %q\n    %s\n"
		separator = "\n    "
		config = "server:\n  listen: " + s.Address + "@53\n  rundir: DIR\n  udp-workers: 1\n  tcp-workers: 1\n  background-workers: 1\n" +
			"database:\n  storage: DIR\nlog:\n  - target: stderr\n    any: info\n" + s.Config + "\nzone:\n"
	case BIND:
		args = []string{"-g", "-n", "1", "-c"}
		zone = "zone %q { type primary; file %q; %s };\n"
		separator = " "
		config = "options { directory \"DIR\"; pid-file none; session-keyfile none; listen-on { " + s.Address + "; }; listen-on-v6 { none; };\n" +
			"  recursion no; notify no; dnssec-validation no; check-integrity no; };\ncontrols { };\n" + s.Config + "\n"
	}
	for _, z := range s.Zones {
		config += fmt.Sprintf(zone, dns.Fqdn(z.Name), s.file(z), strings.Join(z.Options, separator))
	}
	return args, config
}

func (l *Lab) start(program, dir string, args []string, config string, ready func() error) *nameserver.Process {
	l.t.Helper()
	ctx, cancel := context.WithTimeout(l.t.Context(), startTimeout)
	defer cancel()
	process, err := nameserver.Start(ctx, nameserver.Config{
		Name: program, Command: append([]string{nameserver.Find(program)}, args...), Text: config, Dir: dir,
		Ready: func(context.Context, string) error { return ready() },
	})
	l.must(err)
	return process
}

// Relay listens on port 53 of one address and forwards queries to another server.
type Relay struct {
	Address string
	// To is the host and port of the server behind it.
	To string
	// Switch, if set, takes the place of To, and can be changed while the relay runs.
	Switch *atomic.Pointer[string]
	// Delay holds back each answer.
	Delay time.Duration
	// IsSilentOnUDP drops datagrams. IsSilentOnTCP accepts connections and never answers.
	IsSilentOnUDP, IsSilentOnTCP bool
}

// Relay runs a relay until the test ends.
func (l *Lab) Relay(r Relay) {
	l.t.Helper()
	for network, isSilent := range map[string]bool{"udp": r.IsSilentOnUDP, "tcp": r.IsSilentOnTCP} {
		started := make(chan error, 2)
		server := &dns.Server{Addr: net.JoinHostPort(r.Address, "53"), Net: network, UDPSize: dns.MaxMsgSize, NotifyStartedFunc: func() { started <- nil }}
		server.Handler = dns.HandlerFunc(func(w dns.ResponseWriter, query *dns.Msg) {
			if isSilent {
				return
			}
			to := r.To
			if r.Switch != nil {
				to = *r.Switch.Load()
			}
			if answer, _, err := (&dns.Client{Net: network}).Exchange(query, to); err == nil {
				<-time.After(r.Delay)
				answer.Compress = true
				_ = w.WriteMsg(answer) // the client may have given up
			}
		})
		server.IdleTimeout = func() time.Duration { return time.Minute }
		go func() { started <- server.ListenAndServe() }()
		l.must(<-started)
		l.t.Cleanup(func() { l.must(server.Shutdown()) })
	}
}
