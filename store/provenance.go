package store

import "cadastre/registry"

// These numbers are also read without objectFields.
const (
	fieldSponsor       = 2
	fieldCreatedAt     = 4
	fieldUpdatedAt     = 6
	fieldTransferredAt = 7
	fieldStatus        = 10
	fieldAuthInfo      = 11
	// fieldObjectName is the name or id, in the list of each kind of object.
	fieldObjectName = 12
)

// objectFields are those that all EPP objects have.
func objectFields(f *fields, p *registry.Provenance, statuses *registry.Statuses) {
	text(f, 1, &p.ROID)
	text(f, fieldSponsor, &p.Sponsor)
	text(f, 3, &p.Creator)
	f.time(fieldCreatedAt, &p.CreatedAt)
	text(f, 5, &p.Updater)
	f.time(fieldUpdatedAt, &p.UpdatedAt)
	f.time(fieldTransferredAt, &p.TransferredAt)
	texts(f, fieldStatus, statuses)
}

func authInfo(f *fields, a *registry.AuthInfo) {
	message(f, fieldAuthInfo, a, len(a.Hash) > 0, func(f *fields, a *registry.AuthInfo) {
		f.bytes(1, &a.Salt)
		f.bytes(2, &a.Hash)
		f.time(140, &a.ExpiresAt)
		text(f, 141, &a.MadeBy.Staff)
		text(f, 142, &a.MadeBy.Contact)
		text(f, 143, &a.MadeBy.Person)
	})
}

// ROID returns the kind and the name or id of the object with the ROID, deleted ones
// excluded: its last version says it.
func (tx *ReadTx) ROID(roid registry.ROID) (kind registry.ObjectKind, objectKey string, found bool) {
	var last *Version
	tx.HistoryBack(roid, func(v *Version) bool {
		last = v
		return false
	})
	if last == nil {
		last = tx.firstVersion(roid)
	}
	if last == nil || last.Deleted {
		return 0, "", false
	}
	return last.Kind, last.Key, true
}
