package registry

// The rules of level 7 on what an erasure reaches, and on repeating it.
const (
	// LevelOwnVersions has an erasure take from the copies and originals of a contact only the
	// versions that were the same person's.
	LevelOwnVersions uint32 = 7
	// LevelOwnRegistration keeps cases and texts about a later registration of a name apart from the
	// contacts of an earlier one.
	LevelOwnRegistration uint32 = 7
	// LevelListedErasures puts every kind of erasure on the list that a restore repeats.
	LevelListedErasures uint32 = 7
)
