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
	NewPasskey, FreshLogin         string
}

func ownPage(v *visit) error { return v.showPerson(&v.Person) }

func otherPersonPage(v *visit) error {
	p, err := v.namedPerson()
	if err != nil || p == nil {
		return cmp.Or(err, errNoPerson())
	}
	return v.showPerson(p)
}

func (w *viewer) is(registrar registry.RegistrarID, name string) bool {
	return w.Registrar == registrar && w.Name == name
}

func (v *visit) loginsOf(p *registry.Person) (logins *registry.Logins, err error) {
	err = v.view(func(tx *store.ReadTx) error {
		logins = tx.LoginsOf(p.Registrar, p.Name)
		return nil
	})
	return logins, err
}

func (v *visit) showPerson(p *registry.Person) error {
	logins, err := v.loginsOf(p)
	if err != nil {
		return err
	}
	page := &personPage{
		Person: p, Certificate: hex.EncodeToString(p.CertificateSHA256), IsOwn: v.is(p.Registrar, p.Name), HasSession: v.session != nil, HasPasskeys: v.server.hasPasskeys(),
		Sessions: table{Label: "Sessions", Columns: loginSessionColumns(), Rows: v.loginSessionRows(logins)},
		Passkeys: table{Label: "Passkeys", Columns: []column{{Label: "Name"}, {Label: "Added"}, {Label: "Last login"}, {Label: "Action", Right: true}}},
	}
	page.Sessions.Columns[0].Label, page.Sessions.Columns[1].Label = "", ""
	for _, key := range logins.Passkeys {
		page.Passkeys.Rows = append(page.Passkeys.Rows, row{Cells: []cell{
			{Text: key.Label}, loginTimeCell(key.AddedAt), {Text: cmp.Or(formatMinute(key.ChallengedAt), "never")}, v.endingCell("Remove", logins, key.ID),
		}})
	}
	page.FreshLogin = v.freshLoginAddress()
	if page.IsOwn && v.mayAddPasskey() {
		if page.NewPasskey, err = v.offerPasskey(); err != nil {
			return err
		}
	}
	h := head{Title: personName(p), Crumbs: v.allowed(peopleCrumbs()), Actions: []link{{Text: "Change roles", URL: personURL("/people/set", p)}}}
	h.How = "Works for " + cmp.Or(string(p.Registrar), "the registry") + " as " + strings.Join(personRoles(p), ", ") + "."
	if len(p.Roles) == 0 {
		h.How = "A staff certificate of this name has the roles of all other staff, or all roles if those are not limited."
	} else if !page.IsOwn {
		h.Actions = append(h.Actions, link{Text: "Remove this person", URL: personURL("/people/remove", p)})
	}
	if logins.IsRevoked {
		h.How += " The certificates were revoked, so OpenID is refused too, until that identity is removed or replaced."
	}
	if v.isStaff() && p.Name != registry.Others {
		h.Actions = append(h.Actions, link{Text: "All changes", URL: withQuery("/audit", "actor", p.Name)})
	}
	return v.render("person.html", h, page)
}

func loginSessionColumns() []column {
	return []column{
		{Name: "name", Label: "Person"}, {Name: "registrar", Label: "Works for"}, {Name: "began_at", Label: "Since"}, {Name: "used_at", Label: "Last used"},
		{Name: "way", Label: "By"}, {Name: "address", Label: "From"}, {Label: "Action", Right: true},
	}
}

