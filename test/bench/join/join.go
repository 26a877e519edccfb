// Package join measures backups of a large registry and the join of a node to it while registrars
// write: how long they take, what they move, what they cost those who write, and what the nodes take.
package join

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"time"

	"cadastre/internal/devcluster"
	"cadastre/test/bench/bulk"
	"cadastre/test/bench/load"
)

const (
	// newNode is the number of the node that joins; a dev cluster has fewer.
	newNode = devcluster.MaxNodes
	// quiet is how long is written before and after.
	quiet = 10 * time.Second
	// stall is what no command may wait because of a checkpoint.
	stall = 50 * time.Millisecond
	// slowSync is longer than a disk that has nothing else to do takes for syncedBytes, many times over.
	slowSync    = 20 * time.Millisecond
	syncedBytes = 4 << 10
	syncPause   = 10 * time.Millisecond
	// backups is how many are taken, one after the other.
	backups = 3
	// settledShare is the share of a processor that all nodes together take at most once they have
	// settled after their start, and settleTimeout how long that may take.
	settledShare  = 0.4
	settleTimeout = 3 * time.Minute
	callTimeout   = 5 * time.Second
	// lowPriority is nice's for what would run on other machines.
	lowPriority = "19"
	joinTimeout = 30 * time.Minute
)

// Run is the subcommand "join"; args are its flags.
func Run(ctx context.Context, args []string) error {
	flags := flag.NewFlagSet("join", flag.ExitOnError)
	bin := flags.String("bin", "bin/cadastre", "the program")
	domains := flags.Int("domains", 1_000_000, "how large the registry is")
	dir := flags.String("dir", "", "a filled dev cluster to use and change, from `make fill`; default: make one")
	saveTo := flags.String("backups", "", "a folder for the backups, on another disk than the nodes' if there is one; default: beside the nodes")
	port := flags.Int("base-port", 0, "its base port; default: a free one")
	perSecond := flags.Int("writes", 100, "creates a second while it joins")
	if err := load.ParseFlags(flags, args); err != nil {
		return err
	}
	if *port == 0 {
		free, err := devcluster.FreeBasePort()
		if err != nil {
			return err
		}
		*port = free
	}
	if *dir == "" {
		made, err := os.MkdirTemp("", "cadastre-join-")
		if err != nil {
			return err
		}
		defer func() { _ = os.RemoveAll(made) }() // what is left is in the way of nobody
		*dir = made
	}
	cfg := devcluster.Config{Binary: *bin, Dir: *dir, BasePort: *port}
	if *saveTo == "" {
		*saveTo = *dir
	}
	b := &bench{dir: *dir, saveTo: *saveTo, bin: *bin, port: *port, every: time.Second / time.Duration(*perSecond)}
	err := b.start(ctx, cfg, *domains)
	if b.cluster == nil {
		return err
	}
	if err == nil {
		err = b.measure(ctx)
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, b.cluster.Logs())
	}
	return errors.Join(err, b.cluster.Stop())
}

type bench struct {
	cluster  *devcluster.Cluster
	info     *devcluster.Info
	bin, dir string
	saveTo   string
	port     int
	every    time.Duration

	mu      sync.Mutex
	samples []sample
	// syncs are of four kilobytes that the benchmark itself writes to the nodes' disk all the time: when even these take
	// long, a create cannot be quick, whatever the nodes do.
	syncs []sample
}

// sample is one create: when it was sent and how long it took.
type sample struct {
	at   time.Time
	took time.Duration
}

func (b *bench) start(ctx context.Context, cfg devcluster.Config, domains int) (err error) {
	if _, statErr := os.Stat(filepath.Join(cfg.Dir, "cluster.json")); statErr == nil {
		started := time.Now()
		if b.cluster, err = devcluster.Start(ctx, cfg); err == nil {
			fmt.Printf("restart of the whole cluster until it serves:  %.1f s\n", time.Since(started).Seconds())
		}
	} else {
		var filled *bulk.Filled
		b.cluster, filled, err = bulk.StartFilled(ctx, cfg, bulk.Config{Domains: domains, Seed: 1})
		if err == nil {
			fmt.Printf("filled with %d domains in %.0f s\n", filled.Domains, filled.Took.Seconds())
		}
	}
	if err != nil {
		return err
	}
	b.info, err = b.cluster.Info()
	return err
}

