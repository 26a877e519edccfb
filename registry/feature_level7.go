package registry

// LevelRestoreHolds makes a restore hold all periods, and hold the closing of months without
// invoices. The token of an auction's winner lasts as long as the name is held.
const LevelRestoreHolds uint32 = 7

// LevelDepartures makes each zone count the names that leave it, by cause.
const LevelDepartures uint32 = 7

// LevelRemovalWindow makes a zone's limit on removals count the removals of the last hour, and
// forget excused removals that did not happen.
const LevelRemovalWindow uint32 = 7

// The rules of level 7 on the months of the books.
const (
	// LevelBookingDays makes a payment count on the day on which the bank booked it.
	LevelBookingDays uint32 = 7
	// LevelFirstClosing refuses to close as the first month one that lies before the ledger begins,
	// and requires a confirmation for a first month that lies long ago.
	LevelFirstClosing uint32 = 7
	// LevelClosedDetails makes a closed month keep each registrar's name and tax details, even
	// without an invoice.
	LevelClosedDetails uint32 = 7
)

// LevelStatedSubjects takes the subject of a command from its row in the table of commands, and not
// from its first field.
const LevelStatedSubjects uint32 = 7

// The rules of level 7 on actions that wait, and on approval by a second person.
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

// LevelLogsInTurn limits how often the Trademark Clearinghouse is asked for a log: at most once a
// minute, for all reports of a TLD together.
const LevelLogsInTurn uint32 = 7

// LevelCurrencyUnits rounds tax and discounts to the unit of their currency, and refuses new amounts
// that are finer than that.
const LevelCurrencyUnits uint32 = 7

// The rules of level 7 on tax.
const (
	// LevelTaxOfSale taxes each sale at the tax of its day, makes whatever undoes a sale take back
	// that same tax, and counts the payments up to the closing against an invoice.
	LevelTaxOfSale uint32 = 7
	// LevelKeptTaxSettings keeps a client that knows no dated taxes or time zone from removing them.
	LevelKeptTaxSettings uint32 = 7
	// LevelAccruedTax makes the credit check count the tax that is not yet taken from the account.
	LevelAccruedTax uint32 = 7
)

// LevelListedCodes checks currencies, and the countries, address schemes and tax numbers on invoices,
// against their lists.
const LevelListedCodes uint32 = 7

// LevelLabelsAtGrant applies the rules on labels whenever a name is granted, also when staff approve
// a registration that has waited.
const LevelLabelsAtGrant uint32 = 7

// LevelWholeFreeze makes the freeze of a TLD cover its launch applications, key relays for its
// names, and every command about a host, contact or organisation that its names use.
const LevelWholeFreeze uint32 = 7

// LevelLockedAutomation keeps CSYNC records from changing a name that staff have locked, and CDS
// records from removing its DS records, unless the TLD's policy has override_locks.
const LevelLockedAutomation uint32 = 7

// LevelPaymentIdentity recognises a bank payment as a part of a batch and among the payments booked
// by hand, judges a waiting payment again when it is assigned, and keeps the balances of
// statements.
const LevelPaymentIdentity uint32 = 7

// LevelJudgedRollback passes the rollback of an automatic change of DS records through the gate
// (see LevelGate).
const LevelJudgedRollback uint32 = 7

// The rules of level 7 on the checks of registrants.
const (
	// LevelCopiesKeepChecks lets a transfer reuse a contact of the gaining registrar only if the
	// contact's checks are the same too.
	LevelCopiesKeepChecks uint32 = 7
	// LevelReviewStopsDeadline stops a deadline for verification while the name waits for staff.
	LevelReviewStopsDeadline uint32 = 7
	// LevelFirstNumber accepts a contact's first identity number whatever the limit of names is.
	LevelFirstNumber uint32 = 7
	// LevelWrongValues keeps remembering the values that staff found wrong, even after the values
	// are corrected.
	LevelWrongValues uint32 = 7
	// LevelLargeHolders indexes the deadlines of names by registrant, and lets no bound on the users
	// of an object hide some of them.
	LevelLargeHolders uint32 = 7
	// LevelChecksFollowValues ends the check of a name when the contact gets its first identity
	// number, and makes a TLD that verifies new registrants verify changed registrants too.
	LevelChecksFollowValues uint32 = 7
	// LevelOlderNamesTransfer lets a name be transferred that is older than a rule on registrants.
	LevelOlderNamesTransfer uint32 = 7
	// LevelSiteRequestsWait keeps applications and offers on the site from lapsing while periods
	// stand still.
	LevelSiteRequestsWait uint32 = 7
)

// The rules of level 7 on what an erasure reaches, and on repeating it.
const (
	// LevelOwnVersions limits an erasure to those versions of a contact, its copies and its
	// originals that described the same person.
	LevelOwnVersions uint32 = 7
	// LevelPresentValuesStay makes an erasure of former values spare, in every version, the values
	// that the contact still has.
	LevelPresentValuesStay uint32 = 7
	// LevelOwnRegistration keeps cases and texts about a later registration of a name apart from the
	// contacts of an earlier one.
	LevelOwnRegistration uint32 = 7
	// LevelOwnContactID keeps apart the contacts that have had the same id: an erasure needs the
	// ROID, and spares the texts about the other contacts. A reading of a former contact's data is
	// recorded under its ROID.
	LevelOwnContactID uint32 = 7
	// LevelAllScripts makes an erasure recognise the ends of words, and letters that share a
	// capital, beyond ASCII too.
	LevelAllScripts uint32 = 7
	// LevelReleasedNames makes a secret case remember the names that were taken out of it.
	LevelReleasedNames uint32 = 7
	// LevelNoFragments makes an erasure remove the whole of an e-mail address or other value of
	// which it removes a part.
	LevelNoFragments uint32 = 7
	// LevelListedErasures puts every kind of erasure on the list that a restore repeats, and makes
	// imports respect the erasures of contacts that the backup lacked.
	LevelListedErasures uint32 = 7
	// LevelCaseOfReason makes each version record the case that its reason was given for.
	LevelCaseOfReason uint32 = 7
)

