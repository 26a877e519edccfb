package registry

// This file has the rules of feature level 13, which is not released. Each gets a constant: the level
// from which it holds.

// The money of direct customers.
const (
	// LevelHolderChooses keeps money from buying one of several names unasked. The names wait until
	// their holder or staff choose, and staff can release a name before its deletion too.
	LevelHolderChooses uint32 = 13
	// LevelNoSumRestores keeps the sum of a customer's requests from paying a restore, and treats a payment
	// for a finished request like any other surplus.
	LevelNoSumRestores uint32 = 13
	// LevelSurplusNamesOthers lets a surplus wait if the payment's text has a name of another customer that the surplus covers.
	LevelSurplusNamesOthers uint32 = 13
	// LevelPaysLaterOrder lets the reference of a replaced order pay the order that has replaced it.
	LevelPaysLaterOrder uint32 = 13
)

// LevelNoGuessedParts no longer takes later bookings by hand for the parts of a dismissed payment.
const LevelNoGuessedParts uint32 = 13
