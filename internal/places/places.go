// Package places bounds what strangers can keep open, such as the connections of a port. When all
// places are taken, the idlest gives way, so a crowd cannot keep a newcomer out.
//
// Start with places.go.
package places

import (
	"io"
	"log/slog"
	"net/netip"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"cadastre/internal/prefixlimit"
)

// Pool has a number of places, and a share of them for each client.
type Pool struct {
	limit  int
	shares *prefixlimit.Connections
	// began is the origin of the places' times, which a step of the wall clock does not change.
	began time.Time
	notes *notes

	mu        sync.Mutex // guards what follows, and the client of each place
	count     int
	byNetwork map[netip.Prefix][]*Place
}

// Place is the place of one connection or form.
type Place struct {
	pool     *Pool
	occupant io.Closer
	client   netip.Addr
	// usedAt counts nanoseconds since the pool began.
	usedAt    atomic.Int64
	hasSpoken atomic.Bool
	holds     atomic.Int32
}

// New returns a pool with limit places. One client may have ofClient of them, and the network
// around it eight times as many. Loopback has no such share.
func New(limit, ofClient int, logger *slog.Logger) *Pool {
	return &Pool{
		limit: limit, shares: prefixlimit.NewConnections(ofClient), began: time.Now(), notes: newNotes(logger),
		byNetwork: map[netip.Prefix][]*Place{},
	}
}

// Enter finds a place for the occupant, and closes the occupant that gives way to it. It returns
// nil if the client has used up its share, or if all places are held.
//
// The zero address stands for a client without a share, such as a trusted proxy.
func (p *Pool) Enter(client netip.Addr, occupant io.Closer) *Place {
	place := &Place{pool: p, occupant: occupant, client: client}
	isAdmitted, displaced := p.admit(place)
	if displaced != nil {
		_ = displaced.occupant.Close() // whoever serves it notices
		p.notes.noteRefusal(displaced.client)
	}
	if !isAdmitted {
		p.notes.noteRefusal(client)
		return nil
	}
	return place
}

// admit looks at the client's share first, so that a client beyond it displaces nobody.
func (p *Pool) admit(place *Place) (isAdmitted bool, displaced *Place) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if !p.takeShare(place.client) {
		return false, nil
	}
	now := time.Since(p.began)
	if p.count >= p.limit {
		displaced = p.chooseDisplaced(now)
		if displaced == nil {
			p.returnShare(place.client)
			return false, nil
		}
		p.remove(displaced)
	}
	place.usedAt.Store(int64(now))
	p.add(place)
	return true, displaced
}

func (p *Pool) takeShare(client netip.Addr) bool { return !client.IsValid() || p.shares.Enter(client) }

func (p *Pool) returnShare(client netip.Addr) {
	if client.IsValid() {
		p.shares.Leave(client)
	}
}

func (p *Pool) add(place *Place) {
	network := prefixlimit.Network(place.client)
	p.byNetwork[network] = append(p.byNetwork[network], place)
	p.count++
}

// remove frees a place and its client's share. It reports whether the place was taken.
func (p *Pool) remove(place *Place) bool {
	network := prefixlimit.Network(place.client)
	at := slices.Index(p.byNetwork[network], place)
	if at < 0 {
		return false
	}
	p.byNetwork[network] = slices.Delete(p.byNetwork[network], at, at+1)
	if len(p.byNetwork[network]) == 0 {
		delete(p.byNetwork, network)
	}
	p.count--
	p.returnShare(place.client)
	return true
}

// Count returns how many places are taken.
func (p *Pool) Count() int {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.count
}

// Assign gives the place of a proxy to the client that the proxy has named. It reports false if
// that client has used up its share, or if the place has given way.
func (place *Place) Assign(client netip.Addr) bool {
	p := place.pool
	p.mu.Lock()
	defer p.mu.Unlock()
	if !p.remove(place) {
		return false
	}
	if !p.takeShare(client) {
		p.notes.noteRefusal(client)
		return false
	}
	place.client = client
	p.add(place)
	return true
}

// Touch notes that the place was used at this time. It takes no lock.
func (place *Place) Touch(now time.Time) {
	place.usedAt.Store(int64(now.Sub(place.pool.began)))
	if !place.hasSpoken.Load() {
		place.hasSpoken.Store(true)
	}
}

// Hold keeps the place from giving way until Release. Several holds may overlap.
func (place *Place) Hold() { place.holds.Add(1) }

// Release ends a hold, which counts as a use.
func (place *Place) Release() {
	place.Touch(time.Now())
	place.holds.Add(-1)
}

// Leave frees the place, unless it is free already.
func (place *Place) Leave() {
	place.pool.mu.Lock()
	defer place.pool.mu.Unlock()
	place.pool.remove(place)
}
