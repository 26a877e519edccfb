package console

import (
	"context"
	"net/http"
	"net/url"
	"strings"
	"time"

	"cadastre/internal/recheck"
	"cadastre/internal/webserver"
	"cadastre/query/invoice"
	"cadastre/registry"
	"cadastre/store"
)

const (
	contentSecurityPolicy = "default-src 'none'; script-src 'self'; style-src 'self'; font-src 'self'; img-src 'self'; connect-src 'self'; " +
		"form-action 'self'; base-uri 'none'; frame-ancestors 'none'; require-trusted-types-for 'script'; trusted-types console"
	// maxRequests limits the requests that are served at once, and maxRequestsOfOne limits those of
	// one registrar or of staff.
	maxRequests, maxRequestsOfOne = 96, 32
	// smallFormBytes limits the size of a form from a stranger, a client that is not logged in.
	smallFormBytes = 128 << 10
	// maxUploads limits how many forms larger than smallFormBytes are in memory at once, and
	// maxUploadsOfOne limits those of one registrar or of staff.
	maxUploads, maxUploadsOfOne = 6, 3
	// leaderTimeout is how long a page waits for the leader's confirmation before it shows the
	// node's own state.
	leaderTimeout = 3 * time.Second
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
		// HSTS applies to all ports of a host name. For localhost it would affect every other
		// server on the machine of whoever tries the console, so it is left out there.
		if host := (&url.URL{Host: strings.ToLower(r.Host)}).Hostname(); !strings.HasSuffix("."+strings.TrimSuffix(host, "."), ".localhost") {
			h.Set("Strict-Transport-Security", "max-age=31536000")
		}
		if r.ContentLength != 0 {
			// fails only if the connection has failed
			_ = http.NewResponseController(w).SetReadDeadline(time.Now().Add(webserver.TransferTimeout))
		}
		next.ServeHTTP(&webserver.Writer{ResponseWriter: w}, r)
	})
}

// add registers the handlers of a route.
func (s *Server) add(r *route) {
	handle := func(pattern string, answer func(*request) error) {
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
			handle(method+r.Path, func(req *request) error { return req.serveChange(r.Change) })
		}
	}
	if r.List == nil {
		return
	}
	handle("GET "+r.Path, func(req *request) error { return req.answerList(r) })
	if !strings.HasSuffix(r.Path, "}") { // a final wildcard already matches .csv and .json
		handle("GET "+r.Path+".csv", func(req *request) error { return req.answerList(r) })
		handle("GET "+r.Path+".json", func(req *request) error { return req.answerList(r) })
	}
}

func (req *request) answerList(r *route) error {
	ending := ""
	for _, known := range []string{".csv", ".json"} {
		if strings.HasSuffix(req.r.URL.Path, known) {
			ending = known
			req.zone = timeZone{}
		}
	}
	if open, endsInWildcard := strings.CutSuffix(r.Path, "}"); endsInWildcard {
		name := open[strings.LastIndexByte(open, '{')+1:]
		req.r.SetPathValue(name, strings.TrimSuffix(req.path(name), ending))
		if err := req.admit(r); err != nil {
			return err
		}
	}
	l, err := r.List(req)
	if err != nil || l == nil {
		return err
	}
	if err := req.nameRegistrars(l, ending != ""); err != nil {
		return err
	}
	return req.serveList(l, ending)
}

func (s *Server) handler(r *route, answer func(*request) error) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, in *http.Request) {
		req := &request{server: s, w: w, r: in, ctx: in.Context()}
		err := req.serve(r, answer)
		switch {
		case err == nil:
		case w.(*webserver.Writer).HasStarted:
			s.cfg.Logger.Warn("download cut off", "route", in.Pattern, "error", err)
			panic(http.ErrAbortHandler) // so that part of a file does not pass for the whole
		default:
			req.fail(err)
		}
	})
}