func (b *bench) measure(ctx context.Context) error {
	for _, n := range b.info.Nodes {
		fmt.Printf("memory of %s after its start:  %d MB\n", n.ID, residentMB(n.PID))
	}
	if err := load.MakeHost(ctx, b.info); err != nil {
		return err
	}
	if err := b.settle(ctx); err != nil {
		return err
	}
	writing, stop := context.WithCancel(ctx)
	var writers sync.WaitGroup
	for i, n := range b.info.Nodes {
		writers.Go(func() { b.write(writing, n.EPP, fmt.Sprintf("w%d-%d", i, time.Now().Unix())) })
	}
	writers.Go(func() { b.watchDisk(writing) })
	defer func() { stop(); writers.Wait() }()
	defer func() { // last: a disk is busy for a second when gigabytes become free at once
		for i := range backups {
			_ = os.Remove(b.backupPath(i))
		}
	}()
	begun := time.Now()
	load.Pause(ctx, quiet)
	saving := time.Now()
	if err := b.backUp(ctx); err != nil {
		return err
	}
	saved := time.Now()
	load.Pause(ctx, quiet)
	before, started := b.sent(ctx), time.Now()
	ended, err := b.join(ctx)
	if err != nil {
		return err
	}
	moved := b.sent(ctx) - before
	pid, caughtUp, err := b.follow(ctx)
	if err != nil {
		return err
	}
	load.Pause(ctx, quiet)
	fmt.Printf("join, from the command to its end:             %.1f s, %.0f MB sent by the others\n", ended.Sub(started).Seconds(), float64(moved)/1e6)
	fmt.Printf("start of the new node until it has caught up:  %.1f s\n", caughtUp.Sub(ended).Seconds())
	b.report("creates before, in quiet:", begun, saving)
	b.report("creates during the backups:", saving, saved)
	b.report("creates before the join:", saved, started)
	b.report("creates during the join:", started, ended)
	b.report("creates while it starts and after:", ended, time.Now())
	fmt.Printf("memory of the new node:  %d MB\n", residentMB(pid))
	for _, n := range b.info.Nodes {
		fmt.Printf("memory of %s at the end:  %d MB\n", n.ID, residentMB(n.PID))
	}
	return errors.Join(b.restart(ctx), syscall.Kill(pid, syscall.SIGTERM))
}

// settle waits until the nodes have done what a start brings with it.
func (b *bench) settle(ctx context.Context) error {
	var pids []int
	for _, n := range b.info.Nodes {
		pids = append(pids, n.PID)
	}
	started := time.Now()
	for {
		before, err := load.CPUTime(pids...)
		if err != nil {
			return err
		}
		load.Pause(ctx, time.Second)
		after, err := load.CPUTime(pids...)
		switch {
		case err != nil:
			return err
		case (after - before).Seconds() < settledShare:
			fmt.Printf("the nodes had settled after:  %.0f s\n", time.Since(started).Seconds())
			return nil
		case time.Since(started) > settleTimeout:
			return fmt.Errorf("the nodes still take %.1f processors %s after their start", (after - before).Seconds(), settleTimeout)
		}
	}
}

// backUp saves the leader's state several times.
func (b *bench) backUp(ctx context.Context) error {
	leader, err := load.Leader(ctx, b.cluster)
	if err != nil {
		return err
	}
	for i := range backups {
		started, path := time.Now(), b.backupPath(i)
		if err := b.elsewhere(ctx, "backup", "--dev", b.dir, "--node", leader, "--out", path); err != nil {
			return err
		}
		info, err := os.Stat(path)
		if err != nil {
			return err
		}
		fmt.Printf("backup of the leader:  %.1f s, %d MB\n", time.Since(started).Seconds(), info.Size()/1e6)
	}
	return nil
}

func (b *bench) backupPath(i int) string {
	return filepath.Join(b.saveTo, fmt.Sprintf("state%d.backup", i+1))
}

// elsewhere runs the program for what would be on another machine: it gets the processors that the cluster leaves.
func (b *bench) elsewhere(ctx context.Context, args ...string) error {
	out, err := exec.CommandContext(ctx, "nice", append([]string{"-n", lowPriority, b.bin}, args...)...).CombinedOutput()
	if err != nil {
		return fmt.Errorf("cadastre %s: %w: %s", args[0], err, out)
	}
	return nil
}

