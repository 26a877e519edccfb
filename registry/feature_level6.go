package registry

// Rules of feature level 6. Each constant is the level from which its rule holds.
const (
	// LevelGate makes every change of a domain, host or contact pass one function, the gate, which
	// applies locks, freeze, change limits, manual review and the two-person rule to the change's
	// effects.
	LevelGate uint32 = 6
	// LevelRequestLife checks a registrar's request again when staff approve it, and ends the
	// request when its name ends or goes to another registrar.
	LevelRequestLife uint32 = 6
	// LevelDelegationChecks keeps records of delegations that fail the prober's tests.
	LevelDelegationChecks uint32 = 6
	// LevelPausedPeriods keeps periods from running during a freeze or under a lock, and a frozen
	// TLD from delaying others.
	LevelPausedPeriods uint32 = 6
	// LevelAgreedRestore charges a renewal with a restore only if the fee of the request covered it.
	LevelAgreedRestore uint32 = 6
	// LevelCaseRules applies to a case's redirect and renewal the rules of any other delegation and
	// renewal, and hides decisions for a secret case from registrars.
	LevelCaseRules uint32 = 6
	// LevelRepair repairs, once, what earlier levels left behind, and takes a host that gets
	// another parent out of the index of its former parent.
	LevelRepair uint32 = 6
	// LevelWebAddress refuses a registrar's URL that is no web address.
	LevelWebAddress uint32 = 6
	// LevelTokenPremium keeps the price of a new allocation token for a whole TLD from applying to
	// premium names, unless the token says so.
	LevelTokenPremium uint32 = 6
	// LevelWorkableSettings refuses an accreditation for a TLD in another currency than the
	// registrar's account, and a name server with the name of its own TLD.
	LevelWorkableSettings uint32 = 6
	// LevelRemovalChecksHosts refuses to remove a TLD under which an imported host has addresses.
	LevelRemovalChecksHosts uint32 = 6
	// LevelOfflineActor lets whoever has a node's data directory restore or recover the cluster
	// without a role or a second person.
	LevelOfflineActor uint32 = 6
	// LevelProposalLife gives proposals one life cycle: each is judged again when it takes effect,
	// runs at most once and records how it ended, and only those that have ended are forgotten.
	LevelProposalLife uint32 = 6
	// LevelPersonRules refuses settings of a person that would have no effect, and keeps the OpenID
	// identity of a revoked operator out until it is removed or replaced.
	LevelPersonRules uint32 = 6
	// LevelSecretReason marks the versions that a decision for a secret case makes, so that its
	// reason is kept from registrars.
	LevelSecretReason uint32 = 6
	// LevelFirstApprover records the second person also in the first version of an object that an
	// approved command creates.
	LevelFirstApprover uint32 = 6
	// LevelCitedCase refuses a decision that cites a case which its author cannot see, or a secret
	// case that is closed or does not hold the name.
	LevelCitedCase uint32 = 6
	// LevelOwnTLD lets staff whose roles are limited to some TLDs review registrations, work on
	// cases and write notes there.
	LevelOwnTLD uint32 = 6
	// LevelSuspendedRemoval lets the manager of a suspended registrar remove its people.
	LevelSuspendedRemoval uint32 = 6
	// LevelStatusInCase lets a change of server statuses refer to a case by its id alone.
	LevelStatusInCase uint32 = 6
	// LevelErasure indexes what named or copied a contact, and lets ticks erase personal data.
	LevelErasure uint32 = 6
	// LevelVerification keeps a check for each field of a contact, gives the names of a contact with
	// an open request a deadline, and lets staff of some TLDs verify the contacts of their names.
	LevelVerification uint32 = 6
	// LevelEvents adds the feed of events, the outbox and the role that reads only the changes of
	// zones, and records the time of each publication of a zone.
	LevelEvents uint32 = 6
	// LevelRecordedLooks records every reading of personal data by staff.
	LevelRecordedLooks uint32 = 6
	// LevelIDNRefusal refuses an internationalised name in a TLD without IDN tables for that reason,
	// and not for the hyphens of its ASCII form.
	LevelIDNRefusal uint32 = 6
	// LevelDerivedPublication publishes a domain or host again whenever its old and new version
	// differ in what the zone shows, and only then.
	LevelDerivedPublication uint32 = 6
	// LevelDisputeCase adds the type of case for a country's own dispute procedure.
	LevelDisputeCase uint32 = 6
	// LevelImportedPeriods lets the periods that are overdue for an imported name begin at the
	// import, so that no name leaves the zone or is purged by being imported.
	LevelImportedPeriods uint32 = 6
	// LevelImportCorrection gives objects that only imports have touched the values of a corrected
	// file, and imported names their price classes.
	LevelImportCorrection uint32 = 6
	// LevelWholeDeposits records which names cases kept at each midnight, for deposits of past
	// days, and adds ProblemNoNames, the failure of a deposit that would have no names.
	LevelWholeDeposits uint32 = 6
	// LevelLabelPatterns takes reserved labels with wildcards as patterns.
	LevelLabelPatterns uint32 = 6
	// LevelBilling records with a charge its price class and the term that it pays for, and lets
	// ticks close months.
	LevelBilling uint32 = 6
	// LevelRemovedNames counts the names that leave the register, by month.
	LevelRemovedNames uint32 = 6
	// LevelAckThrough lets a registrar's people acknowledge a message together with all older ones.
	LevelAckThrough uint32 = 6
	// LevelRenewalRate counts the names that are deleted, by the month in which their term ends.
	LevelRenewalRate uint32 = 6
	// LevelLargeZones keeps a zone's journal by time and bytes, keeps a long list of names that wait
	// for publication on disk, and lets a renewal carry only the new signatures.
	LevelLargeZones uint32 = 6
	// LevelDrops lets a create purge a name whose purge is due, indexes deleted domains, adds
	// auctions and drop fees, and counts a registrar's creates over all nodes.
	LevelDrops uint32 = 6
	// LevelArchive moves the rows of the past into compressed blocks, and indexes by time the names
	// that objects lose.
	LevelArchive uint32 = 6
	// LevelRegistrarIndex indexes hosts, organisations, applications and requested transfers by
	// registrar, and makes the move of a registrar use these indexes.
	LevelRegistrarIndex uint32 = 6
	// LevelIdleUsers marks, in the indexes by name server, the domains whose own name servers are
	// not in the zone, and that therefore need no addresses of the server.
	LevelIdleUsers uint32 = 6
	// LevelLongPlaces names a copied contact by a hash where its place in the log is too long for an
	// id, as it can be after a restore.
	LevelLongPlaces uint32 = 6
	// LevelServiceLevels records when nodes offered their services, and how long answers took.
	LevelServiceLevels uint32 = 6
	// LevelImportPlaces gives a domain from a zone file the ROID of its place in the log, as a create does.
	LevelImportPlaces uint32 = 6
	// LevelAPI adds the tokens of the HTTP API, and distinguishes a repeated request from another
	// request that carries the same id.
	LevelAPI uint32 = 6
	// LevelHouse adds the house registrar, for which staff and registrants give orders.
	LevelHouse uint32 = 6
	// LevelMail keeps the notices that go out by mail, and the addresses of staff and registrars.
	LevelMail uint32 = 6
	// LevelOnboarding adds the registrar state "testing", certificates of other issuers, and
	// invitations.
	LevelOnboarding uint32 = 6
	// LevelPortal keeps the sessions and requests of the site for registrants, and finds contacts by
	// their e-mail address.
	LevelPortal uint32 = 6
)
