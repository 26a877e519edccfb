package core

import (
	"fmt"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
)

// trustPut sets the authorities that every member trusts.
func (r *Context) trustPut(c *fsmpb.TrustPut) (*fsmpb.Result, error) {
	version, trusted := r.tx.Trust()
	if version != c.GetExpectedVersion() {
		return nil, Refuse(registry.CodeConflict, "expected_version", fmt.Sprint(c.GetExpectedVersion()), "the trusted authorities were changed meanwhile: version %d", version)
	}
	for i, der := range c.GetAuthorities() {
		if !isCertificate(der) {
			return nil, Refuse(registry.CodeParameterSyntax, "authorities", fmt.Sprint(i), "it is not a certificate in DER (RFC 5280)")
		}
	}
	r.tx.PutTrust(version+1, c.GetAuthorities())
	if dropped := changeCertificates(trusted, nil, c.GetAuthorities()); len(dropped) > 0 {
		r.endLoginsOfStaff()
	}
	return OK(), nil
}

// endLoginsOfStaff takes away what certificates of a dropped authority may have opened: whoever had its key could log in under any name of staff,
// and add a passkey. The people of registrars are known by fingerprints, which it could not forge.
func (r *Context) endLoginsOfStaff() {
	var emptied []*registry.Logins // what is written is not to disturb the scan
	r.tx.EachLogins(func(l *registry.Logins) {
		if l.Registrar == "" {
			emptied = append(emptied, &registry.Logins{Name: l.Name, IsRevoked: l.IsRevoked})
		}
	})
	for _, l := range emptied {
		r.tx.PutLogins(l)
	}
	r.endSecretsOfMakers(func(_ *registry.Logins, m secretMaker) bool { return m.registrar == "" })
}
