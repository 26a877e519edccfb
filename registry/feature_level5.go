package registry

// Rules of feature level 5. Each constant is the level from which its rule holds.
const (
	// LevelAuditIndex records for each log entry which objects it changed, so that changes can be
	// listed by time.
	LevelAuditIndex uint32 = 5
	// LevelConsoleSessions keeps the sessions of the console in the replicated state.
	LevelConsoleSessions uint32 = 5
	// LevelContactNames lets searches find a contact by all of its names, folded by FoldName.
	LevelContactNames uint32 = 5
	// LevelDSMissing records that the parent zone no longer points to a key, and that it does
	// again.
	LevelDSMissing uint32 = 5
	// LevelEmergencyRollover lets an emergency rollover take over from one that is under way, and
	// replace a lost key without a standby key.
	LevelEmergencyRollover uint32 = 5
	// LevelHostAdoption puts a host without addresses below its superordinate domain, whose sponsor
	// can then complete it.
	LevelHostAdoption uint32 = 5
	// LevelKeyAnnouncement records when the parent may point to a key, which is only after unsigned
	// records have left caches.
	LevelKeyAnnouncement uint32 = 5
	// LevelNameCounts counts the names that each registrar has, and has applied for, in each TLD.
	LevelNameCounts uint32 = 5
	// LevelObjectImport adds the command that imports the objects of another registry.
	LevelObjectImport uint32 = 5
	// LevelOwnNames refuses to register a name that the zone of a TLD depends on.
	LevelOwnNames uint32 = 5
	// LevelPasswordCompare refuses a registrar's new password if the one that it logged in with was
	// changed meanwhile.
	LevelPasswordCompare uint32 = 5
	// LevelReports moves the nodes' activity counts into the replicated state, for the monthly
	// reports.
	LevelReports uint32 = 5
	// LevelReservedHistory records whether a label was reserved at a past midnight, for deposits.
	LevelReservedHistory uint32 = 5
	// LevelSerialRaise adds the command that raises a zone's serial.
	LevelSerialRaise uint32 = 5
	// LevelSponsorIndex indexes domains by their sponsoring registrar.
	LevelSponsorIndex uint32 = 5
	// LevelSuccessorDSWait keeps a replaced key until the parent points to its successor and the
	// old DS record has left caches.
	LevelSuccessorDSWait uint32 = 5
	// LevelTLDRevision counts the changes of a TLD's policy, so that a change can name the revision
	// that it is based on.
	LevelTLDRevision uint32 = 5
)
