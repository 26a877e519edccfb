package node

import (
	"errors"
	"fmt"
	"os"
	"slices"
	"strconv"
	"strings"
	"syscall"
)

// usualUnprivilegedPort is the lowest port that needs no right, unless the system says otherwise.
const usualUnprivilegedPort = 1024

// portSurvey has what is needed to tell whether the node's start could open a port, given how the
// attempt of Check went.
type portSurvey struct {
	// unit is nil unless systemd starts the node.
	unit              *serviceUnit
	firstUnprivileged int
	// own are the sockets of the running node, which a restart frees.
	own, others []socket
	// isNodeHidden is set if a node runs, but the system does not show which sockets it has.
	isNodeHidden bool
}

// checkPorts tries each port, since only the kernel knows all reasons to refuse one.
func (c *Checked) checkPorts(cfg *Config, unit *serviceUnit) {
	c.fail(cfg.checkOwnPorts())
	var files []string
	if c.Running {
		files = filesOfProcessIn(cfg.storeDir())
	}
	s := portSurvey{unit: unit, firstUnprivileged: firstUnprivilegedPort(), isNodeHidden: c.Running && files == nil}
	s.own, s.others = openSockets("/proc/net", files)
	if s.isNodeHidden {
		s.own = s.others
		s.others = nil
		c.note("the ports that are in use were taken for those of the running node; run the check as root to tell them from other programs'")
	}
	for _, l := range cfg.listening() {
		c.fail(s.judge(l, l.try()))
	}
}

// judge returns what the start would say about a port, given the result of trying it now.
func (s *portSurvey) judge(l listener, tried error) error {
	wanted, err := l.sockets()
	if err != nil {
		return err
	}
	isOwn := anyCollide(s.own, wanted) || slices.ContainsFunc(s.own, wanted[0].mayCollide)
	switch port := int(wanted[0].address.Port()); {
	case s.unit != nil && !s.unit.mayBindLowPorts && port > 0 && port < s.firstUnprivileged:
		return fmt.Errorf("key %q: %s is not allowed to listen on %s: give it CAP_NET_BIND_SERVICE in AmbientCapabilities and CapabilityBoundingSet",
			l.key, s.unit.name, l.address)
	case tried == nil:
		return nil
	case anyCollide(s.others, wanted):
		return l.explain(syscall.EADDRINUSE)
	case errors.Is(tried, syscall.EADDRINUSE) && (isOwn || s.isNodeHidden):
		return nil
	case errors.Is(tried, syscall.EACCES) && (isOwn || s.unit != nil): // the node has a right that this process lacks
		if !isOwn && slices.ContainsFunc(s.others, wanted[0].mayCollide) {
			return fmt.Errorf("key %q: another process has the port of %s on [::]; if it takes IPv6 only, run the check as root", l.key, l.address)
		}
		return nil
	default:
		return l.explain(tried)
	}
}

func firstUnprivilegedPort() int {
	text, _ := os.ReadFile("/proc/sys/net/ipv4/ip_unprivileged_port_start") // other systems lack it
	if port, err := strconv.Atoi(strings.TrimSpace(string(text))); err == nil {
		return port
	}
	return usualUnprivilegedPort
}