// LevelAllTexts makes erasures and exports search the remaining free text: grants, changes of
// roles, moves of registrars, requests on the site, the books, the history of registrars and TLDs,
// and the transaction ids of waiting commands.
const LevelAllTexts uint32 = 7

// LevelKeptTexts erases, when a case closes, the texts that the case has kept from an erasure while
// it was open.
const LevelKeptTexts uint32 = 7

// LevelRequestsInTime deletes each answered data request when its own period is over.
const LevelRequestsInTime uint32 = 7

// The rules of level 7 on limits that several parties would otherwise share.
const (
	// LevelSharedBounds keeps room for a second registrar among the renames of hosts, for staff
	// among the webhooks, and for staff and each registrar among people and ended proposals.
	LevelSharedBounds uint32 = 7
	// LevelRequestQueues gives applications, offers and each registrar's requests for erasure room of their own.
	LevelRequestQueues uint32 = 7
	// LevelAddressLogins ties the links and sessions of the site to an e-mail address, so that no
	// registrar ends them by changing or deleting one of several contacts.
	LevelAddressLogins uint32 = 7
)

// LevelFixedRecipients sends a notice to the address that its contact had at the event, whatever
// becomes of the contact, and sends the notice of a transfer to whoever held the name before the
// transfer.
const LevelFixedRecipients uint32 = 7

// LevelToldEnds tells whoever has applied, offered or ordered on the site how that has ended. If a
// review stops the registration of a paid application, the application stays on the list for staff.
const LevelToldEnds uint32 = 7

// The rules of level 7 on who controls a name.
const (
	// LevelConfirmedEmail gives a contact that came to the house registrar from another registrar
	// no rights on the site until its e-mail address is confirmed, and counts a change of that
	// address at the house registrar as a change of registrant. A finding about an address ends
	// only by a command that names it.
	LevelConfirmedEmail uint32 = 7
	// LevelSecretsFollowHolder ends transfer codes, offers and waiting orders from the site when the
	// holder of their name changes.
	LevelSecretsFollowHolder uint32 = 7
	// LevelCodeMakers records who made a transfer code, and ends the code with that person's access.
	LevelCodeMakers uint32 = 7
	// LevelRestoreEndsCodes makes a restore end the transfer codes and pending transfers of the
	// house registrar's names.
	LevelRestoreEndsCodes uint32 = 7
	// LevelHolderStopsTransfer lets the holder of a name of the house registrar reject its
	// transfer, and distinguishes in the holder's mail between the end of a transfer code and a new
	// code.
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

// LevelPlans adds plans for changes to many objects, and runs the move of a registrar as a plan.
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

// LevelOwedFreezes forgets no past freeze while another freeze is in force, because names may still
// be owed time for the past one.
const LevelOwedFreezes uint32 = 7

// The rules of level 7 on links, invitations and tokens, and on the promises of the API.
const (
	// LevelSecretsEnd records who made an invitation, and ends invitations, tokens and links for good
	// when their maker, their holder or their object changes.
	LevelSecretsEnd uint32 = 7
	// LevelAllEffects records in the history the effects of a command that make no version: each
	// contact that is erased, the end of a hold, and proposals that nobody has decided.
	LevelAllEffects uint32 = 7
	// LevelErasureOfROID makes a request for erasure name its contact by the ROID too, since an id
	// can be given out again.
	LevelErasureOfROID uint32 = 7
)

// LevelCountryNotices makes a new country-code TLD leave out ICANN's notices, unless its policy
// asks for them.
const LevelCountryNotices uint32 = 7

// LevelDirectSales adds payment requests and invoices for the customers of the house registrar.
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

// LevelPurgeResult makes the result of a deletion by staff say whether the name is purged.
const LevelPurgeResult uint32 = 7

// LevelWinnerApplies allocates the launch application of an auction's winner while the name is held.
const LevelWinnerApplies uint32 = 7

// LevelCreditNoteOnce refuses a credit note that looks like a duplicate of a credit note that was
// recovered after a restore.
const LevelCreditNoteOnce uint32 = 7

// LevelFollowing lets a TLD follow another registry.
const LevelFollowing uint32 = 7

// The rules of level 7 on corrections of imports.
const (
	// LevelImportColumns makes a correction leave alone each value for which its table has no
	// column.
	LevelImportColumns uint32 = 7
	// LevelImportedStrangers tells apart contacts that have the same id and ROID, and no date of creation,
	// or that share only their id and e-mail address.
	LevelImportedStrangers uint32 = 7
	// LevelImportedOnce keeps a zone file from registering a name that was imported before and deleted since.
	LevelImportedOnce uint32 = 7
	// LevelWholeCorrections keeps the existing name servers and DS records if only some of those in
	// a file can be imported, keeps the glue that other names use, and imports the dates of a
	// deadline for verification.
	LevelWholeCorrections uint32 = 7
	// LevelRecreatedTLDLoss makes an import report it as a loss when a name of a removed TLD is not
	// imported again.
	LevelRecreatedTLDLoss uint32 = 7
	// LevelTransferForecast makes an import forecast no renewal for a name whose overdue transfer
	// extends its term first.
	LevelTransferForecast uint32 = 7
	// LevelImportedTransferYear makes an import report a pending transfer that adds a year in this
	// registry, but not in the source.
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
