package webserver

import (
	"context"
	"errors"
	"io"
	"net/http"
	"net/netip"
	"sync"
	"time"

	"cadastre/internal/places"
	"cadastre/internal/prefixlimit"
)

// ErrTooManyForms is returned by a body or a writer when its form gets no place, or has given way.
var ErrTooManyForms = errors.New("too many forms are being read")

// exchange is one request with its answer. It holds the place of its connection while the handler
// works, and during a download. It does not while the handler waits for a stranger in any other
// way, or strangers could hold all places by stopping half way.
//
// A form is in memory while it is read, and while an answer that may repeat it is written. So it
// takes a place among the forms during both.
type exchange struct {
	http.ResponseWriter
	admission  *Admission
	conn       *placedConn
	remoteAddr string

	// These belong to the handler's goroutine.
	hasForm, isKept, isOfRegistrar, isDownload bool
	form                                       *places.Place
	writtenBytes                               int

	mu                  sync.Mutex // guards what follows
	isOver, hasGivenWay bool
}

// exchangeKey is the key of the exchange in the context of its request.
type exchangeKey struct{}

func (a *Admission) watchRequests(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		e := &exchange{ResponseWriter: w, admission: a, conn: r.Context().Value(connKey{}).(*placedConn), remoteAddr: r.RemoteAddr}
		e.conn.account(func(u *usage) { u.requests++ })
		e.conn.place.Hold()
		defer e.end(r)
		r = r.WithContext(context.WithValue(r.Context(), exchangeKey{}, e))
		if r.ContentLength != 0 {
			r.Body = &watchedBody{ReadCloser: r.Body, exchange: e}
		}
		next.ServeHTTP(e, r)
	})
}

// KeepPlace says that the request is of staff or of a registrar. Its connection then never gives way
// until the handler returns, however slow the upload or the download is.
//
// It reports false if registrars have used up their part of the places, and the caller then refuses
// the request. The caller must also bound the requests of each party.
func KeepPlace(r *http.Request, isOfRegistrar bool) bool {
	e, isWatched := r.Context().Value(exchangeKey{}).(*exchange)
	if !isWatched || e.isKept {
		return true
	}
	if isOfRegistrar && !e.admission.ofRegistrars.TryAcquire(1) {
		return false
	}
	e.isKept = true
	e.isOfRegistrar = isOfRegistrar
	e.conn.account(func(u *usage) { u.kept++ })
	return true
}

// Unwrap serves http.ResponseController.
func (e *exchange) Unwrap() http.ResponseWriter { return e.ResponseWriter }

func (e *exchange) Write(p []byte) (int, error) {
	if e.isKept {
		return e.ResponseWriter.Write(p)
	}
	e.writtenBytes += len(p)
	if e.writtenBytes >= minDownloadBytes && !e.isDownload && e.admission.downloads.Take(e.findClient()) {
		e.isDownload = true
		e.conn.place.Hold()
	}
	defer e.leaveForms()
	return e.awaitClient(e.ResponseWriter.Write, p)
}

func (e *exchange) findClient() netip.Addr { return prefixlimit.Client(ClientAddr(e.remoteAddr)) }

// watchedBody is the body of an exchange's request.
type watchedBody struct {
	io.ReadCloser
	exchange *exchange
}

func (b *watchedBody) Read(p []byte) (int, error) {
	e := b.exchange
	if e.isKept {
		return b.ReadCloser.Read(p)
	}
	e.hasForm = true
	n, err := e.awaitClient(b.ReadCloser.Read, p)
	if err != nil {
		e.leaveForms()
	}
	if errors.Is(err, ErrTooManyForms) {
		e.hasForm = false // nothing of it is kept, so the refusal needs no place
	}
	return n, err
}

// awaitClient makes a read or a write, during which the connection and the form may give way.
func (e *exchange) awaitClient(transfer func([]byte) (int, error), p []byte) (int, error) {
	if e.isDisplaced() || e.hasForm && !e.enterForms() {
		return 0, ErrTooManyForms
	}
	e.conn.place.Release()
	n, err := transfer(p)
	e.conn.place.Hold()
	if e.isDisplaced() {
		return 0, ErrTooManyForms
	}
	return n, err
}

// enterForms finds a place for the form unless it has one, and notes its progress.
func (e *exchange) enterForms() bool {
	if e.form == nil {
		e.form = e.admission.forms.Enter(e.findClient(), e)
	}
	if e.form == nil {
		return false
	}
	e.form.Touch(time.Now())
	return true
}

func (e *exchange) leaveForms() {
	if e.form != nil {
		e.form.Leave()
		e.form = nil
	}
}

// Close makes the form give way. In HTTP/2, the other requests of the connection go on.
func (e *exchange) Close() error {
	e.mu.Lock()
	defer e.mu.Unlock()
	if e.isOver { // the writer may not be used any more
		return nil
	}
	e.hasGivenWay = true
	return e.setDeadlines(time.Unix(1, 0))
}

func (e *exchange) setDeadlines(at time.Time) error {
	control := http.NewResponseController(e.ResponseWriter)
	return errors.Join(control.SetWriteDeadline(at), control.SetReadDeadline(at))
}

func (e *exchange) isDisplaced() bool {
	e.mu.Lock()
	defer e.mu.Unlock()
	return e.hasGivenWay
}

func (e *exchange) end(r *http.Request) {
	e.leaveForms()
	if e.isKept {
		e.conn.account((*usage).endKept)
	}
	if e.isOfRegistrar {
		e.admission.ofRegistrars.Release(1)
	}
	e.conn.place.Release()
	if e.isDownload {
		e.conn.place.Release()
		e.admission.downloads.Release(e.findClient())
	}
	e.mu.Lock()
	defer e.mu.Unlock()
	e.isOver = true
	if r.ProtoMajor == 2 && (e.hasGivenWay || r.Context().Err() != nil) {
		// A deadline that the handler has set on a closed stream is a timer that nobody stops. It
		// would keep the connection's buffers in memory long after the connection has given way.
		_ = e.setDeadlines(time.Time{}) // HTTP/2 returns no error
	}
	if e.hasGivenWay {
		panic(http.ErrAbortHandler) // so that net/http neither waits for the rest nor sends an empty answer
	}
}
