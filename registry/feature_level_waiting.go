package registry

// The rules of level 7 on what waits, and on the second person.
const (
	// LevelBindings binds proposals, requests under review and requests on the site to all objects
	// that they name, and judges a registration that has waited by all rules of its TLD.
	LevelBindings uint32 = 7
	// LevelOrdersAtGate applies the two-person rules to the effects of house orders as to those of
	// other commands of staff, and counts checks of registrants and parked names among the effects.
	LevelOrdersAtGate uint32 = 7
)
