package portal

import (
	"bytes"
	"cmp"
	"maps"
	"mime"
	"net/http"
	"net/url"
	"slices"
	"strings"
)

// page describes what page.html shows. Its texts are translated already. The template converts the
// domain names in them to their Unicode form.
type page struct {
	Title string
	// Status is 0 for 200.
	Status   int
	Failure  *failure
	Back     *link
	Sections []section

	// If location or download is set, the response is a redirect or a file instead of a page.
	location string
	download []byte
	// receipt is set if location is that of a result page.
	receipt url.Values
	// fileName and fileType are those of the download.
	fileName, fileType string
}

// section is a block of a page. Its fields are shown in the order in which they are declared.
type section struct {
	// Urgent says that a name is about to be lost.
	Title, Urgent, Warning string
	Text                   []string
	// Transfer holds the details that the visitor enters at their bank to make a transfer.
	Transfer []entry
	// Code is for the visitor to copy.
	Code  string
	Facts []fact
	QR    *qrCode
	Items []item
	Form  *form
	Links []link
	// IsFolded hides all but the title until the visitor opens the section.
	IsFolded bool
}

// entry is a value in large print that one tap selects. Its Groups are shown apart from each other,
// but when the value is copied it has neither spaces nor the Unit.
type entry struct {
	Label, Unit string
	Groups      []string
}

type fact struct {
	Label  string
	Values []string
	// URL, if set, is where the value leads.
	URL string
}

// item is an element of a list, with a link or a button.
type item struct {
	Title, URL, Urgent, Warning string
	Lines                       []string
	Form                        *form
	Links                       []link
}

type link struct {
	Text, URL, Language string
	IsCurrent           bool
	// IsMain and IsHarmful are for a link that looks like a button.
	IsMain, IsHarmful bool
	// OpensTab leaves the present page open.
	OpensTab bool
}

type form struct {
	// Action is empty for the page's own path.
	Action, Button string
	Fields         []field
	// Once is the token of a posted form, which frame.Ready sets.
	Once               string
	IsQuery, IsHarmful bool
}

type field struct {
	Name, Label, Hint, Value, Placeholder string
	// Type is the type attribute of an input element, "textarea" or "country". It is empty for text. The type
	// "email" is rendered as text with a keyboard for addresses, because browsers refuse
	// internationalised addresses. Complete is the autocomplete attribute.
	Type, Complete string
	Options        []option
	IsRequired     bool
	// Problem says what is wrong with the entry.
	Problem string
	// IsName is set if the value has domain names.
	IsName bool
	// IsChecked and Links are for a checkbox. The links stand before it.
	IsChecked bool
	Links     []link
}

type option struct{ Value, Label string }

func hidden(name, value string) field { return field{Name: name, Value: value, Type: "hidden"} }

func seeOther(location string) *page { return &page{location: location} }

// message returns a page with one paragraph. title and text are keys of the catalogue, and pairs
// fills the placeholders of both.
func (v *visit) message(title, text string, pairs ...string) *page {
	return &page{Title: v.text(title, pairs...), Sections: []section{{Text: []string{v.text(text, pairs...)}}}}
}

// facts returns the given facts without those that have no value.
func facts(all ...fact) []fact {
	return slices.DeleteFunc(all, func(f fact) bool { return len(f.Values) == 0 })
}

func (v *visit) fact(key string, values ...string) fact {
	return fact{Label: v.text(key), Values: slices.DeleteFunc(slices.Clone(values), func(value string) bool { return value == "" })}
}

// frame is the data for page.html: a page together with the menu and all else that surrounds it.
type frame struct {
	*page
	Language, Site    string
	Style, Logo, Done string
	// Menu takes one row. The links that do not fit are in Footer, and Login stands beside the site's name.
	Menu, Footer, Languages []link
	Login                   *link
	IsLoggedIn              bool
	IsRightToLeft           bool
	Home, DeskEmail         string
	visit                   *visit
	hasPostedForm           bool
}

// T returns a text of the catalogue.
func (f *frame) T(key string) string { return f.visit.text(key) }

// Logout returns the form in the menu that ends the session.
func (f *frame) Logout() *form { return &form{Action: "/logout", Button: f.T("site.logout")} }

