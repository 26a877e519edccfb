package registry

// LevelLabelsAtGrant applies the rules on labels whenever a name is granted, also when staff approve
// a registration that has waited.
const LevelLabelsAtGrant uint32 = 7

// LevelWholeFreeze has the freeze of a TLD cover its launch applications, key relays for its names,
// and every command about a host, contact or organisation that its names use.
const LevelWholeFreeze uint32 = 7

// LevelLockedAutomation keeps CSYNC records from changing a name that staff have locked, and CDS
// records from removing its DS records, unless the TLD's policy has override_locks.
const LevelLockedAutomation uint32 = 7

// LevelJudgedRollback has the gate judge the rollback of an automatic change of DS records.
const LevelJudgedRollback uint32 = 7
