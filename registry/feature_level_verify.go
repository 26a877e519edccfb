package registry

// The rules of level 7 on the checks of registrants.
const (
	// LevelCopiesKeepChecks has a transfer reuse a contact of the gaining registrar only if its checks
	// are the same too.
	LevelCopiesKeepChecks uint32 = 7
	// LevelReviewStopsDeadline stops a deadline for verification while the name waits for staff.
	LevelReviewStopsDeadline uint32 = 7
	// LevelFirstNumber accepts a contact's first identity number whatever the limit of names is.
	LevelFirstNumber uint32 = 7
	// LevelWrongValues remembers the values that staff found wrong after they were corrected.
	LevelWrongValues uint32 = 7
	// LevelLargeHolders indexes the deadlines of names by registrant, and lets no bound on the users
	// of an object hide some of them.
	LevelLargeHolders uint32 = 7
	// LevelChecksFollowValues ends the check of a name when the contact gets its first identity
	// number, and has a TLD that verifies new registrants verify changed ones too.
	LevelChecksFollowValues uint32 = 7
	// LevelOlderNamesTransfer lets a name be transferred that is older than a rule on registrants.
	LevelOlderNamesTransfer uint32 = 7
	// LevelSiteRequestsWait keeps applications and offers on the site from lapsing while periods
	// stand still.
	LevelSiteRequestsWait uint32 = 7
)
