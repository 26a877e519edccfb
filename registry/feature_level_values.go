package registry

// LevelMailboxKeys gives an e-mail address the same key in whichever script its domain is written.
const LevelMailboxKeys uint32 = 7

// LevelHostNames refuses a new name server whose name is one label or ends in a number.
const LevelHostNames uint32 = 7

// LevelKosovo accepts XK as the country of an applicant and of an identity number.
const LevelKosovo uint32 = 7
