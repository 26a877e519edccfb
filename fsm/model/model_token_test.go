package model

import (
	"time"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
)

// Token is an allocation token (RFC 8495) as an operator made it.
type Token struct {
	Name, TLD, Registrar string // for one name or a whole TLD, and for one registrar or ("") all
	Unlimited, Revoked   bool
	Uses                 int
	From, Until          time.Time // zero: no bound
	YearMinor            *int64    // in place of the price of a year
	Discount             int64     // in per cent
	OpensReserved        bool
	ForPremium           bool // its price is also that of premium names
	worthlessSince       time.Time
}

// tokenCreate makes a token.
func (m *Model) tokenCreate(c *fsmpb.AllocationTokenCreate) registry.Code {
	key := string(c.GetTokenSha256())
	if m.Tokens[key] != nil {
		return registry.CodeObjectExists
	}
	_, inside := m.superordinate(c.GetName())
	t := &Token{Name: c.GetName(), TLD: c.GetTld(), Registrar: c.GetRegistrar(), Unlimited: c.GetUnlimited(), YearMinor: c.PriceMinor, Discount: int64(c.GetDiscountPercent()), OpensReserved: c.GetUnlocksReserved()}
	t.ForPremium = t.Name != "" || c.GetIncludesPremium()
	if c.GetValidFromMs() > 0 {
		t.From = time.UnixMilli(c.GetValidFromMs()).UTC()
	}
	if c.GetValidUntilMs() > 0 {
		t.Until = time.UnixMilli(c.GetValidUntilMs()).UTC()
	}
	switch {
	case t.Name != "" && !inside:
		return registry.CodeParameterPolicy
	case t.Name == "" && t.TLD != m.Policy.TLD:
		return registry.CodeObjectDoesNotExist
	case t.Registrar != "" && m.Registrars[t.Registrar] == nil:
		return registry.CodeObjectDoesNotExist
	case !t.Until.IsZero() && !t.Until.After(m.Now):
		return registry.CodeParameterRange
	}
	m.Tokens[key] = t
	return registry.CodeOK
}

func (m *Model) tokenRevoke(c *fsmpb.AllocationTokenRevoke) registry.Code {
	t := m.Tokens[string(c.GetTokenSha256())]
	switch {
	case t == nil:
		return registry.CodeObjectDoesNotExist
	case t.Revoked:
		return registry.CodeStatusProhibits
	}
	t.Revoked = true
	m.worthless(t)
	return registry.CodeOK
}

// worthless notes since when a token is of no use.
func (m *Model) worthless(t *Token) {
	if t.worthlessSince.IsZero() {
		t.worthlessSince = m.Now
	}
}

// present returns the token that a registrar presents for a name, nil for none. One that does not
// fit is refused even where none is needed.
func (m *Model) present(actor, name string, sha256 []byte) (*Token, registry.Code) {
	if len(sha256) == 0 {
		return nil, registry.CodeOK
	}
	t := m.Tokens[string(sha256)]
	fits := t != nil && (t.Registrar == "" || t.Registrar == actor) && (t.Name == "" || t.Name == name) &&
		!t.Revoked && (t.Unlimited || t.Uses == 0) && !m.Now.Before(t.From) && (t.Until.IsZero() || m.Now.Before(t.Until))
	if !fits {
		return nil, registry.CodeAuthorization
	}
	return t, registry.CodeOK
}

// spend uses the token up, unless it is for ever.
func (m *Model) spend(t *Token) {
	if t == nil {
		return
	}
	t.Uses++
	if !t.Unlimited {
		m.worthless(t)
	}
}

// price is what years cost with the token.
func (t *Token) price(usual int64, years int, isPremium bool) int64 {
	switch {
	case t == nil, isPremium && !t.ForPremium:
		return usual
	case t.YearMinor != nil:
		return *t.YearMinor * int64(years)
	default:
		return usual * (100 - t.Discount) / 100
	}
}

// forgetTokens forgets, once a day, what has been worthless for a quarter of a year.
func (m *Model) forgetTokens() {
	for key, t := range m.Tokens {
		since := t.worthlessSince
		if !t.Until.IsZero() && (since.IsZero() || t.Until.Before(since)) {
			since = t.Until
		}
		if !since.IsZero() && !m.Now.Before(since.Add(keptDays*24*time.Hour)) {
			delete(m.Tokens, key)
		}
	}
}

// keptDays is how long the registry keeps what is done with.
const keptDays = 90
