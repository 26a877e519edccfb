package console

import "sync"

// places is a semaphore with a limit for each key, so that no registrar or address can take all
// slots. The zero key stands for staff.
type places[K comparable] struct {
	most, mostOfOne int

	mu    sync.Mutex
	all   int
	taken map[K]int
}

func newPlaces[K comparable](most, mostOfOne int) *places[K] {
	return &places[K]{most: most, mostOfOne: mostOfOne, taken: map[K]int{}}
}

func (p *places[K]) take(id K) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	var staff K
	if p.taken[id] >= p.mostOfOne || id != staff && p.all >= p.most { // registrars do not keep staff out
		return false
	}
	p.all++
	p.taken[id]++
	return true
}

func (p *places[K]) release(id K) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.all--
	if p.taken[id]--; p.taken[id] == 0 {
		delete(p.taken, id)
	}
}
