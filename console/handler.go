package console

import (
	"context"
	"net/http"
	"net/url"
	"strings"
	"time"

	"cadastre/internal/prefixlimit"
	"cadastre/registry"
	"cadastre/store"
)

const (
	contentSecurityPolicy = "default-src 'none'; script-src 'self'; style-src 'self'; font-src 'self'; img-src 'self'; connect-src 'self'; " +
		"form-action 'self'; base-uri 'none'; frame-ancestors 'none'; require-trusted-types-for 'script'; trusted-types console"
	// maxRequests bounds the pages that are being made, maxRequestsOfOne those for one registrar or
	// for staff.
	maxRequests, maxRequestsOfOne = 96, 32
	// smallFormOctets is the most that is read of somebody who is not logged in, and maxStrangers
	// of how many at once.
	smallFormOctets, maxStrangers = 128 << 10, 512
	// maxUploads and maxUploadsOfOne bound the larger forms that are in memory.
	maxUploads, maxUploadsOfOne = 6, 3
	// leaderPatience is how long a page waits for the leader's confirmation before it shows the
	// node's own state.
	leaderPatience = 3 * time.Second
)

func withHeaders(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		h := w.Header()
		h.Set("Content-Security-Policy", contentSecurityPolicy)
		h.Set("Cache-Control", "no-store")
		h.Set("X-Content-Type-Options", "nosniff")
		h.Set("Referrer-Policy", "same-origin")
		h.Set("Cross-Origin-Opener-Policy", "same-origin")
		h.Set("Cross-Origin-Resource-Policy", "same-origin")
		// HSTS holds for all ports of a name, and so for every other server on the machine of whoever tries the console.
		if host := (&url.URL{Host: strings.ToLower(r.Host)}).Hostname(); !strings.HasSuffix("."+strings.TrimSuffix(host, "."), ".localhost") {
			h.Set("Strict-Transport-Security", "max-age=31536000")
		}
		if r.ContentLength != 0 {
			_ = http.NewResponseController(w).SetReadDeadline(time.Now().Add(transferTimeout)) // fails only if the connection has
		}
		next.ServeHTTP(&answerWriter{ResponseWriter: w}, r)
	})
}

// answerWriter gives each write its time, however long a download is, and knows whether the answer
// has begun.
type answerWriter struct {
	http.ResponseWriter
	hasBegun bool
}

func (w *answerWriter) Write(p []byte) (int, error) {
	w.hasBegun = true
	_ = http.NewResponseController(w.ResponseWriter).SetWriteDeadline(time.Now().Add(transferTimeout)) // if that fails, so does the write
	return w.ResponseWriter.Write(p)
}

// add has the route served.
func (s *Server) add(r *route) {
	handle := func(pattern string, answer func(*visit) error) {
		s.routes[pattern] = r
		s.mux.Handle(pattern, s.handler(r, answer))
	}
	if r.Page != nil {
		handle("GET "+r.Path, r.Page)
	}
	if r.Post != nil {
		handle("POST "+r.Path, r.Post)
	}
	if r.Change != nil {
		for _, method := range []string{"GET ", "POST "} {
			handle(method+r.Path, func(v *visit) error { return v.serveChange(r.Change) })
		}
	}
	if r.List == nil {
		return
	}
	handle("GET "+r.Path, func(v *visit) error { return v.answerList(r) })
	if !strings.HasSuffix(r.Path, "}") { // a wildcard matches the ending too
		handle("GET "+r.Path+".csv", func(v *visit) error { return v.answerList(r) })
		handle("GET "+r.Path+".json", func(v *visit) error { return v.answerList(r) })
	}
}

func (v *visit) answerList(r *route) error {
	ending := ""
	for _, known := range []string{".csv", ".json"} {
		if strings.HasSuffix(v.r.URL.Path, known) {
			ending = known
		}
	}
	if open, endsInWildcard := strings.CutSuffix(r.Path, "}"); endsInWildcard {
		name := open[strings.LastIndexByte(open, '{')+1:]
		v.r.SetPathValue(name, strings.TrimSuffix(v.path(name), ending))
		if err := v.admit(r); err != nil {
			return err
		}
	}
	l, err := r.List(v)
	if err != nil || l == nil {
		return err
	}
	return v.serveList(l, ending)
}

func (s *Server) handler(r *route, answer func(*visit) error) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, request *http.Request) {
		v := &visit{server: s, w: w, r: request, ctx: request.Context()}
		err := v.serve(r, answer)
		switch {
		case err == nil:
		case w.(*answerWriter).hasBegun:
			s.cfg.Logger.Warn("download cut off", "route", request.Pattern, "error", err)
			panic(http.ErrAbortHandler) // so that part of a file does not pass for the whole
		default:
			v.fail(err)
		}
	})
}

func (v *visit) serve(r *route, answer func(*visit) error) (err error) {
	s := v.server
	defer s.cfg.Panics.Catch(&err, "route", v.r.Pattern)
	if err := v.catchUp(); err != nil {
		return err
	}
	if err := v.identify(); err != nil {
		return err
	}
	if r.Who.Public || v.viewer == nil {
		return v.serveStranger(r, answer)
	}
	if err := v.admit(r); err != nil {
		return err
	}
	if !s.requests.take(v.Registrar) {
		return errTooManyPages()
	}
	defer s.requests.release(v.Registrar)
	if v.r.ContentLength < 0 || v.r.ContentLength > smallFormOctets {
		if !s.uploads.take(v.Registrar) {
			return errTooManyPages()
		}
		defer s.uploads.release(v.Registrar)
	}
	if err := v.readForm(maxFormOctets); err != nil {
		return err
	}
	if v.r.ContentLength != 0 {
		if err := v.requireSameViewer(); err != nil {
			return err
		}
		if err := v.admit(r); err != nil {
			return err
		}
	}
	v.keepSession()
	v.admin = s.cfg.Cluster.Admin(Caller{Registrar: v.Registrar, Name: v.Name, ReadsLocally: true})
	if v.isReadOnly && r.Post != nil && v.r.Method == http.MethodPost {
		return errReadOnly()
	}
	return answer(v)
}

func (v *visit) serveStranger(r *route, answer func(*visit) error) error {
	if v.r.ContentLength != 0 {
		client := prefixlimit.Client(clientOf(v.r.RemoteAddr))
		if !v.server.strangers.take(client) {
			return errTooManyPages()
		}
		defer v.server.strangers.release(client)
	}
	if !r.Who.Public {
		return v.askToLogIn()
	}
	if err := v.readForm(smallFormOctets); err != nil {
		return err
	}
	return answer(v)
}

func errTooManyPages() error {
	return &registry.Error{Code: registry.CodeOverloaded, Reason: "Too many pages are being made at once. Try again in a moment"}
}

// catchUp waits until the node has every change that was acknowledged, on whichever node: the
// viewer's own, and the end of a login or a role.
func (v *visit) catchUp() error {
	ctx, cancel := context.WithTimeout(v.ctx, leaderPatience)
	defer cancel()
	v.isReadOnly = v.server.cfg.Cluster.CatchUp(ctx) != nil
	return v.view(func(tx *store.ReadTx) error {
		v.now, v.hasSessions = tx.Now(), tx.FeatureLevel() >= registry.LevelConsoleSessions
		if wall := time.Now().UTC(); tx.ClockMode() == registry.ClockSystem && !v.isReadOnly && wall.After(v.now) {
			v.now = wall // the state's time moves only with the log
		}
		return nil
	})
}
