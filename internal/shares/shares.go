// Package shares divides a number of places among parties that do not trust each other.
package shares

import "sync"

// Places is a semaphore with a limit for each party, so that no registrar or address can take all
// places. The zero value of K stands for staff, whom the other parties cannot lock out.
type Places[K comparable] struct {
	total, ofParty, ofStaff int

	mu    sync.Mutex
	all   int
	taken map[K]int
}

// New returns a semaphore with total places, of which one party may have ofParty. Staff may have
// ofStaff places, even beyond the total.
func New[K comparable](total, ofParty, ofStaff int) *Places[K] {
	return &Places[K]{total: total, ofParty: ofParty, ofStaff: ofStaff, taken: map[K]int{}}
}

// Take gives the party a place, unless there is none for it.
func (p *Places[K]) Take(party K) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	var staff K
	isFull := p.taken[party] >= p.ofParty || p.all >= p.total
	if party == staff {
		isFull = p.taken[party] >= p.ofStaff
	}
	if isFull {
		return false
	}
	p.all++
	p.taken[party]++
	return true
}

// Release gives back a place that the party has taken.
func (p *Places[K]) Release(party K) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.all--
	if p.taken[party]--; p.taken[party] == 0 {
		delete(p.taken, party)
	}
}