// Ready returns the form with its action and, if it is posted, its token. The template calls it for
// every form.
func (f *frame) Ready(given *form) *form {
	ready := *given
	ready.Action = cmp.Or(ready.Action, f.visit.r.URL.EscapedPath())
	if !ready.IsQuery {
		ready.Once = f.visit.tokenFor(f.page)
		f.hasPostedForm = true
	}
	return &ready
}

func (v *visit) render(p *page) {
	switch {
	case p.location != "":
		http.Redirect(v.w, v.r, p.location, http.StatusSeeOther)
		return
	case p.download != nil:
		v.w.Header().Set("Content-Type", p.fileType)
		v.w.Header().Set("Content-Disposition", mime.FormatMediaType("attachment", map[string]string{"filename": p.fileName}))
		_, _ = v.w.Write(p.download) // a browser that has left needs no answer
		return
	}
	s := v.server
	f := &frame{
		page: p, Language: v.language, Site: cmp.Or(s.cfg.Name, v.text("site.name")), Style: s.assets.url(styleFile), Logo: s.assets.url(s.assets.logo),
		Languages: v.languages(), IsLoggedIn: v.session != nil, visit: v, Home: "/", IsRightToLeft: v.locale().IsRightToLeft(),
		DeskEmail: v.deskEmail,
	}
	if v.rdapRoot != "" {
		v.frameAtRDAP(f)
	} else {
		v.addMenu(f)
	}
	if done := "done." + v.receipt.Get(doneParameter); s.catalogue.Has(done) && p.Failure == nil {
		f.Done = v.text(done)
	}
	var out bytes.Buffer
	if err := s.layout.Execute(&out, f); err != nil {
		s.cfg.Logger.Error("a page of the site for registrants cannot be written", "route", v.r.Pattern, "error", err)
		http.Error(v.w, v.text("error.later"), http.StatusInternalServerError)
		return
	}
	if f.hasPostedForm {
		v.keepBrowser()
	}
	v.w.Header().Set("Content-Type", "text/html; charset=utf-8")
	v.w.WriteHeader(cmp.Or(p.Status, http.StatusOK))
	if v.r.Method != http.MethodHead {
		_, _ = v.w.Write(out.Bytes()) // a browser that has left needs no answer
	}
}

func (v *visit) addMenu(f *frame) {
	var search []link
	for _, rt := range v.server.menu {
		path := strings.TrimSuffix(rt.Path, "{$}")
		l := link{Text: v.text(rt.Menu), URL: path, IsCurrent: path == v.r.URL.Path}
		short := l
		// A translation without the short words keeps its titles.
		if key := "menu." + strings.TrimSuffix(rt.Menu, ".title"); v.locale().Has(key) {
			short.Text = v.text(key)
		}
		switch isLoggedIn := v.session != nil; {
		case !v.isOn, path == "/" && len(v.tlds) == 0, path == "/login" && isLoggedIn, rt.Access != public && !isLoggedIn:
		case path == "/payments" && !v.hasPayments:
		case path == "/login":
			f.Login = &l
		case path == "/" && isLoggedIn:
			search = []link{short}
		case rt.Access == public && isLoggedIn:
			f.Footer = append(f.Footer, l)
		default:
			f.Menu = append(f.Menu, short)
		}
	}
	f.Menu = append(f.Menu, search...)
}

// languages returns a link to this page in each language. The response to a POST cannot be
// requested again, so on such a page the links lead to the home page. A site with one language has
// no such links.
func (v *visit) languages() (links []link) {
	if len(v.server.offered) == 1 {
		return nil
	}
	for _, tag := range slices.Sorted(maps.Keys(v.server.offered)) {
		path := ""
		query := v.r.URL.Query()
		if v.r.Method == http.MethodPost {
			path = "/"
			query = url.Values{}
		}
		query.Set("lang", tag)
		name := cmp.Or(v.server.catalogue[tag]["site.language"], tag)
		links = append(links, link{Text: name, URL: path + "?" + query.Encode(), Language: tag, IsCurrent: tag == v.language})
	}
	return links
}

// Isolate protects a title that may be a domain name from being reordered in right-to-left text.
func (f *frame) Isolate(title string) string { return f.visit.locale().Isolate(title) }
