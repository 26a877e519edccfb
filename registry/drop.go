package registry

import "time"

// DropFee is one step of the falling price of names that have become free.
type DropFee struct {
	// Days is for how long after a name became free the step, or an earlier one, holds.
	Days        uint32
	AmountMinor int64
}

// ReleasedName records the purge of a name at the end of its deletion, for as long as an auction or
// a drop fee can follow from that. It outlasts a new registration, so that deleting the name in the
// add grace period gets around neither.
type ReleasedName struct {
	Name DomainName
	// VariantKey is what the name has in common with its variants.
	VariantKey string
	PurgedAt   time.Time
	// FreeAt is when anybody can register the name. Until then it is held for an auction.
	FreeAt time.Time
	// AsOf is the time up to which FreeAt includes freezes.
	AsOf time.Time
	// WaitedMs is for how long creates that waited for review, and came to nothing, kept others from the
	// name. The steps of its drop fee end that much later.
	WaitedMs int64
	// WinnerSHA256 is the hash of the only token that opens the name while it is held, if there is one.
	WinnerSHA256 []byte
}

// FieldCreateRate is the Field of the CodeOverloaded with which the leader refuses a create beyond
// its registrar's rate.
const FieldCreateRate = "creates_per_second"
