package rdap_test

import (
	"crypto/tls"
	"net/http"
	"sync/atomic"
	"testing"
	"time"

	"cadastre/rdap"
	"cadastre/store"
)

type faulty struct {
	*store.Store
	isFaulty atomic.Bool
}

func (f *faulty) View(fn func(tx *store.ReadTx) error) error {
	if f.isFaulty.Load() {
		panic("a fault of the program")
	}
	return f.Store.View(fn)
}

// TestPanicCostsOneConnection asks over both protocols.
func TestPanicCostsOneConnection(t *testing.T) {
	config, pool := serverTLS(t)
	state := &faulty{Store: newStore(t)}
	w := newWorld(t, func(cfg *rdap.Config) { cfg.TLS, cfg.Viewer = config, state })
	w.run(t)
	asked := uint64(0)
	for _, isSecond := range []bool{false, true} {
		client := &http.Client{Transport: &http.Transport{TLSClientConfig: &tls.Config{RootCAs: pool}, ForceAttemptHTTP2: isSecond}, Timeout: 20 * time.Second}
		ask := func() (*http.Response, error) {
			return client.Get("https://" + w.Addr().String() + "/domain/one.example")
		}
		state.isFaulty.Store(true)
		if response, err := ask(); err == nil {
			t.Errorf("a fault of the program is answered %s", response.Status)
		}
		state.isFaulty.Store(false)
		asked++
		response, err := ask()
		if err != nil {
			t.Fatal(err)
		}
		if _ = response.Body.Close(); response.StatusCode != http.StatusOK {
			t.Errorf("after the fault: %s", response.Status)
		}
		client.CloseIdleConnections()
	}
	if got := w.Stats().Panics; got < asked { // a client may ask again by itself
		t.Errorf("%d panics are counted, want %d at least", got, asked)
	}
}
