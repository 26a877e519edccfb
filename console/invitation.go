package console

import (
	"cmp"
	"crypto/rand"
	"slices"
	"time"

	"cadastre/fsm/core"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
)

// welcomePath is where somebody who has accepted an invitation adds a passkey.
const welcomePath = "/welcome"

func invitePerson(req *request, r *registry.Registrar) (*change, error) {
	roles := personFields(&registry.Person{Registrar: r.ID}, false)[0]
	roles.Required, roles.Hint = false, "Tick none for somebody who is known already: they keep their roles."
	err := req.view(func(tx *store.ReadTx) error {
		if !slices.ContainsFunc(tx.People(), func(p *registry.Person) bool { return p.Registrar == r.ID }) {
			roles.Values, roles.Hint = []string{registry.ManagerRole.String()}, "The first person is usually a manager, who then invites the others."
		}
		return nil
	})
	back := "/people"
	if r.State == registry.RegistrarTesting || req.isStaff() {
		back = accountPath(r, "onboarding")
	}
	return &change{
		Head: accountHead(r, "Invite a person",
			"The link works once, for seven days. With it the person logs in and adds a passkey. It also helps somebody who has lost one."),
		Fields: []field{
			{Name: "name", Label: "Name", Required: true},
			{Name: "email", Label: "E-mail", Kind: fieldEmail, Hint: "The link is mailed there. Leave it empty to get the link and pass it on yourself."}, roles,
		},
		Back: back, Plan: func() (*plan, error) { return req.planInvitation(r) },
	}, err
}

func (req *request) planInvitation(r *registry.Registrar) (*plan, error) {
	name := req.value("name")
	email := req.value("email")
	set := &fsmpb.PersonSet{Name: name, Registrar: string(r.ID), Invitation: &fsmpb.Invitation{Email: email}}
	for _, text := range req.values("role") {
		role, err := registry.ParsePersonRole(text)
		if err != nil || !slices.Contains(registry.RegistrarRoles(), role) {
			return nil, invalid("role", "The roles of a registrar's people are technical, billing and manager")
		}
		set.Roles = append(set.Roles, uint32(role))
	}
	p := &plan{
		Button: "Invite " + name, Dangerous: true, Done: "The link is being mailed to " + email + ".",
		Lines: []string{
			commandLine(slices.Concat([]string{"registrar", "invite", string(r.ID), name},
				flagEach("--email", []string{email}), flagEach("--role", req.values("role")))...),
		},
		Commands: []*fsmpb.Command{{Body: &fsmpb.Command_PersonSet{PersonSet: set}}},
	}
	if email == "" {
		p.Do = req.inviteByLink(p.Commands[0])
	}
	err := req.view(func(tx *store.ReadTx) error {
		old := req.visibleIn(tx).Person(r.ID, name)
		set.CertificateSha256, set.OpenidIssuer, set.OpenidSubject = old.CertificateSHA256, old.OpenID.Issuer, old.OpenID.Subject
		if len(set.GetRoles()) == 0 {
			for _, role := range old.Roles {
				set.Roles = append(set.Roles, uint32(role))
			}
		}
		return nil
	})
	if err != nil || len(set.GetRoles()) == 0 {
		return nil, cmp.Or(err, invalid("role", "Tick at least one role, because "+name+" is new here"))
	}
	return req.withEffects(set, p)
}

// inviteByLink gives the invitation a link, and returns the function for plan.Do that makes it. That
// shows the link even if the invitation still needs a second person's approval, since the link is
// not stored. The link of a preview is thrown away.
func (req *request) inviteByLink(command *fsmpb.Command) func() (*outcome, error) {
	set := command.GetPersonSet()
	done := &outcome{Message: "Pass this link on to " + command.GetPersonSet().GetName()}
	done.Secret, set.Invitation.LinkSha256 = registry.InvitationLink(req.server.cfg.BaseURL, registry.RegistrarID(set.GetRegistrar()), set.GetName(), rand.Text())
	return func() (*outcome, error) {
		_, err := req.execute(command)
		if number, waits := proposalFromError(err); waits {
			done.Message = "This link works once a second person has approved proposal " + number
			err = nil
		}
		return done, err
	}
}

func proveInvitation(req *request) (open *fsmpb.SessionOpen, err error) {
	handle, sum := registry.ParseInvitationCode(req.value("code"))
	err = req.view(func(tx *store.ReadTx) error {
		logins := tx.Logins(handle)
		open = &fsmpb.SessionOpen{Name: logins.Name, Registrar: string(logins.Registrar), Proof: sum}
		if !core.IsInvitedBy(tx, logins, sum, time.Now()) {
			return unproven("This invitation was used before, was replaced, or has expired. Ask whoever invited you for a new one")
		}
		return nil
	})
	return open, err
}

// invitationPage shows an invitation. It changes nothing, because mail scanners open the links in
// mail.
func invitationPage(req *request) error {
	open, err := proveInvitation(req)
	if err != nil {
		return req.showLogin(err)
	}
	h := head{Title: "Your invitation"}
	err = req.view(func(tx *store.ReadTx) error {
		employer := ""
		if id := registry.RegistrarID(open.GetRegistrar()); id != "" {
			employer = " for " + sponsorName(tx, id)
		}
		h.Subtitle = open.GetName() + ", you are invited to work" + employer + " in the registry's console."
		return nil
	})
	if err != nil {
		return err
	}
	req.viewer = nil
	return req.render("invitation.html", h, req.value("code"))
}

func acceptInvitation(req *request) error {
	req.r.Form.Set("next", welcomePath)
	return logIn(registry.LoginByInvitation, proveInvitation)(req)
}

// welcomeView is the data for welcome.html.
type welcomeView struct {
	NewPasskey, Next        string
	HasPasskey, HasHostName bool
}

func welcomePage(req *request) (err error) {
	page := &welcomeView{Next: "/", HasPasskey: len(req.logins.Passkeys) > 0, HasHostName: req.server.hasPasskeys()}
	err = req.view(func(tx *store.ReadTx) error {
		if r, found := tx.Registrar(req.Registrar); found && r.State == registry.RegistrarTesting {
			page.Next = accountPath(r, "onboarding")
		}
		return nil
	})
	if err == nil && req.mayAddPasskey() {
		page.NewPasskey, err = req.offerPasskey()
	}
	if err != nil {
		return err
	}
	return req.render("welcome.html",
		head{Title: "Welcome, " + req.Name, Subtitle: "An invitation logs you in only once. A passkey logs you in from then on."}, page)
}