func (v *visit) loginSessionRows(l *registry.Logins) (rows []row) {
	for _, s := range slices.Backward(l.Sessions) {
		if s.IsTicket || time.Now().After(s.EndsAt()) {
			continue
		}
		action := v.endingCell("End", l, s.TokenSHA256)
		if v.session != nil && bytes.Equal(v.session.TokenSHA256, s.TokenSHA256) {
			action = cell{Text: "this browser", Class: "soft nw"}
		}
		rows = append(rows, row{Cells: []cell{
			{Text: l.Name, URL: withQuery("/people/show", "person", l.Name, "of", string(l.Registrar))}, {Text: cmp.Or(string(l.Registrar), "the registry"), Blank: l.Registrar == ""},
			loginTimeCell(s.BeganAt), loginTimeCell(s.UsedAt), {Text: wayInWords(s.Way)}, {Text: s.Address, Class: "m"}, action,
		}})
	}
	return rows
}

// endingCell leads to where the session or passkey with the id is ended.
func (v *visit) endingCell(text string, l *registry.Logins, id []byte) cell {
	switch {
	case v.is(l.Registrar, l.Name):
		return cell{Text: text, URL: withQuery("/me/end", "id", digest(id))}
	case v.may("/people/end"):
		return cell{Text: text, URL: withQuery("/people/end", "id", digest(id), "person", l.Name, "of", string(l.Registrar))}
	default:
		return cell{Text: "for an administrator", Class: "soft nw"}
	}
}

func loggedInList(v *visit) (*list, error) {
	l := &list{Tabs: v.peopleTabs(), Columns: loginSessionColumns(), Filters: []field{{Name: "q", Label: "Person or address"}}, Empty: "No such session is open."}
	err := v.view(func(tx *store.ReadTx) error {
		tx.EachLogins(func(logins *registry.Logins) {
			if v.seesRegistrar(logins.Registrar) {
				l.Rows = append(l.Rows, v.loginSessionRows(logins)...)
			}
		})
		return nil
	})
	slices.SortStableFunc(l.Rows, func(a, b row) int { return strings.Compare(a.Cells[0].Text, b.Cells[0].Text) })
	l.Head = head{Title: "Logged in", How: counted(len(l.Rows), "session is", "sessions are") + " open. A session ends after 12 hours, or 30 minutes without use."}
	return l, err
}

func endOwnLogin(v *visit) (*change, error) { return v.endLogin(v.logins, "/me") }

func endOthersLogin(v *visit) (*change, error) {
	p, err := v.namedPerson()
	if err != nil || p == nil {
		return nil, cmp.Or(err, errNoPerson())
	}
	logins, err := v.loginsOf(p)
	if err != nil {
		return nil, err
	}
	return v.endLogin(logins, personURL("/people/show", p))
}

func (v *visit) endLogin(l *registry.Logins, back string) (*change, error) {
	isOwn, end := v.is(l.Registrar, l.Name), &fsmpb.LoginEnd{Name: l.Name, Registrar: string(l.Registrar)}
	p := &plan{NoReason: isOwn, Commands: []*fsmpb.Command{{Body: &fsmpb.Command_LoginEnd{LoginEnd: end}}}}
	for _, s := range l.Sessions {
		if digest(s.TokenSHA256) == v.value("id") {
			end.TokenSha256, p.Button, p.Done = s.TokenSHA256, "End the session", "The session has ended, on all nodes."
			p.Rows = []difference{{What: "Session from " + s.Address, Before: "open since " + formatMinute(s.BeganAt), After: "ended"}}
		}
	}
	for _, key := range l.Passkeys {
		if digest(key.ID) == v.value("id") {
			end.PasskeyId, p.Button, p.Done = key.ID, "Remove the passkey", "The passkey is removed."
			p.Rows, p.Dangerous = []difference{{What: "Passkey", Before: key.Label}}, !isOwn || !v.isFreshlyLoggedIn()
			p.Notes = []string{"The sessions that it has opened end too. Within 15 minutes of logging in, its owner can remove it without having it."}
		}
	}
	if p.Button == "" {
		return nil, notFound("The session has ended, or the passkey was removed")
	}
	return &change{Head: head{Title: p.Button, Crumbs: []link{{Text: l.Name, URL: back}}}, Back: back, Plan: func() (*plan, error) { return p, nil }}, nil
}
