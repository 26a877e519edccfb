package core

import (
	"bytes"
	"cmp"
	"slices"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
)

// maxPeople is far above the staff of a registry and the people of all its registrars.
const maxPeople = 20_000

// personSet sets a person's roles.
func (r *Context) personSet(c *fsmpb.PersonSet) (*fsmpb.Result, error) {
	person, err := r.personOf(c)
	if err != nil {
		return nil, err
	}
	if r.actor.GetPerson() != "" {
		person.UnlocksFrom = r.now.Add(newPersonWait)
	}
	people := r.tx.People()
	if len(people) >= maxPeople && !r.Has(registry.LevelSharedBounds) {
		return nil, Refuse(registry.CodeParameterPolicy, "name", c.GetName(), "the limit of %d people is reached: remove one first", maxPeople)
	}
	if other := sameIdentity(people, person); other != nil {
		if r.actor.GetPerson() != "" && other.Registrar != person.Registrar {
			return nil, Refuse(registry.CodeObjectExists, "name", c.GetName(), "the certificate or OpenID identity belongs to another person")
		}
		return nil, Refuse(registry.CodeObjectExists, "name", c.GetName(), "the certificate or OpenID identity belongs to %s", other.Name)
	}
	isSame := func(p *registry.Person) bool { return p.Registrar == person.Registrar && p.Name == person.Name }
	isNew := !slices.ContainsFunc(people, isSame)
	people = append(slices.DeleteFunc(people, isSame), person)
	if err := requirePersonCapacity(people, person.Registrar); isNew && err != nil {
		return nil, err
	}
	if err := r.requirePeople(people, c.GetName()); err != nil {
		return nil, err
	}
	r.onIdentityChanged(person)
	var hadTLDs []registry.DomainName
	if former, found := r.tx.StaffPerson(person.Name); found {
		hadTLDs = former.TLDs
	}
	r.tx.PutPerson(person)
	r.endCodesBeyondRoles(person, hadTLDs)
	if c.GetInvitation() != nil {
		r.invite(person, c.GetInvitation())
	}
	r.endSecretsBeyondRoles()
	return OK(), nil
}

// personOf builds the person that the command describes, and checks their roles and TLDs.
func (r *Context) personOf(c *fsmpb.PersonSet) (*registry.Person, error) {
	person := &registry.Person{
		Name: c.GetName(), Registrar: registry.RegistrarID(c.GetRegistrar()), CertificateSHA256: c.GetCertificateSha256(),
		OpenID: registry.OpenIDRequester{Issuer: c.GetOpenidIssuer(), Subject: c.GetOpenidSubject()},
	}
	allowed := registry.StaffRoles()
	if r.Has(registry.LevelEvents) {
		allowed = append(allowed, registry.ZoneRole)
	}
	if r.Has(registry.LevelDrops) {
		allowed = append(allowed, registry.AuctionRole)
	}
	if person.Registrar != "" {
		allowed = registry.RegistrarRoles()
		if _, found := r.tx.Registrar(person.Registrar); !found {
			return nil, Refuse(registry.CodeObjectDoesNotExist, "registrar", c.GetRegistrar(), "there is no such registrar")
		}
	}
	for _, input := range c.GetRoles() {
		role := registry.PersonRole(min(input, 255))
		if !slices.Contains(allowed, role) {
			return nil, Refuse(registry.CodeParameterPolicy, "role", role.String(),
				"the roles of staff are viewer, support, policy, finance, keeper and, from feature level 6 on, zone and auction; those of a registrar's people are technical, billing and manager")
		}
		if !person.Has(role) {
			person.Roles = append(person.Roles, role)
		}
	}
	slices.Sort(person.Roles)
	tlds, err := r.RequireTLDs(c.GetTlds())
	if err != nil {
		return nil, err
	}
	person.TLDs = ChangeTLDs(nil, tlds, nil)
	if r.tx.FeatureLevel() >= registry.LevelPersonRules {
		return person, cmp.Or(requireEffect(person), r.requireNoAgentName(person))
	}
	return person, nil
}

// requireEffect refuses settings that would have no effect for this kind of person.
func requireEffect(p *registry.Person) error {
	switch {
	case p.ReadsZoneOnly() && len(p.Roles) > 1:
		return Refuse(registry.CodeParameterPolicy, "role", registry.ZoneRole.String(),
			"this role stands alone: all other roles of staff read everything, also the changes of zones")
	case p.Has(registry.AuctionRole) && len(p.Roles) > 1:
		return Refuse(registry.CodeParameterPolicy, "role", registry.AuctionRole.String(),
			"this role stands alone: it is for an outside service, and the role policy includes all that it allows")
	case p.Registrar != "" && len(p.TLDs) > 0:
		return Refuse(registry.CodeParameterPolicy, "tld", string(p.TLDs[0]), "only the roles of staff can be limited to TLDs")
	case p.Registrar == "" && len(p.CertificateSHA256) > 0:
		return Refuse(registry.CodeParameterPolicy, "certificate", "",
			"staff are known by the name in an operator's certificate; a requester's certificate is for a registrar's people")
	case p.Name == registry.Others && p.OpenID.Subject != "":
		return Refuse(registry.CodeParameterPolicy, "openid", p.OpenID.Subject, "an OpenID identity belongs to one person: name that person")
	}
	return nil
}

