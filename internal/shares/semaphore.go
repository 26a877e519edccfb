package shares

import (
	"context"
	"slices"
	"sync"
)

// Semaphore is a counting semaphore that is fair among parties. Waiting parties are served in turn,
// so a party that makes many requests delays only itself.
type Semaphore struct {
	mu      sync.Mutex // guards what follows
	free    int
	waiting map[string][]chan struct{}
	order   []string // the parties that wait, next one first
}

// NewSemaphore returns a semaphore with the given number of free slots.
func NewSemaphore(slots int) *Semaphore {
	return &Semaphore{free: slots, waiting: map[string][]chan struct{}{}}
}

// Acquire waits for a place, which Release gives back.
func (t *Semaphore) Acquire(ctx context.Context, party string) error {
	t.mu.Lock()
	if t.free > 0 {
		t.free--
		t.mu.Unlock()
		return nil
	}
	place := make(chan struct{})
	if len(t.waiting[party]) == 0 {
		t.order = append(t.order, party)
	}
	t.waiting[party] = append(t.waiting[party], place) // bounded by the number of connections
	t.mu.Unlock()
	select {
	case <-place:
		return nil
	case <-ctx.Done():
		if !t.leave(party, place) {
			t.Release() // The place was granted at the same moment.
		}
		return ctx.Err()
	}
}

// leave removes place from the party's queue, and reports whether it was still there.
func (t *Semaphore) leave(party string, place chan struct{}) bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	at := slices.Index(t.waiting[party], place)
	if at < 0 {
		return false
	}
	if t.waiting[party] = slices.Delete(t.waiting[party], at, at+1); len(t.waiting[party]) == 0 {
		delete(t.waiting, party)
		t.order = slices.DeleteFunc(t.order, func(other string) bool { return other == party })
	}
	return true
}

// Release hands the place to the next party, or keeps it free.
func (t *Semaphore) Release() {
	t.mu.Lock()
	defer t.mu.Unlock()
	if len(t.order) == 0 {
		t.free++
		return
	}
	party := t.order[0]
	t.order = t.order[1:]
	queue := t.waiting[party]
	close(queue[0])
	if len(queue) == 1 {
		delete(t.waiting, party)
		return
	}
	t.waiting[party] = queue[1:]
	t.order = append(t.order, party)
}
