package registry

// The rules of level 7 on bounds that parties would otherwise share.
const (
	// LevelSharedBounds keeps room for a second registrar among the renames of hosts, and for staff
	// among the webhooks.
	LevelSharedBounds uint32 = 7
	// LevelRequestQueues gives applications, offers and each registrar's requests for erasure room of their own.
	LevelRequestQueues uint32 = 7
	// LevelAddressLogins has the links and sessions of the site belong to an address, so that no
	// registrar ends them by changing or deleting one of several contacts.
	LevelAddressLogins uint32 = 7
)
