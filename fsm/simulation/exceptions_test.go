package simulation_test

// exception is a case in which an invariant does not hold. The checks name it in a call of allowed.
type exception struct {
	// name begins with "FAULT:" if the product is known to be wrong. Such an entry goes with its fault.
	name string
	// reason says why a user would accept it, or what the fault is.
	reason string
	// page is a path below docs without ".md", and sentence is what it says there. Both are empty
	// where the manual does not tell users of the exception: those are the first that should go.
	page, sentence string
}

// exceptions is meant to get shorter. Before you add to it, see whether the product or the
// invariant is wrong.
var exceptions = []exception{
	// Names and their holders.
	{
		name:   "house contact keeps its rights",
		reason: "A contact that never left the house registrar is the same customer when its name returns.",
		page:   "reference/secrets", sentence: "A contact that has stayed with the house registrar keeps its rights when its name comes back.",
	},
	{
		name:   "codes end in steps",
		reason: "Ending the codes of many names is left to ticks.",
		page:   "reference/secrets", sentence: "The codes of a person who leaves, and those of a contact with more than 200 names, end within seconds.",
	},
	{
		name:   "token opens a reserved name",
		reason: "A token, a decision of staff or an import gives out a name that is reserved.",
		page:   "staff/launches", sentence: "Nobody can register a reserved name without an allocation token.",
	},
	{
		name:   "import of a kept name",
		reason: "A name that exists in the former registry must not be lost by moving here.",
		page:   "reference/import-findings", sentence: "A new registration would be refused, for example for a reserved name or a SHA-1 digest. | The name is imported and noted.",
	},
	{
		name:   "locked variant cancels a transfer",
		reason: "Variants move together, so one that must not move keeps the others too.",
		page:   "reference/names", sentence: "is cancelled when its time is over",
	},
	{
		name:   "restore cancels a transfer",
		reason: "A holder at the house registrar may have rejected the transfer in the time that was lost.",
		page:   "reference/backups", sentence: "their pending transfers are cancelled",
	},
	{
		name:   "name goes back to a disabled registrar",
		reason: "Staff return stolen names while the robbed registrar is still shut out.",
		page:   "staff/undo", sentence: "which works while their registrar is disabled",
	},
	{
		name:   "unused copy is deleted",
		reason: "The registry made the copy, so the registry removes it.",
		page:   "concepts/personal-data", sentence: "An unchanged copy that was made at a transfer goes with its last domain.",
	},
	{
		name:   "longest term",
		reason: "A name that already runs for nearly ten years cannot be renewed.",
		page:   "concepts/life-of-a-name", sentence: "A name is registered for one to ten years.",
	},
	{
		name:   "variant goes along",
		reason: "A variant moves with the name that was asked for, so that both keep one holder.",
		page:   "reference/names", sentence: "The variants go along at no cost and keep their terms",
	},
	{
		name:   "secret move without a warning",
		reason: "A warning would tell the holder of the case.",
		page:   "reference/mail-templates", sentence: "unless a secret case has moved it",
	},
	{
		name:   "variants change in steps",
		reason: "Moves of registrars and copies of contacts reach one variant before the other.",
	},

	// Locks, freezes, review and limits.
	{
		name:   "lock after the time of a purge",
		reason: "A name whose purge was due before the lock came is purged, also in a freeze.",
		page:   "reference/names", sentence: "A lock does not stop a purge whose time has already come.",
	},
	{
		name:   "renewal of a locked name",
		reason: "A lock must not make its holder lose the name by expiry.",
		page:   "staff/cases", sentence: "The registrar can renew the name, but cannot change",
	},
	{
		name:   "contacts follow a transfer",
		reason: "serverUpdateProhibited does not forbid a transfer, and a transfer may replace the contacts.",
		page:   "reference/epp-conversation", sentence: "Contacts stay or are copied, as the TLD's policy says.",
	},
	{
		name:   "renewal after an outage",
		reason: "The expiry date does not move, and an automatic renewal takes nothing from anybody, so the first tick makes it.",
		page:   "reference/backups", sentence: "An automatic renewal is made and charged after the hold.",
	},
	{
		name:   "sale while periods are held",
		reason: "The hold after a restore stops time, and not what a customer has paid for.",
		page:   "reference/direct-sales", sentence: "names are renewed at once",
	},
	{
		name:   "move ends a waiting registration",
		reason: "A registration that waits for staff ends when its registrar's names are moved, also in a freeze.",
		page:   "reference/approvals", sentence: "when the name is deleted, expires, moves to another registrar",
	},
	{
		name:   "ordered purge in a freeze",
		reason: "A purge that was ordered is no period that runs out, so ticks finish it.",
		page:   "reference/backups", sentence: "purges that staff order | They go on.",
	},
	{
		name:   "verified registrant skips review",
		reason: "Staff have consented in advance to what this registrant does.",
		page:   "staff/people", sentence: "To let a registrant skip review, verify it with an end date",
	},
	{
		name:   "imported transfer skips review",
		reason: "The transfer was asked for under the rules of the former registry.",
		page:   "migration/data", sentence: "statuses, grace periods, pending transfers",
	},
	{
		name:   "approved transfer is not counted",
		reason: "The change limit guards against stolen credentials, and staff have looked at this transfer.",
		page:   "reference/permissions", sentence: "What staff have approved does not count.",
	},
	{
		name:   "further names are not counted",
		reason: "One change of a host or contact counts only as many names as one command may read.",
		page:   "reference/limits", sentence: "The further names do not count towards a change limit.",
	},
	{
		name:   "zone overrides a lock",
		reason: "The TLD has chosen to let the zone of a locked name change its delegation.",
		page:   "reference/delegations", sentence: "With override_locks = true, a locked name can remove its DS records",
	},
	{
		name:   "rollback",
		reason: "Old DS records come back if the new ones break the name, whatever its locks and the TLD's rules.",
		page:   "reference/delegations", sentence: "A lock does not stop that",
	},

	// Approvals.
	{
		name:   "transfer without the loser's rights",
		reason: "A transfer needs no consent of the losing registrar, so it needs none of its rights.",
		page:   "concepts/life-of-a-name", sentence: "If it does not answer, the transfer goes ahead.",
	},
	{
		name:   "payment outlives changes",
		reason: "Money that has arrived is to be booked, whatever else happened to the account.",
		page:   "reference/approvals", sentence: "A payment is not voided by changes of the account.",
	},
	{
		name:   "urgent command",
		reason: "In an emergency one person acts, and a second one looks at it afterwards.",
		page:   "staff/people", sentence: "With --urgent, a hold, a revocation, or work on keys and nodes takes effect at once.",
	},
	{
		name:   "correction of a fresh import",
		reason: "Whoever imports a name may put its mistakes right on the same day.",
		page:   "reference/import-findings", sentence: "can be corrected only within a day of its import. Under the approval rule names, that holds for every name.",
	},
	{
		name:   "end of a redirect",
		reason: "Taking a redirect back gives the name the delegation that its holder chose.",
		page:   "reference/approvals", sentence: "Taking it back waits only under unlock.",
	},
	{
		name:   "order that restores or transfers",
		reason: "An order of staff for a customer that brings a name back or in needs no second person.",
		page:   "reference/approvals", sentence: "Register, renew, restore or transfer a name",
	},

	// Delegations.
	{
		name:   "deleted name is dark",
		reason: "A name that is deleted is not in the zone.",
		page:   "concepts/life-of-a-name", sentence: "A deleted name leaves the DNS",
	},
	{
		name:   "name follows its zone",
		reason: "The holder's own zone has asked for these name servers.",
		page:   "staff/delegations", sentence: "csync follows name servers",
	},
	{
		name:   "redirected name",
		reason: "Staff chose the name servers of a redirect, and answer for whether they work.",
		page:   "staff/cases", sentence: "The names point to the name servers that you give.",
	},
	{
		name:   "host without glue",
		reason: "A host that was outside the registry has no addresses when its TLD or domain comes here.",
		page:   "reference/standards", sentence: "A host that existed before its TLD or the domain above it was registered here goes to the registrar of that domain",
	},
	{
		name:   "attribute without glue",
		reason: "A name server that is an attribute has no glue of its own once the domain above it has gone.",
		page:   "reference/standards", sentence: "Attributes have addresses only in or below their domain.",
	},
	{
		name:   "hosts go with their domain",
		reason: "Without a sacrificial domain, a purge takes its hosts out of other names' delegations.",
		page:   "reference/standards", sentence: "When a domain is purged, the hosts under it leave all delegations and are deleted",
	},

	// Verification and eligibility.
	{
		name:   "erasure ends a finding",
		reason: "The registry cannot recognise a wrong value that it has had to forget.",
		page:   "reference/registrant-rules", sentence: "so erasing former values ends the finding too",
	},
	{
		name:   "deadline after a request",
		reason: "An open request about a registrant gives each of its names a deadline.",
		page:   "staff/verification", sentence: "Every name of which the contact is the registrant gets a deadline",
	},
	{
		name:   "deadline by policy",
		reason: "With verify_on_create, the TLD asks by itself about new and changed registrants.",
		page:   "staff/verification", sentence: "ask about every contact that registers or takes over a name, and about changes",
	},
	{
		name:   "deadline waits only once",
		reason: "Otherwise a registrar could put a deadline off for ever with one request after another.",
		page:   "reference/registrant-rules", sentence: "Only the first counts",
	},
	{
		name:   "unverified name",
		reason: "A name whose registrant misses the deadline is held, and later deleted.",
		page:   "staff/verification", sentence: "the registrant's names go on hold and may be deleted",
	},
	{
		name:   "transfer of an ineligible name",
		reason: "A registrar must not be able to keep a name by leaving its data incomplete.",
		page:   "reference/registrant-rules", sentence: "A request for a transfer | Nothing",
	},
	{
		name:   "limit of names",
		reason: "Neither a transfer nor a first identity number gives a registrant a further name.",
		page:   "reference/registrant-rules", sentence: "The limit does not stop a transfer, nor a contact's first identity number",
	},
	{
		name:   "names are still being counted",
		reason: "A TLD's first limit must not stop all registrations while ticks count its names.",
		page:   "reference/registrant-rules", sentence: "Until that ends, a registrant is judged by those counted so far.",
	},
	{
		name:   "later name needs a newer check",
		reason: "A name that gets another registrant is asked about anew.",
		page:   "reference/registrant-rules", sentence: "takes a request back, but not for names that the contact gets later",
	},
	{
		name:   "deadline in a secret case",
		reason: "A message would tell the registrar of the case.",
		page:   "reference/names", sentence: "The registrar then gets no change message",
	},
	{
		name:   "older name stays ineligible",
		reason: "A name that broke a rule before may still be updated, so that its mistakes can be corrected.",
		page:   "reference/registrant-rules", sentence: "Any other update of a name or its contacts | The rules that the name met before.",
	},
	{
		name:   "decision without a required role",
		reason: "Staff must be able to give a name to a new registrant, and have no way to add a contact.",
		page:   "reference/registrant-rules", sentence: "Staff cannot add contacts, so their decision passes if an older name lacks a required role.",
	},

	// Periods.
	{
		name:   "paid name waits for its registrar",
		reason: "A name that is paid for is kept while the house registrar cannot order its renewal.",
		page:   "reference/direct-sales", sentence: "is tried every ten minutes, and keeps its name meanwhile",
	},
	{
		name:   "period waits for staff",
		reason: "What waits for review does not end by time.",
		page:   "reference/approvals", sentence: "A transfer that is under way when the policy begins to require review waits",
	},
	{
		name:   "expiry waits for a transfer",
		reason: "A pending transfer may renew the name, so it is not lost meanwhile.",
		page:   "reference/standards", sentence: "A domain does not expire until its pending transfer has ended.",
	},
	{
		name:   "customer is asked after a wait",
		reason: "A direct customer is asked only when the wait is over, and then has a week to pay.",
		page:   "staff/direct-customers", sentence: "has known the amount for 7 days",
	},
	{
		name:   "name waits for the books",
		reason: "Money arrives by the bank's clock, so a billed name outlasts its deadline until the statements tell.",
		page:   "staff/direct-customers", sentence: "waits for up to 14 more days",
	},
	{
		name:   "renewed name is billed anew",
		reason: "A direct customer's name that is still expired after a renewal waits for the books again.",
		page:   "staff/direct-customers", sentence: "waits for up to 14 more days",
	},
	{
		name:   "standstill after a waiting expiry",
		reason: "If the transfer that an expiry waited for ends under a lock or while time stands still, a week to renew is left.",
		page:   "reference/names", sentence: "it can be renewed for seven days after the lock ends",
	},

	// Money.
	{
		name:   "credited charge of a lost invoice",
		reason: "After a restore, a correction cannot take back what a credit note has taken back already.",
		page:   "reference/books", sentence: "never takes back more than is left of it",
	},
	{
		name:   "refused renewal from credit",
		reason: "A customer's credit cannot save a name whose renewal the rules refuse day after day.",
		page:   "reference/direct-sales", sentence: "while the rules refuse an order that is paid",
	},
	{
		name:   "fourth late holder",
		reason: "Otherwise an unpaid name could be kept for ever by handing it on.",
		page:   "reference/direct-sales", sentence: "only the first three new holders get time to pay",
	},
	{
		name:   "fifth new amount",
		reason: "Otherwise an unpaid name could be kept for ever by paying cents.",
		page:   "staff/direct-customers", sentence: "four times at most for one deadline",
	},
	{
		name:   "renewal moves with a variant",
		reason: "The gaining registrar takes over a variant's automatic renewal, for which no customer was asked.",
		page:   "reference/names", sentence: "is refunded to the losing registrar and charged to the gaining one",
	},
	{
		name:   "tax of a recovered invoice",
		reason: "An invoice that was recovered after a restore, or has no sums by month, may leave tax on sales that were all taken back.",
	},
	{
		name:   "house registrar has no limit",
		reason: "The registry cannot owe money to itself.",
		page:   "reference/approvals", sentence: "because its credit has no limit",
	},

	// Erasure.
	{
		name:   "erased contact is deleted",
		reason: "An erasure, or its repetition after a restore, deletes a contact without its registrar's order.",
		page:   "reference/personal-data", sentence: "The contact is deleted at once",
	},
	{
		name:   "unused contact is deleted",
		reason: "The registry keeps no personal data that no name has used for the retention period.",
		page:   "concepts/personal-data", sentence: "or it has been unused for the period --unused-contacts",
	},
	{
		name:   "person is still a contact",
		reason: "Names still need the person's present values.",
		page:   "reference/personal-data", sentence: "is still in use, it loses only its former values",
	},
	{
		name:   "two identity numbers",
		reason: "Versions with different numbers are taken to be of different persons.",
		page:   "reference/personal-data", sentence: "Different identity numbers of the same type and country outweigh all of these",
	},
	{
		name:   "retention leaves texts",
		reason: "Once retention has removed a person's values, no erasure can search texts for them.",
		page:   "reference/personal-data", sentence: "Unlike an erasure, it searches no other texts.",
	},
	{
		name:   "open case keeps data",
		reason: "What an open case is about is evidence until it closes.",
		page:   "reference/personal-data", sentence: "What is about an open case or one of its names",
	},
	{
		name:   "version in doubt",
		reason: "A version that may be another person's is not erased.",
		page:   "staff/data-requests", sentence: "When it is in doubt, the erasure leaves a version",
	},
	{
		name:   "invoice keeps its buyer",
		reason: "An invoice must be kept as it was issued.",
		page:   "reference/direct-sales", sentence: "An invoice keeps the buyer's name and address",
	},
	{
		name:   "former values of anybody",
		reason: "An erasure of former values takes those of everybody whom the contact stood for.",
		page:   "reference/personal-data", sentence: "It does not ask whose they were",
	},
	{
		name:   "version without a name",
		reason: "Nothing tells any more whose version it was.",
		page:   "reference/personal-data", sentence: "A version whose name is erased goes with the next one.",
	},
	{
		name:   "former sponsor hears of an erasure",
		reason: "A registrar that had the contact has copies to erase.",
		page:   "reference/api", sentence: "every registrar that ever sponsored the contact gets it",
	},
	{
		name:   "erasure drops a warning",
		reason: "A notice cannot be sent to an address that is erased.",
		page:   "reference/personal-data", sentence: "a notice to that address is deleted too",
	},

	// Deposits and rebuilt registries.
	{
		name:   "grace period of an expired name",
		reason: "An import takes no auto-renew grace period for which no year was added.",
		page:   "reference/import-findings", sentence: "The period is left out, because no year was added.",
	},
	{
		name:   "expired name in a deposit",
		reason: "A name in its grace after expiry, or whose expiry has to wait, is deposited as it is.",
		page:   "reference/icann", sentence: "Those tests object to names in an expiry grace period",
	},
	{
		name:   "redirect becomes a delegation",
		reason: "A deposit has no cases, so it has the name servers that resolvers see.",
		page:   "reference/import-findings", sentence: "It stays redirected, and a missing verification neither holds nor deletes it.",
	},
	{
		name:   "premium list decides",
		reason: "A name's class may be older than the list of premium names that the successor loads.",
		page:   "reference/import-findings", sentence: "The list decides. A name that came without a class has the usual prices.",
	},
	{
		name:   "overdue name",
		reason: "What was overdue in the old registry gets new dates, so that the import loses no name.",
		page:   "reference/import-findings", sentence: "Whatever is overdue, or falls due within a minute, is a finding",
	},
	{
		name:   "overdue transfer gets a new date",
		reason: "A name that is expired even with the years of its transfer has that transfer dated at the import.",
	},
	{
		name:   "thin name loses its deadline",
		reason: "No deposit has the registrant of a thin name, so nobody could meet the deadline.",
	},
	{
		name:   "lifted lock holds again",
		reason: "A deposit has a registry lock, but not that it is lifted for a while.",
		page:   "reference/import-findings", sentence: "It holds again at once. A transfer that was pending is cancelled",
	},
	{
		name:   "orphan stays an orphan",
		reason: "An earlier import left the host without the domain above it.",
		page:   "reference/import-findings", sentence: "A host in the files has addresses, and the domain above it is neither imported nor registered here.",
	},
	{
		name:   "deposit only counts",
		reason: "Names that an application or an auction keeps are free in the rebuilt registry.",
		page:   "reference/icann", sentence: "Only a backup holds what is counted",
	},
	{
		name:   "variant of a name in a case",
		reason: "A name that a case keeps is blocked in a deposit, and a blocked name blocks its variants.",
		page:   "reference/import-findings", sentence: "The name is blocked, and its IDN variants with it",
	},
	{
		name:   "IDN table has gone",
		reason: "The successor has only the tables that the TLD has now.",
		page:   "reference/names", sentence: "a name whose table the TLD no longer has gets a present one that fits.",
	},
	{
		name:   "end of a paused period",
		reason: "A paused phase may show another end: at the TLD's time of day for purges, or a later one if it was over.",
	},
	{
		name:   "short TTL after a change",
		reason: "A deposit does not say that DS records have just changed by themselves.",
		page:   "reference/delegations", sentence: "TTL after a change. So set the opt-outs again",
	},
}
