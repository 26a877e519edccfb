package api

import (
	"cmp"
	"crypto/rand"
	"crypto/sha256"
	"encoding/hex"
	"slices"

	"cadastre/admin/jsondoc"
	"cadastre/cluster/calls"
	"cadastre/cluster/clusterpb"
	"cadastre/fsm/fsmpb"
	"cadastre/internal/streams"
	"cadastre/registry"
	"cadastre/registry/policy"
)

func allocationTokenRoutes() []route {
	return []route{
		handle("GET /v1/allocation-tokens", "listAllocationTokens", "List allocation tokens",
			calls.AccessTo(clusterpb.Admin_AllocationTokens_FullMethodName), listAllocationTokens),
		handle("POST /v1/allocation-tokens", "createAllocationToken", "Create an allocation token (RFC 8495)",
			access{Staff: registry.PolicyRole, Scoped: true, Auction: true}, createAllocationToken).
			created().showsSecret().explained("Give either name or tld. The role auction allows a token with auction, and without price, discount_percent and unlocks_reserved."),
		handle("DELETE /v1/allocation-tokens/{id}", "revokeAllocationToken", "Revoke an allocation token",
			calls.AccessToSend(&fsmpb.AllocationTokenRevoke{}), revokeAllocationToken),
		handle("GET /v1/auctions", "listAuctions", "List the names that are held for an auction",
			calls.AccessTo(clusterpb.Admin_Auctions_FullMethodName), listAuctions).
			explained("They come by TLD and name. The role auction allows this."),
	}
}

// eachAllocationToken calls fn for each token whose hash sorts after the given bytes, in the order
// of the hashes, until fn returns false.
func (c *call) eachAllocationToken(after []byte, fn func(*clusterpb.AllocationToken) bool) error {
	stream, err := c.admin().AllocationTokens(c.ctx, &clusterpb.AllocationTokensRequest{After: after})
	if err != nil {
		return err
	}
	return streams.Each(stream, func(chunk *clusterpb.AllocationTokensChunk) bool {
		return !slices.ContainsFunc(chunk.GetTokens(), func(t *clusterpb.AllocationToken) bool { return !fn(t) })
	})
}

func listAllocationTokens(c *call, in *paging) (*Page[jsondoc.AllocationToken], error) {
	after, err := in.key()
	if err != nil {
		return nil, err
	}
	page := &pager[jsondoc.AllocationToken]{size: in.size()}
	return &page.Page, c.eachAllocationToken([]byte(after), func(t *clusterpb.AllocationToken) bool {
		return page.add(string(t.GetTokenSha256()), jsondoc.AllocationTokenOf(t))
	})
}

type createAllocationTokenInput struct {
	Name            registry.DomainName  `json:"name,omitempty" example:"gold.example" doc:"The one name that it is for."`
	TLD             registry.DomainName  `json:"tld,omitempty" doc:"The TLD that it is for."`
	Registrar       registry.RegistrarID `json:"registrar,omitempty" doc:"The one registrar that may use it."`
	Unlimited       bool                 `json:"unlimited,omitempty" doc:"Allow any number of uses."`
	ValidFrom       instant              `json:"valid_from,omitempty"`
	ValidUntil      instant              `json:"valid_until,omitempty"`
	Price           *amount              `json:"price,omitempty" doc:"What a year costs with it."`
	DiscountPercent uint32               `json:"discount_percent,omitempty" max:"100"`
	UnlocksReserved bool                 `json:"unlocks_reserved,omitempty"`
	Premium         bool                 `json:"premium,omitempty" doc:"With tld: apply the price or discount to premium names too."`
	Auction         bool                 `json:"auction,omitempty" doc:"With name: the token is for the winner of a name that is held for an auction, and revokes an earlier such token. The name stays held until valid_until, which defaults to the end of the hold."`
	Reason          string               `json:"reason,omitempty"`
}

// NewAllocationToken is the answer to creating a token. No other answer contains the token itself.
type NewAllocationToken struct {
	Outcome
	ID    string `json:"id"`
	Token string `json:"token"`
}

func createAllocationToken(c *call, in *createAllocationTokenInput) (*NewAllocationToken, error) {
	minor, err := c.priceUnder(cmp.Or(in.Name, in.TLD), in.Price)
	if err != nil {
		return nil, err
	}
	token := rand.Text() // 130 bits, beyond guessing
	sum := sha256.Sum256([]byte(token))
	outcome, err := c.execute(in.Reason, &fsmpb.Command{Body: &fsmpb.Command_AllocationTokenCreate{AllocationTokenCreate: &fsmpb.AllocationTokenCreate{
		TokenSha256: sum[:], Name: string(in.Name), Tld: string(in.TLD), Registrar: string(in.Registrar), Unlimited: in.Unlimited,
		ValidFromMs: in.ValidFrom.unixMilli(), ValidUntilMs: in.ValidUntil.unixMilli(), PriceMinor: minor,
		DiscountPercent: in.DiscountPercent, UnlocksReserved: in.UnlocksReserved, IncludesPremium: in.Premium, Auction: in.Auction,
	}}})
	if err != nil {
		return nil, err
	}
	return &NewAllocationToken{Outcome: *outcome, ID: policy.TokenID(sum[:]), Token: token}, nil
}

type revokeAllocationTokenInput struct {
	ID string `path:"id" pattern:"^[0-9a-f]{16}$" example:"5f16f4c7f149ac4f"`
	orderedByQuery
}

func revokeAllocationToken(c *call, in *revokeAllocationTokenInput) (*Outcome, error) {
	revoke := &fsmpb.AllocationTokenRevoke{}
	beginning, _ := hex.DecodeString(in.ID) // The id is valid hex, since it has matched its pattern.
	err := c.eachAllocationToken(beginning, func(t *clusterpb.AllocationToken) bool {
		if policy.TokenID(t.GetTokenSha256()) == in.ID {
			revoke.TokenSha256 = t.GetTokenSha256()
		}
		return false
	})
	if err != nil || revoke.TokenSha256 == nil {
		return nil, cmp.Or(err, notFound("token", in.ID))
	}
	return c.execute(in.Reason, &fsmpb.Command{Body: &fsmpb.Command_AllocationTokenRevoke{AllocationTokenRevoke: revoke}})
}

type listAuctionsInput struct {
	TLD registry.DomainName `query:"tld" doc:"Only those of this TLD."`
	namePaging
}

func listAuctions(c *call, in *listAuctionsInput) (*Page[jsondoc.Auction], error) {
	name := func(item jsondoc.Auction) string { return item.Name }
	return pageOfNames(c, in.namePaging, name, func(step paging) (*Page[jsondoc.Auction], error) {
		after, err := step.key()
		if err != nil {
			return nil, err
		}
		if _, err := registry.ParseDomainName(after); after != "" && err != nil {
			return nil, errCursor()
		}
		response, err := c.admin().Auctions(c.ctx, &clusterpb.AuctionsRequest{Tld: string(in.TLD), After: after, Limit: uint32(step.size())})
		if err != nil {
			return nil, err
		}
		return &Page[jsondoc.Auction]{Items: converted(response.GetAuctions(), jsondoc.AuctionOf), Next: cursorOf(response.GetNext())}, nil
	})
}