// write creates domains at a steady pace; one that is late does not delay the next.
func (b *bench) write(ctx context.Context, address, prefix string) {
	session := load.NewSession(b.info, b.info.Registrars[0], address)
	defer session.Close()
	if err := session.CreateHost(ctx, load.HostName); err != nil { // logs in: a password's hash takes long by design
		fmt.Println("nothing is created at", address, "because of", err)
		return
	}
	ticker := time.NewTicker(b.every * time.Duration(len(b.info.Nodes)))
	defer ticker.Stop()
	for i := 0; ; i++ {
		select {
		case <-ctx.Done():
			return
		case <-ticker.C:
		}
		at := time.Now()
		if acknowledged, _ := session.Create(ctx, fmt.Sprintf("%s-%d.%s", prefix, i, b.info.TLDs[0]), load.HostName); acknowledged {
			b.mu.Lock()
			b.samples = append(b.samples, sample{at: at, took: time.Since(at)})
			b.mu.Unlock()
		}
	}
}

// watchDisk writes a little to the disk and waits until it is there, again and again.
func (b *bench) watchDisk(ctx context.Context) {
	file, err := os.OpenFile(filepath.Join(b.dir, "disk-probe"), os.O_CREATE|os.O_WRONLY|syscall.O_DSYNC, 0o600)
	if err != nil {
		fmt.Println("the disk is not watched:", err)
		return
	}
	defer func() { _ = errors.Join(file.Close(), os.Remove(file.Name())) }() // of no use to anybody
	block := make([]byte, syncedBytes)
	for ctx.Err() == nil {
		at := time.Now()
		if _, err := file.WriteAt(block, 0); err != nil {
			fmt.Println("the disk is watched no longer:", err)
			return
		}
		b.mu.Lock()
		b.syncs = append(b.syncs, sample{at: at, took: time.Since(at)})
		b.mu.Unlock()
		load.Pause(ctx, syncPause)
	}
}

// diskWasSlow says whether the disk was busy with something else during the create.
func (b *bench) diskWasSlow(s sample) bool {
	return slices.ContainsFunc(b.syncs, func(d sample) bool {
		return d.took > slowSync && d.at.Before(s.at.Add(s.took)) && d.at.Add(d.took).After(s.at)
	})
}

func (b *bench) report(label string, from, to time.Time) {
	b.mu.Lock()
	defer b.mu.Unlock()
	var took load.Samples
	slow, excused := 0, 0
	for _, s := range b.samples {
		if s.at.After(from) && s.at.Before(to) {
			took = append(took, s.took)
			if s.took > stall {
				slow++
				if b.diskWasSlow(s) {
					excused++
				}
			}
		}
	}
	fmt.Printf("%-36s %v, %d above %v, %d of them while the disk took over %v for 4 kB\n", label, took, slow, stall, excused, slowSync)
}

func (b *bench) address(service int) string {
	return devcluster.Address(b.port, newNode, service)
}

// join has a new node join and returns when that ended.
func (b *bench) join(ctx context.Context) (time.Time, error) {
	ctx, cancel := context.WithTimeout(ctx, joinTimeout)
	defer cancel()
	token, err := b.prepare(ctx, "joining-"+strconv.FormatInt(time.Now().Unix(), 10), "")
	if err != nil {
		return time.Time{}, err
	}
	err = b.elsewhere(ctx, "cluster", "join", "--config", b.config(), "--peer", b.info.Nodes[0].Admin, "--token", token)
	return time.Now(), err
}

// prepare makes the new node's certificate and settings, to which more is added, and returns
// a token for it.
func (b *bench) prepare(ctx context.Context, id, more string) (token string, err error) {
	home := filepath.Join(b.dir, "joining")
	if err := os.RemoveAll(home); err != nil {
		return "", err
	}
	if _, err := b.cluster.Run(ctx, "ca", "node", id, "--dir", filepath.Join(b.dir, "ca"), "--out", filepath.Join(home, "tls"), "--host", "127.0.0.1"); err != nil {
		return "", err
	}
	settings := fmt.Sprintf("node_id = %q\ndata_dir = \"data\"\n[tls]\nca = \"tls/ca.crt\"\ncert = \"tls/%[1]s.crt\"\nkey = \"tls/%[1]s.key\"\n", id)
	for section, port := range map[string]int{"raft": devcluster.PortRaft, "grpc": devcluster.PortAdmin, "epp": devcluster.PortEPP, "metrics": devcluster.PortMetrics} {
		settings += fmt.Sprintf("[%s]\nlisten = %q\n", section, b.address(port))
	}
	settings += fmt.Sprintf("[dns]\nlisten = [%q]\n[whois]\nlisten = \"\"\n[gossip]\nlisten = \"\"\n%s", b.address(devcluster.PortDNS), more)
	if err := os.WriteFile(b.config(), []byte(settings), 0o600); err != nil {
		return "", err
	}
	out, err := b.cluster.Run(ctx, "cluster", "token", "--role", "replica", "--dev", b.dir, "--json")
	_, rest, _ := strings.Cut(out, `"token": "`)
	token, _, _ = strings.Cut(rest, `"`)
	return token, err
}

