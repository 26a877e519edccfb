package console

import (
	"bytes"
	"cmp"
	"slices"
	"time"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
)

// personIn returns the person as the command describes them.
func personIn(c *fsmpb.PersonSet) *registry.Person {
	p := &registry.Person{
		Name: c.GetName(), Registrar: registry.RegistrarID(c.GetRegistrar()), CertificateSHA256: c.GetCertificateSha256(),
		OpenID: registry.OpenIDRequester{Issuer: c.GetOpenidIssuer(), Subject: c.GetOpenidSubject()},
	}
	for _, role := range c.GetRoles() {
		p.Roles = append(p.Roles, registry.PersonRole(role))
	}
	slices.Sort(p.Roles)
	for _, tld := range c.GetTlds() {
		p.TLDs = append(p.TLDs, registry.DomainName(tld))
	}
	return p
}

// presentPerson returns a person without roles if there is none of this name.
func presentPerson(tx *store.ReadTx, registrar, name string) *registry.Person {
	p, _ := tx.Person(registry.RegistrarID(registrar), name)
	return cmp.Or(p, &registry.Person{Name: name, Registrar: registry.RegistrarID(registrar)})
}

// personRows compares a person with what the command makes of them.
func personRows(old *registry.Person, c *fsmpb.PersonSet) []difference {
	rows := personDifferences(old, personIn(c))
	switch email := c.GetInvitation().GetEmail(); {
	case email != "":
		rows = append(rows, difference{Subject: "Invitation", After: "Mailed to " + email})
	case c.GetInvitation() != nil:
		rows = append(rows, difference{Subject: "Invitation", After: "A link that is shown once, to whoever invites"})
	}
	return rows
}

// personWarnings returns the harm in setting the roles and logins of a registrar's person.
func personWarnings(tx *store.ReadTx, c *fsmpb.PersonSet) []string {
	old, next := presentPerson(tx, c.GetRegistrar(), c.GetName()), personIn(c)
	if next.Registrar == "" {
		return nil
	}
	warnings := lastManagerWarnings(tx, old, next)
	logins := tx.LoginsOf(next.Registrar, next.Name)
	keepsLogins := (len(old.CertificateSHA256) == 0 || bytes.Equal(old.CertificateSHA256, next.CertificateSHA256)) &&
		(old.OpenID.Subject == "" || old.OpenID == next.OpenID)
	staysInvited := logins.Invitation.IsOpen(time.Now()) && slices.Equal(old.Roles, next.Roles)
	switch {
	case c.GetInvitation() != nil && len(old.Roles) > 0:
		warnings = append(warnings,
			next.Name+" is known already. Whoever has the link can log in as that person, which ends the earlier passkeys and sessions.")
	case c.GetInvitation() != nil, len(next.CertificateSHA256) > 0, next.OpenID.Subject != "":
	case !keepsLogins || (len(logins.Passkeys) == 0 && !staysInvited):
		warnings = append(warnings, next.Name+" will have no way to log in. Send an invitation afterwards, or enter a certificate or an OpenID identity.")
	}
	return warnings
}

// lastManagerWarnings warns if the change from old to next leaves a registrar without a manager.
func lastManagerWarnings(tx *store.ReadTx, old, next *registry.Person) []string {
	isOther := func(p *registry.Person) bool {
		return p.Registrar == old.Registrar && p.Name != old.Name && slices.Contains(p.Roles, registry.ManagerRole)
	}
	if !slices.Contains(old.Roles, registry.ManagerRole) || slices.Contains(next.Roles, registry.ManagerRole) || slices.ContainsFunc(tx.People(), isOther) {
		return nil
	}
	return []string{old.Name + " is the last manager of " + sponsorName(tx, old.Registrar) +
		". Afterwards only the registry's staff can change its people. Make somebody else a manager first."}
}
