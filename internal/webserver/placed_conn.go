package webserver

import (
	"net"
	"sync"
	"sync/atomic"
	"time"

	"cadastre/internal/places"
)

const (
	// PlaceBytes is the memory of one place. It is enough for a connection with one ordinary request.
	PlaceBytes = 64 << 10
	// connectionBytes is what such a connection takes, without what its client has sent.
	connectionBytes = 44 << 10
	// streamBytes is what each further request takes while its answer is not read.
	streamBytes = 32 << 10
	// copiesOfInput is how often the client's bytes are in memory, since buffers grow by doubling.
	copiesOfInput = 2
	// maxPlacesOfConnection is enough for maxStreams requests and maxUnreadBytes.
	maxPlacesOfConnection = 10
)

// usage is what a connection has received since it last had no request under way. The end of a
// handler does not lessen it, because the answer may still wait for the client.
type usage struct {
	readBytes, requests int
	// kept counts the requests under way that have called KeepPlace.
	kept int
}

// rest notes that no request is under way. Buffers that have grown stay as large as a frame.
func (u *usage) rest() {
	u.requests = 0
	u.readBytes = min(u.readBytes/maxFrameBytes, 1) * maxFrameBytes
}

// endKept notes the end of a kept request. What a known party has sent is not held against it later.
func (u *usage) endKept() {
	u.kept--
	u.rest()
}

// countPlaces returns how many places the connection takes. One that is kept takes only one, so
// that the share of registrars is a bound on their places.
func (u *usage) countPlaces() int {
	if u.kept > 0 {
		return 1
	}
	bytes := connectionBytes + copiesOfInput*u.readBytes + streamBytes*max(0, u.requests-1)
	return min(maxPlacesOfConnection, (bytes+PlaceBytes-1)/PlaceBytes)
}

// placedConn keeps its place up to date, and leaves it when it is closed. It is silent until the
// node first answers, which in TLS takes a whole ClientHello. From then on all traffic is a use.
type placedConn struct {
	net.Conn
	place *places.Place
	// idle closes the connection when it has had no request for too long.
	idle       *time.Timer
	isAnswered atomic.Bool

	mu    sync.Mutex // guards usage, and the order of the place's sizes
	usage usage
}

// account changes the usage, and the size of the place with it.
func (c *placedConn) account(change func(*usage)) {
	c.mu.Lock()
	defer c.mu.Unlock()
	before := c.usage.countPlaces()
	change(&c.usage)
	if after := c.usage.countPlaces(); after != before {
		c.place.Resize(after)
	}
}

func (c *placedConn) Read(p []byte) (int, error) {
	if !c.isAnswered.Load() {
		c.place.MarkSilent()
	}
	n, err := c.Conn.Read(p)
	if c.isAnswered.Load() {
		c.place.Touch(time.Now())
	}
	c.account(func(u *usage) { u.readBytes += n })
	return n, err
}

func (c *placedConn) Write(p []byte) (int, error) {
	c.isAnswered.Store(true)
	n, err := c.Conn.Write(p)
	c.place.Touch(time.Now())
	return n, err
}

func (c *placedConn) Close() error {
	c.place.Leave()
	return c.Conn.Close()
}
