package registry

// This file has the rules of feature level 8, that of release 0.5.0. Each has a constant: the level
// from which it holds.

// LevelReversalNeedsRequest refuses to reverse a direct customer's payment once their payment
// request is forgotten. Below this level, the money goes to the house registrar's account, where it
// is nobody's.
const LevelReversalNeedsRequest uint32 = 8

// LevelCustomers stores direct customers and keeps their money in accounts, and makes a billed name
// wait for the bank statements. Below this level, money is kept on payment requests.
const LevelCustomers uint32 = 8

// LevelFiveDayTwins looks for duplicates of a payment among all payments with the same payer and
// amount within five days. Below this level, statements are compared by the day, and a reference in
// the bank's form overrides a doubt.
const LevelFiveDayTwins uint32 = 8

// LevelKeptFreezes remembers a freeze or a hold however long ago it ended. Below this level, it is
// forgotten after two years, although further freezes may have kept a period from running
// meanwhile.
const LevelKeptFreezes uint32 = 8

// LevelOneImport lets one import correct what zone files and tables have brought, and knows a contact by
// its key in the source. Before, zone files had a writer of their own, and contacts were scored by likeness.
const LevelOneImport uint32 = 8

// LevelOutages stops periods while the registry is down or refuses all changes, and deletes no name for
// a missing verification while its registrar is suspended. Before, only a freeze or a restore stopped them.
const LevelOutages uint32 = 8

// LevelSkipHold holds the periods after a skipped entry, and stops what may have caused the halt.
const LevelSkipHold uint32 = 8

// LevelWithheldRemovals counts the names that are missing from a zone, and makes a paused zone
// withhold only removals. Below this level, every removal counts, and a pause keeps the whole zone
// as it is.
const LevelWithheldRemovals uint32 = 8

// LevelRestoredKeys makes a restore publish all DNSSEC keys that it finds, until it is confirmed
// which key the parent points to. Below this level, a restore concludes from the keys how far their
// rollovers had come.
const LevelRestoredKeys uint32 = 8

// LevelUndoServerStatuses makes an undo take back the server statuses that staff gave a domain or
// took from it. Below this level, an undo only lists them.
const LevelUndoServerStatuses uint32 = 8

// LevelUndoRenamedHosts makes an undo follow a former name server that somebody else has renamed
// since, or list the domain. Below this level, an undo silently delegates to the name that was
// given up.
const LevelUndoRenamedHosts uint32 = 8

// LevelNewHolder makes the new holder of a name of the house registrar replace the name's other
// contacts, whichever command changed the holder. Below this level, only a handover and a transfer
// do that.
const LevelNewHolder uint32 = 8

// LevelConfirmedErasure makes an erasure list the contacts and versions that staff confirm, and
// gives one rule for which records are a person's. Below this level, Apply guesses the versions,
// and selects requests on the site by address.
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

// LevelKeptValuesOfPerson erases the values of all of a person's contacts at once from the texts
// that a closed case has kept. Below this level, the search for one contact can remove the address
// by which the search for the next contact would have found the text.
const LevelKeptValuesOfPerson uint32 = 8
