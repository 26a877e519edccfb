package whois_test

import (
	"strings"
	"sync/atomic"
	"testing"

	"cadastre/store"
	"cadastre/whois"
)

// faulty stands for a state that a number of queries cannot be answered from for a fault of the
// program.
type faulty struct {
	*store.Store
	left atomic.Int32
}

func (f *faulty) View(fn func(tx *store.ReadTx) error) error {
	if f.left.Add(-1) >= 0 {
		panic("a fault of the program")
	}
	return f.Store.View(fn)
}

// TestPanicCostsOneAnswer meets more faults than one client may have connections.
func TestPanicCostsOneAnswer(t *testing.T) {
	state := &faulty{Store: newStore(t)}
	state.left.Store(40)
	s := startWith(t, whois.Config{Viewer: state})
	for i := range 40 {
		if got := ask(t, s, "one.example\r\n"); !strings.Contains(got, "The service has a fault") {
			t.Fatalf("query %d is answered %q", i, got)
		}
	}
	if got := ask(t, s, "one.example\r\n"); !strings.Contains(got, "Domain Name: one.example") {
		t.Errorf("after the faults: %q", got)
	}
	if got := s.Stats().Panics; got != 40 {
		t.Errorf("%d panics are counted, want 40", got)
	}
}
