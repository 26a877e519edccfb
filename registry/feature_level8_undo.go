package registry

// LevelUndoServerStatuses has an undo take back the server statuses that staff gave a domain or took
// from it. Before, it only listed them.
const LevelUndoServerStatuses uint32 = 8
