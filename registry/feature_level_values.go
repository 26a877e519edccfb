package registry

// LevelMailboxKeys gives an e-mail address the same key in whichever script its domain is written.
const LevelMailboxKeys uint32 = 7
