package core

import (
	"net/netip"
	"slices"
	"time"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
)

const (
	// maxAPITokens limits the tokens of one person. It is more than the number of programs that
	// would act as one person.
	maxAPITokens = 32
	// maxAPITokenNetworks bounds the networks of one token.
	maxAPITokenNetworks = 32
)

// apiTokenCreate gives a person one more token. Tokens are stored with the person's other
// credentials in registry.Logins, so they end whenever these credentials do.
func (r *Context) apiTokenCreate(c *fsmpb.APITokenCreate) (*fsmpb.Result, error) {
	actor, logins, err := r.loginsForTokens(c.GetRegistrar(), c.GetName())
	if err != nil {
		return nil, err
	}
	// Staff without an entry may have all roles, so a mistyped name must not get a token.
	owner, hasEntry := r.tx.Person(logins.Registrar, logins.Name)
	isOwn := actor.Registrar == logins.Registrar && actor.Name == logins.Name
	if (!hasEntry || len(owner.Roles) == 0) && !isOwn {
		return nil, Refuse(registry.CodeObjectDoesNotExist, "person", c.GetName(), "there is nobody of this name; give the person roles first: cadastre person set")
	}
	now := r.tx.LeaderNow()
	logins.APITokens = slices.DeleteFunc(logins.APITokens, func(t registry.APIToken) bool { return !now.Before(t.ExpiresAt) })
	switch {
	case slices.ContainsFunc(logins.APITokens, func(t registry.APIToken) bool { return t.ID() == registry.APITokenID(c.GetTokenSha256()) }):
		return nil, Refuse(registry.CodeObjectExists, "token", "", "this token was created before")
	case len(logins.APITokens) >= maxAPITokens:
		return nil, Refuse(registry.CodeParameterPolicy, "person", c.GetName(), "a person has at most %d tokens: revoke one first", maxAPITokens)
	}
	token := registry.APIToken{
		SHA256: c.GetTokenSha256(), Label: c.GetLabel(), Networks: c.GetNetworks(), IsReadOnly: c.GetReadOnly(),
		CreatedBy: actor.Name, IsByStaff: actor.Registrar == "", CreatedAt: now, ExpiresAt: now.Add(time.Duration(c.GetLifetimeSeconds()) * time.Second),
	}
	logins.APITokens = append(logins.APITokens, token)
	r.tx.PutLogins(logins)
	result := OK()
	result.ExpiresAtMs = token.ExpiresAt.UnixMilli()
	return result, nil
}

func (r *Context) apiTokenRevoke(c *fsmpb.APITokenRevoke) (*fsmpb.Result, error) {
	_, logins, err := r.loginsForTokens(c.GetRegistrar(), c.GetName())
	if err != nil {
		return nil, err
	}
	at := slices.IndexFunc(logins.APITokens, func(t registry.APIToken) bool { return t.ID() == c.GetId() })
	if at < 0 {
		return nil, Refuse(registry.CodeObjectDoesNotExist, "id", c.GetId(), "there is no such token; see: cadastre api token list")
	}
	logins.APITokens = slices.Delete(logins.APITokens, at, at+1)
	r.tx.PutLogins(logins)
	return OK(), nil
}

// loginsForTokens returns the acting person and the logins of the named person. It fails unless the
// acting person may change the named person's tokens.
func (r *Context) loginsForTokens(registrar, name string) (*registry.Person, *registry.Logins, error) {
	actor, found := r.actingPerson()
	if !found || !actor.ManagesLoginsOf(registry.RegistrarID(registrar), name) {
		return nil, nil, Refuse(registry.CodeAuthorization, "person", name,
			"only an administrator (role keeper) or the registrar's manager can create and revoke another person's tokens")
	}
	return actor, r.tx.LoginsOf(registry.RegistrarID(registrar), name), nil
}

func (r *Context) suspendAPITokens(isSuspended bool) {
	var changed []*registry.Logins // written after the scan, so as not to disturb it
	r.tx.EachLogins(func(l *registry.Logins) {
		if slices.ContainsFunc(l.APITokens, func(t registry.APIToken) bool { return t.IsSuspended != isSuspended }) {
			changed = append(changed, l)
		}
	})
	for _, l := range changed {
		for i := range l.APITokens {
			l.APITokens[i].IsSuspended = isSuspended
		}
		r.tx.PutLogins(l)
	}
}

// isTokenForOther reports whether an operator's command lets its sender act as somebody else.
func isTokenForOther(command Command) bool {
	c := command.GetApiTokenCreate()
	return c != nil && (c.GetRegistrar() != "" || c.GetName() != command.GetActor().GetId())
}

func (k *Checker) apiTokenCreate(c *fsmpb.APITokenCreate) {
	k.loginOwner(c.GetRegistrar(), c.GetName())
	k.SHA256("token", c.GetTokenSha256())
	k.Require(c.GetLabel() == "" || (len(c.GetLabel()) <= 64 && IsLine(c.GetLabel())), "label", "", "a label is one line of at most 64 bytes")
	k.Require(c.GetLifetimeSeconds() > 0 && c.GetLifetimeSeconds() <= registry.MaxAPITokenDays*24*3600,
		"expires", "", "a token lasts between a second and five years")
	k.Count("from", len(c.GetNetworks()), maxAPITokenNetworks)
	for _, text := range c.GetNetworks() {
		network, err := netip.ParsePrefix(text)
		k.Require(err == nil && network == network.Masked() && !network.Addr().Is4In6(), "from", text, "want a network such as 192.0.2.0/24 or 2001:db8::1/128")
	}
}

func (k *Checker) apiTokenRevoke(c *fsmpb.APITokenRevoke) {
	k.loginOwner(c.GetRegistrar(), c.GetName())
	k.Text("id", c.GetId())
}
