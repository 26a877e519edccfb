package registry

// LevelAllTexts has erasures and exports search the remaining free text: grants, changes of roles,
// moves of registrars, requests on the site, the books, and the transaction ids of waiting commands.
const LevelAllTexts uint32 = 7

// LevelKeptTexts erases the texts that an open case has kept from an erasure when that case closes.
const LevelKeptTexts uint32 = 7
