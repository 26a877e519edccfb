package registry

// LevelRestoreHolds has a restore hold all periods, and the closing of months without invoices.
// The token of an auction's winner lasts as long as the name is held.
const LevelRestoreHolds uint32 = 7

// LevelDepartures is that from which on each zone counts the names that leave it, by cause.
const LevelDepartures uint32 = 7

// LevelRemovalWindow has a zone's limit count the removals of the last hour, and forget excused ones
// that did not happen.
const LevelRemovalWindow uint32 = 7

// The rules of level 7 on the months of the books.
const (
	// LevelBookingDays has a payment count on the day on which the bank booked it.
	LevelBookingDays uint32 = 7
	// LevelFirstClosing refuses a first month before the ledger begins, and has one long ago confirmed.
	LevelFirstClosing uint32 = 7
	// LevelClosedDetails has a closed month keep each registrar's name and tax details, also without an invoice.
	LevelClosedDetails uint32 = 7
)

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

// LevelDropFeeWaits keeps the days of a drop fee from passing while a create of the name waits for review.
const LevelDropFeeWaits uint32 = 7

// LevelLogsInTurn has all reports of a TLD together ask the clearinghouse for a log at most once a minute.
const LevelLogsInTurn uint32 = 7

// LevelCurrencyUnits rounds tax and discounts to the unit of their currency, and refuses new amounts
// that are finer than that.
const LevelCurrencyUnits uint32 = 7

// The rules of level 7 on tax.
const (
	// LevelTaxOfSale taxes each sale by its day, has what undoes it take back that tax, and counts the
	// payments up to the closing against an invoice.
	LevelTaxOfSale uint32 = 7
	// LevelKeptTaxSettings keeps a client that knows no dated taxes or time zone from removing them.
	LevelKeptTaxSettings uint32 = 7
	// LevelAccruedTax has the credit check count the tax that is not yet taken.
	LevelAccruedTax uint32 = 7
)

// LevelListedCodes checks currencies, and the countries, address schemes and tax numbers on invoices,
// against their lists.
const LevelListedCodes uint32 = 7

// LevelLabelsAtGrant applies the rules on labels whenever a name is granted, also when staff approve
// a registration that has waited.
const LevelLabelsAtGrant uint32 = 7

// LevelWholeFreeze has the freeze of a TLD cover its launch applications, key relays for its names,
// and every command about a host, contact or organisation that its names use.
const LevelWholeFreeze uint32 = 7

// LevelLockedAutomation keeps CSYNC records from changing a name that staff have locked, and CDS
// records from removing its DS records, unless the TLD's policy has override_locks.
const LevelLockedAutomation uint32 = 7

// LevelPaymentIdentity recognises a bank payment as a part of a batch and among those booked by hand,
// judges a waiting one again when it is assigned, and keeps the balances of statements.
const LevelPaymentIdentity uint32 = 7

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
	// LevelPresentValuesStay has an erasure of former values leave, in every version, what the contact still has.
	LevelPresentValuesStay uint32 = 7
	// LevelOwnRegistration keeps cases and texts about a later registration of a name apart from the
	// contacts of an earlier one.
	LevelOwnRegistration uint32 = 7
	// LevelOwnContactID keeps the contacts that have had one id apart: an erasure needs the ROID, and
	// leaves the texts about the others. A look at a former one is recorded under its ROID.
	LevelOwnContactID uint32 = 7
	// LevelAllScripts has an erasure know where words end, and which letters share a capital, beyond ASCII.
	LevelAllScripts uint32 = 7
	// LevelReleasedNames has a secret case remember the names that were taken out of it.
	LevelReleasedNames uint32 = 7
	// LevelNoFragments has an erasure remove all of an e-mail address or other value that it cuts into.
	LevelNoFragments uint32 = 7
	// LevelListedErasures puts every kind of erasure on the list that a restore repeats, and has
	// imports keep to those of contacts that the backup lacked.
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

// LevelRequestsInTime deletes each answered data request when its own period is over.
const LevelRequestsInTime uint32 = 7

// The rules of level 7 on bounds that parties would otherwise share.
const (
	// LevelSharedBounds keeps room for a second registrar among the renames of hosts, for staff
	// among the webhooks, and for staff and each registrar among people and ended proposals.
	LevelSharedBounds uint32 = 7
	// LevelRequestQueues gives applications, offers and each registrar's requests for erasure room of their own.
	LevelRequestQueues uint32 = 7
	// LevelAddressLogins has the links and sessions of the site belong to an address, so that no
	// registrar ends them by changing or deleting one of several contacts.
	LevelAddressLogins uint32 = 7
)

// LevelFixedRecipients has a notice go to the address that its contact had at the event, whatever
// becomes of the contact, and tells of a transfer whoever held the name before it.
const LevelFixedRecipients uint32 = 7

// LevelToldEnds tells whoever has applied, offered or ordered on the site how that has ended, and keeps
// a paid application whose registration a review has stopped before staff.
const LevelToldEnds uint32 = 7

// The rules of level 7 on who controls a name.
const (
	// LevelConfirmedEmail gives a contact that came to the house registrar from another one no rights on
	// the site until its e-mail address is confirmed, and counts a change of that address at the house
	// registrar as a change of registrant. A finding about an address ends only by a command that names it.
	LevelConfirmedEmail uint32 = 7
	// LevelSecretsFollowHolder ends transfer codes, offers and waiting orders from the site when the
	// holder of their name changes.
	LevelSecretsFollowHolder uint32 = 7
	// LevelCodeMakers records who made a transfer code, and ends the code with that person's access.
	LevelCodeMakers uint32 = 7
	// LevelRestoreEndsCodes has a restore end the transfer codes and pending transfers of the house registrar's names.
	LevelRestoreEndsCodes uint32 = 7
	// LevelHolderStopsTransfer lets the holder of a name of the house registrar reject its transfer,
	// and tells the end of a transfer code from a new one in the holder's mail.
	LevelHolderStopsTransfer uint32 = 7
)

