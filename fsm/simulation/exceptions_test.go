package simulation_test

// exception is a case in which an invariant does not hold. The checks name it in a call of allowed.
type exception struct {
	// name begins with "FAULT:" if the product is known to be wrong. Such an entry goes with its fault.
	name string
	// reason says why a user would accept it, or what the fault is.
	reason string
	// page is a path below docs without ".md", and section is a heading of it. Both are empty
	// where the manual does not tell users of the exception: those are the first that should go.
	page, section string
}

// exceptions is meant to get shorter. Before you add to it, see whether the product or the
// invariant is wrong.
var exceptions = []exception{
	// Names and their holders.
	{
		name:   "house contact keeps its rights",
		reason: "A contact that never left the house registrar is the same customer when its name returns.",
		page:   "reference/secrets", section: "Addresses from another registrar",
	},
	{
		name:   "codes end in steps",
		reason: "Ending the codes of many names is left to ticks.",
		page:   "reference/secrets", section: "When codes and offers end",
	},
	{
		name:   "token opens a reserved name",
		reason: "A token, a decision of staff or an import gives out a name that is reserved.",
		page:   "staff/launches", section: "Reserve names",
	},
	{
		name:   "import of a kept name",
		reason: "A name that exists in the former registry must not be lost by moving here.",
		page:   "reference/import-findings", section: "What is only noted or refused",
	},
	{
		name:   "locked variant cancels a transfer",
		reason: "Variants move together, so one that must not move keeps the others too.",
		page:   "reference/names", section: "Variants",
	},
	{
		name:   "restore cancels a transfer",
		reason: "A holder at the house registrar may have rejected the transfer in the time that was lost.",
		page:   "reference/backups", section: "The hold on periods",
	},
	{
		name:   "name goes back to a disabled registrar",
		reason: "Staff return stolen names while the robbed registrar is still shut out.",
		page:   "staff/undo", section: "What stays",
	},
	{
		name:   "unused copy is deleted",
		reason: "The registry made the copy, so the registry removes it.",
		page:   "concepts/personal-data", section: "What is stored",
	},
	{
		name:   "longest term",
		reason: "A name that already runs for nearly ten years cannot be renewed.",
		page:   "concepts/life-of-a-name", section: "The life of a name",
	},
	{
		name:   "variant goes along",
		reason: "A variant moves with the name that was asked for, so that both keep one holder.",
		page:   "reference/names", section: "Variants",
	},
	{
		name:   "secret move without a warning",
		reason: "A warning would tell the holder of the case.",
		page:   "reference/mail-templates", section: "Who gets what",
	},
	{
		name:   "variants change in steps",
		reason: "Moves of registrars and copies of contacts reach one variant before the other.",
	},

	// Locks, freezes, review and limits.
	{
		name:   "lock after the time of a purge",
		reason: "A name whose purge was due before the lock came is purged, also in a freeze.",
		page:   "reference/names", section: "Locks, cases and freezes",
	},
	{
		name:   "renewal of a locked name",
		reason: "A lock must not make its holder lose the name by expiry.",
		page:   "staff/cases", section: "Registry lock",
	},
	{
		name:   "contacts follow a transfer",
		reason: "serverUpdateProhibited does not forbid a transfer, and a transfer may replace the contacts.",
		page:   "reference/epp-conversation", section: "Transfers",
	},
	{
		name:   "provisional expiry",
		reason: "A term begins with the approval, so the expiry of a registration that still waits may move.",
	},
	{
		name:   "registration waits a whole term",
		reason: "A registration that nobody has reviewed by its expiry date lapses, and an outage does not move that date.",
	},
	{
		name:   "renewal after an outage",
		reason: "The expiry date does not move, and an automatic renewal takes nothing from anybody, so the first tick makes it.",
		page:   "reference/backups", section: "The hold on periods",
	},
	{
		name:   "sale while periods are held",
		reason: "The hold after a restore stops time, and not what a customer has paid for.",
		page:   "reference/direct-sales", section: "Customers and payments",
	},
	{
		name:   "move ends a waiting registration",
		reason: "A registration that waits for staff ends when its registrar's names are moved, also in a freeze.",
		page:   "reference/approvals", section: "Requests under manual review",
	},
	{
		name:   "ordered purge in a freeze",
		reason: "A purge that was ordered is no period that runs out, so ticks finish it.",
		page:   "reference/backups", section: "The hold on periods",
	},
	{
		name:   "verified registrant skips review",
		reason: "Staff have consented in advance to what this registrant does.",
		page:   "staff/people", section: "Review registrars' requests",
	},
	{
		name:   "imported transfer skips review",
		reason: "The transfer was asked for under the rules of the former registry.",
		page:   "migration/data", section: "Move the data of a TLD",
	},
	{
		name:   "approved transfer is not counted",
		reason: "The change limit guards against stolen credentials, and staff have looked at this transfer.",
		page:   "reference/permissions", section: "The change limit",
	},
	{
		name:   "further names are not counted",
		reason: "One change of a host or contact counts only as many names as one command may read.",
		page:   "reference/limits", section: "Domains, hosts and TLDs",
	},
	{
		name:   "zone overrides a lock",
		reason: "The TLD has chosen to let the zone of a locked name change its delegation.",
		page:   "reference/delegations", section: "What stops automation",
	},
	{
		name:   "rollback",
		reason: "Old DS records come back if the new ones break the name, whatever its locks and the TLD's rules.",
		page:   "reference/delegations", section: "What stops automation",
	},

	// Approvals.
	{
		name:   "transfer without the loser's rights",
		reason: "A transfer needs no consent of the losing registrar, so it needs none of its rights.",
		page:   "concepts/life-of-a-name", section: "The life of a name",
	},
	{
		name:   "payment outlives changes",
		reason: "Money that has arrived is to be booked, whatever else happened to the account.",
		page:   "reference/approvals", section: "How a proposal ends",
	},
	{
		name:   "urgent command",
		reason: "In an emergency one person acts, and a second one looks at it afterwards.",
		page:   "staff/people", section: "When it cannot wait",
	},
	{
		name:   "correction of a fresh import",
		reason: "Whoever imports a name may put its mistakes right on the same day.",
		page:   "reference/import-findings", section: "What a correction leaves alone",
	},
	{
		name:   "end of a redirect",
		reason: "Taking a redirect back gives the name the delegation that its holder chose.",
		page:   "reference/approvals", section: "Which rule applies",
	},
	{
		name:   "order that restores or transfers",
		reason: "An order of staff for a customer that brings a name back or in needs no second person.",
		page:   "reference/approvals", section: "Orders for the house registrar",
	},

	// Delegations.
	{
		name:   "deleted name is dark",
		reason: "A name that is deleted is not in the zone.",
		page:   "concepts/life-of-a-name", section: "The life of a name",
	},
	{
		name:   "name follows its zone",
		reason: "The holder's own zone has asked for these name servers.",
		page:   "staff/delegations", section: "Take DS records from the zone",
	},
	{
		name:   "redirected name",
		reason: "Staff chose the name servers of a redirect, and answer for whether they work.",
		page:   "staff/cases", section: "Handle abuse, disputes and court orders",
	},
	{
		name:   "host without glue",
		reason: "A host that was outside the registry has no addresses when its TLD or domain comes here.",
		page:   "reference/standards", section: "Hosts (RFC 5732)",
	},
	{
		name:   "attribute without glue",
		reason: "A name server that is an attribute has no glue of its own once the domain above it has gone.",
		page:   "reference/standards", section: "Hosts (RFC 5732)",
	},
	{
		name:   "hosts go with their domain",
		reason: "Without a sacrificial domain, a purge takes its hosts out of other names' delegations.",
		page:   "reference/standards", section: "Deletion and restore (RFC 3915, 9874)",
	},

	// Verification and eligibility.
	{
		name:   "erasure ends a finding",
		reason: "The registry cannot recognise a wrong value that it has had to forget.",
		page:   "reference/registrant-rules", section: "Values that staff have found wrong",
	},
	{
		name:   "deadline after a request",
		reason: "An open request about a registrant gives each of its names a deadline.",
		page:   "staff/verification", section: "Ask for a check",
	},
	{
		name:   "deadline by policy",
		reason: "With verify_on_create, the TLD asks by itself about new and changed registrants.",
		page:   "staff/verification", section: "Set the deadlines",
	},
	{
		name:   "deadline waits only once",
		reason: "Otherwise a registrar could put a deadline off for ever with one request after another.",
		page:   "reference/registrant-rules", section: "When other things happen meanwhile",
	},
	{
		name:   "unverified name",
		reason: "A name whose registrant misses the deadline is held, and later deleted.",
		page:   "staff/verification", section: "Verify registrants",
	},
	{
		name:   "transfer of an ineligible name",
		reason: "A registrar must not be able to keep a name by leaving its data incomplete.",
		page:   "reference/registrant-rules", section: "Who may hold a name",
	},
	{
		name:   "limit of names",
		reason: "Neither a transfer nor a first identity number gives a registrant a further name.",
		page:   "reference/registrant-rules", section: "Who may hold a name",
	},
	{
		name:   "names are still being counted",
		reason: "A TLD's first limit must not stop all registrations while ticks count its names.",
		page:   "reference/registrant-rules", section: "Who may hold a name",
	},
	{
		name:   "later name needs a newer check",
		reason: "A name that gets another registrant is asked about anew.",
		page:   "reference/registrant-rules", section: "Verification",
	},
	{
		name:   "deadline in a secret case",
		reason: "A message would tell the registrar of the case.",
		page:   "reference/names", section: "Locks, cases and freezes",
	},
	{
		name:   "older name stays ineligible",
		reason: "A name that broke a rule before may still be updated, so that its mistakes can be corrected.",
		page:   "reference/registrant-rules", section: "Who may hold a name",
	},
	{
		name:   "decision without a required role",
		reason: "Staff must be able to give a name to a new registrant, and have no way to add a contact.",
		page:   "reference/registrant-rules", section: "Who may hold a name",
	},

	// Periods.
	{
		name:   "paid name waits for its registrar",
		reason: "A name that is paid for is kept while the house registrar cannot order its renewal.",
		page:   "reference/direct-sales", section: "Customers and payments",
	},
	{
		name:   "period waits for staff",
		reason: "What waits for review does not end by time.",
		page:   "reference/approvals", section: "Requests under manual review",
	},
	{
		name:   "expiry waits for a transfer",
		reason: "A pending transfer may renew the name, so it is not lost meanwhile.",
		page:   "reference/standards", section: "Deletion and restore (RFC 3915, 9874)",
	},
	{
		name:   "customer is asked after a wait",
		reason: "A direct customer is asked only when the wait is over, and then has a week to pay.",
		page:   "reference/direct-sales", section: "Deadlines",
	},
	{
		name:   "name waits for the books",
		reason: "Money arrives by the bank's clock, so a billed name outlasts its deadline until the statements tell.",
		page:   "reference/direct-sales", section: "Deadlines",
	},
	{
		name:   "name waits for a holder",
		reason: "Nobody can be asked to pay for it, so staff decide.",
		page:   "staff/direct-customers", section: "When names wait for you",
	},
	{
		name:   "redemption waits for the books",
		reason: "Its end cannot be undone, so a billed name waits without a limit.",
		page:   "reference/direct-sales", section: "Deadlines",
	},
	{
		name:   "renewed name is billed anew",
		reason: "A direct customer's name that is still expired after a renewal waits for the books again.",
		page:   "reference/direct-sales", section: "Deadlines",
	},
	{
		name:   "standstill after a waiting expiry",
		reason: "If the transfer that an expiry waited for ends under a lock or while time stands still, a week to renew is left.",
		page:   "reference/names", section: "Locks, cases and freezes",
	},

	// Money.
	{
		name:   "credited charge of a lost invoice",
		reason: "After a restore, a correction cannot take back what a credit note has taken back already.",
		page:   "reference/books", section: "Invoices after a restore",
	},
	{
		name:   "refused renewal from credit",
		reason: "A customer's credit cannot save a name whose renewal the rules refuse day after day.",
		page:   "reference/direct-sales", section: "Deadlines",
	},
	{
		name:   "fourth late holder",
		reason: "Otherwise an unpaid name could be kept for ever by handing it on.",
		page:   "reference/direct-sales", section: "Prices and requests",
	},
	{
		name:   "fifth new amount",
		reason: "Otherwise an unpaid name could be kept for ever by paying cents.",
		page:   "reference/direct-sales", section: "Deadlines",
	},
	{
		name:   "renewal moves with a variant",
		reason: "The gaining registrar takes over a variant's automatic renewal, for which no customer was asked.",
		page:   "reference/names", section: "Variants",
	},
	{
		name:   "tax of a recovered invoice",
		reason: "An invoice that was recovered after a restore, or has no sums by month, may leave tax on sales that were all taken back.",
	},
	{
		name:   "house registrar has no limit",
		reason: "The registry cannot owe money to itself.",
		page:   "reference/approvals", section: "Which rule applies",
	},

	// Erasure.
	{
		name:   "erased contact is deleted",
		reason: "An erasure, or its repetition after a restore, deletes a contact without its registrar's order.",
		page:   "reference/personal-data", section: "Whose versions are erased",
	},
	{
		name:   "unused contact is deleted",
		reason: "The registry keeps no personal data that no name has used for the retention period.",
		page:   "concepts/personal-data", section: "What is stored",
	},
	{
		name:   "person is still a contact",
		reason: "Names still need the person's present values.",
		page:   "reference/personal-data", section: "Whose versions are erased",
	},
	{
		name:   "two identity numbers",
		reason: "Versions with different numbers are taken to be of different persons.",
		page:   "reference/personal-data", section: "Whose versions are erased",
	},
	{
		name:   "retention leaves texts",
		reason: "Once retention has removed a person's values, no erasure can search texts for them.",
		page:   "reference/personal-data", section: "Retention periods",
	},
	{
		name:   "open case keeps data",
		reason: "What an open case is about is evidence until it closes.",
		page:   "reference/personal-data", section: "How free text is erased",
	},
	{
		name:   "version in doubt",
		reason: "A version that may be another person's is not erased.",
		page:   "staff/data-requests", section: "Erase a contact",
	},
	{
		name:   "invoice keeps its buyer",
		reason: "An invoice must be kept as it was issued.",
		page:   "reference/direct-sales", section: "Invoices",
	},
	{
		name:   "former values of anybody",
		reason: "An erasure of former values takes those of everybody whom the contact stood for.",
		page:   "reference/personal-data", section: "Whose versions are erased",
	},
	{
		name:   "version without a name",
		reason: "Nothing tells any more whose version it was.",
		page:   "reference/personal-data", section: "Whose versions are erased",
	},
	{
		name:   "former sponsor hears of an erasure",
		reason: "A registrar that had the contact has copies to erase.",
		page:   "reference/api", section: "Events",
	},
	{
		name:   "erasure drops a warning",
		reason: "A notice cannot be sent to an address that is erased.",
		page:   "reference/personal-data", section: "Retention periods",
	},

	// Deposits and rebuilt registries.
	{
		name:   "grace period of an expired name",
		reason: "An import takes no auto-renew grace period for which no year was added.",
		page:   "reference/import-findings", section: "What is only noted or refused",
	},
	{
		name:   "expired name in a deposit",
		reason: "A name in its grace after expiry, or whose expiry has to wait, is deposited as it is.",
		page:   "reference/icann", section: "How deposits are sent",
	},
	{
		name:   "redirect becomes a delegation",
		reason: "A deposit has no cases, so it has the name servers that resolvers see.",
		page:   "reference/import-findings", section: "Losses",
	},
	{
		name:   "premium list decides",
		reason: "A name's class may be older than the list of premium names that the successor loads.",
		page:   "reference/import-findings", section: "Losses",
	},
	{
		name:   "overdue name",
		reason: "What was overdue in the old registry gets new dates, so that the import loses no name.",
		page:   "reference/import-findings", section: "Names that are past their dates",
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
		page:   "reference/import-findings", section: "What is only noted or refused",
	},
	{
		name:   "orphan stays an orphan",
		reason: "An earlier import left the host without the domain above it.",
		page:   "reference/import-findings", section: "Losses",
	},
	{
		name:   "deposit only counts",
		reason: "Names that an application, an auction or a restore keeps are free in the rebuilt registry.",
		page:   "reference/icann", section: "What a deposit holds",
	},
	{
		name:   "variant of a name in a case",
		reason: "A name that a case keeps is blocked in a deposit, and a blocked name blocks its variants.",
		page:   "reference/import-findings", section: "What is only noted or refused",
	},
	{
		name:   "IDN table has gone",
		reason: "The successor has only the tables that the TLD has now.",
		page:   "reference/names", section: "Variants",
	},
	{
		name:   "end of a paused period",
		reason: "A paused phase may show another end: at the TLD's time of day for purges, or a later one if it was over.",
	},
	{
		name:   "short TTL after a change",
		reason: "A deposit does not say that DS records have just changed by themselves.",
		page:   "reference/delegations", section: "What stops automation",
	},
}
