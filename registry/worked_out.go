package registry

import "sync"

// WorkedOut keeps what others work out from one version of a record, so that it is done once for
// each. The zero value is ready; nil keeps nothing.
type WorkedOut struct {
	once  sync.Once
	value any
}

// Get returns what work made when it was called first. It must give the same whenever it is called.
func (w *WorkedOut) Get(work func() any) any {
	if w == nil {
		return work()
	}
	w.once.Do(func() { w.value = work() })
	return w.value
}

// Equal reports whether records do not differ by what was worked out from them.
func (w *WorkedOut) Equal(*WorkedOut) bool { return true }
