// Package places bounds what strangers can keep open, such as the connections of a port. When all
// places are taken, the idlest gives way, so a crowd cannot keep a newcomer out.
//
// Start with places.go.
package places

import (
	"context"
	"io"
	"log/slog"
	"net/netip"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"cadastre/internal/pause"
	"cadastre/internal/prefixlimit"
)

const (
	// SpareDivisor gives a room an eighth more places, which only Resize can take. So an occupant
	// that grows for a moment displaces nobody, even if the room is full.
	SpareDivisor = 8
	// queueRetry is the pause between two looks for a place.
	queueRetry = 2 * time.Millisecond
)

// Room is a number of places. Several pools may share one, so that each can use what the others
// leave free. Their occupants then give way to each other.
type Room struct {
	limit int
	// began is the origin of the places' times, which a step of the wall clock does not change.
	began time.Time

	mu        sync.Mutex // guards what follows, and the client and the size of each place
	count     int
	arrivals  int64
	byNetwork map[netip.Prefix][]*Place
}

// Pool gives one service the places of a room, with a share of them for each client.
type Pool struct {
	*Room
	shares *prefixlimit.Connections
	notes  *notes
}

// Place is the place of one connection or form.
type Place struct {
	pool     *Pool
	occupant io.Closer
	client   netip.Addr
	// size is 1 at first. After Resize(3), the occupant takes three of the room's places.
	size int
	// number is its position among the arrivals of the room.
	number int64
	// cameAt and usedAt count nanoseconds since the room began.
	cameAt   time.Duration
	usedAt   atomic.Int64
	isSilent atomic.Bool
	holds    atomic.Int32
}

// NewRoom returns a room with limit places.
func NewRoom(limit int) *Room {
	return &Room{limit: limit, began: time.Now(), byNetwork: map[netip.Prefix][]*Place{}}
}

// Limit returns how many places the room has.
func (r *Room) Limit() int { return r.limit }

// NewPool returns a pool in which one client may have ofClient places, and the network around it
// eight times as many. Loopback has no such share.
func (r *Room) NewPool(ofClient int, logger *slog.Logger) *Pool {
	return &Pool{Room: r, shares: prefixlimit.NewConnections(ofClient), notes: newNotes(logger)}
}

// New returns a pool with a room of its own.
func New(limit, ofClient int, logger *slog.Logger) *Pool {
	return NewRoom(limit).NewPool(ofClient, logger)
}

// Enter finds a place for the occupant, and closes the occupants that give way to it. It returns
// nil if the client has used up its share, or if all places are held. The place is silent until its
// first Touch.
//
// The zero address stands for a client without a share, such as a trusted proxy.
func (p *Pool) Enter(client netip.Addr, occupant io.Closer) *Place {
	if !p.takeShare(client) { // this comes first, so that a client beyond its share displaces nobody
		return nil
	}
	place := &Place{pool: p, occupant: occupant, client: client, size: 1}
	place.MarkSilent()
	if !p.admit(place, false) {
		p.returnShare(client)
		p.notes.noteFull(client, p.limit)
		return nil
	}
	return place
}

// Queue is Enter for a port that gets bursts of honest clients, who must not displace each other.
// It waits while the pool is busy with such clients, and further ones wait in the kernel's backlog.
// It returns nil if the client has used up its share, or if ctx ends.
//
// The place is not silent until MarkSilent, because in a burst the node is late to read.
func (p *Pool) Queue(ctx context.Context, client netip.Addr, occupant io.Closer) *Place {
	if !p.takeShare(client) {
		return nil
	}
	place := &Place{pool: p, occupant: occupant, client: client, size: 1}
	for !p.admit(place, true) {
		p.notes.logFull(client, p.limit)
		if pause.For(ctx, queueRetry) != nil {
			p.returnShare(client)
			return nil
		}
	}
	return place
}

// admit adds the place, if space can be made for it.
func (p *Pool) admit(place *Place, canWait bool) bool {
	p.mu.Lock()
	displaced, hasSpace := p.makeSpace(p.limit-place.size, canWait)
	if hasSpace {
		p.arrivals++
		place.number = p.arrivals
		place.cameAt = time.Since(p.began)
		place.usedAt.Store(int64(place.cameAt))
		p.add(place)
	}
	p.mu.Unlock()
	closeDisplaced(displaced)
	return hasSpace
}

// makeSpace displaces occupants until no more than most places are taken.
func (r *Room) makeSpace(most int, canWait bool) (displaced []*Place, hasSpace bool) {
	for r.count > most {
		place, isWorthWaiting := r.chooseDisplaced(time.Since(r.began))
		if place == nil || canWait && isWorthWaiting {
			return displaced, false
		}
		r.remove(place)
		displaced = append(displaced, place)
	}
	return displaced, true
}

func closeDisplaced(displaced []*Place) {
	for _, place := range displaced {
		_ = place.occupant.Close() // whoever serves it notices
		place.pool.notes.noteFull(place.client, place.pool.limit)
	}
}

func (p *Pool) takeShare(client netip.Addr) bool {
	if client.IsValid() && !p.shares.Enter(client) {
		p.notes.noteShareUsedUp(client)
		return false
	}
	return true
}

func (p *Pool) returnShare(client netip.Addr) {
	if client.IsValid() {
		p.shares.Leave(client)
	}
}

func (r *Room) add(place *Place) {
	network := prefixlimit.Network(place.client)
	r.byNetwork[network] = append(r.byNetwork[network], place)
	r.count += place.size
}

// remove frees a place and its client's share. It reports whether the place was taken.
func (r *Room) remove(place *Place) bool {
	network := prefixlimit.Network(place.client)
	at := slices.Index(r.byNetwork[network], place)
	if at < 0 {
		return false
	}
	r.byNetwork[network] = slices.Delete(r.byNetwork[network], at, at+1)
	if len(r.byNetwork[network]) == 0 {
		delete(r.byNetwork, network)
	}
	r.count -= place.size
	place.pool.returnShare(place.client)
	return true
}

// Count returns how many places are taken.
func (r *Room) Count() int {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.count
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
		return false
	}
	place.client = client
	p.add(place)
	return true
}

// Touch notes that the place was used at this time. It takes no lock.
func (place *Place) Touch(now time.Time) {
	place.usedAt.Store(int64(now.Sub(place.pool.began)))
	if place.isSilent.Load() {
		place.isSilent.Store(false)
	}
}

// MarkSilent notes that the node waits for the client's first message. Touch ends that.
func (place *Place) MarkSilent() { place.isSilent.Store(true) }

// Resize gives the occupant size places, because it takes that much memory. If too few
// are free, others give way, or the place itself does.
func (place *Place) Resize(size int) {
	p := place.pool
	var displaced []*Place
	p.mu.Lock()
	if slices.Contains(p.byNetwork[prefixlimit.Network(place.client)], place) {
		p.count += size - place.size
		place.size = size
		displaced, _ = p.makeSpace(p.limit+p.limit/SpareDivisor, false)
	}
	p.mu.Unlock()
	closeDisplaced(displaced)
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
