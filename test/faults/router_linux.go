package faults

import (
	"bytes"
	"errors"
	"fmt"
	"math/rand/v2"
	"net/netip"
	"sync"
	"time"

	"golang.org/x/sys/unix"
)

const (
	// maxPacketBytes is above the MTU of a TUN device.
	maxPacketBytes = 2048
	// maxLinePackets bounds the packets on their way in one direction: 24 MB, more than TCP sends ahead.
	maxLinePackets = 16384
	// maxLineWait is how long a packet may wait for a line of limited speed before it is dropped.
	maxLineWait = 200 * time.Millisecond
	// routerIdleWait is how long the router waits for a packet before it looks whether it was closed.
	routerIdleWait = 100 * time.Millisecond
	// An IPv4 header has the destination in its last four bytes.
	ipv4HeaderBytes, ipv4Destination = 20, 16
)

// router carries IP packets between the TUN devices of the nodes, and delays and drops them. The
// nodes use the kernel's TCP, with its handshakes, slow start and retransmissions. The router does
// the job of netem, which many kernels of virtual machines lack.
type router struct {
	layout Layout
	loss   float64
	ended  chan struct{}

	mu     sync.Mutex
	ports  []port
	lines  map[[2]string]*line // by sender and receiver
	closed bool
}

// port is the TUN device of a node.
type port struct {
	id      string
	address netip.Addr
	fd      int
}

// line is one direction of a link.
type line struct {
	to            int // the receiver's device
	delay         time.Duration
	bitsPerSecond int64
	isCut         bool
	sentBytes     int64
	freeAt        time.Time // when all accepted packets have been sent
	packets       []packet  // in the order of arrival
}

type packet struct {
	due  time.Time
	data []byte
}

// newRouter starts a router that loses the given fraction of all packets.
func newRouter(layout Layout, loss float64) *router {
	r := &router{layout: layout, loss: loss, ended: make(chan struct{}), lines: make(map[[2]string]*line)}
	go r.run()
	return r
}

// attach makes a TUN device for the node, in the caller's namespace.
func (r *router) attach(id, device string, address netip.Addr) error {
	fd, err := unix.Open("/dev/net/tun", unix.O_RDWR|unix.O_NONBLOCK|unix.O_CLOEXEC, 0)
	if err != nil {
		return fmt.Errorf("open /dev/net/tun: %w", err)
	}
	request, err := unix.NewIfreq(device)
	if err == nil {
		request.SetUint16(unix.IFF_TUN | unix.IFF_NO_PI)
		err = unix.IoctlIfreq(fd, unix.TUNSETIFF, request)
	}
	if err != nil {
		return errors.Join(fmt.Errorf("make the device %s: %w", device, err), unix.Close(fd))
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, other := range r.ports {
		there := &line{to: other.fd}
		back := &line{to: fd}
		if link, found := r.layout.link(id, other.id); found {
			there.delay = link.RoundTrip / 2
			there.bitsPerSecond = link.BitsPerSecond
			back.delay = link.RoundTrip / 2
			back.bitsPerSecond = link.BitsPerSecond
		}
		r.lines[[2]string{id, other.id}] = there
		r.lines[[2]string{other.id, id}] = back
	}
	r.ports = append(r.ports, port{id, address, fd})
	return nil
}

// setCut cuts or repairs one direction. Packets that are on their way still arrive.
func (r *router) setCut(from, to string, isCut bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.lines[[2]string{from, to}].isCut = isCut
}

// run forwards packets until the router is closed. It waits with ppoll, since Go's timers may be a
// millisecond late.
func (r *router) run() {
	defer close(r.ended)
	buffer := make([]byte, maxPacketBytes)
	var devices []unix.PollFd
	for {
		r.mu.Lock()
		for i, device := range devices {
			if device.Revents != 0 {
				r.receive(r.ports[i], buffer)
			}
		}
		next := r.deliver()
		closed := r.closed
		devices = devices[:0]
		for _, p := range r.ports {
			devices = append(devices, unix.PollFd{Fd: int32(p.fd), Events: unix.POLLIN})
		}
		r.mu.Unlock()
		if closed {
			return
		}
		timeout := unix.NsecToTimespec(max(0, time.Until(next)).Nanoseconds())
		_, _ = unix.Ppoll(devices, &timeout, nil) // after an interruption the loop polls again
	}
}

// receive puts all packets that the node has sent on their lines.
func (r *router) receive(from port, buffer []byte) {
	for {
		n, err := unix.Read(from.fd, buffer)
		if err != nil {
			return // there are no more
		}
		if n < ipv4HeaderBytes || buffer[0]>>4 != 4 || rand.Float64() < r.loss {
			continue
		}
		destination := netip.AddrFrom4([4]byte(buffer[ipv4Destination:ipv4HeaderBytes]))
		for _, to := range r.ports {
			if to.address == destination && to.id != from.id {
				r.lines[[2]string{from.id, to.id}].accept(buffer[:n], time.Now())
			}
		}
	}
}

func (l *line) accept(data []byte, now time.Time) {
	if l.isCut || len(l.packets) >= maxLinePackets || l.freeAt.Sub(now) > maxLineWait {
		return
	}
	if l.freeAt.Before(now) {
		l.freeAt = now
	}
	if l.bitsPerSecond > 0 {
		l.freeAt = l.freeAt.Add(time.Duration(int64(len(data)) * 8 * int64(time.Second) / l.bitsPerSecond))
	}
	l.sentBytes += int64(len(data))
	l.packets = append(l.packets, packet{l.freeAt.Add(l.delay), bytes.Clone(data)})
}

// deliver hands over the packets that are due. It returns when the next packet is due, but no later
// than routerIdleWait from now.
func (r *router) deliver() time.Time {
	now := time.Now()
	next := now.Add(routerIdleWait)
	for _, l := range r.lines {
		for len(l.packets) > 0 && !l.packets[0].due.After(now) {
			_, _ = unix.Write(l.to, l.packets[0].data) // a device that is down loses it
			l.packets = l.packets[1:]
		}
		if len(l.packets) > 0 && l.packets[0].due.Before(next) {
			next = l.packets[0].due
		}
	}
	return next
}

// close stops the router and removes its devices.
func (r *router) close() error {
	r.mu.Lock()
	r.closed = true
	r.mu.Unlock()
	<-r.ended
	var errs []error
	for _, p := range r.ports {
		errs = append(errs, unix.Close(p.fd))
	}
	return errors.Join(errs...)
}
