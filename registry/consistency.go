package registry

import (
	"fmt"
	"time"
)

// CheckDigest returns an error if other name servers would refuse a zone with a DS or CDS record of
// this digest type and length. A type that nobody knows may have any length but zero.
func CheckDigest(digestType uint8, digestBytes int) error {
	// By type: RFC 4034 (SHA-1), 4509 (SHA-256), 5933 (GOST), 6605 (SHA-384), 9558 (GOST 2012), 9563 (SM3).
	lengths := [...]int{1: 20, 2: 32, 3: 32, 4: 48, 5: 32, 6: 32}
	switch {
	case digestBytes == 0:
		return fmt.Errorf("its digest of type %d is empty", digestType)
	case digestType == 0 || int(digestType) >= len(lengths) || digestBytes == lengths[digestType]:
		return nil
	default:
		return fmt.Errorf("a digest of type %d has %d bytes, not %d", digestType, lengths[digestType], digestBytes)
	}
}

// IsWellFormed reports whether other name servers can parse the record. Whether the registry
// accepts its algorithm is another question.
func (d *DelegationSigner) IsWellFormed() bool {
	return CheckDigest(d.DigestType, len(d.Digest)) == nil
}

// HasStaleExpiry reports whether the domain counts as expired although its term is still running.
func (d *Domain) HasStaleExpiry(now time.Time) bool {
	return d.Phase == PhaseNone && d.ExpiresAt.After(now) && (d.ExpiryWaits || !d.ExpiryGraceEndsAt.IsZero())
}

// IsUpdate reports whether the action that waits for staff is an update. It is false for nil.
func (p *PendingAction) IsUpdate() bool {
	return p != nil && p.Need != NeedCreate && p.Need != NeedTransfer
}
