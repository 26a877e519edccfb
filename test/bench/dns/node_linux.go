package dns

import (
	"bufio"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"time"

	"github.com/pelletier/go-toml/v2"

	"cadastre/internal/devcluster"
	"cadastre/test/bench/load"
	"cadastre/test/nameserver"
)

// keptFile is written into a node's directory once its zone is published.
const keptFile = "imported.json"

// Node is the data of a cluster of one node, with a published zone.
type Node struct {
	bin, dir string
	zone     Zone
	info     *devcluster.Info
	// bytesRead and bytesWritten are what the node read and wrote during the import, in files and
	// sockets.
	bytesRead, bytesWritten int64
}

// Import makes a node in a new directory, has it import and publish the zone, and stops it. rate
// counts names per second. Its latency is the whole time of the import, and its processor time and
// memory are the node's.
func Import(ctx context.Context, bin, dir string, basePort int, zone Zone) (n *Node, rate load.Rate, err error) {
	n = &Node{bin: bin, dir: dir, zone: zone}
	file := filepath.Join(dir, "imported.zone")
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return nil, rate, err
	}
	c, err := devcluster.Start(ctx, devcluster.Config{Binary: bin, Dir: dir, BasePort: basePort, Args: []string{"--nodes", "1"}})
	if err != nil {
		return nil, rate, err
	}
	defer func() { err = errors.Join(err, c.Stop()) }()
	if n.info, err = c.Info(); err != nil {
		return nil, rate, err
	}
	if err := errors.Join(zone.write(file), load.AwaitPublished(ctx, n.cli)); err != nil {
		return nil, rate, err
	}
	began := time.Now()
	pid := n.info.Nodes[0].PID
	var highestKB int64
	used, err := cpuTimeOf([]int{pid}, func() (err error) {
		_, highestKB, err = load.WatchMemory(pid, func() error {
			if _, err := n.cli(ctx, "import", "zone", file, "--registrar", n.info.Registrars[0].ID); err != nil {
				return err
			}
			return load.AwaitPublished(ctx, n.cli)
		})
		return err
	})
	rate = zone.rate(time.Since(began), used, highestKB)
	return n, rate, errors.Join(err, n.countBytes(pid), os.Remove(file))
}

func (n *Node) countBytes(pid int) error {
	counts, err := os.ReadFile(fmt.Sprintf("/proc/%d/io", pid))
	if err != nil {
		return err
	}
	_, err = fmt.Sscanf(string(counts), "rchar: %d\nwchar: %d", &n.bytesRead, &n.bytesWritten)
	return err
}

// keptNode returns the node that an earlier run has left in the directory, or else makes it.
func keptNode(ctx context.Context, bin, dir string, zone Zone) (*Node, error) {
	content, err := os.ReadFile(filepath.Join(dir, keptFile))
	if err == nil {
		n := &Node{bin: bin, dir: dir, zone: zone}
		return n, json.Unmarshal(content, &n.info)
	}
	if !errors.Is(err, fs.ErrNotExist) {
		return nil, err
	}
	if err := os.RemoveAll(dir); err != nil { // an import that was cut off
		return nil, err
	}
	basePort, err := devcluster.FreeBasePort()
	if err != nil {
		return nil, err
	}
	n, _, err := Import(ctx, bin, dir, basePort, zone)
	if err != nil {
		return nil, err
	}
	if content, err = json.Marshal(n.info); err != nil {
		return nil, err
	}
	return n, os.WriteFile(filepath.Join(dir, keptFile), content, 0o600)
}

// cli runs the command line as the node's operator.
func (n *Node) cli(ctx context.Context, args ...string) (string, error) {
	args = append(args, "--addr", n.info.Nodes[0].Admin, "--ca", n.info.CA, "--cert", n.info.Operator.Cert, "--key", n.info.Operator.Key)
	r, err := devcluster.Run(ctx, n.bin, args...)
	if err == nil && r.Code != 0 {
		err = fmt.Errorf("cadastre %s: exit status %d: %s%s", args[0], r.Code, r.Stdout, r.Stderr)
	}
	return r.Stdout, err
}

// Serve starts "cadastre server" and waits until it is idle.
func (n *Node) Serve(ctx context.Context, name string) (*Server, error) {
	path := n.info.Nodes[0].Config
	content, err := os.ReadFile(path)
	if err != nil {
		return nil, err
	}
	var settings map[string]any
	if err := toml.Unmarshal(content, &settings); err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	// These tables of the configuration are where a dev cluster exempts loopback from the rate
	// limit, and sets shorter intervals.
	for _, table := range []string{"dns", "autopilot", "mail"} {
		delete(settings, table)
	}
	if content, err = toml.Marshal(settings); err != nil {
		return nil, err
	}
	config := func(limit int) nameserver.Config {
		return nameserver.Config{
			Name: name, Dir: filepath.Dir(path), Command: []string{n.bin, "server", "--config"},
			Text: fmt.Sprintf("%s\n[dns]\nlisten = ['127.0.0.1:PORT']\nrate_limit = {per_second = %d, burst = %[2]d, slip = -1}\n", content, limit),
		}
	}
	if err := checkLimit(ctx, config(lowLimit), n.zone); err != nil {
		return nil, err
	}
	s, err := start(ctx, config(highLimit), n.zone)
	if err != nil {
		return nil, err
	}
	if err := errors.Join(load.AwaitPublished(ctx, n.cli), s.awaitIdle(ctx)); err != nil {
		s.Stop()
		return nil, err
	}
	return s, nil
}

// export writes the signed zone of the running node to a file for the other servers.
func (n *Node) export(ctx context.Context) (path string, err error) {
	path = filepath.Join(n.dir, "signed.zone")
	if _, err := n.cli(ctx, "zone", "export", apex, "-o", path); err != nil {
		return "", err
	}
	// The last line repeats the first, the SOA record, which NSD takes for an error.
	f, err := os.OpenFile(path, os.O_RDWR, 0)
	if err != nil {
		return "", err
	}
	defer func() { err = errors.Join(err, f.Close()) }()
	soa, err := bufio.NewReader(f).ReadString('\n')
	if err != nil {
		return "", err
	}
	end, err := f.Seek(-int64(len(soa)), io.SeekEnd)
	if err != nil {
		return "", err
	}
	return path, f.Truncate(end)
}
