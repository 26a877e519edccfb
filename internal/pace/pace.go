// Package pace decides when the next batch of commands is sent. Batches should be large under load,
// but a command should not have to wait for a distant node to answer the previous batch.
//
// A batch is sent at once if no other is under way. Otherwise it is sent when all batches under way
// have ended, or after a gap that grows with the size of the previous batch, whichever comes first.
// The gap does not depend on the round trip: it stands for the time in which the processors are
// busy anyway.
//
// Start with pace.go.
package pace

import (
	"sync"
	"time"
)

const (
	// minGap is about what a commit takes on a LAN.
	minGap = 2 * time.Millisecond
	// gapPerCommand is about the processor time that a command costs a cluster. Batches grow only
	// while commands come faster than that.
	gapPerCommand = 500 * time.Microsecond
	// maxGap is the longest that a command waits, under any load and at any distance.
	maxGap = 20 * time.Millisecond
)

// Pacer paces the batches of one sender. The zero value is ready for use.
type Pacer struct {
	mu       sync.Mutex
	underWay int
	next     time.Time     // when the gap ends
	idle     chan struct{} // closed when no batch is under way any more; nil if nobody waits
}

// Wait returns when the next batch should be sent, or when stop is closed.
func (p *Pacer) Wait(stop <-chan struct{}) {
	p.mu.Lock()
	gap := time.Until(p.next)
	if p.underWay == 0 || gap <= 0 {
		p.mu.Unlock()
		return
	}
	if p.idle == nil {
		p.idle = make(chan struct{})
	}
	idle := p.idle
	p.mu.Unlock()
	timer := time.NewTimer(gap)
	defer timer.Stop()
	select {
	case <-idle:
	case <-timer.C:
	case <-stop:
	}
}

// Begin records that a batch with the given number of commands is being sent. The caller must call
// End afterwards.
func (p *Pacer) Begin(commands int) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.underWay++
	p.next = time.Now().Add(min(minGap+time.Duration(commands)*gapPerCommand, maxGap))
}

// End records that a batch was answered or has failed.
func (p *Pacer) End() {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.underWay--; p.underWay == 0 && p.idle != nil {
		close(p.idle)
		p.idle = nil
	}
}
