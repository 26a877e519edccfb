package fsm

import (
	"slices"
	"time"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
)

// contactVerify notes that somebody has checked who a contact is.
func (r *applier) contactVerify(c *fsmpb.ContactVerify) (*fsmpb.Result, error) {
	old, found := r.tx.Contact(registry.ContactID(c.GetId()))
	if !found {
		return nil, refuse(registry.CodeObjectDoesNotExist, "id", c.GetId(), "there is no such contact")
	}
	until := time.UnixMilli(c.GetUntilMs()).UTC()
	if !until.After(r.now) {
		return nil, refuse(registry.CodeParameterRange, "until", until.Format(time.RFC3339), "the check ends in the future")
	}
	next := *old
	next.Verified = registry.Verification{Until: until, EvidenceSHA256: c.GetEvidenceSha256()}
	r.serverUpdated(&next.Provenance)
	r.putContact(old, &next)
	return ok(), nil
}

func (k *checker) contactVerify(c *fsmpb.ContactVerify) {
	k.contactID("id", c.GetId())
	k.sha256("evidence", c.GetEvidenceSha256())
	k.timeInRange("until", c.GetUntilMs())
}

// keepsIdentity reports whether a contact is still the same person or organisation, by its names,
// its kind and its number.
func keepsIdentity(old, next *registry.Contact) bool {
	return keepsKindAndNumber(old, next) && slices.EqualFunc(old.Postal, next.Postal, func(a, b registry.PostalInfo) bool { return a.Name == b.Name && a.Organization == b.Organization })
}
