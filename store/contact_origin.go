package store

import "cadastre/registry"

// tableContactOrigin is written from registry.LevelContactOrigins on. The site forgets a request some
// weeks after its end, but a backup may still have it with the person's data.
const tableContactOrigin table = 0x2f // ROID of a contact, id of a request on the site → place in the log

// ContactOrigin is a request on the site whose data became a contact, or were those of a contact.
type ContactOrigin struct {
	Request string
	// Place is that of the command which carried out the request.
	Place registry.LogPlace
}

// NoteContactOrigin records that the present command has taken a contact for the data of a request.
func (tx *Tx) NoteContactOrigin(contact registry.ROID, request string) {
	place := tx.Place()
	tx.set(tableContactOrigin.key().str(string(contact)).tail(request), writeRow(&place, placeFields))
}

// ContactOrigins returns the requests that have led to a contact.
func (tx *ReadTx) ContactOrigins(contact registry.ROID) (all []ContactOrigin) {
	tx.scan(tableContactOrigin.key().str(string(contact)), nil, func(rest, value []byte) bool {
		all = append(all, ContactOrigin{Request: string(rest), Place: readValue("origin of a contact", value, placeFields)})
		return true
	})
	return all
}
