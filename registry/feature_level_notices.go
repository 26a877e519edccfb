package registry

// LevelFixedRecipients has a notice go to the address that its contact had at the event, whatever
// becomes of the contact, and tells of a transfer whoever held the name before it.
const LevelFixedRecipients uint32 = 7
