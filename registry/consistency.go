package registry

import "time"

// IsWellFormed reports whether other name servers can parse the record: the digest has the length
// that its type prescribes. Whether the registry accepts the algorithm is another question.
func (ds *DelegationSigner) IsWellFormed() bool {
	digestBytes := [...]int{1: 20, 2: 32, 3: 32, 4: 48, 5: 32, 6: 32} // by digest type; 0 is reserved
	if int(ds.DigestType) < len(digestBytes) {
		return len(ds.Digest) == digestBytes[ds.DigestType] && len(ds.Digest) > 0
	}
	return len(ds.Digest) > 0
}

// HasStaleExpiry reports whether the domain counts as expired although its term is still running.
func (d *Domain) HasStaleExpiry(now time.Time) bool {
	return d.Phase == PhaseNone && d.ExpiresAt.After(now) && (d.ExpiryWaits || !d.ExpiryGraceEndsAt.IsZero())
}

// IsUpdate reports whether what waits for staff is an update. It is false for nil.
func (p *PendingAction) IsUpdate() bool {
	return p != nil && p.Need != NeedCreate && p.Need != NeedTransfer
}
