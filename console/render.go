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
	// Subtitle is the sentence below the headline that sums up the state of things. If it needs
	// links, the page's file defines a template named "FILE how" instead, such as "domain.html
	// how".
	Subtitle string
	// IsMessage marks a subtitle that is a message of the program; see words.go.
	IsMessage bool
	// Actions are buttons; those that the viewer may not open are left out, and a line says which
	// roles they need.
	Actions []link
	// Live makes the browser keep refreshing the headline, and the elements that have an id and
	// data-live, until the viewer pauses that.
	Live bool
	// Band is the text of the striped banner that marks a test registry.
	Band string
	// Status is the HTTP status; 0 means 200.
	Status int
}

// link is a hyperlink, or plain text if its URL is empty.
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

	Message, Body template.HTML
	Menu          []menuGroup
	Who, Flash    string
	Search        string
	RolesNeeded   string
	// Proposals tell of what waits for the object of the page.
	Proposals []phrase
	// Registry is the name of the registry, and Help the address of the help for the page.
	Registry, Help string
	// Logo is the address of the registry's logo, if it has one.
	Logo       string
	Assets     string
	Now        time.Time
	IsReadOnly bool
	IsStaff    bool
	MaySearch  bool
}

// render executes the named file of templates/ with the data, wraps the result in layout.html and
// sends it as the response.
func (req *request) render(file string, h head, data any) error {
	templates, err := req.server.templatesIn(req.zone)
	if err != nil {
		return err
	}
	needed := req.rolesNeeded(h.Actions)
	h.Actions = req.allowed(h.Actions)
	page := &layout{head: h, RolesNeeded: needed, Registry: "Cadastre", Assets: req.server.assets.version, Now: req.now, IsReadOnly: req.isReadOnly}
	if page.Body, err = req.fragment(file, data); err != nil {
		return err
	}
	if tabs := req.registrarTabs(); tabs != nil && h.Status == 0 {
		above, err := req.fragment("tabs", tabs)
		if err != nil {
			return err
		}
		page.Body = above + page.Body
	}
	if templates.Lookup(file+" how") != nil {
		if page.Message, err = req.fragment(file+" how", data); err != nil {
			return err
		}
	}
	if req.viewer != nil {
		if err := req.personalise(page); err != nil {
			return err
		}
	}
	page.Flash = req.takeFlash()
	var out bytes.Buffer
	if err := templates.ExecuteTemplate(&out, "layout.html", page); err != nil {
		return err
	}
	req.w.Header().Set("Content-Type", "text/html; charset=utf-8")
	req.w.WriteHeader(cmp.Or(h.Status, http.StatusOK))
	_, _ = out.WriteTo(req.w) // a browser that has left needs no answer
	return nil
}

func (req *request) personalise(page *layout) error {
	page.IsStaff, page.MaySearch, page.Who = req.isStaff(), req.may("/search"), req.Name
	if req.session != nil {
		page.SecondsLeft = max(1, int(time.Until(req.session.EndsAt()).Seconds()))
	}
	if req.r.URL.Path == "/search" {
		page.Search = req.value("q")
	}
	return req.view(func(tx *store.ReadTx) error {
		page.Menu, page.Logo = req.menu(tx), logoAddress(tx)
		page.Proposals = req.proposalNotices(req.visibleIn(tx))
		page.Registry, page.Help = cmp.Or(req.registryName(tx), page.Registry), helpAddress(page.Menu)
		if registrar, found := tx.Registrar(req.Registrar); found {
			page.Who += ", " + registrar.Name
		} else if len(req.Roles) == 1 {
			page.Who += ", " + req.Roles[0].String()
		}
		return nil
	})
}

// registryName returns the name on the registry's invoices, or else that of its only TLD.
func (req *request) registryName(tx *store.ReadTx) string {
	if settings, found := tx.BillingSettings(0); found {
		return settings.Seller.Name
	}
	if tlds := req.ownTLDs(tx); len(tlds) == 1 {
		return tldsText(tlds) + " registry"
	}
	return ""
}

// allowed returns the links that the viewer may follow.
func (req *request) allowed(links []link) []link {
	return slices.DeleteFunc(slices.Clone(links), func(l link) bool { return !req.may(l.URL) })
}

// fragment executes a template and returns its output for insertion into another template.
func (req *request) fragment(name string, data any) (template.HTML, error) {
	templates, err := req.server.templatesIn(req.zone)
	if err != nil {
		return "", err
	}
	var out strings.Builder
	err = templates.ExecuteTemplate(&out, name, data)
	return template.HTML(out.String()), err // html/template has escaped it
}
