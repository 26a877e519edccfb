package registry

// What a transfer leaves to the registrar that has the name afterwards.
const (
	// LevelWeekToRenew leaves a week to renew after a name has changed its registrar or its transfer
	// has failed, and refuses the transfer of a name that is due for deletion.
	LevelWeekToRenew uint32 = 11
	// LevelDeadlineOnArrival tells a gaining registrar of a name's deadline for verification.
	LevelDeadlineOnArrival uint32 = 11
)

// Erasures.
const (
	// LevelSharedSearch lets the contacts of one erasure share the search of the tables, and reads a
	// large log entry once.
	LevelSharedSearch uint32 = 11
	// LevelContactOrigins records which requests on the site have led to a contact.
	LevelContactOrigins uint32 = 11
)
