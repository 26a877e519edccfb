package registry

// Rules of feature level 5. Each constant is the level from which its rule holds.
const (
	// LevelAccountInResults puts the account into the result of every transform command, and counts
	// only the acting registrar's refunds.
	LevelAccountInResults uint32 = 5
	// LevelAgreedPrices keeps the prices to which a registrar agreed for a premium name or a
	// restore.
	LevelAgreedPrices uint32 = 5
	// LevelApplicationLinks checks an application again when it is allocated, against the objects
	// that it referred to when it was made.
	LevelApplicationLinks uint32 = 5
	// LevelAuditIndex records for each log entry which objects it changed, so that changes can be
	// listed by time.
	LevelAuditIndex uint32 = 5
	// LevelCauseDetails records in history the number of the command and the node that accepted it.
	LevelCauseDetails uint32 = 5
	// LevelCertificatePins remembers which of a registrar's certificates staff has taken away.
	LevelCertificatePins uint32 = 5
	// LevelChangeCauses stores why the registry changed an object as a code, not as a sentence.
	LevelChangeCauses uint32 = 5
	// LevelConsoleSessions keeps the sessions of the console in the replicated state.
	LevelConsoleSessions uint32 = 5
	// LevelContactNames lets searches find a contact by all of its names, folded by FoldName.
	LevelContactNames uint32 = 5
	// LevelCurrencyInUse refuses to change a TLD's currency while registrars pay in it.
	LevelCurrencyInUse uint32 = 5
	// LevelDSMissing records that the parent zone no longer points to a key, and that it does
	// again.
	LevelDSMissing uint32 = 5
	// LevelDSOrKeys refuses keys for a domain that has DS records.
	LevelDSOrKeys uint32 = 5
	// LevelEmergencyRollover lets an emergency rollover take over from one that is under way, and
	// replace a lost key without a standby key.
	LevelEmergencyRollover uint32 = 5
	// LevelEviction forgets ended grants and cancelled maintenance when their lists are full.
	LevelEviction uint32 = 5
	// LevelExpiryAwaitsTransfer lets a pending transfer decide what becomes of a name that expires
	// meanwhile.
	LevelExpiryAwaitsTransfer uint32 = 5
	// LevelExpiryNotices tells registrars which of their names expire soon.
	LevelExpiryNotices uint32 = 5
	// LevelFreeOfCharge lets an overdrawn account do what costs nothing.
	LevelFreeOfCharge uint32 = 5
	// LevelFreeze adds the command that stops all changes by registrars.
	LevelFreeze uint32 = 5
	// LevelGlueOfOtherTLDs publishes the glue of a name server again in whichever TLD it lies.
	LevelGlueOfOtherTLDs uint32 = 5
	// LevelHostAdoption puts a host without addresses below its superordinate domain, whose sponsor
	// can then complete it.
	LevelHostAdoption uint32 = 5
	// LevelHostReturnByOrder gives a host of a purged domain its former name only when an operator
	// says so.
	LevelHostReturnByOrder uint32 = 5
	// LevelHostsFollow gives the hosts below a domain to its new sponsor in bounded steps.
	LevelHostsFollow uint32 = 5
	// LevelKeyAnnouncement records when the parent may point to a key, which is only after unsigned
	// records have left caches.
	LevelKeyAnnouncement uint32 = 5
	// LevelLastUpdate notes in an object when a deletion, transfer or renewal last changed it.
	LevelLastUpdate uint32 = 5
	// LevelLenientImport imports a delegation in whichever form the TLD keeps name servers, and can
	// complete it.
	LevelLenientImport uint32 = 5
	// LevelListBounds bounds the lists of an object that updates could grow without end.
	LevelListBounds uint32 = 5
	// LevelNameCounts counts the names that each registrar has, and has applied for, in each TLD.
	LevelNameCounts uint32 = 5
	// LevelNestedTLDs lets a TLD lie directly below another.
	LevelNestedTLDs uint32 = 5
	// LevelObjectImport adds the command that imports the objects of another registry.
	LevelObjectImport uint32 = 5
	// LevelOwnNames refuses to register a name that the zone of a TLD depends on.
	LevelOwnNames uint32 = 5
	// LevelPasswordCompare refuses a registrar's new password if the one that it logged in with was
	// changed meanwhile.
	LevelPasswordCompare uint32 = 5
	// LevelPolicyLeftOut keeps the settings that a new policy does not mention.
	LevelPolicyLeftOut uint32 = 5
	// LevelPurgeInSteps bounds the work with which the purge of a domain finds the domain's
	// deletion in the history, and has the purge find the domain's users in other TLDs.
	LevelPurgeInSteps uint32 = 5
	// LevelRegistrarMove adds the command that gives a registrar's objects to another.
	LevelRegistrarMove uint32 = 5
	// LevelRegistryLock adds the registry lock, which also protects the hosts below a name.
	LevelRegistryLock uint32 = 5
	// LevelRenameRules bounds how many delegations host renames rewrite, and tells those names'
	// sponsors.
	LevelRenameRules uint32 = 5
	// LevelReports moves the nodes' activity counts into the replicated state, for the monthly
	// reports.
	LevelReports uint32 = 5
	// LevelRepublishFairly keeps a held zone from delaying the republication of others, and
	// republishes when signing changes.
	LevelRepublishFairly uint32 = 5
	// LevelReservedHistory records whether a label was reserved at a past midnight, for deposits.
	LevelReservedHistory uint32 = 5
	// LevelResultsWithoutText keeps the texts of refusals out of the replicated state.
	LevelResultsWithoutText uint32 = 5
	// LevelROIDSuffix refuses a new ROID suffix with an underscore.
	LevelROIDSuffix uint32 = 5
	// LevelRoles adds roles, the two-person rule, manual review and change limits.
	LevelRoles uint32 = 5
	// LevelSigningEnd drops a zone's keys when signing ends or its layout changes, and waits for
	// the parent first.
	LevelSigningEnd uint32 = 5
	// LevelSponsorIndex indexes domains by their sponsoring registrar.
	LevelSponsorIndex uint32 = 5
	// LevelSuccessorDSWait keeps a replaced key until the parent points to its successor and the
	// old DS record has left caches.
	LevelSuccessorDSWait uint32 = 5
	// LevelTickTasks has ticks go on with the tasks that level 5 added.
	LevelTickTasks uint32 = 5
	// LevelTLDRevision counts the changes of a TLD's policy, so that a change can name the revision
	// that it is based on.
	LevelTLDRevision uint32 = 5
	// LevelTransferRights cancels a transfer to a registrar that may no longer have the object.
	LevelTransferRights uint32 = 5
	// LevelUnlockAndUpdate lets the update that removes clientUpdateProhibited make other changes
	// too.
	LevelUnlockAndUpdate uint32 = 5
)
