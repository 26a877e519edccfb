package registry

import "time"

// DropFee is one step of the falling price of names that have become free.
type DropFee struct {
	// Days is the number of days after a name became free at which this step ends.
	Days        uint32
	AmountMinor int64
}

// ReleasedName records that a name was purged at the end of its deletion, for as long as an auction
// or a drop fee can follow from that. The record outlasts a new registration, so that deleting the
// name in the add grace period avoids neither the auction nor the fee.
type ReleasedName struct {
	Name DomainName
	// VariantKey is what the name has in common with its variants.
	VariantKey string
	PurgedAt   time.Time
	// FreeAt is when anybody can register the name. Until then it is held for an auction.
	FreeAt time.Time
	// AsOf is the time up to which freezes are already accounted for in FreeAt.
	AsOf time.Time
	// WaitedMs is for how long others were kept from the name by creates that waited for review and
	// came to nothing. The steps of its drop fee end that much later.
	WaitedMs int64
	// WinnerSHA256 is the hash of the auction winner's token, if there is one. Only that token can
	// register the name while it is held.
	WinnerSHA256 []byte
}

// FieldCreateRate is the Field of the CodeOverloaded with which the leader refuses a create beyond
// its registrar's rate.
const FieldCreateRate = "creates_per_second"
