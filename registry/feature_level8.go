package registry

// This file has the rules of feature level 8, that of release 0.5.0. Each has a constant: the level
// from which it holds.

// LevelReversalNeedsRequest refuses to reverse a direct customer's payment once her request is forgotten.
// Before, the money went to the house registrar's account, where it was nobody's.
const LevelReversalNeedsRequest uint32 = 8

// LevelCustomers stores direct customers and keeps their money in accounts, and has a billed name
// wait for the bank statements. Before, money lay on payment requests.
const LevelCustomers uint32 = 8

// LevelFiveDayTwins compares a payment with all of its payer and amount within five days. Before,
// statements were compared by the day, and a reference in the bank's form overrode a doubt.
const LevelFiveDayTwins uint32 = 8

// LevelKeptFreezes remembers a freeze or a hold however long ago it ended. Before, it was forgotten
// after two years, although further ones may have kept a period from running meanwhile.
const LevelKeptFreezes uint32 = 8

// LevelOneImport lets one import correct what zone files and tables have brought, and knows a contact by
// its key in the source. Before, zone files had a writer of their own, and contacts were scored by likeness.
const LevelOneImport uint32 = 8

// LevelOutages stops periods while the registry is down or refuses all changes, and deletes no name for
// a missing verification while its registrar is suspended. Before, only a freeze or a restore stopped them.
const LevelOutages uint32 = 8

// LevelSkipHold holds the periods after a skipped entry, and stops what may have caused the halt.
const LevelSkipHold uint32 = 8

// LevelWithheldRemovals counts the names that are missing from a zone, and has a pause withhold only
// removals. Before, every removal counted, and a pause kept the whole zone as it was.
const LevelWithheldRemovals uint32 = 8

// LevelRestoredKeys has a restore publish all keys that it finds until the parent's is confirmed. Before,
// it concluded from them how far their rollovers had come.
const LevelRestoredKeys uint32 = 8

// LevelUndoServerStatuses has an undo take back the server statuses that staff gave a domain or took
// from it. Before, it only listed them.
const LevelUndoServerStatuses uint32 = 8

// LevelUndoRenamedHosts has an undo follow a former name server that somebody else has renamed since,
// or list the domain. Before, it silently delegated to the name that was given up.
const LevelUndoRenamedHosts uint32 = 8

// LevelNewHolder has a new holder of a name of the house registrar take the place of its other contacts, by
// whichever command. Before, only a handover and a transfer did that.
const LevelNewHolder uint32 = 8

// LevelConfirmedErasure has an erasure list the contacts and versions that staff confirm, and gives one rule for
// the records that are a person's. Before, Apply guessed the versions, and took requests on the site by address.
const LevelConfirmedErasure uint32 = 8

// LevelUnkeyedVariants loads an IDN table whose variants would join ASCII labels only in some contexts, as those of
// ICANN's Myanmar table do. Before, it was refused.
const LevelUnkeyedVariants uint32 = 8

// LevelRegistrationTerm has a direct customer's invoice say from when to when a name is registered. Before,
// it gave only the number of years.
const LevelRegistrationTerm uint32 = 8

// LevelVariantsByOrigin keeps a variant without a registrant in its set at every registrar. Before, the set
// parted at a registrar that sends contacts, if another of its names had a registrant.
const LevelVariantsByOrigin uint32 = 8

// LevelKeptValuesOfPerson erases the values of all of a person's contacts at once from what a closed case has kept.
// Before, the search for one contact could remove the address by which that for the next would have found the text.
const LevelKeptValuesOfPerson uint32 = 8
