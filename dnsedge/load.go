package dnsedge

import (
	"fmt"
	"runtime"
	"sync"

	"golang.org/x/sync/errgroup"

	"cadastre/internal/panics"
)

// loadChainMin and loadChainMax bound how many NSEC3 records wait before they are written into pages.
const (
	loadChainMin = 1 << 16
	loadChainMax = 1 << 18
)

// zoneLoad gathers a zone that is loaded whole, from parts that are filled side by side. Unlike
// changes to a zone, its names need no look-up and no copy of what is there before.
type zoneLoad struct {
	zone    *Zone
	classes sharedClasses

	mu    sync.Mutex
	parts []*zonePart
}

// zonePart is what one goroutine has loaded.
type zonePart struct {
	load  *zoneLoad
	names namesPart
	chain *chainTxn
	order []orderChange
	// scratch has the records of the owner at hand.
	scratch []byte
}

// newPart returns the function that adds owners to a new part.
func (l *zoneLoad) newPart() func(Owner) error {
	p := &zonePart{load: l, names: namesPart{seed: l.zone.names.seed, children: make(map[string]uint32)}}
	p.begin(new(chain))
	l.mu.Lock()
	defer l.mu.Unlock()
	l.parts = append(l.parts, p)
	return p.add
}

func (p *zonePart) begin(base *chain) {
	p.chain = &chainTxn{base: base, shared: &p.load.classes}
}

func (p *zonePart) add(o Owner) error {
	key, rrs, err := p.load.zone.parse(p.scratch[:0], o)
	if err != nil {
		return err
	}
	p.scratch = rrs
	if !o.NSEC3 {
		if len(rrs) > 0 {
			p.names.add(key, rrs)
		}
		if len(rrs.rrset(typeNSEC)) > 0 {
			p.order = append(p.order, orderChange{key: key, add: true})
		}
		return nil
	}
	if err := p.chain.setLabel(key, rrs); err != nil {
		return fmt.Errorf("owner %s: %w", o.Name, err)
	}
	// Chunks as large as what is there already keep the copying linear, if hashes come in no order.
	if len(p.chain.changes) >= min(max(loadChainMin, p.chain.base.records), loadChainMax) {
		p.begin(p.chain.commit())
	}
	return nil
}

// finish puts everything into the zone, which nobody reads yet.
func (l *zoneLoad) finish() error {
	var names []*namesPart
	var order []orderChange
	for _, p := range l.parts {
		names, order, p.order = append(names, &p.names), append(order, p.order...), nil
	}
	z := l.zone
	return inParallel(3, func(task int) (err error) {
		switch task {
		case 0:
			z.names, err = buildTable(z.names.seed, names, groupOctets)
		case 1:
			z.chain = l.joinChain()
		default:
			z.order = z.order.with(order)
		}
		return err
	})
}

// joinChain makes one chain of those of the parts.
func (l *zoneLoad) joinChain() *chain {
	whole := &chain{classes: l.classes.txn.classes}
	for _, p := range l.parts {
		for i, d := range &p.chain.commit().dirs {
			if d != nil && whole.dirs[i] != nil { // a source had better give a range of hashes to one part
				d = whole.dirs[i].with(d.all())
			}
			if d != nil {
				whole.put(i, d)
			}
		}
		p.chain = nil
	}
	if whole.octets >= compactLoaded {
		groups := groupsOf(whole.octets, chainDirs, groupOctets)
		for group := range groups {
			whole.compactGroup(group, groups)
		}
	}
	return whole
}

// inParallel calls fn for the numbers below n, on all processors, and returns the first error.
func inParallel(n int, fn func(i int) error) error {
	var group errgroup.Group
	group.SetLimit(runtime.GOMAXPROCS(0))
	for i := range n {
		group.Go(func() (err error) {
			defer panics.Return(&err)
			return fn(i)
		})
	}
	return group.Wait()
}
