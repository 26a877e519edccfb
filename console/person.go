package console

import (
	"bytes"
	"cmp"
	"encoding/hex"
	"slices"
	"strings"
	"time"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
)

// personPage is the data for person.html.
type personPage struct {
	*registry.Person
	Certificate        string
	Sessions, Passkeys table
	// The rest is for the viewer's own page.
	IsOwn, HasSession, HasPasskeys bool
	LacksLoginTime                 bool
	NewPasskey, FreshLogin         string
}

func ownPage(req *request) error { return req.showPerson(&req.Person) }

func otherPersonPage(req *request) error {
	p, err := req.namedPerson()
	if err != nil || p == nil {
		return cmp.Or(err, errNoPerson())
	}
	return req.showPerson(p)
}

func (w *viewer) is(registrar registry.RegistrarID, name string) bool {
	return w.Registrar == registrar && w.Name == name
}

func (req *request) isListed(p *registry.Person) (found bool) {
	_ = req.view(func(tx *store.ReadTx) error { // the page's other reads report a fault
		_, found = tx.Person(p.Registrar, p.Name)
		return nil
	})
	return found
}

func (req *request) loginsOf(p *registry.Person) (logins *registry.Logins, err error) {
	err = req.view(func(tx *store.ReadTx) error {
		logins = tx.LoginsOf(p.Registrar, p.Name)
		return nil
	})
	return logins, err
}

func (req *request) showPerson(p *registry.Person) error {
	logins, err := req.loginsOf(p)
	if err != nil {
		return err
	}
	page := &personPage{
		Person: p, Certificate: hex.EncodeToString(p.CertificateSHA256), IsOwn: req.is(p.Registrar, p.Name),
		HasSession: req.session != nil, HasPasskeys: req.server.hasPasskeys(),
		Sessions: table{Label: "Sessions", Columns: loginSessionColumns(), Rows: req.loginSessionRows(logins)},
		Passkeys: table{Label: "Passkeys", Columns: []column{{Label: "Name"}, {Label: "Added"}, {Label: "Last login"}, {Label: "Action", Right: true}}},
	}
	page.Sessions.Columns[0].Label, page.Sessions.Columns[1].Label = "", ""
	for _, key := range logins.Passkeys {
		page.Passkeys.Rows = append(page.Passkeys.Rows, row{Cells: []cell{
			{Text: key.Label}, req.zone.minuteCell(key.AddedAt), {Text: cmp.Or(req.zone.minute(key.ChallengedAt), "never")}, req.endingCell("Remove", logins, key.ID),
		}})
	}
	page.FreshLogin = req.freshLoginAddress()
	page.LacksLoginTime = req.lacksLoginTime()
	if page.IsOwn && req.mayAddPasskey() {
		if page.NewPasskey, err = req.offerPasskey(); err != nil {
			return err
		}
	}
	h := head{Title: personName(p), Crumbs: req.allowed(peopleCrumbs()), Actions: []link{{Text: "Change roles", URL: personURL("/people/set", p)}}}
	h.Subtitle = "Works for " + cmp.Or(string(p.Registrar), "the registry") + " as " + strings.Join(personRoles(p), ", ") + "."
	if len(p.Roles) == 0 {
		h.Subtitle = "Has no roles."
		if !req.isListed(p) {
			h.Subtitle = "A staff certificate of this name has the roles of all other staff, or all roles if those are not limited."
		}
	} else if !page.IsOwn {
		h.Actions = append(h.Actions, link{Text: "Remove this person", URL: personURL("/people/remove", p)})
	}
	if p.Registrar == "" && p.Name != registry.Others && !page.IsOwn {
		h.Actions = append(h.Actions, staffAccessLinks(p)...)
	} else if p.Registrar != "" && !page.IsOwn {
		h.Actions = append(h.Actions, link{Text: "Send an invitation", URL: withQuery(pathTo("registrars", string(p.Registrar), "invite"), "name", p.Name)})
	}
	if logins.IsRevoked {
		h.Subtitle += " The certificates were revoked, so OpenID is refused too, until that identity is removed or replaced."
	}
	if req.isStaff() && p.Name != registry.Others {
		h.Actions = append(h.Actions, link{Text: "All changes", URL: withQuery("/audit", "actor", p.Name)})
	}
	return req.render("person.html", h, page)
}

func loginSessionColumns() []column {
	return []column{
		{Name: "name", Label: "Person"}, {Name: "registrar", Label: "Works for"}, {Name: "began_at", Label: "Since"}, {Name: "used_at", Label: "Last used"},
		{Name: "way", Label: "By"}, {Name: "address", Label: "From"}, {Label: "Action", Right: true},
	}
}

