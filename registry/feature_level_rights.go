package registry

// The rules of level 7 on who controls a name.
const (
	// LevelConfirmedEmail gives a contact that came to the house registrar from another one no rights on
	// the site until its e-mail address is confirmed, and counts a change of that address at the house
	// registrar as a change of registrant.
	LevelConfirmedEmail uint32 = 7
	// LevelSecretsFollowHolder ends transfer codes, offers and waiting orders from the site when the
	// holder of their name changes.
	LevelSecretsFollowHolder uint32 = 7
	// LevelCodeMakers records who made a transfer code, and ends the code with that person's access.
	LevelCodeMakers uint32 = 7
	// LevelHolderStopsTransfer lets the holder of a name of the house registrar reject its transfer,
	// and tells the end of a transfer code from a new one in the holder's mail.
	LevelHolderStopsTransfer uint32 = 7
)

// LevelOwedFreezes forgets no freeze that has ended while another one is in force.
const LevelOwedFreezes uint32 = 7
