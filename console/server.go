package console

import (
	"cmp"
	"context"
	"crypto/x509"
	"fmt"
	"html/template"
	"log/slog"
	"net/http"
	"net/url"
	"strings"
	"sync"

	"golang.org/x/sync/errgroup"

	"cadastre/cluster/clusterpb"
	"cadastre/fsm/fsmpb"
	"cadastre/internal/openid"
	"cadastre/internal/panics"
	"cadastre/internal/prefixlimit"
	"cadastre/internal/shares"
	"cadastre/internal/webserver"
	"cadastre/query/ledger"
	"cadastre/query/texts"
	"cadastre/registry"
	"cadastre/store"
)

// State is the node's copy of the registry.
type State interface {
	View(func(*store.ReadTx) error) error
	LongView(context.Context, func(context.Context, *store.ReadTx) error) error
}

// Cluster gives the console access to the other nodes and to the log.
type Cluster interface {
	// Admin returns a client of the Admin service that acts with the caller's rights.
	Admin(Caller) clusterpb.AdminClient
	// CatchUp returns once this node's state includes every change that any node has acknowledged.
	// It fails if there is no leader.
	CatchUp(context.Context) error
	// Identify returns the owner of a certificate that TLS has verified.
	Identify(context.Context, *x509.Certificate) (*fsmpb.SessionOpen, error)
	// Propose commits a command about logins. All others go through Admin.
	Propose(context.Context, *fsmpb.Command) (*fsmpb.Result, error)
}

// Caller identifies a logged-in person to the Admin service, and holds the options for their calls.
type Caller struct {
	Registrar registry.RegistrarID
	Name      string
	// ReadsLocally makes reads use this node's state as it is, without catching up first.
	ReadsLocally bool
	IsUrgent     bool
	// FirstRequest, if set, is the request id of the first command. The ids of later commands count
	// up from it.
	FirstRequest *fsmpb.RequestID
	// Seen is the version that the first command is based on, if any.
	Seen *fsmpb.Seen
	// ClTRID is the client transaction id of the commands that have none.
	ClTRID string
}

// Config holds the dependencies and settings of a Server.
type Config struct {
	// EPPEndpoint says where registrars connect. It may be nil.
	EPPEndpoint func() EPPEndpoint
	// EPPService executes the commands of registrars. Tests is nil on a node without test
	// registries. PayIn is the text that tells registrars how to pay.
	EPPService EPPService
	Tests      TestRegistries
	PayIn      string
	// TestURL is the URL of the console of the node that has the test registries, if this node has
	// none.
	TestURL string

	// Texts are the texts for the only page of the console that registrants see.
	Texts texts.Catalogue
	// Language is the language of the site. Lists are sorted by its alphabet unless a TLD's policy
	// names another language.
	Language string

	// Rehearsals runs this node's rehearsals.
	Rehearsals Rehearsals

	NodeID string
	// BaseURL is the console's public URL, with a trailing slash.
	BaseURL string
	// CertificatePort is the port that asks browsers for a certificate; "" for none.
	CertificatePort string
	// OpenID is nil without providers.
	OpenID *openid.Providers

	// Ledger holds the node's sums over the ledger. If it is nil, the console keeps sums of its
	// own.
	Ledger *ledger.Ledger

	State   State
	Cluster Cluster
	Logger  *slog.Logger
	Panics  *panics.Guard
}

// Server is the console of one node.
type Server struct {
	ledger                 *ledger.Ledger
	connections            sync.Map // by registry.RegistrarID, of *lastAnswer[nodeActivities]
	overview               overviewCache
	base                   *url.URL
	loginRate, refusalRate *prefixlimit.Limiter

	cfg       Config
	mux       *http.ServeMux
	routes    map[string]*route // by the patterns of mux
	templates sync.Map          // by the name of a time zone, of *template.Template
	assets    *assets
	attempts  attempts

	exports, requests, uploads *shares.Places[registry.RegistrarID]
}

// New returns a console that does not serve yet.
func New(cfg Config) (_ *Server, err error) {
	s := &Server{
		cfg: cfg, ledger: cmp.Or(cfg.Ledger, &ledger.Ledger{}), mux: http.NewServeMux(), routes: map[string]*route{},
		exports:  shares.New[registry.RegistrarID](maxExports, maxExportsPerParty, maxExportsPerParty),
		requests: shares.New[registry.RegistrarID](maxRequests, maxRequestsOfOne, maxRequestsOfOne),
		uploads:  shares.New[registry.RegistrarID](maxUploads, maxUploadsOfOne, maxUploadsOfOne),
	}
	s.loginRate = prefixlimit.New(prefixlimit.Config{PerSecond: loginsPerSecond, Burst: loginsAtOnce})
	s.refusalRate = prefixlimit.New(prefixlimit.Config{PerSecond: refusalsPerSecond, Burst: refusalsAtOnce})
	if s.base, err = url.Parse(strings.ToLower(cfg.BaseURL)); err != nil {
		return nil, fmt.Errorf("read the console's address: %w", err)
	}
	if _, err = s.templatesIn(timeZone{}); err != nil {
		return nil, err
	}
	if s.assets, err = loadAssets(); err != nil {
		return nil, fmt.Errorf("read the console's files: %w", err)
	}
	s.mux.Handle("GET /assets/{version}/{file}", s.assets)
	s.mux.HandleFunc("GET /logo/{revision}", s.serveLogo)
	s.mux.Handle("/", s.handler(&route{Access: everybody()}, func(*request) error { return notFound("The console has no page at this address") }))
	for _, r := range routes() {
		s.add(&r)
	}
	return s, nil
}

// templatesIn returns the templates that write times in the zone.
func (s *Server) templatesIn(tz timeZone) (*template.Template, error) {
	if parsed, found := s.templates.Load(tz.name()); found {
		return parsed.(*template.Template), nil
	}
	parsed, err := template.New("").Funcs(templateFunctions(tz)).ParseFS(templateFiles, "templates/*.html")
	if err != nil {
		return nil, fmt.Errorf("read the console's templates: %w", err)
	}
	s.templates.Store(tz.name(), parsed)
	return parsed, nil
}

// Serve answers on the ports until ctx ends.
func (s *Server) Serve(ctx context.Context, ports []webserver.Port) error {
	group, ctx := errgroup.WithContext(ctx)
	group.Go(func() error { s.updateLedger(ctx); return nil })
	group.Go(func() error {
		return webserver.Serve(ctx, withHeaders(http.NewCrossOriginProtection().Handler(s.mux)), ports, s.cfg.Logger)
	})
	return group.Wait()
}
