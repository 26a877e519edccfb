package registry

import "sync"

// WorkedOut caches a value that other packages derive from one version of a record, so that it is
// computed once for each version. The zero value is ready to use. A nil WorkedOut caches nothing.
type WorkedOut struct {
	once  sync.Once
	value any
}

// Get returns the result of work, which it calls only the first time. work must give the same
// result whenever it is called.
func (w *WorkedOut) Get(work func() any) any {
	if w == nil {
		return work()
	}
	w.once.Do(func() { w.value = work() })
	return w.value
}

// Equal always returns true, so that two records never differ by what is cached in them.
func (w *WorkedOut) Equal(*WorkedOut) bool { return true }