// sameIdentity returns somebody else who logs in with the same certificate or OpenID identity, nil
// if nobody does.
func sameIdentity(people []*registry.Person, p *registry.Person) *registry.Person {
	for _, other := range people {
		if other.Registrar == p.Registrar && other.Name == p.Name {
			continue
		}
		if (len(p.CertificateSHA256) > 0 && bytes.Equal(p.CertificateSHA256, other.CertificateSHA256)) || (p.OpenID.Subject != "" && p.OpenID == other.OpenID) {
			return other
		}
	}
	return nil
}

func (r *Context) personRemove(c *fsmpb.PersonRemove) (*fsmpb.Result, error) {
	staysListed := c.GetRegistrar() == "" && r.staysListed(c.GetName())
	person, found := r.tx.Person(registry.RegistrarID(c.GetRegistrar()), c.GetName())
	if isForOthers := staysListed && c.GetName() == registry.Others; !found && !isForOthers {
		return nil, Refuse(registry.CodeObjectDoesNotExist, "name", c.GetName(), "there is nobody of this name; see: cadastre person list")
	}
	if staysListed {
		person = &registry.Person{Name: c.GetName()}
	}
	left := slices.DeleteFunc(r.tx.People(), func(p *registry.Person) bool { return p.Registrar == person.Registrar && p.Name == person.Name })
	if staysListed {
		left = append(left, person)
	}
	if err := r.requirePeople(left, c.GetName()); err != nil {
		return nil, err
	}
	r.tx.PutLogins(&registry.Logins{Registrar: person.Registrar, Name: person.Name})
	if staysListed {
		r.tx.PutPerson(person)
		r.endCodesBeyondRoles(person, nil)
		r.endSecretsBeyondRoles()
	} else {
		r.tx.DeletePerson(person)
	}
	r.endSecretsCreatedBy(person.Registrar, person.Name)
	if person.Registrar == "" {
		r.tx.PutMailSettings(registry.MailSettings{Recipient: registry.StaffRecipient(person.Name)})
	}
	return OK(), nil
}

// staysListed reports whether a removed member of staff keeps an entry without roles, because they
// would have some without an entry. The entry registry.Others always stays.
func (r *Context) staysListed(name string) bool {
	others, areLimited := r.tx.Person("", registry.Others)
	return r.Has(registry.LevelRightsOnPurpose) && (name == registry.Others || !areLimited || len(others.Roles) > 0)
}

// requirePeople refuses a set of people who could not go on running the registry, because it lacks
// a keeper or the second person that a rule needs.
func (r *Context) requirePeople(people []*registry.Person, name string) error {
	if err := requireKeeper(people, name); err != nil {
		return err
	}
	rules := r.tx.ApprovalRules()
	return r.requireSecond(people, &rules)
}

// requireKeeper refuses a change after which the roles of other staff are limited, and no keeper is
// left who could lift the limits. A keeper of only some TLDs could not do so.
func requireKeeper(people []*registry.Person, name string) error {
	isLimited := slices.ContainsFunc(people, func(p *registry.Person) bool { return p.Registrar == "" && p.Name == registry.Others })
	isKeeper := func(p *registry.Person) bool {
		return p.Registrar == "" && p.Has(registry.KeeperRole) && len(p.TLDs) == 0
	}
	if isLimited && !slices.ContainsFunc(people, isKeeper) {
		return Refuse(registry.CodeStatusProhibits, "name", name,
			"nobody would be an administrator of all TLDs: first run cadastre person set NAME --role keeper for yourself or another person")
	}
	return nil
}

func (k *Checker) personSet(c *fsmpb.PersonSet) {
	k.Require((c.GetName() == registry.Others || IsLine(c.GetName())) && len(c.GetName()) <= 64, "name", c.GetName(), "a person needs a name of at most 64 bytes")
	k.Require(c.GetName() != registry.Others || c.GetRegistrar() == "", "name", "", "give the person's name")
	k.Count("role", len(c.GetRoles()), len(registry.StaffRoles()))
	k.Require(len(c.GetRoles()) > 0, "role", "", "give the person at least one role")
	k.Count("tld", len(c.GetTlds()), MaxGrantTLDs)
	for _, tld := range c.GetTlds() {
		k.Name("tld", tld)
	}
	k.Require(len(c.GetCertificateSha256()) == 0 || len(c.GetCertificateSha256()) == sha256Octets, "certificate", "", "a SHA-256 has 32 octets")
	k.invitation(c)
	k.Text("openid", c.GetOpenidIssuer())
	k.Text("openid", c.GetOpenidSubject())
	k.Require((c.GetOpenidIssuer() == "") == (c.GetOpenidSubject() == ""), "openid", c.GetOpenidIssuer(), "an OpenID identity needs an issuer and a subject")
}

func (k *Checker) personRemove(c *fsmpb.PersonRemove) {
	k.Require(len(c.GetName()) <= 64 && len(c.GetRegistrar()) <= 64, "name", "", "the name must have at most 64 bytes")
}

// MaxGrantTLDs limits the TLDs that a command can list for a person or grant. It is far above the
// number that one cluster serves.
const MaxGrantTLDs = 1000
