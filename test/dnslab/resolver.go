package dnslab

import (
	"fmt"
	"os"
	"path/filepath"

	"github.com/miekg/dns"

	"cadastre/test/nameserver"
)

// Where things are in a lab.
const (
	// Resolver is the validating resolver.
	Resolver = "127.0.0.1:53"
	// RootAddress is the root server.
	RootAddress = "198.18.0.1"
	// TLDAddress is the server of the TLD "example".
	TLDAddress = "198.18.0.2"
)

const unboundConfig = `server:
  interface: 127.0.0.1
  username: ""
  chroot: ""
  directory: "DIR"
  pidfile: ""
  use-syslog: no
  logfile: ""
  do-ip6: no
  val-log-level: 2
  cache-max-ttl: 1
  cache-max-negative-ttl: 1
  val-bogus-ttl: 1
  infra-host-ttl: 1
  root-hints: "DIR/hints"
  trust-anchor: ". DS %s"
  val-override-date: "%d"
remote-control:
  control-enable: no
`

// Root is the root of a lab's DNS with its resolver.
type Root struct {
	// Hints is the path of a file of root hints.
	Hints   string
	unbound *nameserver.Process
	server  *Server
	key     *Key
}

func rootZone(key *Key, records []string) Zone {
	return key.Sign(NewZone(".", 1, "root-server/"+RootAddress).With(records...))
}

// Publish replaces the records that the root zone has besides its own, such as delegations.
func (r *Root) Publish(records ...string) { r.server.Restart(rootZone(r.key, records)) }

// Log returns the end of unbound's log, which has a line for each failed validation.
func (r *Root) Log() string { return r.unbound.Log() }

// StartResolver starts a signed root with the further records, such as delegations, and unbound at
// Resolver. Unbound trusts that root alone, and caches for a second.
func (l *Lab) StartResolver(records ...string) *Root {
	l.t.Helper()
	key := l.NewKey(".", "ECDSAP256SHA256")
	server := l.Serve(Server{Software: NSD, Address: RootAddress, Zones: []Zone{rootZone(key, records)}})
	dir := l.t.TempDir()
	r := &Root{Hints: filepath.Join(dir, "hints"), server: server, key: key}
	l.must(os.WriteFile(r.Hints, []byte(". 3600 NS root-server.\nroot-server. 3600 A "+RootAddress+"\n"), 0o600))
	date := 0
	if l.IgnoresDates {
		date = -1
	}
	r.unbound = l.start("unbound", dir, []string{"-d", "-c"}, fmt.Sprintf(unboundConfig, key.DS, date), func() error {
		answer, err := Ask(Resolver, ".", dns.TypeSOA)
		if err == nil && !answer.AuthenticatedData {
			err = fmt.Errorf("the root is not validated: %v", answer)
		}
		return err
	})
	l.t.Cleanup(r.unbound.Kill)
	return r
}

// Delegation returns the records with which the root delegates a TLD to one server, ns.TLD. The
// data of DS records may follow.
func Delegation(tld, address string, ds ...string) string {
	text := fmt.Sprintf("%[1]s. NS ns.%[1]s.\nns.%[1]s. A %[2]s", tld, address)
	for _, data := range ds {
		text += fmt.Sprintf("\n%s. DS %s", tld, data)
	}
	return text
}
