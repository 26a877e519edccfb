package fsm

import (
	"strings"
	"time"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/registry/idn/unicode15"
)

const (
	// maxGrants bounds the grants that are kept. The oldest of those that ended make room.
	maxGrants = 10_000
	// MaxGrantDays keeps a grant from outliving the reasons for which it was given.
	MaxGrantDays = 366
	// maxPurposeOctets is a paragraph.
	maxPurposeOctets = 1024
	// maxGrantTLDs is far above what one cluster serves.
	maxGrantTLDs = 1000
)

// disclosureGrant lets a requester see personal data.
func (r *applier) disclosureGrant(c *fsmpb.DisclosureGrant) (*fsmpb.Result, error) {
	if _, found := r.tx.DisclosureGrant(c.GetId()); found {
		return nil, refuse(registry.CodeObjectExists, "id", c.GetId(), "there is a grant of this id")
	}
	grant := &registry.DisclosureGrant{
		ID: c.GetId(), Requester: c.GetRequester(), CertificateSHA256: c.GetCertificateSha256(), Purpose: c.GetPurpose(), CreatedAt: r.now, CreatedBy: r.actor.GetId(), Reason: r.reason,
		OpenID: registry.OpenIDRequester{Issuer: c.GetOpenid().GetIssuer(), Subject: c.GetOpenid().GetSubject(), Email: c.GetOpenid().GetEmail()},
	}
	if other, found := r.tx.DisclosureGrantOf(grant.RequesterKey()); found && other.InForce(r.now) {
		return nil, refuse(registry.CodeObjectExists, "requester", c.GetRequester(), "the requester has the grant %s already; revoke that first", other.ID)
	}
	if r.tx.CountDisclosureGrants() >= maxGrants && !r.dropOldGrants() {
		return nil, refuse(registry.CodeParameterPolicy, "id", c.GetId(), "%d grants are kept, which is the most", maxGrants)
	}
	expires := time.UnixMilli(c.GetExpiresAtMs()).UTC()
	if !expires.After(r.now) || expires.After(r.now.AddDate(0, 0, MaxGrantDays)) {
		return nil, refuse(registry.CodeParameterRange, "expires", expires.Format(time.RFC3339), "a grant ends after %s and within %d days", r.now.Format(time.RFC3339), MaxGrantDays)
	}
	tlds, err := r.requireTLDs(c.GetTlds())
	if err != nil {
		return nil, err
	}
	grant.TLDs, grant.ExpiresAt = changeTLDs(nil, tlds, nil), expires
	r.tx.PutDisclosureGrant(grant)
	return ok(), nil
}

func (k *checker) disclosureGrant(c *fsmpb.DisclosureGrant) {
	k.grantID(c.GetId())
	k.requester(c)
	k.require(isLine(c.GetRequester()) && len(c.GetRequester()) <= maxTextChars, "requester", "", "a requester has a name, one line of at most %d octets", maxTextChars)
	k.require(isLine(c.GetPurpose()) && len(c.GetPurpose()) <= maxPurposeOctets, "purpose", "", "a grant says for what purpose, in one line of at most %d octets", maxPurposeOctets)
	k.timeInRange("expires", c.GetExpiresAtMs())
	k.count("tld", len(c.GetTlds()), maxGrantTLDs)
	for _, tld := range c.GetTlds() {
		k.name("tld", tld)
	}
}

func (k *checker) disclosureRevoke(c *fsmpb.DisclosureRevoke) {
	k.grantID(c.GetId())
}

func (k *checker) disclosureRecord(c *fsmpb.DisclosureRecord) {
	if c.GetStaff() == "" {
		k.grantID(c.GetGrantId())
	} else {
		k.require(c.GetGrantId() == "" && isLine(c.GetVia()) && isLine(c.GetStaff()), "via", "", "a look by staff is under no grant, and says who looked and how")
	}
	k.require(len(c.GetStaff()) <= maxTextChars && len(c.GetVia()) <= maxTextChars && len(c.GetPurpose()) <= maxPurposeOctets, "reason", "", "the reason for a look has at most %d bytes", maxPurposeOctets)
	k.require(len(c.GetKey()) <= maxTextChars && len(c.GetNode()) <= maxTextChars && len(c.GetAddress()) <= maxTextChars && len(c.GetQueryPurpose()) <= maxTextChars, "key", "", "the parts of a record have at most %d octets", maxTextChars)
}

