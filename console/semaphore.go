package console

import "sync"

// semaphore is a semaphore with a limit for each key, so that no registrar or address can take all
// slots. The zero key stands for staff.
type semaphore[K comparable] struct {
	limit, limitPerKey int

	mu    sync.Mutex
	all   int
	taken map[K]int
}

func newSemaphore[K comparable](limit, limitPerKey int) *semaphore[K] {
	return &semaphore[K]{limit: limit, limitPerKey: limitPerKey, taken: map[K]int{}}
}

func (p *semaphore[K]) take(id K) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	var staff K
	if p.taken[id] >= p.limitPerKey || id != staff && p.all >= p.limit { // registrars do not keep staff out
		return false
	}
	p.all++
	p.taken[id]++
	return true
}

func (p *semaphore[K]) release(id K) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.all--
	if p.taken[id]--; p.taken[id] == 0 {
		delete(p.taken, id)
	}
}
