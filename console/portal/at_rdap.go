package portal

import "net/http"

// The RDAP service also shows the lookup page under its own URL, even in a registry that does not
// run the site. The RDAP service limits and counts these requests itself. No session and no other
// page of the site can be reached that way.

// rdapPages returns the pages that the RDAP service shows, keyed by their paths relative to the
// service's URL.
func rdapPages() map[string]func(*visit) (*page, error) {
	return map[string]func(*visit) (*page, error){"": showLookupForm, "lookup": showLookup, "terms": showLookupTerms}
}

// HasPage reports whether ServePage has a page or a file of the name.
func (s *Server) HasPage(name string) bool {
	return rdapPages()[name] != nil || s.assets.files[name] != nil
}

// ServePage serves the named page or file on behalf of the RDAP service. root is the path of that
// service's URL.
func (s *Server) ServePage(w http.ResponseWriter, r *http.Request, root, name string) {
	if show := rdapPages()[name]; show != nil {
		s.serveAtRDAP(w, r, root, show)
		return
	}
	setHeaders(w.Header())
	w.Header().Set("Cache-Control", "max-age=3600")
	s.assets.serve(w, name)
}

// ServeLimited serves the error page for a request that has exceeded the RDAP service's rate limit.
func (s *Server) ServeLimited(w http.ResponseWriter, r *http.Request, root string) {
	s.serveAtRDAP(w, r, root, func(v *visit) (*page, error) { return nil, v.fail(http.StatusTooManyRequests, "error.too_many") })
}

func (s *Server) serveAtRDAP(w http.ResponseWriter, r *http.Request, root string, show func(*visit) (*page, error)) {
	setHeaders(w.Header())
	r.Form = r.URL.Query()
	v := &visit{server: s, ctx: r.Context(), w: w, r: r, now: s.cfg.Now(), rdapRoot: root}
	v.chooseLanguage()
	var p *page
	err := v.admitAtRDAP()
	if err == nil {
		p, err = show(v)
	}
	if err != nil {
		p = v.errorPage(err)
	}
	v.render(p)
}

// frameAtRDAP adapts the frame of a page that the RDAP service shows. The frame then loads its
// files from that service's URL, and links to the site if there is one.
func (v *visit) frameAtRDAP(f *frame) {
	s := v.server
	f.Home = v.rdapRoot
	f.Style = v.rdapRoot + styleFile
	if f.Logo != "" {
		f.Logo = v.rdapRoot + s.assets.logo
	}
	if s.cfg.SiteURL != "" && v.isOn {
		f.Menu = []link{{Text: v.text("site.home"), URL: s.cfg.SiteURL + "?lang=" + v.language}}
	}
}
