package jsondoc

import (
	"encoding/hex"

	"cadastre/cluster/clusterpb"
	"cadastre/registry"
	"cadastre/registry/policy"
)

// AllocationToken describes an allocation token, without the secret token itself.
type AllocationToken struct {
	ID              string `json:"id"`
	SHA256          string `json:"sha256"`
	Name            string `json:"name"`
	TLD             string `json:"tld"`
	Registrar       string `json:"registrar"`
	State           string `json:"state"`
	Unlimited       bool   `json:"unlimited"`
	ValidFrom       string `json:"valid_from"`
	ValidUntil      string `json:"valid_until"`
	Price           string `json:"price"`
	DiscountPercent uint32 `json:"discount_percent"`
	UnlocksReserved bool   `json:"unlocks_reserved"`
	// Premium says that the price or the discount applies to premium names too.
	Premium     bool   `json:"premium"`
	CreatedAt   string `json:"created_at"`
	CreatedBy   string `json:"created_by"`
	RevokedAt   string `json:"revoked_at"`
	Uses        uint64 `json:"uses"`
	LastUsedAt  string `json:"last_used_at"`
	LastUsedBy  string `json:"last_used_by"`
	LastUsedFor string `json:"last_used_for"`
}

// AllocationTokenOf converts an allocation token.
func AllocationTokenOf(t *clusterpb.AllocationToken) AllocationToken {
	d := AllocationToken{
		ID: policy.TokenID(t.GetTokenSha256()), SHA256: hex.EncodeToString(t.GetTokenSha256()), Name: t.GetName(), TLD: t.GetTld(), Registrar: t.GetRegistrar(),
		State: "usable", Unlimited: t.GetUnlimited(), ValidFrom: Time(t.GetValidFromMs()), ValidUntil: Time(t.GetValidUntilMs()),
		DiscountPercent: t.GetDiscountPercent(), UnlocksReserved: t.GetUnlocksReserved(), CreatedAt: Time(t.GetCreatedAtMs()), CreatedBy: t.GetCreatedBy(),
		RevokedAt: Time(t.GetRevokedAtMs()), Uses: t.GetUses(),
		LastUsedAt: Time(t.GetLastUsedAtMs()), LastUsedBy: t.GetLastUsedBy(), LastUsedFor: t.GetLastUsedFor(),
	}
	d.Premium = !t.GetSparesPremium() && (t.PriceMinor != nil || t.GetDiscountPercent() > 0)
	if t.PriceMinor != nil {
		d.Price = registry.FormatAmount(t.GetPriceMinor(), t.GetCurrency())
	}
	switch {
	case t.GetRevokedAtMs() != 0:
		d.State = "revoked"
	case !t.GetUnlimited() && t.GetUses() > 0:
		d.State = "used"
	case t.GetExpired():
		d.State = "expired"
	}
	return d
}

// Auction is a name that is held for an auction.
type Auction struct {
	Name     string `json:"name"`
	State    string `json:"state" doc:"It is open, awarded while a winner's token is usable, registered, or withdrawn by the registry."`
	OpenedAt string `json:"opened_at"`
	FreeAt   string `json:"free_at" doc:"When the hold ends."`
	TokenID  string `json:"token_id" doc:"The id of the latest winner's token, empty if there is none."`
}

// AuctionOf converts an auction.
func AuctionOf(a *clusterpb.Auction) Auction {
	return Auction{Name: a.GetName(), State: a.GetState(), OpenedAt: Time(a.GetOpenedAtMs()), FreeAt: Time(a.GetFreeAtMs()), TokenID: a.GetTokenId()}
}
