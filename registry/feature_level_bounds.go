package registry

// LevelSharedBounds keeps room for a second registrar among the renames of hosts, and for staff
// among the webhooks.
const LevelSharedBounds uint32 = 7
