package console

import (
	"fmt"
	"html/template"
	"time"

	rehearsed "cadastre/admin/calendar"
	"cadastre/registry"
	"cadastre/registry/policy/document"
)

const rehearsalPath = "/rehearsal"

// Rehearsals runs copies of the node's state forward, one at a time.
type Rehearsals interface {
	// Start begins a rehearsal on behalf of the person named by. If policy is not empty, the
	// rehearsal tries out that policy document.
	Start(by, policy string) error
	Stop(by string)
	Latest() Rehearsal
}

// Rehearsal describes a rehearsal that is running or has ended. It is zero if the node has run none
// since it started.
type Rehearsal struct {
	// By is who started the rehearsal, or "" for the weekly rehearsal.
	By        string
	StartedAt time.Time
	IsRunning bool
	Step      string
	Percent   int
	// A rehearsal that has ended has either a Report or a Problem.
	Report  *rehearsed.Report
	Problem string
}

// rehearsalRoutes returns the routes for rehearsals. They need the same role as backups, because a
// rehearsal copies all data.
func rehearsalRoutes() []route {
	return []route{{Path: rehearsalPath, Access: access{Staff: registry.KeeperRole}, Page: showRehearsal, Post: steerRehearsal}}
}

func showRehearsal(req *request) (err error) {
	page := struct {
		Rehearsal
		Calendar template.HTML
	}{Rehearsal: req.server.cfg.Rehearsals.Latest()}
	h := head{Title: "Rehearsal", Tab: "Rehearsal", Crumbs: clusterCrumbs(), Live: page.IsRunning}
	switch {
	case page.IsRunning:
		h.Title = fmt.Sprintf("Rehearsal: %s, %d %%", page.Step, page.Percent)
	case page.Report != nil:
		h.Title = "Rehearsal: " + page.Report.Headline()
		message := func(text string) (template.HTML, error) { return req.fragment("message", text) }
		if page.Calendar, err = page.Report.Fragment(message); err != nil {
			return err
		}
	}
	h.Subtitle = "A copy of the registry runs forward on node " + req.server.cfg.NodeID + ". It sends nothing, and nothing real changes."
	return req.render("rehearsal.html", h, page)
}

func steerRehearsal(req *request) error {
	if req.value("stop") != "" {
		req.server.cfg.Rehearsals.Stop(req.Name)
		return req.redirect(rehearsalPath)
	}
	text := req.value("toml")
	if text != "" {
		if _, err := decodePolicyDocument([]byte(text)); err != nil {
			return err
		}
	}
	if err := req.server.cfg.Rehearsals.Start(req.Name, text); err != nil {
		return err
	}
	return req.redirect(rehearsalPath)
}

// offerRehearsal adds to a preview the offer to try the new policy in a rehearsal first, if the
// viewer may run rehearsals.
func (req *request) offerRehearsal(p *plan, next *registry.TLD) (err error) {
	if req.may(rehearsalPath) {
		p.Rehearse, err = document.TOML(next)
	}
	return err
}
