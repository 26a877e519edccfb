package console

import (
	"cmp"
	"crypto/sha256"
	"crypto/x509"
	"encoding/hex"
	"encoding/pem"
	"slices"
	"strings"
	"time"

	"cadastre/fsm/fsmpb"
	"cadastre/internal/textfile"
	"cadastre/registry"
	"cadastre/store"
)

func peopleRoutes() []route {
	managers := []registry.PersonRole{registry.ManagerRole}
	keepers := access{Staff: registry.KeeperRole, Registrar: managers}
	readers := access{Staff: registry.ViewerRole, Registrar: managers}
	return []route{
		{Path: "/me", Access: everybody(), Page: ownPage},
		{Path: "/me/passkeys", Access: everybody(), Post: addPasskey},
		{Path: "/me/end", Access: everybody(), Change: endOwnLogin},
		{Path: "/people", Access: readers, List: peopleList},
		{Path: "/people/show", Access: readers, Page: otherPersonPage},
		{Path: "/people/sessions", Access: readers, List: loggedInList},
		{Path: "/people/refused", Access: access{Staff: registry.ViewerRole}, List: refusedLogins},
		{Path: "/people/end", Access: keepers, Change: endOthersLogin},
		{Path: "/people/set", Access: keepers, Change: setPerson},
		{Path: "/people/remove", Access: keepers, Change: removePerson},
		{Path: "/people/invite", Access: access{Staff: registry.KeeperRole}, Change: inviteStaff},
		{Path: "/people/shut-out", Access: access{Staff: registry.KeeperRole}, Change: shutOutStaff},
	}
}

func personURL(path string, p *registry.Person) string {
	if p.Name == registry.Others {
		return withQuery(path, "others", "1")
	}
	return withQuery(path, "person", p.Name, "of", string(p.Registrar))
}

func personName(p *registry.Person) string { return cmp.Or(p.Name, "all other staff") }

func personRoles(p *registry.Person) (names []string) {
	for _, role := range p.Roles {
		names = append(names, role.String())
	}
	return names
}

func personTLDs(p *registry.Person) (names []string) {
	for _, tld := range p.TLDs {
		names = append(names, string(tld))
	}
	return names
}

func (req *request) peopleTabs() []link {
	tabs := []link{
		{Text: "People", URL: "/people"}, {Text: "Logged in", URL: "/people/sessions"},
		{Text: "Refused logins", URL: "/people/refused"}, {Text: "Roles as of a date", URL: "/audit/roles"},
	}
	for i := range tabs {
		tabs[i].Main = tabs[i].URL == req.r.URL.Path
	}
	return tabs
}

func peopleList(req *request) (*list, error) {
	add := link{Text: "Add a person", URL: "/people/set"}
	invite := link{Text: "Invite a colleague", URL: "/people/invite", Main: true}
	if !req.isStaff() {
		invite.URL = pathTo("registrars", string(req.Registrar), "invite")
	}
	l := &list{
		Head: head{Title: "People", Actions: []link{invite, add}}, Tabs: req.peopleTabs(), Empty: "Nobody is found.", First: add,
		Filters: []field{{Name: "q", Label: "Name or role"}},
		Columns: []column{
			{Name: "name", Label: "Name"}, {Name: "registrar", Label: "Works for"},
			{Name: "roles", Label: "Roles"}, {Name: "tlds", Label: "TLDs"}, {Name: "logins", Label: "Logs in by"},
		},
	}
	return l, req.view(func(tx *store.ReadTx) error {
		withRoles := 0
		for _, p := range tx.People() {
			if req.seesRegistrar(p.Registrar) {
				l.Rows = append(l.Rows, req.personRow(tx, p, tx.LoginsOf(p.Registrar, p.Name)))
				withRoles += min(len(p.Roles), 1)
			}
		}
		l.Head.Subtitle = counted(withRoles, "person has", "people have") + " roles."
		tx.EachLogins(func(logins *registry.Logins) { // operators without roles of their own
			if _, isListed := tx.Person(logins.Registrar, logins.Name); !isListed && req.isStaff() {
				if p, found := tx.ConsolePerson(logins.Registrar, logins.Name); found {
					l.Rows = append(l.Rows, req.personRow(tx, p, logins))
				}
			}
		})
		if _, areLimited := tx.Person("", registry.Others); !areLimited && req.isStaff() {
			l.Head.Subtitle += " Whoever else holds a staff certificate may do everything."
			l.Head.Actions = append(l.Head.Actions, link{Text: "Limit all others", URL: "/people/remove?others=1"})
		}
		return nil
	})
}

