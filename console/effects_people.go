package console

import (
	"bytes"
	"slices"
	"time"

	"cadastre/fsm/fsmpb"
	"cadastre/query/visible"
	"cadastre/registry"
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
func personWarnings(v *visible.View, c *fsmpb.PersonSet) []string {
	old, next := v.Person(registry.RegistrarID(c.GetRegistrar()), c.GetName()), personIn(c)
	if next.Registrar == "" {
		return nil
	}
	warnings := lastManagerWarnings(v, old, next)
	hasPasskey, isInvited := v.LoginsOf(next, time.Now())
	keepsLogins := (len(old.CertificateSHA256) == 0 || bytes.Equal(old.CertificateSHA256, next.CertificateSHA256)) &&
		(old.OpenID.Subject == "" || old.OpenID == next.OpenID)
	staysInvited := isInvited && slices.Equal(old.Roles, next.Roles)
	switch {
	case c.GetInvitation() != nil && len(old.Roles) > 0:
		warnings = append(warnings,
			next.Name+" is known already. Whoever has the link can log in as that person, which ends the earlier passkeys and sessions.")
	case c.GetInvitation() != nil, len(next.CertificateSHA256) > 0, next.OpenID.Subject != "":
	case !keepsLogins || (!hasPasskey && !staysInvited):
		warnings = append(warnings, next.Name+" will have no way to log in. Send an invitation afterwards, or enter a certificate or an OpenID identity.")
	}
	return warnings
}

// lastManagerWarnings warns if the change from old to next leaves a registrar without a manager.
func lastManagerWarnings(v *visible.View, old, next *registry.Person) []string {
	if !slices.Contains(old.Roles, registry.ManagerRole) || slices.Contains(next.Roles, registry.ManagerRole) || v.HasOtherManager(old) {
		return nil
	}
	return []string{old.Name + " is the last manager of " + v.NameOfRegistrar(old.Registrar) +
		". Afterwards only the registry's staff can change its people. Make somebody else a manager first."}
}
