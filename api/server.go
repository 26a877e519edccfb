package api

import (
	"cmp"
	"context"
	"crypto/x509"
	"log/slog"
	"net/http"
	"net/url"
	"path"
	"slices"
	"strings"
	"sync"
	"time"

	"cadastre/cluster/clusterpb"
	"cadastre/fsm/fsmpb"
	"cadastre/internal/panics"
	"cadastre/internal/shares"
	"cadastre/internal/webserver"
	"cadastre/registry"
	"cadastre/store"
)

// State is the node's copy of the registry.
type State interface {
	View(func(*store.ReadTx) error) error
	LongView(context.Context, func(context.Context, *store.ReadTx) error) error
}

// Cluster gives the API access to the admin service and to the Raft log.
type Cluster interface {
	// Admin returns a client of the Admin service that calls with the caller's rights.
	Admin(AdminCaller) clusterpb.AdminClient
	// Admit checks whether the caller may make a call of the Admin service, without making the
	// call.
	Admit(ctx context.Context, caller AdminCaller, method string, request any) error
	// CatchUp returns once the state holds all that was acknowledged anywhere.
	CatchUp(context.Context) error
	// Identify returns the owner of a certificate that TLS has verified.
	Identify(context.Context, *x509.Certificate) (*fsmpb.SessionOpen, error)
	// Propose commits a command directly. It is used only to record that somebody reads personal
	// data or uses a token, and to store an answer for repeated requests. All else goes through
	// Admin.
	Propose(context.Context, *fsmpb.Command) (*fsmpb.Result, error)
}

// AdminCaller is a person who has been identified, and how that person calls.
type AdminCaller struct {
	Registrar registry.RegistrarID
	Name      string
	// ReadsLocally makes reads use the node's state as it is, without catching up with the leader.
	ReadsLocally bool
	IsUrgent     bool
	// FirstRequest, if set, is the id of the first command. The ids of further commands count on
	// from it.
	FirstRequest *fsmpb.RequestID
	// Seen is the version that the first command is based on, if any.
	Seen *fsmpb.Seen
	// ClTRID is the client transaction id of the commands that have none.
	ClTRID string
}

// Config holds the dependencies and settings of a Server.
type Config struct {
	NodeID string
	// RequestsPerSecond is the sustained rate of one person; 0 means DefaultRequestsPerSecond.
	RequestsPerSecond int

	State   State
	Cluster Cluster
	EPP     EPPService
	Logger  *slog.Logger
	Panics  *panics.Guard
}

// Server is the API of one node.
type Server struct {
	cfg     Config
	mux     *http.ServeMux
	limits  *limits
	sorts   *shares.Places[registry.RegistrarID]
	usage   usage
	hashing sync.Mutex
}

// New returns an API that does not serve yet.
func New(cfg Config) *Server {
	s := &Server{cfg: cfg, mux: http.NewServeMux(), limits: newLimits(cmp.Or(cfg.RequestsPerSecond, DefaultRequestsPerSecond))}
	s.sorts = shares.New[registry.RegistrarID](maxSorts, maxSortsOfParty, maxSortsOfParty)
	for _, r := range routes() {
		s.mux.HandleFunc(r.method+" "+r.path, func(w http.ResponseWriter, in *http.Request) { s.serveRoute(&r, w, in) })
	}
	description := sync.OnceValues(OpenAPI)
	s.mux.HandleFunc("GET "+openAPIPath, func(w http.ResponseWriter, in *http.Request) {
		content, err := description()
		if err == nil {
			err = s.limits.admitStranger(in)
		}
		if err != nil {
			s.fail(w, in, err)
			return
		}
		writeJSON(w, http.StatusOK, jsonType, content)
	})
	return s
}

// Serve answers on the port until ctx ends.
func (s *Server) Serve(ctx context.Context, port webserver.Port) error {
	return webserver.Serve(ctx, s, []webserver.Port{port}, s.cfg.Logger)
}

// ServeHTTP implements http.Handler.
func (s *Server) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	w.Header().Set("Cache-Control", "no-store")
	w.Header().Set("X-Content-Type-Options", "nosniff")
	control := http.NewResponseController(w)
	// This fails only if the connection has failed.
	_ = control.SetWriteDeadline(time.Now().Add(requestTimeout + webserver.TransferTimeout))
	if r.ContentLength != 0 {
		_ = control.SetReadDeadline(time.Now().Add(bodyTimeout))
	}
	// A browser sends its client certificate whichever page makes the request, so requests from the
	// pages of other sites must be refused.
	if err := new(http.CrossOriginProtection).Check(r); err != nil {
		s.fail(w, r, forbidden("the pages of other sites may not call the API"))
		return
	}
	// Such a path comes from joining a base URL that ends in a slash with a path from the OpenAPI
	// file.
	if strings.HasPrefix(r.URL.Path, "//") {
		r = r.Clone(r.Context())
		r.URL.Path, r.URL.RawPath = r.URL.Path[1:], strings.TrimPrefix(r.URL.RawPath, "/")
	}
	if !s.hasRoute(r.Method, r.URL) {
		s.fail(w, r, s.noRoute(w, r))
		return
	}
	s.mux.ServeHTTP(w, r)
}

// hasRoute reports whether a route matches the method and the path. It returns false for a path
// that http.ServeMux would redirect.
func (s *Server) hasRoute(method string, address *url.URL) bool {
	_, pattern := s.mux.Handler(&http.Request{Method: method, URL: address})
	return pattern != "" && path.Clean(address.EscapedPath()) == address.EscapedPath()
}

func (s *Server) noRoute(w http.ResponseWriter, r *http.Request) error {
	methods := []string{http.MethodGet, http.MethodPost, http.MethodPut, http.MethodPatch, http.MethodDelete}
	allowed := strings.Join(slices.DeleteFunc(methods, func(method string) bool { return !s.hasRoute(method, r.URL) }), ", ")
	if allowed == "" {
		return &Problem{Status: http.StatusNotFound, Code: "no_route", Detail: "the API has nothing at this path; " + openAPIPath + " lists what it has"}
	}
	w.Header().Set("Allow", allowed)
	return &Problem{Status: http.StatusMethodNotAllowed, Code: "method_not_allowed", Detail: "this path takes " + allowed}
}

func (s *Server) serveRoute(r *route, w http.ResponseWriter, in *http.Request) {
	c := &call{server: s, route: r, w: &webserver.Writer{ResponseWriter: w}, r: in}
	began := time.Now()
	err := c.serve()
	s.usage.note(r.id, err, time.Since(began))
	switch {
	case err == nil:
	case c.w.HasStarted:
		s.cfg.Logger.Warn("download cut off", "route", in.Pattern, "error", err)
		panic(http.ErrAbortHandler) // so that part of a file does not pass for the whole
	default:
		s.fail(w, in, err)
	}
}
