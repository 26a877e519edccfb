// Package portal is the site for registrants and the public. It shares neither a port, nor a cookie,
// nor a route with the console. Its pages have no script, and take their texts from a catalogue.
//
// Start with routes.go.
package portal

import (
	"cmp"
	"context"
	"fmt"
	"html/template"
	"log/slog"
	"net/http"
	"time"

	"golang.org/x/sync/errgroup"

	"cadastre/epp/orders"
	"cadastre/fsm/fsmpb"
	"cadastre/internal/panics"
	"cadastre/internal/prefixlimit"
	"cadastre/internal/webserver"
	"cadastre/query/meter"
	"cadastre/query/texts"
	"cadastre/registry"
	"cadastre/registry/idn"
	"cadastre/store"
)

// Cluster gives the site access to the replicated log.
type Cluster interface {
	Propose(context.Context, *fsmpb.Command) (*fsmpb.Result, error)
	// CatchUp returns once this node's state includes every change that any node has acknowledged.
	CatchUp(context.Context) error
}

// Order is an EPP command that a contact gives for the house registrar.
type Order struct {
	Registrar registry.RegistrarID
	Contact   registry.ContactID
	Frame     []byte
	// Request is the request id, by which an order that is sent again takes effect once.
	Request *fsmpb.RequestID
}

// Config is what the site needs.
type Config struct {
	Look
	// NodeID is what the history records as the node that took a command.
	NodeID  string
	State   *store.Store
	Cluster Cluster
	// Exchange has the node's EPP server answer an order. The error is the refusal of a rule, if any.
	Exchange func(context.Context, *Order) (response []byte, refusal error)
	// Try says what would become of orders with these frames, sent one after the other, and carries
	// out none. The error says that the trial could not run.
	Try func(context.Context, registry.RegistrarID, registry.ContactID, [][]byte) ([]orders.Verdict, error)
	// SiteURL and RDAPURL are for links from one to the other. Each is empty or ends in a slash.
	SiteURL, RDAPURL string
	// Meter counts lookups for the monthly reports. It may be nil.
	Meter *meter.Meter
	// Now is the machine's clock; nil stands for time.Now.
	Now    func() time.Time
	Logger *slog.Logger
	Panics *panics.Guard
}

// Look holds the operator's settings for the site's appearance. All of them are optional.
type Look struct {
	// Name is the registry's, and LogoFile a PNG, JPEG, WebP or SVG file.
	Name, LogoFile string
	// Language is for visitors who ask for none that the catalogue has.
	Language string
	// Languages are the languages offered to visitors. If it is empty, all languages of the
	// catalogue are offered.
	Languages []string
	// TextDir has files LANGUAGE/NAME.toml that replace or add to the built-in texts.
	TextDir string
	// CallingCode, such as +354, is the placeholder in an empty field for a telephone number.
	CallingCode string
	// TimeZone is the time zone in which dates are shown. If it is nil, the time zone of the
	// registry's bookkeeping is used.
	TimeZone *time.Location
}

// Server serves the site.
type Server struct {
	cfg       Config
	handler   http.Handler
	layout    *template.Template
	catalogue texts.Catalogue
	// offered is the part of the catalogue from which visitors choose.
	offered  texts.Catalogue
	assets   *assets
	limiters map[limit]*prefixlimit.Limiter
	menu     []route
	// linkRequests wait for sendLinks.
	linkRequests chan linkRequest
}

// UsualLanguage returns the language that the operator has chosen for visitors who ask for none, or "".
func (l *Look) UsualLanguage() string { return cmp.Or(l.Language, cmp.Or(l.Languages...)) }

// Check returns an error if the texts, the languages or the logo that the settings name cannot be
// loaded.
func (l *Look) Check() error {
	c, badTexts := loadCatalogue(l.TextDir, l.Language)
	_, badList := l.offeredOf(c)
	_, badLogo := loadAssets(l.LogoFile)
	return cmp.Or(badTexts, badList, badLogo)
}

func loadCatalogue(dir, usualLanguage string) (texts.Catalogue, error) {
	c, err := texts.Load(dir)
	if err != nil {
		return nil, fmt.Errorf("portal.%w", err)
	}
	if usualLanguage != "" && c[usualLanguage] == nil {
		return nil, fmt.Errorf("portal.language: there are no texts in %q; add them in portal.text_dir", usualLanguage)
	}
	return c, nil
}

// offeredOf returns the languages of the catalogue that the operator has chosen.
func (l *Look) offeredOf(c texts.Catalogue) (texts.Catalogue, error) {
	if len(l.Languages) == 0 {
		return c, nil
	}
	offered := texts.Catalogue{}
	for _, tag := range l.Languages {
		offered[tag] = c[tag]
		if c[tag] == nil {
			return nil, fmt.Errorf("portal.languages: there are no texts in %q; add them in portal.text_dir", tag)
		}
	}
	if l.Language != "" && offered[l.Language] == nil {
		return nil, fmt.Errorf("portal.languages: add %q, which is portal.language", l.Language)
	}
	return offered, nil
}

// New returns a Server that does not serve yet. It loads the catalogue of texts and the logo.
func New(cfg Config) (s *Server, err error) {
	if cfg.Now == nil {
		cfg.Now = time.Now
	}
	cfg.Language = cmp.Or(cfg.UsualLanguage(), texts.English)
	s = &Server{cfg: cfg, limiters: map[limit]*prefixlimit.Limiter{}, linkRequests: make(chan linkRequest, maxLinkRequests)}
	if s.catalogue, err = loadCatalogue(cfg.TextDir, cfg.Language); err != nil {
		return nil, err
	}
	if s.offered, err = cfg.offeredOf(s.catalogue); err != nil {
		return nil, err
	}
	if s.assets, err = loadAssets(cfg.LogoFile); err != nil {
		return nil, err
	}
	if s.layout, err = template.New("page.html").Funcs(template.FuncMap{"written": idn.DisplayText}).ParseFS(builtIn, "page.html"); err != nil {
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
		setHeaders(w.Header())
		w.Header().Set("Strict-Transport-Security", "max-age=31536000")
		next.ServeHTTP(w, r)
	})
}

func setHeaders(h http.Header) {
	h.Set("Content-Security-Policy",
		"default-src 'none'; style-src 'self'; font-src 'self'; img-src 'self'; form-action 'self'; frame-ancestors 'none'; base-uri 'none'")
	h.Set("X-Content-Type-Options", "nosniff")
	h.Set("Referrer-Policy", "same-origin")
	h.Set("Cache-Control", "no-store")
}
