package registry

// LevelRestoreHolds has a restore hold all periods, and the closing of months without invoices.
const LevelRestoreHolds uint32 = 7

// LevelDepartures is that from which on each zone counts the names that leave it, by cause.
const LevelDepartures uint32 = 7

// LevelStatedSubjects takes the subject of a command from its row, and not from its first field.
const LevelStatedSubjects uint32 = 7

// The rules of level 7 on what waits, and on the second person.
const (
	// LevelBindings binds proposals, requests under review and requests on the site to all objects
	// that they name, and judges a registration that has waited by all rules of its TLD.
	LevelBindings uint32 = 7
	// LevelOrdersAtGate applies the two-person rules to the effects of house orders as to those of
	// other commands of staff, and counts checks of registrants and parked names among the effects.
	LevelOrdersAtGate uint32 = 7
)

// LevelLabelsAtGrant applies the rules on labels whenever a name is granted, also when staff approve
// a registration that has waited.
const LevelLabelsAtGrant uint32 = 7

// LevelWholeFreeze has the freeze of a TLD cover its launch applications, key relays for its names,
// and every command about a host, contact or organisation that its names use.
const LevelWholeFreeze uint32 = 7

// LevelLockedAutomation keeps CSYNC records from changing a name that staff have locked, and CDS
// records from removing its DS records, unless the TLD's policy has override_locks.
const LevelLockedAutomation uint32 = 7

// LevelJudgedRollback has the gate judge the rollback of an automatic change of DS records.
const LevelJudgedRollback uint32 = 7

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

// The rules of level 7 on what an erasure reaches, and on repeating it.
const (
	// LevelOwnVersions has an erasure take from a contact, its copies and its originals only the
	// versions that were the same person's.
	LevelOwnVersions uint32 = 7
	// LevelOwnRegistration keeps cases and texts about a later registration of a name apart from the
	// contacts of an earlier one.
	LevelOwnRegistration uint32 = 7
	// LevelListedErasures puts every kind of erasure on the list that a restore repeats.
	LevelListedErasures uint32 = 7
	// LevelCaseOfReason has each version keep the case that its reason was given for.
	LevelCaseOfReason uint32 = 7
)

// LevelAllTexts has erasures and exports search the remaining free text: grants, changes of roles,
// moves of registrars, requests on the site, the books, the history of registrars and TLDs, and the
// transaction ids of waiting commands.
const LevelAllTexts uint32 = 7

// LevelKeptTexts erases the texts that an open case has kept from an erasure when that case closes.
const LevelKeptTexts uint32 = 7
