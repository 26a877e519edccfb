package registry

// LevelUndoServerStatuses has an undo take back the server statuses that staff gave a domain or took
// from it. Before, it only listed them.
const LevelUndoServerStatuses uint32 = 8

// LevelUndoRenamedHosts has an undo follow a former name server that somebody else has renamed since,
// or list the domain. Before, it silently delegated to the name that was given up.
const LevelUndoRenamedHosts uint32 = 8