// isLine says whether the text is something to read, in one line, so that no record looks like two.
func isLine(s string) bool {
	return strings.TrimFunc(s, unicode15.IsSpace) != "" && !strings.ContainsFunc(s, registry.IsDeceptive)
}

// requester checks that the grant says who proves to be the requester, and how: a certificate or an OpenID
// provider.
func (k *checker) requester(c *fsmpb.DisclosureGrant) {
	o := c.GetOpenid()
	if o == nil {
		k.sha256("certificate", c.GetCertificateSha256())
		return
	}
	k.require(len(c.GetCertificateSha256()) == 0, "certificate", "", "a requester is known by a certificate or by an OpenID provider, not by both")
	k.require(strings.HasPrefix(o.GetIssuer(), "https://") && len(o.GetIssuer()) <= maxTextChars, "openid_issuer", o.GetIssuer(),
		"the issuer is the address of an OpenID provider, which begins with https://")
	k.require((o.GetSubject() == "") != (o.GetEmail() == ""), "openid_subject", o.GetSubject(), "somebody is known to an OpenID provider by a subject or an e-mail address: give one")
	k.require(len(o.GetSubject()) <= maxTextChars && len(o.GetEmail()) <= maxTextChars, "openid_subject", "", "a subject and an e-mail address have at most %d octets", maxTextChars)
	k.require(o.GetEmail() == "" || strings.Contains(o.GetEmail(), "@"), "openid_email", o.GetEmail(), "an e-mail address has an @")
}

func (k *checker) grantID(id string) {
	k.require(len(id) >= 1 && len(id) <= 32, "id", id, "the id of a grant has 1 to 32 characters")
	for _, c := range []byte(id) {
		k.require(c >= '0' && c <= '9' || c >= 'A' && c <= 'Z' || c >= 'a' && c <= 'z' || c == '-', "id", id, "the id of a grant has letters, digits and hyphens")
	}
}

// disclosureRecord notes that personal data are about to be shown under a grant, or to staff. A node
// asks for it before it answers, so that nothing is shown that is not on record.
func (r *applier) disclosureRecord(c *fsmpb.DisclosureRecord) (*fsmpb.Result, error) {
	if c.GetStaff() != "" {
		r.tx.AddDisclosure(&registry.Disclosure{
			At: r.now, Requester: c.GetStaff(), Purpose: c.GetPurpose(), Kind: registry.ObjectKind(min(c.GetKind(), 255)), Key: c.GetKey(), Node: c.GetNode(), Via: registry.Via(c.GetVia()),
		})
		return ok(), nil
	}
	old, found := r.tx.DisclosureGrant(c.GetGrantId())
	if !found || !old.InForce(r.now) {
		return nil, refuse(registry.CodeAuthorization, "grant", c.GetGrantId(), "there is no such grant in force")
	}
	next := *old
	next.Disclosures++
	r.tx.PutDisclosureGrant(&next)
	r.tx.AddDisclosure(&registry.Disclosure{
		At: r.now, GrantID: old.ID, Requester: old.Requester, Purpose: old.Purpose,
		Kind: registry.ObjectKind(min(c.GetKind(), 255)), Key: c.GetKey(), Node: c.GetNode(), Address: c.GetAddress(), QueryPurpose: c.GetQueryPurpose(),
	})
	return ok(), nil
}

// disclosureRevoke ends a grant at once; it stays on record.
func (r *applier) disclosureRevoke(c *fsmpb.DisclosureRevoke) (*fsmpb.Result, error) {
	old, found := r.tx.DisclosureGrant(c.GetId())
	if !found {
		return nil, refuse(registry.CodeObjectDoesNotExist, "id", c.GetId(), "there is no such grant; see: cadastre disclosure list")
	}
	if !old.RevokedAt.IsZero() {
		return nil, refuse(registry.CodeParameterPolicy, "id", c.GetId(), "the grant was revoked before")
	}
	next := *old
	next.RevokedAt, next.RevokedBy, next.RevokedFor = r.now, r.actor.GetId(), r.reason
	r.tx.PutDisclosureGrant(&next)
	return ok(), nil
}