func (req *request) personRow(tx *store.ReadTx, p *registry.Person, logins *registry.Logins) row {
	var ways []string
	if at, isRevoked := tx.OperatorRevokedAt(p.Name); isRevoked && p.Registrar == "" {
		ways = append(ways, "new certificate (shut out on "+req.zone.day(at)+")")
	} else if p.Registrar == "" || len(p.CertificateSHA256) > 0 {
		ways = append(ways, "certificate")
	}
	if p.OpenID.Subject != "" && !logins.IsRevoked {
		ways = append(ways, "OpenID")
	}
	if len(logins.Passkeys) > 0 {
		ways = append(ways, "passkey")
	}
	if logins.Invitation.IsOpen(time.Now()) {
		ways = append(ways, "open invitation")
	}
	if len(p.Roles) == 0 {
		ways = nil
	}
	return row{Cells: []cell{
		{Text: personName(p), URL: personURL("/people/show", p)},
		{Text: cmp.Or(string(p.Registrar), "the registry"), Blank: p.Registrar == ""},
		{Text: cmp.Or(strings.Join(personRoles(p), ", "), "none"), Value: strings.Join(personRoles(p), " "), Blank: len(p.Roles) == 0},
		{Text: cmp.Or(strings.Join(personTLDs(p), " "), "all"), Blank: len(p.TLDs) == 0},
		{Text: strings.Join(ways, ", ")},
	}}
}

// namedPerson returns the person whom the request's parameters name: "person" and "of", or
// "others". If the request has neither "person" nor "others", it returns nil and no error.
func (req *request) namedPerson() (person *registry.Person, err error) {
	registrar := registry.RegistrarID(req.value("of"))
	name := req.value("person")
	if name == "" && req.value("others") == "" {
		return nil, nil
	}
	err = req.view(func(tx *store.ReadTx) error {
		var found bool
		if person, found = tx.Person(registrar, name); !found && registrar == "" {
			// a staff user needs only a certificate, so they may have no record
			person, found = &registry.Person{Name: name}, true
		}
		if !found || !req.seesRegistrar(registrar) {
			return errNoPerson()
		}
		return nil
	})
	return person, err
}

func errNoPerson() error { return notFound("There is no such person") }

func peopleCrumbs() []link { return []link{{Text: "People", URL: "/people"}} }

func setPerson(req *request) (*change, error) {
	old, err := req.namedPerson()
	if err != nil {
		return nil, err
	}
	c := &change{Head: head{Title: "Add a person", Crumbs: peopleCrumbs()}, Back: "/people"}
	isNew := old == nil
	if isNew {
		old = &registry.Person{Registrar: req.Registrar}
		c.Fields = []field{{Name: "name", Label: "Name", Required: true}}
	} else {
		c.Head.Title, c.BaseVersion = "Change "+personName(old), digest(personDifferences(old, old))
	}
	isAnyKind := isNew && req.isStaff()
	if isAnyKind {
		c.Fields = append(c.Fields, field{Name: "registrar", Label: "Works for", Hint: "The name of a member of staff is the one in their certificate."})
	}
	c.Fields = append(c.Fields, personFields(old, isAnyKind)...)
	c.Plan = func() (*plan, error) {
		next := &registry.Person{Name: old.Name, Registrar: old.Registrar}
		if isNew {
			next.Name, next.Registrar = req.value("name"), cmp.Or(req.Registrar, registry.RegistrarID(req.value("registrar")))
			if err := req.requireNewPerson(next); err != nil {
				return nil, err
			}
		}
		if err := req.readPerson(next); err != nil {
			return nil, err
		}
		return req.personPlan(old, next, nil)
	}
	_, err = req.withRegistrarChoice(c.Fields, "registrar", "The registry")
	return c, err
}

func (req *request) requireNewPerson(p *registry.Person) error {
	return req.view(func(tx *store.ReadTx) error {
		if _, exists := tx.Person(p.Registrar, p.Name); exists {
			return invalid("name", "There is a person of this name already")
		}
		return nil
	})
}