// serve identifies the viewer, checks the route's access and the limits, reads the form, and calls
// answer.
func (req *request) serve(r *route, answer func(*request) error) (err error) {
	s := req.server
	defer s.cfg.Panics.Catch(&err, "route", req.r.Pattern)
	if err := req.catchUp(); err != nil {
		return err
	}
	if err := req.identify(); err != nil {
		return err
	}
	if r.Access.Public || req.viewer == nil {
		return req.serveStranger(r, answer)
	}
	if err := req.admit(r); err != nil {
		return err
	}
	if !s.requests.Take(req.Registrar) {
		return errTooManyPages()
	}
	defer s.requests.Release(req.Registrar)
	if !webserver.KeepPlace(req.r, req.Registrar != "") {
		return errTooManyPages()
	}
	if req.r.ContentLength < 0 || req.r.ContentLength > smallFormBytes {
		if !s.uploads.Take(req.Registrar) {
			return errTooManyPages()
		}
		defer s.uploads.Release(req.Registrar)
	}
	if err := req.readForm(maxFormBytes); err != nil {
		return err
	}
	// Reading a body takes time, so check the viewer's login and rights again.
	if req.r.ContentLength != 0 {
		if err := req.requireSameViewer(); err != nil {
			return err
		}
		if err := req.admit(r); err != nil {
			return err
		}
	}
	req.keepSession()
	req.admin = s.cfg.Cluster.Admin(Caller{Registrar: req.Registrar, Name: req.Name, ReadsLocally: true})
	if req.isReadOnly && r.Post != nil && req.r.Method == http.MethodPost {
		return errReadOnly()
	}
	if req.r.Method == http.MethodPost {
		return answer(req)
	}
	return req.whileLoggedIn(answer)
}

// whileLoggedIn calls answer to make a page or a download, and cancels it if the viewer loses a
// right meanwhile.
func (req *request) whileLoggedIn(answer func(*request) error) error {
	admitted := *req
	person := req.Person
	check := func() (err error) {
		now := &request{server: admitted.server, r: admitted.r, ctx: admitted.ctx, isReadOnly: admitted.isReadOnly}
		defer now.server.cfg.Panics.Catch(&err, "route", now.r.Pattern)
		if err := now.identify(); err != nil || (now.viewer != nil && now.KeepsRightsOf(&person)) {
			return err
		}
		return unproven("Your login has ended, or your roles have changed")
	}
	defer func() { req.ctx = admitted.ctx }() // for the page that shows an error
	return recheck.Run(req.ctx, check, func(ctx context.Context) error {
		req.ctx = ctx
		return answer(req)
	})
}

// serveStranger serves a public route, or asks a client that is not logged in to log in.
func (req *request) serveStranger(r *route, answer func(*request) error) error {
	if !r.Access.Public {
		return req.askToLogIn()
	}
	if err := req.readForm(smallFormBytes); err != nil {
		return err
	}
	return answer(req)
}

func errTooManyPages() error {
	return &registry.Error{Code: registry.CodeOverloaded, Reason: "Too many pages are being made at once. Try again in a moment"}
}

// catchUp waits until this node has applied every change that any node has acknowledged, such as
// the viewer's own changes, or the end of a login or a role. If that fails within leaderTimeout,
// the request is read-only. It also sets the request's time and time zone.
func (req *request) catchUp() error {
	ctx, cancel := context.WithTimeout(req.ctx, leaderTimeout)
	defer cancel()
	req.isReadOnly = req.server.cfg.Cluster.CatchUp(ctx) != nil
	return req.view(func(tx *store.ReadTx) error {
		req.now, req.hasSessions = tx.Now(), tx.FeatureLevel() >= registry.LevelConsoleSessions
		req.zone = timeZone{invoice.PublicTimeZone(tx, nil)}
		req.typedZone = req.zone
		if wall := time.Now().UTC(); tx.ClockMode() == registry.ClockSystem && !req.isReadOnly && wall.After(req.now) {
			req.now = wall // the state's time moves only with the log
		}
		return nil
	})
}
