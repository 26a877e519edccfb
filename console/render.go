package console

import (
	"bytes"
	"cmp"
	"html/template"
	"net/http"
	"slices"
	"strings"
	"time"

	"cadastre/store"
)

// head is the heading of a page.
type head struct {
	// Title is the headline; Tab is the window's title, where that differs.
	Title, Tab string
	Crumbs     []link
	// How is the sentence that says how things are. For one with links, the page's file defines the
	// template "FILE how", such as "domain.html how".
	How string
	// Actions are buttons; those that the viewer may not open are left out.
	Actions []link
	// Live has the headline, and elements with an id and data-live, refreshed until the viewer
	// pauses it.
	Live bool
	// Band is the text of the striped band that test registries wear.
	Band string
	// Status is the HTTP status; 0 means 200.
	Status int
}

// link is a text that leads somewhere if it has a URL.
type link struct {
	Text, URL string
	// Main marks the one filled button, or the tab that is open.
	Main bool
}

// layout is the data for layout.html, which surrounds every page.
type layout struct {
	head
	// SecondsLeft is how long the session lasts if nothing is done.
	SecondsLeft int

	Sentence, Body template.HTML
	Menu           []menuGroup
	Who, Said      string
	Search         string
	Assets         string
	Now            time.Time
	IsReadOnly     bool
	IsStaff        bool
	MaySearch      bool
}

// render answers with the file of templates/, executed with the data, within the layout.
func (v *visit) render(file string, h head, data any) (err error) {
	h.Actions = v.allowed(h.Actions)
	page := &layout{head: h, Assets: v.server.assets.version, Now: v.now, IsReadOnly: v.isReadOnly}
	if page.Body, err = v.server.fragment(file, data); err != nil {
		return err
	}
	if v.server.templates.Lookup(file+" how") != nil {
		if page.Sentence, err = v.server.fragment(file+" how", data); err != nil {
			return err
		}
	}
	if v.viewer != nil {
		if err := v.personalise(page); err != nil {
			return err
		}
	}
	page.Said = v.takeSaid()
	var out bytes.Buffer
	if err := v.server.templates.ExecuteTemplate(&out, "layout.html", page); err != nil {
		return err
	}
	v.w.Header().Set("Content-Type", "text/html; charset=utf-8")
	v.w.WriteHeader(cmp.Or(h.Status, http.StatusOK))
	_, _ = out.WriteTo(v.w) // a browser that has left needs no answer
	return nil
}

func (v *visit) personalise(page *layout) error {
	page.IsStaff, page.MaySearch, page.Who = v.isStaff(), v.may("/search"), v.Name
	if v.session != nil {
		page.SecondsLeft = max(1, int(time.Until(v.session.EndsAt()).Seconds()))
	}
	if v.r.URL.Path == "/search" {
		page.Search = v.value("q")
	}
	return v.view(func(tx *store.ReadTx) error {
		page.Menu = v.menu(tx)
		if registrar, found := tx.Registrar(v.Registrar); found {
			page.Who += ", " + registrar.Name
		} else if len(v.Roles) == 1 {
			page.Who += ", " + v.Roles[0].String()
		}
		return nil
	})
}

// allowed returns the links that the viewer may follow.
func (v *visit) allowed(links []link) []link {
	return slices.DeleteFunc(slices.Clone(links), func(l link) bool { return !v.may(l.URL) })
}

// fragment executes a template for a place within another.
func (s *Server) fragment(name string, data any) (template.HTML, error) {
	var out strings.Builder
	err := s.templates.ExecuteTemplate(&out, name, data)
	return template.HTML(out.String()), err // html/template has escaped it
}
