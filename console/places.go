package console

import (
	"sync"

	"cadastre/registry"
)

// places bounds work that is under way, so that the people of one registrar cannot take all of it. Staff count as one registrar.
type places struct {
	most, mostOfOne int

	mu    sync.Mutex
	all   int
	taken map[registry.RegistrarID]int
}

func newPlaces(most, mostOfOne int) *places {
	return &places{most: most, mostOfOne: mostOfOne, taken: map[registry.RegistrarID]int{}}
}

func (p *places) take(id registry.RegistrarID) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.taken[id] >= p.mostOfOne || id != "" && p.all >= p.most { // registrars do not keep staff out
		return false
	}
	p.all++
	p.taken[id]++
	return true
}

func (p *places) release(id registry.RegistrarID) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.all--
	p.taken[id]--
}
