package registry

// This file has the rules of feature level 9, which is not released. Each gets a constant: the level
// from which it holds.

// LevelOutageKeepsDrops tells outages from holds. An outage then moves the purge of a name in
// pending delete only if that fell within it.
const LevelOutageKeepsDrops = 9

// LevelKeyEmergencySteps records the parent's part in replacing a lost or stolen key: that it has
// added the DS record of a standby key, and that it has removed that of the old key.
const LevelKeyEmergencySteps = 9