// The rules of level 7 on internationalised names.
const (
	// LevelIDNTables lets policies name loaded IDN tables, and lets the tables of a TLD change the
	// variants of registered names.
	LevelIDNTables uint32 = 7
	// LevelVariantSets gives a set of variants one registrant, and transfers it as a whole.
	LevelVariantSets uint32 = 7
	// LevelReservedVariants reserves the variants of the internationalised labels on a TLD's list.
	LevelReservedVariants uint32 = 7
	// LevelNonJoiners refuses a new name with a zero width non-joiner before a letter that never joins.
	LevelNonJoiners uint32 = 7
)

// LevelPlans has plans for changes to many objects, and runs the move of a registrar as one.
const LevelPlans uint32 = 7

// LevelDelegatedRedirects refuses a redirect to name servers below a name that is not delegated.
const LevelDelegatedRedirects uint32 = 7

// LevelTickParts lets the leader spread a tick over several entries.
const LevelTickParts uint32 = 7

// LevelSurges counts the delegations that each registrar changes.
const LevelSurges uint32 = 7

// LevelRemovalWithNames removes a frozen TLD together with its names, and notes when they last changed.
const LevelRemovalWithNames uint32 = 7

// LevelDetailsReminders lets a TLD ask the house registrar's customers to check their data once a year.
const LevelDetailsReminders uint32 = 7

// LevelOwedFreezes forgets no freeze that has ended while another one is in force.
const LevelOwedFreezes uint32 = 7

// The rules of level 7 on links, invitations and tokens, and on the promises of the API.
const (
	// LevelSecretsEnd records who made an invitation, and ends invitations, tokens and links for good
	// when their maker, their holder or their object changes.
	LevelSecretsEnd uint32 = 7
	// LevelAllEffects records in the history the effects of a command that make no version: each
	// contact that is erased, the end of a hold, and proposals that nobody has decided.
	LevelAllEffects uint32 = 7
	// LevelErasureOfROID has a request for erasure name its contact by the ROID too, since an id can be given out again.
	LevelErasureOfROID uint32 = 7
)

// LevelCountryNotices has a new TLD of a country leave out ICANN's notices, unless its policy asks for them.
const LevelCountryNotices uint32 = 7

// LevelDirectSales has payment requests and invoices for the customers of the house registrar.
const LevelDirectSales uint32 = 7

// LevelDayOfProposal dates a payment that waited for a second person by the day on which it was entered.
const LevelDayOfProposal uint32 = 7

// LevelPricesKeepCurrency refuses to change a TLD's currency while it has prices outside its policy.
const LevelPricesKeepCurrency uint32 = 7

// LevelDSLeft refuses to retire a key while resolvers may have its DS record in their caches, and
// the ZSK of a new algorithm while the parent points to its KSK.
const LevelDSLeft uint32 = 7

// LevelParkingTTL remembers the TTL of parked names for key rollovers when it gets shorter.
const LevelParkingTTL uint32 = 7

// LevelPurgeResult has the result of a deletion by staff say whether the name is purged.
const LevelPurgeResult uint32 = 7

// LevelWinnerApplies allocates the launch application of an auction's winner while the name is held.
const LevelWinnerApplies uint32 = 7

// LevelCreditNoteOnce refuses a credit note that looks like one that was entered again after a restore.
const LevelCreditNoteOnce uint32 = 7

// LevelFollowing lets a TLD follow another registry.
const LevelFollowing uint32 = 7

// The rules of level 7 on corrections of imports.
const (
	// LevelImportColumns has a correction leave alone each value for which its table has no column.
	LevelImportColumns uint32 = 7
	// LevelImportedStrangers tells apart contacts that have the same id and ROID, and no date of creation,
	// or that share only their id and e-mail address.
	LevelImportedStrangers uint32 = 7
	// LevelImportedOnce keeps a zone file from registering a name that was imported before and deleted since.
	LevelImportedOnce uint32 = 7
	// LevelWholeCorrections keeps name servers and DS records if only a part of those in a file can be taken,
	// keeps the glue that other names use, and takes the dates of a deadline for verification.
	LevelWholeCorrections uint32 = 7
	// LevelRecreatedTLDLoss makes it a loss that a name of a removed TLD is not imported again.
	LevelRecreatedTLDLoss uint32 = 7
	// LevelTransferForecast foretells no renewal for a name that its overdue transfer extends first.
	LevelTransferForecast uint32 = 7
	// LevelImportedTransferYear reports a pending transfer that adds a year only in this registry.
	LevelImportedTransferYear uint32 = 7
)

// LevelImportBacklog puts imported names into a zone's backlog unless few names wait.
const LevelImportBacklog uint32 = 7

// LevelMailboxKeys gives an e-mail address the same key in whichever script its domain is written.
const LevelMailboxKeys uint32 = 7

// LevelHostNames refuses a new name server whose name is one label or ends in a number.
const LevelHostNames uint32 = 7

// LevelKosovo accepts XK as the country of an applicant and of an identity number.
const LevelKosovo uint32 = 7
