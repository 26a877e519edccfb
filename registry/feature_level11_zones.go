package registry

// LevelLiveZones stores that a walk from the parent has ended at a zone's own data.
const LevelLiveZones uint32 = 11