func (req *request) loginSessionRows(l *registry.Logins) (rows []row) {
	for _, s := range slices.Backward(l.Sessions) {
		if s.IsTicket || time.Now().After(s.EndsAt()) {
			continue
		}
		action := req.endingCell("End", l, s.TokenSHA256)
		if req.session != nil && bytes.Equal(req.session.TokenSHA256, s.TokenSHA256) {
			action = cell{Text: "this browser", Class: "soft nw"}
		}
		rows = append(rows, row{Cells: []cell{
			{Text: l.Name, URL: withQuery("/people/show", "person", l.Name, "of", string(l.Registrar))},
			{Text: cmp.Or(string(l.Registrar), "the registry"), Blank: l.Registrar == ""},
			req.zone.minuteCell(s.BeganAt), req.zone.minuteCell(s.UsedAt), {Text: loginMethodText(s.Way)}, {Text: s.Address, Class: "m"}, action,
		}})
	}
	return rows
}

// endingCell returns a table cell that links to the form which ends the session, or removes the
// passkey, with the given id. If the viewer may not do that, the cell has no link.
func (req *request) endingCell(text string, l *registry.Logins, id []byte) cell {
	switch {
	case req.is(l.Registrar, l.Name):
		return cell{Text: text, URL: withQuery("/me/end", "id", digest(id))}
	case req.may("/people/end"):
		return cell{Text: text, URL: withQuery("/people/end", "id", digest(id), "person", l.Name, "of", string(l.Registrar))}
	default:
		return cell{Text: "for an administrator", Class: "soft nw"}
	}
}

func loggedInList(req *request) (*list, error) {
	l := &list{
		Tabs: req.peopleTabs(), Columns: loginSessionColumns(), Filters: []field{{Name: "q", Label: "Person or address"}}, Empty: "No such session is open.",
	}
	err := req.view(func(tx *store.ReadTx) error {
		tx.EachLogins(func(logins *registry.Logins) {
			if req.seesRegistrar(logins.Registrar) {
				l.Rows = append(l.Rows, req.loginSessionRows(logins)...)
			}
		})
		return nil
	})
	slices.SortStableFunc(l.Rows, func(a, b row) int { return strings.Compare(a.Cells[0].Text, b.Cells[0].Text) })
	l.Head = head{
		Title: "Logged in", Subtitle: counted(len(l.Rows), "session is", "sessions are") + " open. A session ends after 12 hours, or 30 minutes without use.",
	}
	return l, err
}

func endOwnLogin(req *request) (*change, error) { return req.endLogin(req.logins, "/me") }

func endOthersLogin(req *request) (*change, error) {
	p, err := req.namedPerson()
	if err != nil || p == nil {
		return nil, cmp.Or(err, errNoPerson())
	}
	logins, err := req.loginsOf(p)
	if err != nil {
		return nil, err
	}
	return req.endLogin(logins, personURL("/people/show", p))
}

func (req *request) endLogin(l *registry.Logins, back string) (*change, error) {
	isOwn := req.is(l.Registrar, l.Name)
	end := &fsmpb.LoginEnd{Name: l.Name, Registrar: string(l.Registrar)}
	p := &plan{NoReason: isOwn, Commands: []*fsmpb.Command{{Body: &fsmpb.Command_LoginEnd{LoginEnd: end}}}}
	for _, s := range l.Sessions {
		if digest(s.TokenSHA256) == req.value("id") {
			end.TokenSha256 = s.TokenSHA256
			p.Button = "End the session"
			p.Done = "The session has ended, on all nodes."
			p.Rows = []difference{{Subject: "Session from " + s.Address, Before: "open since " + req.zone.minute(s.BeganAt), After: "ended"}}
		}
	}
	for _, key := range l.Passkeys {
		if digest(key.ID) == req.value("id") {
			end.PasskeyId = key.ID
			p.Button = "Remove the passkey"
			p.Done = "The passkey is removed."
			p.Rows, p.Dangerous = []difference{{Subject: "Passkey", Before: key.Label}}, !isOwn || !req.isFreshlyLoggedIn()
			p.Notes = []string{"The sessions that it has opened end too. Within 15 minutes of logging in, its owner can remove it without having it."}
		}
	}
	if p.Button == "" {
		return nil, notFound("The session has ended, or the passkey was removed")
	}
	return &change{Head: head{Title: p.Button, Crumbs: []link{{Text: l.Name, URL: back}}}, Back: back, Plan: func() (*plan, error) { return p, nil }}, nil
}
