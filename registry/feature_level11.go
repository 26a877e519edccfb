package registry

// This file has the rules of feature level 11, that of the eighth release. Each has a constant: the level
// from which it holds.

// What a transfer leaves to the registrar that has the name afterwards.
const (
	// LevelWeekToRenew leaves a week to renew after a name has changed its registrar or its transfer
	// has failed, and refuses the transfer of a name that is due for deletion.
	LevelWeekToRenew uint32 = 11
	// LevelDeadlineOnArrival tells a gaining registrar of a name's deadline for verification.
	LevelDeadlineOnArrival uint32 = 11
)

// Erasures.
const (
	// LevelSharedSearch lets the contacts of one erasure share the search of the tables, and reads a
	// large log entry once.
	LevelSharedSearch uint32 = 11
	// LevelContactOrigins records which requests on the site have led to a contact.
	LevelContactOrigins uint32 = 11
)

// The money of direct customers.
const (
	// LevelPaidIsBought buys a request as soon as the account covers it. Only a renewal that is due may wait
	// for its expiry. A renewal that the rules refuse is listed as held.
	LevelPaidIsBought uint32 = 11
	// LevelFeeOnlyIfAsked counts no credit towards a restore with a fee that nobody has asked for.
	LevelFeeOnlyIfAsked uint32 = 11
	// LevelLeftNameNotQuoted lets no payment quote a name that had left a request which still has other names.
	LevelLeftNameNotQuoted uint32 = 11
	// LevelSurplusWaits leaves it to staff which of a customer's other requests the surplus of a payment is for.
	LevelSurplusWaits uint32 = 11
	// LevelLapsesTogether settles an account once for all its names that are deleted within an hour.
	LevelLapsesTogether uint32 = 11
	// LevelFeeWaiver lets staff waive the fee of a restore alone.
	LevelFeeWaiver uint32 = 11
)

// Bank statements and invoices.
const (
	// LevelReferenceDirection takes no debit for a copy of a credit with the same bank reference, or the reverse.
	LevelReferenceDirection uint32 = 11
	// LevelDeclaredRules has an invoice declare Peppol only if it has what Peppol needs.
	LevelDeclaredRules uint32 = 11
)

// LevelLiveZones stores that a walk from the parent has ended at a zone's own data.
const LevelLiveZones uint32 = 11