func (b *bench) config() string { return filepath.Join(b.dir, "joining", "node.toml") }

// follow starts the new node and waits until it is ready.
func (b *bench) follow(ctx context.Context) (pid int, caughtUp time.Time, err error) {
	log, err := os.Create(filepath.Join(b.dir, "joining", "log"))
	if err != nil {
		return 0, time.Time{}, err
	}
	defer func() { _ = log.Close() }() // the process has its own handle
	server := exec.Command("nice", "-n", lowPriority, b.bin, "server", "--config", b.config())
	server.Stdout, server.Stderr = log, log
	if err := server.Start(); err != nil {
		return 0, time.Time{}, err
	}
	go func() { _ = server.Wait() }() // it ends with the benchmark
	caughtUp, err = awaitReady(ctx, b.address(devcluster.PortMetrics))
	return server.Process.Pid, caughtUp, err
}

func awaitReady(ctx context.Context, metrics string) (time.Time, error) {
	ctx, cancel := context.WithTimeout(ctx, joinTimeout)
	defer cancel()
	for ctx.Err() == nil {
		if code, _, err := get(ctx, "http://"+metrics+"/readyz"); err == nil {
			if code == http.StatusOK {
				return time.Now(), nil
			}
		}
		load.Pause(ctx, 20*time.Millisecond)
	}
	return time.Time{}, fmt.Errorf("the node at %s did not become ready", metrics)
}

// restart kills a follower and measures until it serves again.
func (b *bench) restart(ctx context.Context) error {
	leader, err := load.Leader(ctx, b.cluster)
	if err != nil {
		return err
	}
	for _, n := range b.info.Nodes {
		if n.ID == leader {
			continue
		}
		if err := b.cluster.KillNode(ctx, n.ID); err != nil {
			return err
		}
		started := time.Now()
		if err := b.cluster.StartNode(ctx, n.ID); err != nil {
			return err
		}
		fmt.Printf("restart of %s after a kill, until it serves:   %.1f s\n", n.ID, time.Since(started).Seconds())
		return nil
	}
	return errors.New("there is no follower")
}

func get(ctx context.Context, url string) (code int, body string, err error) {
	ctx, cancel := context.WithTimeout(ctx, callTimeout)
	defer cancel()
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, url, nil)
	if err != nil {
		return 0, "", err
	}
	resp, err := http.DefaultClient.Do(request)
	if err != nil {
		return 0, "", err
	}
	content, err := io.ReadAll(resp.Body)
	return resp.StatusCode, string(content), errors.Join(err, resp.Body.Close())
}

// sent returns how many octets of checkpoints the nodes have sent.
func (b *bench) sent(ctx context.Context) (total int64) {
	for _, n := range b.info.Nodes {
		_, body, err := get(ctx, n.Metrics)
		if err != nil {
			continue // it is counted as none, which the figure shows
		}
		for line := range strings.Lines(body) {
			if value, ok := strings.CutPrefix(strings.TrimSpace(line), "cadastre_seed_sent_bytes_total "); ok {
				octets, _ := strconv.ParseFloat(value, 64)
				total += int64(octets)
			}
		}
	}
	return total
}

// residentMB returns the memory of a process in megabytes, 0 if it is gone.
func residentMB(pid int) int64 {
	status, err := os.ReadFile(fmt.Sprintf("/proc/%d/status", pid))
	if err != nil {
		return 0
	}
	_, rest, _ := strings.Cut(string(status), "VmRSS:")
	fields := strings.Fields(rest)
	if len(fields) == 0 {
		return 0
	}
	kib, _ := strconv.ParseInt(fields[0], 10, 64)
	return kib * 1024 / 1e6
}
