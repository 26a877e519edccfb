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

// LevelReachesSecondLevels lets a freeze, and labels that are new on a reserved list, reach the second levels of a TLD.
const LevelReachesSecondLevels uint32 = 13

// Names whose registrar cannot act.
const (
	// LevelWaitsUnchanged lets a name wait for its registrar without a new version each day. The time for a
	// restore report waits too, and a name that staff have deleted does not wait.
	LevelWaitsUnchanged uint32 = 13
	// LevelStillExpiredIsTold gives a week and a message after a renewal that leaves a name expired.
	LevelStillExpiredIsTold uint32 = 13
)

// What an erasure finds.
const (
	// LevelSpacedNumbers finds a value with digits also where it is written with other spaces or hyphens.
	LevelSpacedNumbers uint32 = 13
	// LevelReasonsOfPlans erases the reason of a plan together with its copies in the versions that the plan has made.
	LevelReasonsOfPlans uint32 = 13
)

// LevelLostTime lets a restore that goes back hold the registrars whose access has changed in the lost time,
// and keep the names that were sold in it.
const LevelLostTime uint32 = 13
