package store

import "cadastre/registry"

// tableLatestCopy is written from registry.LevelSeparateCopies on.
const tableLatestCopy table = 0x4e // ROID of a contact, registrar → id of the last copy made for that registrar

func latestCopyKey(original registry.ROID, sponsor registry.RegistrarID) key {
	return tableLatestCopy.key().str(string(original)).tail(string(sponsor))
}

// PutLatestCopy records the newest copy of a contact for a registrar. The copy must also be
// recorded with NoteCopy.
func (tx *Tx) PutLatestCopy(original registry.ROID, sponsor registry.RegistrarID, copied registry.ContactID) {
	tx.set(latestCopyKey(original, sponsor), []byte(copied))
}

// LatestCopy returns the last copy of a contact that PutLatestCopy recorded for a registrar, if the registrar still has it.
func (tx *ReadTx) LatestCopy(original registry.ROID, sponsor registry.RegistrarID) (*registry.Contact, bool) {
	id, found := tx.get(latestCopyKey(original, sponsor))
	if !found {
		return nil, false
	}
	copied, found := tx.Contact(registry.ContactID(id))
	if !found || copied.Sponsor != sponsor {
		return nil, false
	}
	// The id may have passed to another contact.
	_, found = tx.get(tableContactCopy.key().str(string(original)).tail(string(copied.ROID)))
	return copied, found
}