// personFields returns the form fields for a person's roles and logins. isAnyKind is set if the
// person may turn out to be either staff or a registrar's employee; the fields for both are then
// offered.
func personFields(p *registry.Person, isAnyKind bool) []field {
	var roles []option
	var more []field
	if p.Registrar == "" {
		more = []field{
			{Name: "tlds", Label: "Only for these TLDs", Hint: "For staff. With spaces between them. Empty for all.", Value: strings.Join(personTLDs(p), " ")},
		}
		roles = []option{
			{"viewer", "viewer: reads, as all staff do"}, {"support", "support: locks, holds and cases"}, {"policy", "policy: TLDs, lists, launches and registrars"},
			{"finance", "finance: deposits and credit"}, {"keeper", "keeper (administrator): users, keys and nodes"},
			{"zone", "zone: for outsiders, who read nothing but the changes of zones"},
			{"auction", "auction: for an outside service, which only names the winners of auctions"},
		}
	}
	if p.Registrar != "" || isAnyKind {
		roles = append(roles, option{"technical", "technical: a registrar's names and messages"}, option{"billing", "billing: a registrar's money"},
			option{"manager", "manager: a registrar's names, money and people"})
		more = append(more,
			field{
				Name: "certificate", Label: "New certificate", Kind: fieldFile,
				Hint: "For a registrar's people: the certificate that the registry issued to this person, without its key.",
			},
			field{Name: "sha256", Label: "Or its SHA-256", Mono: true, Value: hex.EncodeToString(p.CertificateSHA256)},
		)
	}
	return append([]field{
		{Name: "role", Label: "Roles", Kind: fieldTicks, Options: roles, Values: personRoles(p), Required: true},
		{Name: "issuer", Label: "OpenID provider", Hint: "Its address: https://…", Value: p.OpenID.Issuer},
		{Name: "subject", Label: "OpenID subject", Hint: "The person's id at that provider. They see it when their first login is refused.", Value: p.OpenID.Subject},
	}, more...)
}

func (req *request) readPerson(p *registry.Person) (err error) {
	for _, name := range req.values("role") {
		role, err := registry.ParsePersonRole(name)
		if err != nil {
			return err
		}
		if slices.Contains(registry.RegistrarRoles(), role) != (p.Registrar != "") {
			return invalid("role", "Technical, billing and manager are for a registrar's people, the other roles for staff")
		}
		p.Roles = append(p.Roles, role)
	}
	for name := range strings.FieldsSeq(req.value("tlds")) {
		tld, err := registry.ParseTypedName(strings.Trim(name, ".,"))
		if err != nil {
			return err
		}
		p.TLDs = append(p.TLDs, tld)
	}
	if len(p.TLDs) > 0 && p.Registrar != "" {
		return invalid("tlds", "Only the roles of staff can be limited to TLDs")
	}
	p.OpenID = registry.OpenIDRequester{Issuer: req.value("issuer"), Subject: req.value("subject")}
	if file := req.file("certificate"); len(file) > 0 {
		p.CertificateSHA256, err = fingerprintOfFile(file)
		return err
	}
	if p.CertificateSHA256, err = hex.DecodeString(strings.ReplaceAll(req.value("sha256"), ":", "")); err != nil {
		return invalid("sha256", "A SHA-256 is 64 hexadecimal digits")
	}
	return nil
}

// fingerprintOfFile returns the SHA-256 of a certificate in PEM or DER.
func fingerprintOfFile(content []byte) ([]byte, error) {
	if text, err := textfile.Text(content); err == nil {
		if block, _ := pem.Decode([]byte(text)); block != nil {
			content = block.Bytes
		}
	}
	if _, err := x509.ParseCertificate(content); err != nil {
		return nil, invalid("certificate", "The file does not begin with a certificate")
	}
	sum := sha256.Sum256(content)
	return sum[:], nil
}

func personDifferences(old, next *registry.Person) []difference {
	return slices.DeleteFunc([]difference{
		{Subject: "Roles", Before: strings.Join(personRoles(old), ", "), After: strings.Join(personRoles(next), ", ")},
		{Subject: "Limit to TLDs", Before: strings.Join(personTLDs(old), ", "), After: strings.Join(personTLDs(next), ", ")},
		{Subject: "OpenID provider", Before: old.OpenID.Issuer, After: next.OpenID.Issuer},
		{Subject: "OpenID subject", Before: old.OpenID.Subject, After: next.OpenID.Subject},
		{Subject: "Certificate", Before: hex.EncodeToString(old.CertificateSHA256), After: hex.EncodeToString(next.CertificateSHA256)},
	}, func(d difference) bool { return d.Before == "" && d.After == "" })
}

