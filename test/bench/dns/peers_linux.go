package dns

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strconv"

	"cadastre/test/nameserver"
)

// The configurations are format strings, whose arguments are the rate limit and the zone file.
const (
	nsdConfig = `server:
  ip-address: 127.0.0.1@PORT
  username: ""
  zonesdir: "DIR"
  pidfile: "DIR/nsd.pid"
  xfrdfile: "DIR/xfrd.state"
  zonelistfile: "DIR/zone.list"
  database: ""
  server-count: 1
  minimal-responses: yes
  ipv4-edns-size: 1232
  rrl-ratelimit: %d
  rrl-slip: 0
remote-control:
  control-enable: no
zone:
  name: example
  zonefile: %q
`
	knotConfig = `server:
  rundir: "DIR"
  listen: 127.0.0.1@PORT
  udp-workers: 1
  tcp-workers: 1
  background-workers: 1
database:
  storage: "DIR"
mod-rrl:
  - id: limit
    rate-limit: %d
    slip: 0
template:
  - id: default
    global-module: mod-rrl/limit
    semantic-checks: off
    journal-content: none
    zonefile-load: whole
zone:
  - domain: example
    file: %q
`
)

// peers are the name servers of other projects, by the names of their Debian packages.
var peers = map[string]struct {
	program string
	args    []string
	config  string
}{
	"nsd":  {"nsd", []string{"-d", "-c"}, nsdConfig},
	"knot": {"knotd", []string{"-c"}, knotConfig},
}

// startPeer starts one of the peers on the zone file.
func startPeer(ctx context.Context, name, file string, s *settings) (*Server, error) {
	peer := peers[name]
	dir := filepath.Join(s.dir, name)
	empty := filepath.Join(dir, "empty.zone") // a large zone takes minutes to load
	if err := errors.Join(os.MkdirAll(dir, 0o700), os.WriteFile(empty, []byte(emptyZone), 0o600)); err != nil {
		return nil, err
	}
	config := nameserver.Config{Name: name, Dir: dir, Command: append([]string{nameserver.Find(peer.program)}, peer.args...)}
	config.Text = fmt.Sprintf(peer.config, lowLimit, empty)
	if err := checkLimit(ctx, config, Zone{}); err != nil {
		return nil, err
	}
	config.Text = fmt.Sprintf(peer.config, highLimit, file)
	return start(ctx, config, s.zone)
}

// startEcho starts this program as an echo server, whose answers have the mean size of the answers
// of the server model.
func startEcho(ctx context.Context, model *Server, s *settings) (*Server, error) {
	self, err := os.Executable()
	if err != nil {
		return nil, err
	}
	t, err := model.ask(ctx, s.queries)
	if err != nil {
		return nil, err
	}
	command := []string{self, "dns", "-echo", "127.0.0.1:PORT", "-echo-size", strconv.Itoa(t.meanOctets)}
	return start(ctx, nameserver.Config{Name: echoName, Dir: s.dir, Command: command}, s.zone)
}
