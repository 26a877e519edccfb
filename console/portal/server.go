// Package portal is the site for registrants and the public. It shares neither a port, nor a cookie,
// nor a route with the console. Its pages have no script, and take their texts from a catalogue.
//
// Start with routes.go.
package portal

import (
	"cmp"
	"context"
	"html/template"
	"log/slog"
	"net/http"
	"time"

	"golang.org/x/sync/errgroup"

	"cadastre/fsm/fsmpb"
	"cadastre/internal/panics"
	"cadastre/internal/prefixlimit"
	"cadastre/internal/webserver"
	"cadastre/registry"
	"cadastre/store"
)

// Cluster is the way to the log.
type Cluster interface {
	Propose(context.Context, *fsmpb.Command) (*fsmpb.Result, error)
	// CatchUp returns once this node's state holds all that was acknowledged anywhere.
	CatchUp(context.Context) error
}

// Order is an EPP command that a contact gives for the house registrar.
type Order struct {
	Registrar registry.RegistrarID
	Contact   registry.ContactID
	Frame     []byte
}

// Config is what the site needs.
type Config struct {
	Look
	State   *store.Store
	Cluster Cluster
	// Exchange has the node's EPP server answer an order. The error is the refusal of a rule, if any.
	Exchange func(context.Context, *Order) (response []byte, refusal error)
	// Now is the machine's clock; nil stands for time.Now.
	Now    func() time.Time
	Logger *slog.Logger
	Panics *panics.Guard
}

// Look is what an operator chooses of the site's appearance. All of it may be empty.
type Look struct {
	// Name is the registry's, and LogoFile a PNG, JPEG, WebP or SVG file.
	Name, LogoFile string
	// Language is for visitors who ask for none that the catalogue has.
	Language string
	// TextDir has files LANGUAGE/NAME.toml that replace or add to the built-in texts.
	TextDir string
}

// Server serves the site.
type Server struct {
	cfg       Config
	handler   http.Handler
	layout    *template.Template
	catalogue catalogue
	assets    *assets
	limiters  map[limit]*prefixlimit.Limiter
	menu      []route
	// linkRequests wait for sendLinks.
	linkRequests chan linkRequest
}

// Check reports what is wrong with the files of a look.
func (l *Look) Check() error {
	_, badTexts := loadCatalogue(l.TextDir, l.Language)
	_, badLogo := loadAssets(l.LogoFile)
	return cmp.Or(badTexts, badLogo)
}

// New reads the catalogue and the logo.
func New(cfg Config) (s *Server, err error) {
	if cfg.Now == nil {
		cfg.Now = time.Now
	}
	cfg.Language = cmp.Or(cfg.Language, fallbackLanguage)
	s = &Server{cfg: cfg, limiters: map[limit]*prefixlimit.Limiter{}, linkRequests: make(chan linkRequest, maxLinkRequests)}
	if s.catalogue, err = loadCatalogue(cfg.TextDir, cfg.Language); err != nil {
		return nil, err
	}
	if s.assets, err = loadAssets(cfg.LogoFile); err != nil {
		return nil, err
	}
	if s.layout, err = template.ParseFS(builtIn, "page.html"); err != nil {
		return nil, err
	}
	s.handler = withHeaders(http.NewCrossOriginProtection().Handler(s.newMux()))
	return s, nil
}

// Serve answers on the port until ctx ends.
func (s *Server) Serve(ctx context.Context, port webserver.Port) error {
	group, ctx := errgroup.WithContext(ctx)
	group.Go(func() error { return webserver.Serve(ctx, s.handler, []webserver.Port{port}, s.cfg.Logger) })
	group.Go(func() error {
		s.sendLinks(ctx)
		return nil
	})
	return group.Wait()
}

func withHeaders(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		h := w.Header()
		h.Set("Content-Security-Policy", "default-src 'none'; style-src 'self'; font-src 'self'; img-src 'self'; form-action 'self'; frame-ancestors 'none'; base-uri 'none'")
		h.Set("Strict-Transport-Security", "max-age=31536000")
		h.Set("X-Content-Type-Options", "nosniff")
		h.Set("Referrer-Policy", "same-origin")
		h.Set("Cache-Control", "no-store")
		next.ServeHTTP(w, r)
	})
}