// personLine returns the command line `person VERB` for p. switches are flags that take no value.
// flags alternates flag names and values, and a flag whose value is empty is left out.
func personLine(verb string, p *registry.Person, switches []string, flags ...string) []string {
	words := []string{"person", verb}
	for pair := range slices.Chunk(append(flags, "--registrar", string(p.Registrar)), 2) {
		if pair[1] != "" {
			words = append(words, pair...)
		}
	}
	words = append(words, switches...)
	if strings.HasPrefix(p.Name, "-") {
		words = append(words, "--")
	}
	return []string{commandLine(append(words, cmp.Or(p.Name, "--others"))...)}
}

// removalFlags returns the flags of `person set` that remove what old has and next lacks.
func removalFlags(old, next *registry.Person) (flags []string) {
	if len(old.TLDs) > 0 && len(next.TLDs) == 0 {
		flags = append(flags, "--all-tlds")
	}
	if len(old.CertificateSHA256) > 0 && len(next.CertificateSHA256) == 0 {
		flags = append(flags, "--no-requester-cert")
	}
	if old.OpenID.Subject != "" && next.OpenID.Subject == "" {
		flags = append(flags, "--no-openid")
	}
	return flags
}

// personPlan returns the plan that makes next of old. invitation may be nil.
func (req *request) personPlan(old, next *registry.Person, invitation *fsmpb.Invitation) (*plan, error) {
	set := &fsmpb.PersonSet{
		Name: next.Name, Registrar: string(next.Registrar), Tlds: personTLDs(next), CertificateSha256: next.CertificateSHA256,
		OpenidIssuer: next.OpenID.Issuer, OpenidSubject: next.OpenID.Subject, Invitation: invitation,
	}
	for _, role := range next.Roles {
		set.Roles = append(set.Roles, uint32(role))
	}
	flags := []string{
		"--role", strings.Join(personRoles(next), ","), "--tld", strings.Join(set.GetTlds(), ","),
		"--openid-issuer", next.OpenID.Issuer, "--openid-subject", next.OpenID.Subject,
	}
	if len(next.CertificateSHA256) > 0 {
		flags = append(flags, "--requester-cert", "FILE")
	}
	notes := []string{personName(next) + " works for " + cmp.Or(string(next.Registrar), "the registry") + "."}
	if next.Name == registry.Others {
		notes = []string{"This holds for every staff user who is not listed, and so perhaps for you."}
	} else if len(old.CertificateSHA256) > 0 || old.OpenID.Subject != "" {
		notes = append(notes, "Replacing a certificate or an OpenID identity ends the person's sessions and removes the passkeys.")
	}
	if next.Has(registry.KeeperRole) && !old.Has(registry.KeeperRole) {
		notes = append(notes, "An administrator needs a staff certificate, because passkeys end with the CA.")
	}
	p := &plan{
		Notes: notes, Button: "Give " + personName(next) + " these roles", Lines: personLine("set", next, removalFlags(old, next), flags...), Dangerous: true,
		Commands: []*fsmpb.Command{{Body: &fsmpb.Command_PersonSet{PersonSet: set}}}, Done: "The roles of " + personName(next) + " hold from now on.",
	}
	if req.is(next.Registrar, next.Name) && next.Registrar != "" && !next.Has(registry.ManagerRole) { // the list of people is closed to them afterwards
		p.Next = "/me"
	}
	return req.withEffects(set, p)
}

func removePerson(req *request) (*change, error) {
	p, err := req.namedPerson()
	if err != nil || p == nil {
		return nil, cmp.Or(err, errNoPerson())
	}
	removal := &plan{
		Button: "Remove " + personName(p), Lines: personLine("remove", p, nil), Dangerous: true, Done: "Removed " + personName(p) + ".",
		Commands: []*fsmpb.Command{{Body: &fsmpb.Command_PersonRemove{PersonRemove: &fsmpb.PersonRemove{Name: p.Name, Registrar: string(p.Registrar)}}}},
	}
	if p.Name == registry.Others {
		removal.Button, removal.Done = "Take the roles of all other staff away", "Staff who are not listed have no roles any more."
		removal.Notes = []string{"Staff who are not listed can then do nothing, not even read. That may be you too."}
	}
	return &change{Head: head{Title: removal.Button, Crumbs: peopleCrumbs()}, Back: "/people", Plan: func() (*plan, error) {
		return req.withEffects(removal.Commands[0].GetPersonRemove(), removal)
	}}, nil
}
