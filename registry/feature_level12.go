package registry

// This file has the rules of feature level 12, that of the ninth release. Each has a constant: the level
// from which it holds.

// LevelRightsOnPurpose keeps a removal from adding rights. A removed member of staff has no roles
// instead of those of unlisted staff, and a registrar's last network goes only if anywhere is asked
// for. Unlisted staff who are limited to some TLDs no longer count as the second person of a rule.
const LevelRightsOnPurpose uint32 = 12

// LevelRestoredAccess lets a restore hold the earlier logins of staff and the disclosure grants, and
// send registrations to manual review while it holds the periods.
const LevelRestoredAccess uint32 = 12

// LevelAwaitsRegistrar keeps a name from deletion by expiry, and from the end of its redemption period,
// while its registrar cannot renew it and for a week afterwards.
const LevelAwaitsRegistrar uint32 = 12

// LevelSuspendedAnswers lets a suspended registrar approve and reject requests for transfers.
const LevelSuspendedAnswers uint32 = 12

// LevelWholeLists lets the parts of a long list wait for a second person as one decision.
const LevelWholeLists uint32 = 12

// LevelInvitationEndsLogins ends the earlier passkeys and sessions of a registrar's person who accepts
// an invitation, as it was for staff before.
const LevelInvitationEndsLogins uint32 = 12

// Second levels and the parent zone.
const (
	// LevelSeenDSTTL records the TTL of the parent's DS records, and keys wait for it.
	LevelSeenDSTTL uint32 = 12
	// LevelParentsRecipients lets whoever sets the policy of a second level without deposits give it
	// the recipients of its parent.
	LevelParentsRecipients uint32 = 12
)

// What the customers of the house registrar can do on the site, and are told.
const (
	// LevelApplicantLogins lets the address of a confirmed application log in, and withdraw the application.
	LevelApplicantLogins uint32 = 12
	// LevelOwnRestore lets a holder order the restore of a name that was deleted on the site.
	LevelOwnRestore uint32 = 12
	// LevelCustomersAreTold mails customers about a transfer whatever mail.registrants says, and about a new holder.
	LevelCustomersAreTold uint32 = 12
	// LevelFeesApart gives a restore fee a line of its own on a customer's invoice.
	LevelFeesApart uint32 = 12
)

// The rules of the books.
const (
	// LevelEverySaleInvoiced begins the first closing with the ledger's first month. It skips months
	// with sales only if staff say that those were invoiced elsewhere.
	LevelEverySaleInvoiced uint32 = 12
	// LevelGiftsApart marks the charges to the house registrar for which no customer is invoiced.
	LevelGiftsApart uint32 = 12
	// LevelSellerRules has a Greek seller, and a Dutch one without a bank account, declare EN 16931 alone.
	LevelSellerRules uint32 = 12
	// LevelStatementChoices remembers the currency and the encoding of a CSV statement with its columns.
	LevelStatementChoices uint32 = 12
)

// The orders and payments of direct customers.
const (
	// LevelMoneyKeepsName counts a reference with one slip as quoted, and lets a deletion wait for half a
	// year while a timely payment that covers the name waits for staff.
	LevelMoneyKeepsName uint32 = 12
	// LevelSumPaysAll lets the exact sum of a customer's open requests pay their restores too, however it is booked.
	// A sum with a request that was made after the bank's day pays none.
	LevelSumPaysAll uint32 = 12
	// LevelDividedTwins compares a payment with the whole of one that was reported by hand and then divided.
	LevelDividedTwins uint32 = 12
	// LevelPaidAsAsked spares the restore fee if a timely payment had the amount that was asked.
	LevelPaidAsAsked uint32 = 12
	// LevelReturnOfBooked takes no more from a customer for a returned payment than they got of it.
	LevelReturnOfBooked uint32 = 12
	// LevelOneOrder reuses or replaces a customer's open order for a name, and lets an order be cancelled.
	LevelOneOrder uint32 = 12
	// LevelRequestsFollowAddress mails the unpaid requests again when their contact gets another e-mail address.
	LevelRequestsFollowAddress uint32 = 12
)
