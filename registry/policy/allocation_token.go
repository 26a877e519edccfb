package policy

import (
	"encoding/hex"
	"time"

	"cadastre/registry"
	"cadastre/registry/money"
)

// MaxDiscountPercent is a discount that leaves nothing to pay.
const MaxDiscountPercent = 100

// CheckToken says whether the token, nil if there is none of the hash presented, lets the
// registrar have the name below the TLD now. Who guesses learns nothing: all refusals are
// of one code (RFC 8495 sections 3.2.1 and 3.2.4). A token that does not fit is refused also where the name needs none,
// so that nobody pays a price that the token was to lower. Its end is compared with asOf, which is
// earlier than now while a restore holds the periods.
func CheckToken(t *registry.AllocationToken, registrar registry.RegistrarID, tld, name registry.DomainName, now, asOf time.Time) error {
	reason := ""
	switch {
	case t == nil, t.Registrar != "" && t.Registrar != registrar, t.Name != "" && t.Name != name, t.Name == "" && t.TLD != tld:
		reason = "the allocation token does not apply to the name"
	case !t.RevokedAt.IsZero():
		reason = "the allocation token was revoked"
	case t.IsSpent():
		reason = "the allocation token was used already"
	case !t.ValidFrom.IsZero() && now.Before(t.ValidFrom):
		reason = "the allocation token is not valid yet"
	case !t.ValidUntil.IsZero() && !asOf.Before(t.ValidUntil):
		reason = "the allocation token has expired"
	default:
		return nil
	}
	return &registry.Error{Code: registry.CodeAuthorization, Field: "allocationToken", Reason: reason}
}

// PriceOfToken is what years cost with the token, nil for none, in place of the price,
// which is one of those prices.
// A discount is rounded in the registrar's favour.
func PriceOfToken(token *registry.AllocationToken, prices *Prices, price money.Amount, years uint32, unit registry.Unit) money.Amount {
	switch {
	case token == nil, token.SparesPremium && prices.IsPremium():
		return price
	case token.HasPrice:
		return money.Of(token.PriceMinor).Times(int64(years))
	default:
		return discounted(price, token.DiscountPercent, unit)
	}
}

// TokenIDChars is how much of the hash names a token: 64 bits, which do not meet by chance.
const TokenIDChars = 16

// TokenID is how the operators' tools name a token.
func TokenID(sha256 []byte) string { return hex.EncodeToString(sha256)[:TokenIDChars] }
