package store

// TaskAccountChecks has the accounts of direct customers settled once, after the level was raised to
// registry.LevelPaidIsBought.
const TaskAccountChecks TaskKind = 247
