package store

// maxRelatedContactsAtLevel9 is far above how often a holder changes registrars. It holds below
// registry.LevelCopyForEachName.
const maxRelatedContactsAtLevel9 = 200
