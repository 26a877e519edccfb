package seed

import (
	"context"
	"sync"
	"sync/atomic"
	"time"

	"cadastre/internal/pause"
)

// Pacer spreads bytes over time; those who share one share its rate.
type Pacer struct {
	bytesPerSecond atomic.Int64 // 0: as fast as it goes

	mu   sync.Mutex
	next time.Time // when the line is free again
}

// NewPacer returns a pacer of so many bytes a second, 0 for as fast as it goes.
func NewPacer(bytesPerSecond int64) *Pacer {
	p := &Pacer{}
	p.SetRate(bytesPerSecond)
	return p
}

// SetRate changes the rate for what comes after.
func (p *Pacer) SetRate(bytesPerSecond int64) { p.bytesPerSecond.Store(bytesPerSecond) }

// Wait returns when n bytes may go, or with the cause that ended ctx.
func (p *Pacer) Wait(ctx context.Context, n int) error {
	if p == nil {
		return ctx.Err()
	}
	rate := p.bytesPerSecond.Load()
	if rate <= 0 {
		return ctx.Err()
	}
	p.mu.Lock()
	now := time.Now()
	if p.next.Before(now) {
		p.next = now
	}
	until := p.next
	p.next = p.next.Add(time.Duration(float64(n) / float64(rate) * float64(time.Second)))
	p.mu.Unlock()
	if delay := until.Sub(now); delay > 0 {
		return pause.For(ctx, delay)
	}
	return ctx.Err()
}
