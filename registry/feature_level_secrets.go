package registry

// The rules of level 7 on links, invitations and tokens, and on the promises of the API.
const (
	// LevelSecretsEnd records who made an invitation, and ends invitations, tokens and links for good
	// when their maker, their holder or their object changes.
	LevelSecretsEnd uint32 = 7
	// LevelAllEffects records in the history the effects of a command that make no version: each
	// contact that is erased, the end of a hold, and proposals that nobody has decided.
	LevelAllEffects uint32 = 7
	// LevelErasureOfROID has a request for erasure name its contact by the ROID too, since an id can be given out again.
	LevelErasureOfROID uint32 = 7
)
