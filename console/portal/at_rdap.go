package portal

import "net/http"

// The RDAP service shows the lookup page at its own address, also in a registry without the site.
// It limits and counts these requests itself. No session and no other page is reachable there.

// rdapPages are by their names below the address of the RDAP service.
func rdapPages() map[string]func(*visit) (*page, error) {
	return map[string]func(*visit) (*page, error){"": showLookupForm, "lookup": showLookup, "terms": showLookupTerms}
}

// HasPage reports whether ServePage has a page or a file of the name.
func (s *Server) HasPage(name string) bool {
	return rdapPages()[name] != nil || s.assets.files[name] != nil
}

// ServePage answers for the RDAP service, whose address has the path root.
func (s *Server) ServePage(w http.ResponseWriter, r *http.Request, root, name string) {
	if show := rdapPages()[name]; show != nil {
		s.serveAtRDAP(w, r, root, show)
		return
	}
	setHeaders(w.Header())
	w.Header().Set("Cache-Control", "max-age=3600")
	s.assets.serve(w, name)
}

// ServeLimited answers a request that the RDAP service has found to be one too many.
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

// frameAtRDAP has the frame use the files at the RDAP service's address, and link to the site if there is one.
func (v *visit) frameAtRDAP(f *frame) {
	s := v.server
	f.Home = v.rdapRoot
	f.Style = v.rdapRoot + styleFile
	if f.Logo != "" {
		f.Logo = v.rdapRoot + s.assets.logo
	}
	f.Menu = nil
	if s.cfg.SiteURL != "" && v.isOn {
		f.Menu = []link{{Text: v.text("site.home"), URL: s.cfg.SiteURL + "?lang=" + v.language}}
	}
}
