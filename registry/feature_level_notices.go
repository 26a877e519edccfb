package registry

// LevelFixedRecipients has a notice go to the address that its contact had at the event, whatever
// becomes of the contact, and tells of a transfer whoever held the name before it.
const LevelFixedRecipients uint32 = 7

// LevelToldEnds tells whoever has applied, offered or ordered on the site how that has ended, and keeps
// a paid application whose registration a review has stopped before staff.
const LevelToldEnds uint32 = 7
