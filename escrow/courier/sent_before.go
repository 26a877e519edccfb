package courier

import (
	"cadastre/escrow"
	"cadastre/escrow/sealed"
)

// wasSentBefore reports whether the recipient already has a deposit with the same id and resend
// number as the file. A person may have sent it, or the cluster may have before it was restored. It
// also looks for the other type, because the full and the differential deposit of a day have the
// same id, which must be unique (RFC 8909 section 5.1).
func (u *uploader) wasSentBefore(file sealed.File) bool {
	names := []string{file.Name}
	if other := u.fileName(); other.Type != escrow.Thin {
		other.Type = map[escrow.Type]escrow.Type{escrow.Full: escrow.Diff, escrow.Diff: escrow.Full}[other.Type]
		names = append(names, other.Files(1)...)
	}
	for _, name := range names {
		if _, err := u.dest.stat(name); err == nil {
			return true
		}
	}
	return false
}
