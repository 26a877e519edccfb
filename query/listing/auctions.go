package listing

import (
	"slices"
	"time"

	"cadastre/registry"
	"cadastre/registry/policy"
	"cadastre/store"
)

// maxReleasesRead bounds the work for one page of auctions. The records of past auctions stay for as long
// as a drop fee follows from them.
const maxReleasesRead = 50_000

// The states of an auction.
const (
	AuctionOpen       = "open"
	AuctionAwarded    = "awarded"
	AuctionRegistered = "registered"
	AuctionWithdrawn  = "withdrawn"
)

// Auction is a name that is held for an auction. It shows no secret case, since outsiders read it.
type Auction struct {
	Name             registry.DomainName
	State            string
	OpenedAt, FreeAt time.Time
	// TokenID is the id of the latest winner's token, or "" if there is none.
	TokenID string
}

// Auctions returns a page of up to limit auctions, sorted by TLD and name. An empty tlds means all TLDs.
// The page begins behind the name after. next is the value of after for the following page, or "" if
// this page is the last.
func Auctions(
	tx *store.ReadTx, tlds []registry.DomainName, after registry.DomainName, limit int,
) (page []Auction, next registry.DomainName) {
	var firstTLD registry.DomainName
	if after != "" {
		firstTLD = after.Parent()
	}
	last := after
	read := 0
	for _, tld := range tx.TLDs() {
		isWanted := len(tlds) == 0 || slices.Contains(tlds, tld.Name)
		if tld.Name < firstTLD || !isWanted || !tx.HadAuction(tld.Name) {
			continue
		}
		if tld.Name != firstTLD {
			after = ""
		}
		tx.EachReleasedName(tld.Name, after, func(n *registry.ReleasedName) bool {
			until, isHeld := policy.AuctionUntil(tx, n)
			read++
			isBeyondPage := isHeld && len(page) == limit
			if read > maxReleasesRead || isBeyondPage {
				next = last
				return false
			}
			last = n.Name
			if isHeld {
				page = append(page, auctionOf(tx, tld, n, until))
			}
			return true
		})
		if next != "" {
			break
		}
	}
	return page, next
}

func auctionOf(tx *store.ReadTx, tld *registry.TLD, n *registry.ReleasedName, until time.Time) Auction {
	a := Auction{Name: n.Name, State: AuctionOpen, OpenedAt: n.PurgedAt, FreeAt: until}
	if len(n.WinnerSHA256) > 0 {
		a.TokenID = policy.TokenID(n.WinnerSHA256)
		token, found := tx.AllocationToken(n.WinnerSHA256)
		isUsable := found && token.RevokedAt.IsZero() && !token.IsSpent() && !tx.HasTokenExpired(token)
		if isUsable {
			a.State = AuctionAwarded
		}
	}
	switch {
	case tx.HasDomain(n.Name):
		a.State = AuctionRegistered
	case !policy.IsOpenAfterDrop(tx, tld, n.Name, tx.Now()):
		a.State = AuctionWithdrawn
	}
	return a
}
