package faults

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"net/netip"
	"os"
	"os/exec"
	"strconv"
	"strings"
	"syscall"
	"time"
)

// commandTimeout bounds one call of ip, mount and the like.
const commandTimeout = 20 * time.Second

// lostLink is a hardware address that nobody has: what is sent there disappears without a
// word, as with a broken link.
const lostLink = "02:00:00:00:00:ff"

// subnetTries is how often a free subnet is looked for, among 25,000.
const subnetTries = 5

// network is a bridge with one network namespace for each node. With a router, the nodes reach
// each other through that, and only the caller through the bridge, without delay.
type network struct {
	router  *router // nil: none
	bridge  string
	subnet  string // the first three octets
	holders map[string]holder
	hosts   map[string]int
}

// holder is a process that keeps a namespace open.
type holder struct {
	process *os.Process
	ended   <-chan struct{}
}

// tool runs a program of the system.
func tool(args ...string) error {
	ctx, cancel := context.WithTimeout(context.Background(), commandTimeout)
	defer cancel()
	if out, err := exec.CommandContext(ctx, args[0], args[1:]...).CombinedOutput(); err != nil {
		return fmt.Errorf("%s: %w: %s", strings.Join(args, " "), err, strings.TrimSpace(string(out)))
	}
	return nil
}

func requireTools(names ...string) error {
	if os.Geteuid() != 0 {
		return fmt.Errorf("%w: only root can make network namespaces and file systems", ErrNoMeans)
	}
	for _, name := range names {
		if _, err := exec.LookPath(name); err != nil {
			return fmt.Errorf("%w: %w", ErrNoMeans, err)
		}
	}
	return nil
}

// newNetwork makes the bridge, with the caller at host 254.
func newNetwork() (*network, error) {
	if err := requireTools("ip", "nsenter", "sleep"); err != nil {
		return nil, err
	}
	n := &network{holders: make(map[string]holder), hosts: make(map[string]int)}
	var err error
	// The bridge is named after its subnet, so that no two networks get the same.
	for range subnetTries {
		second, third := 128+rand.IntN(100), rand.IntN(250)
		n.bridge, n.subnet = fmt.Sprintf("cf%d-%d", second, third), fmt.Sprintf("10.%d.%d", second, third)
		if err = tool("ip", "link", "add", n.bridge, "type", "bridge"); err == nil {
			break
		}
	}
	if err != nil {
		return nil, fmt.Errorf("%w: no bridge: %w", ErrNoMeans, err)
	}
	err = errors.Join(
		tool("ip", "addr", "add", n.subnet+".254/24", "dev", n.bridge),
		tool("ip", "link", "set", n.bridge, "up"))
	if err != nil {
		return nil, errors.Join(fmt.Errorf("%w: no bridge: %w", ErrNoMeans, err), n.close())
	}
	return n, nil
}

// add makes the namespace of a node, held open by a process that sleeps.
func (n *network) add(id string) error {
	host := len(n.hosts) + 1
	command := exec.Command("sleep", "infinity")
	command.SysProcAttr = &syscall.SysProcAttr{Cloneflags: syscall.CLONE_NEWNET, Pdeathsig: syscall.SIGKILL}
	ended, err := startKept(command)
	if err != nil {
		return fmt.Errorf("%w: no network namespace: %w", ErrNoMeans, err)
	}
	n.holders[id], n.hosts[id] = holder{command.Process, ended}, host
	pid, outside := strconv.Itoa(command.Process.Pid), fmt.Sprintf("%sv%d", n.bridge, host)
	steps := [][]string{
		{"ip", "link", "add", outside, "type", "veth", "peer", "name", "eth0", "netns", pid},
		{"ip", "link", "set", outside, "master", n.bridge, "up"},
		n.within(id, "ip", "addr", "add", n.address(id)+"/24", "dev", "eth0"),
		n.within(id, "ip", "link", "set", "eth0", "up"),
		n.within(id, "ip", "link", "set", "lo", "up"),
	}
	if n.router != nil {
		device := fmt.Sprintf("%sw%d", n.bridge, host)
		if err := n.router.attach(id, device, netip.MustParseAddr(n.address(id))); err != nil {
			return fmt.Errorf("%w: %w", ErrNoMeans, err)
		}
		// The nodes are in the lower half of the subnet, and the caller is in the upper.
		steps = append(steps, []string{"ip", "link", "set", device, "netns", pid},
			n.within(id, "ip", "link", "set", device, "txqueuelen", "5000", "up"),
			n.within(id, "ip", "route", "add", n.subnet+".0/25", "dev", device, "src", n.address(id), "congctl", "cubic"))
	}
	for _, step := range steps {
		if err := tool(step...); err != nil {
			return fmt.Errorf("%w: %w", ErrNoMeans, err)
		}
	}
	return nil
}

func (n *network) address(id string) string { return fmt.Sprintf("%s.%d", n.subnet, n.hosts[id]) }

// within returns the command line that runs the arguments in the node's namespace.
func (n *network) within(id string, args ...string) []string {
	return append([]string{"nsenter", "-t", strconv.Itoa(n.holders[id].process.Pid), "-n", "--"}, args...)
}

// cut makes everything that one node sends to another disappear.
func (n *network) cut(from, to string) error {
	if n.router != nil {
		n.router.setCut(from, to, true)
		return nil
	}
	return tool(n.within(from, "ip", "neigh", "replace", n.address(to), "lladdr", lostLink, "dev", "eth0", "nud", "permanent")...)
}

// mend ends what cut began.
func (n *network) mend(from, to string) error {
	if n.router != nil {
		n.router.setCut(from, to, false)
		return nil
	}
	return tool(n.within(from, "ip", "neigh", "del", n.address(to), "dev", "eth0")...)
}

// close removes everything; the links go with their namespaces.
func (n *network) close() (err error) {
	if n.router != nil {
		err = n.router.close()
	}
	for _, holder := range n.holders {
		_ = holder.process.Kill() // it sleeps
		<-holder.ended
	}
	return errors.Join(err, tool("ip", "link", "del", n.bridge))
}

// move gives a node another address in the place of its own.
func (n *network) move(id string, host int) error {
	was := n.address(id)
	n.hosts[id] = host
	return errors.Join(
		tool(n.within(id, "ip", "addr", "del", was+"/24", "dev", "eth0")...),
		tool(n.within(id, "ip", "addr", "add", n.address(id)+"/24", "dev", "eth0")...))
}
