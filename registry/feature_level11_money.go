package registry

// The money of direct customers, at feature level 11.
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

// Bank statements and invoices, at feature level 11.
const (
	// LevelReferenceDirection takes no debit for a copy of a credit with the same bank reference, or the reverse.
	LevelReferenceDirection uint32 = 11
	// LevelDeclaredRules has an invoice declare Peppol only if it has what Peppol needs.
	LevelDeclaredRules uint32 = 11
)
