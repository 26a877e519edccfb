package listing

import (
	"slices"
	"time"

	"cadastre/registry"
	"cadastre/registry/policy"
	"cadastre/store"
)

// maxReleasesRead bounds the work for one page of auctions. The records of past ones stay for as long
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
	// TokenID is that of the latest winner's token, "" if there is none.
	TokenID string
}

// Auctions returns up to limit auctions of the TLDs, or of all if none is given, by TLD and name. They
// begin after a name, and next is that name for the following page, "" if there is none.
func Auctions(tx *store.ReadTx, tlds []registry.DomainName, after registry.DomainName, limit int) (page []Auction, next registry.DomainName) {
	var firstTLD registry.DomainName
	if after != "" {
		firstTLD = after.Parent()
	}
	last, read := after, 0
	for _, tld := range tx.TLDs() {
		if tld.Name < firstTLD || len(tlds) > 0 && !slices.Contains(tlds, tld.Name) || !tx.HadAuction(tld.Name) {
			continue
		}
		if tld.Name != firstTLD {
			after = ""
		}
		tx.EachReleasedName(tld.Name, after, func(n *registry.ReleasedName) bool {
			until, isHeld := policy.AuctionUntil(tx, n)
			if read++; read > maxReleasesRead || isHeld && len(page) == limit {
				next = last
				return false
			}
			if last = n.Name; isHeld {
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
		if t, found := tx.AllocationToken(n.WinnerSHA256); found && t.RevokedAt.IsZero() && !t.IsSpent() && !tx.HasTokenExpired(t) {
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
