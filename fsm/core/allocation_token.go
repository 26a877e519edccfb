package core

import (
	"cmp"
	"fmt"
	"time"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/registry/money"
	"cadastre/registry/policy"
)

// presentedToken returns the token that the acting registrar presents for the name, nil if
// it presents none; an error if it does not apply.
func (r *Context) presentedToken(sha256 []byte, tld *registry.TLD, name registry.DomainName) (*registry.AllocationToken, error) {
	if len(sha256) == 0 {
		return nil, nil
	}
	token, _ := r.tx.AllocationToken(sha256)
	if err := policy.CheckToken(r.tx.WithPresentEnd(token), r.RegistrarID(), tld.Name, name, r.now, r.tx.ValidityTime()); err != nil {
		return nil, err
	}
	return token, nil
}

// spendToken notes that the token, nil for none, was used for the name.
func (r *Context) spendToken(token *registry.AllocationToken, name registry.DomainName) {
	if token == nil {
		return
	}
	next := *token
	next.Uses++
	next.LastUsedAt, next.LastUsedBy, next.LastUsedFor = r.now, r.RegistrarID(), name
	r.tx.PutAllocationToken(&next)
}

func (k *Checker) presentedToken(sha256 []byte) {
	if len(sha256) > 0 {
		k.SHA256("allocationToken", sha256)
	}
}

// maxTokenPriceMinor bounds the price of a year with a token, so that ten years stay far
// within 63 bits.
const maxTokenPriceMinor = 1e14

// allocationTokenCreate makes a token with which registrars can have names (RFC 8495). Its hash needs no salt, because the
// registry's own tool makes tokens, and at random.
func (r *Context) allocationTokenCreate(c *fsmpb.AllocationTokenCreate) (*fsmpb.Result, error) {
	if _, found := r.tx.AllocationToken(c.GetTokenSha256()); found {
		return nil, Refuse(registry.CodeObjectExists, "token", "", "there is such a token already; make another one")
	}
	token := &registry.AllocationToken{
		SHA256: c.GetTokenSha256(), Name: registry.DomainName(c.GetName()), TLD: registry.DomainName(c.GetTld()),
		Registrar: registry.RegistrarID(c.GetRegistrar()), Unlimited: c.GetUnlimited(),
		HasPrice: c.PriceMinor != nil, PriceMinor: c.GetPriceMinor(), DiscountPercent: c.GetDiscountPercent(),
		UnlocksReserved: c.GetUnlocksReserved(), CreatedAt: r.now, CreatedBy: r.actor.GetId(),
		ValidFrom: optionalInstant(c.GetValidFromMs()), ValidUntil: optionalInstant(c.GetValidUntilMs()),
	}
	lowersPrice := token.HasPrice || token.DiscountPercent > 0
	token.SparesPremium = r.Has(registry.LevelTokenPremium) && token.Name == "" && lowersPrice && !c.GetIncludesPremium()
	if token.Name != "" {
		if _, inside := r.tx.TLDOf(token.Name); !inside {
			return nil, Refuse(registry.CodeParameterPolicy, "name", c.GetName(), "the name lies outside the TLDs of this registry")
		}
	} else if _, err := r.RequireTLD(token.TLD); err != nil {
		return nil, err
	}
	if err := r.Unit(r.tx.CurrencyOf(cmp.Or(token.Name, token.TLD))).Check("price", token.PriceMinor); err != nil {
		return nil, err
	}
	if token.Registrar != "" {
		if _, found := r.tx.Registrar(token.Registrar); !found {
			return nil, Refuse(registry.CodeObjectDoesNotExist, "registrar", c.GetRegistrar(), "there is no such registrar")
		}
	}
	if !token.ValidUntil.IsZero() && !token.ValidUntil.After(r.now) {
		return nil, Refuse(registry.CodeParameterRange, "valid_until", token.ValidUntil.Format(time.RFC3339), "the token would have expired already; it is %s", r.now.Format(time.RFC3339))
	}
	result := OK()
	if c.GetAuction() {
		if err := r.awardName(token); err != nil {
			return nil, err
		}
		result.ExpiresAtMs = token.ValidUntil.UnixMilli()
	}
	r.tx.PutAllocationToken(token)
	return result, nil
}

func (k *Checker) allocationTokenCreate(c *fsmpb.AllocationTokenCreate) {
	k.SHA256("token_sha256", c.GetTokenSha256())
	k.Require((c.GetName() == "") != (c.GetTld() == ""), "name", c.GetName(), "a token is for a name or for a TLD")
	if c.GetName() != "" {
		k.Name("name", c.GetName())
	}
	if c.GetTld() != "" {
		k.Name("tld", c.GetTld())
	}
	k.Require(len(c.GetRegistrar()) <= MaxTextChars, "registrar", "", "the id of a registrar is longer than %d characters", MaxTextChars)
	k.TimeInRange("valid_from", c.GetValidFromMs())
	k.TimeInRange("valid_until", c.GetValidUntilMs())
	k.Require(c.GetValidUntilMs() == 0 || c.GetValidFromMs() < c.GetValidUntilMs(), "valid_until", "", "a token expires after it becomes valid")
	k.Require(money.Of(c.GetPriceMinor()).IsBetween(money.Amount{}, money.Of(maxTokenPriceMinor)), "price", registry.HundredthsText(c.GetPriceMinor()),
		"a price is not negative, nor beyond all measure")
	k.Require(c.GetDiscountPercent() <= policy.MaxDiscountPercent, "discount", fmt.Sprint(c.GetDiscountPercent()), "a discount is at most 100 per cent")
	k.Require(!c.GetIncludesPremium() || (c.GetTld() != "" && (c.PriceMinor != nil || c.GetDiscountPercent() > 0)), "premium", "",
		"only the price or the discount of a token for a whole TLD can be extended to premium names")
	k.Require(!c.GetAuction() || (c.GetName() != "" && !c.GetUnlimited()), "auction", "", "a winner's token is for one name and one use")
	k.Require(c.PriceMinor == nil || c.GetDiscountPercent() == 0, "discount", "", "a token has a price or a discount, not both")
}

func (k *Checker) allocationTokenRevoke(c *fsmpb.AllocationTokenRevoke) {
	k.SHA256("token_sha256", c.GetTokenSha256())
}

// optionalInstant returns the time of Unix milliseconds, the zero time for 0.
func optionalInstant(ms int64) time.Time {
	if ms == 0 {
		return time.Time{}
	}
	return time.UnixMilli(ms).UTC()
}

// allocationTokenRevoke makes a token useless from now on.
func (r *Context) allocationTokenRevoke(c *fsmpb.AllocationTokenRevoke) (*fsmpb.Result, error) {
	token, found := r.tx.AllocationToken(c.GetTokenSha256())
	if !found {
		return nil, Refuse(registry.CodeObjectDoesNotExist, "token", "", "there is no such token; see: cadastre token list")
	}
	if !token.RevokedAt.IsZero() {
		return nil, Refuse(registry.CodeStatusProhibits, "token", "", "the token was revoked already")
	}
	next := *token
	next.RevokedAt = r.now
	r.tx.PutAllocationToken(&next)
	return OK(), nil
}
