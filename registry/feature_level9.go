package registry

// This file has the rules of feature level 9, that of the sixth release. Each has a constant: the level
// from which it holds.

// LevelOutageKeepsDrops distinguishes outages from holds. An outage then postpones the purge of a
// name in pending delete only if the purge was due during the outage.
const LevelOutageKeepsDrops = 9

// LevelKeyEmergencySteps records the parent's part in replacing a lost or stolen key: that the
// parent has added the DS record of a standby key, and that it has removed the DS record of the old
// key.
const LevelKeyEmergencySteps = 9

// The money of direct customers.
const (
	// LevelBankDay judges a customer's payment by the bank's day, whenever it is booked.
	LevelBankDay = 9
	// LevelRedemptionAwaitsBooks keeps a billed name's redemption period from ending while the
	// books may lack its payment.
	LevelRedemptionAwaitsBooks = 9
	// LevelLockedNameLapses counts a name as deleted by its expiry if a lock had stopped its
	// deletion for a missing verification.
	LevelLockedNameLapses = 9
	// LevelCreditAtExpiry spends a customer's credit on a name when the name expires.
	LevelCreditAtExpiry = 9
	// LevelPaymentShares divides a payment among several payers, and lets staff assign a payment
	// again.
	LevelPaymentShares = 9
	// LevelTwinsByAccount never takes a payment for the duplicate of a payment on another bank
	// account.
	LevelTwinsByAccount = 9
)

// LevelStaffInvitations lets staff be invited to the console by mail.
const LevelStaffInvitations = 9

// LevelEndReminders records when API tokens are used, and when pinned certificates of the cluster's CA end.
const LevelEndReminders = 9

// LevelSourceLimits lets a zone file delete only what zone files alone have brought, and keeps a source
// without registrars from ending a pending transfer.
const LevelSourceLimits uint32 = 9

// LevelRetiredAddresses is the level from which the addresses of a removed node are remembered.
const LevelRetiredAddresses uint32 = 9

// LevelNodeRevocation lets the removal of a node revoke the earlier certificates of its name.
const LevelNodeRevocation uint32 = 9

// LevelSeparateCopies reuses the copy of a contact only for the contact that it was made from, and
// not for another contact with equal data.
const LevelSeparateCopies uint32 = 9

// LevelOneCustomer makes contacts with the same names and confirmed address one customer, however
// they come to the house registrar. Neither a correction nor a company's new contact person makes a
// new customer.
const LevelOneCustomer uint32 = 9

// LevelWholeHandover ends the roles of a name's other contacts when its registrant's contact
// becomes another customer's, or a change of registrant is undone. Whoever accepts a name gets the
// required roles.
const LevelWholeHandover uint32 = 9

// LevelRequestOfRegistrant takes a name out of its payment requests whenever its registrant changes.
const LevelRequestOfRegistrant uint32 = 9
