package privacy

import (
	"slices"
	"strings"
	"time"

	"cadastre/fsm/core"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
)

const (
	// maxGrants bounds the grants that are stored. At the limit, the oldest ended grants are
	// dropped to make room.
	maxGrants = 10_000
	// MaxGrantDays keeps a grant from outliving the reasons for which it was given.
	MaxGrantDays = 366
	// maxPurposeOctets leaves room for a paragraph.
	maxPurposeOctets = 1024
)

// disclosureGrant lets a requester see personal data.
func disclosureGrant(ctx *core.Context, c *fsmpb.DisclosureGrant) (*fsmpb.Result, error) {
	if _, found := ctx.Tx().DisclosureGrant(c.GetId()); found {
		return nil, core.Refuse(registry.CodeObjectExists, "id", c.GetId(), "there is a grant of this id")
	}
	grant := &registry.DisclosureGrant{
		ID: c.GetId(), Requester: c.GetRequester(), CertificateSHA256: c.GetCertificateSha256(),
		Purpose: c.GetPurpose(), CreatedAt: ctx.Now(), CreatedBy: ctx.Actor().GetId(), Reason: ctx.Reason(),
		OpenID: registry.OpenIDRequester{Issuer: c.GetOpenid().GetIssuer(), Subject: c.GetOpenid().GetSubject(), Email: c.GetOpenid().GetEmail()},
	}
	if other, found := ctx.Tx().DisclosureGrantOf(grant.RequesterKey()); found && other.InForce(ctx.Now()) {
		return nil, core.Refuse(registry.CodeObjectExists, "requester", c.GetRequester(), "the requester has the grant %s already; revoke that first", other.ID)
	}
	if ctx.Tx().CountDisclosureGrants() >= maxGrants && !dropOldGrants(ctx) {
		return nil, core.Refuse(registry.CodeParameterPolicy, "id", c.GetId(), "%d grants are kept, which is the most", maxGrants)
	}
	expires := time.UnixMilli(c.GetExpiresAtMs()).UTC()
	if !expires.After(ctx.Now()) || expires.After(ctx.Now().AddDate(0, 0, MaxGrantDays)) {
		return nil, core.Refuse(registry.CodeParameterRange, "expires", expires.Format(time.RFC3339),
			"a grant ends after %s and within %d days", ctx.Now().Format(time.RFC3339), MaxGrantDays)
	}
	tlds, err := ctx.RequireTLDs(c.GetTlds())
	if err != nil {
		return nil, err
	}
	grant.TLDs = core.ChangeTLDs(nil, tlds, nil)
	grant.ExpiresAt = expires
	ctx.Tx().PutDisclosureGrant(grant)
	return core.OK(), nil
}

func checkDisclosureGrant(k *core.Checker, c *fsmpb.DisclosureGrant) {
	checkGrantID(k, c.GetId())
	checkRequester(k, c)
	k.Require(core.IsLine(c.GetRequester()) && len(c.GetRequester()) <= core.MaxTextChars,
		"requester", "", "a requester has a name, one line of at most %d octets", core.MaxTextChars)
	k.Require(core.IsLine(c.GetPurpose()) && len(c.GetPurpose()) <= maxPurposeOctets, "purpose",
		"", "a grant says for what purpose, in one line of at most %d octets", maxPurposeOctets)
	k.TimeInRange("expires", c.GetExpiresAtMs())
	k.Count("tld", len(c.GetTlds()), core.MaxGrantTLDs)
	for _, tld := range c.GetTlds() {
		k.Name("tld", tld)
	}
}

func checkDisclosureRevoke(k *core.Checker, c *fsmpb.DisclosureRevoke) {
	checkGrantID(k, c.GetId())
}

func checkDisclosureRecord(k *core.Checker, c *fsmpb.DisclosureRecord) {
	if c.GetStaff() == "" {
		checkGrantID(k, c.GetGrantId())
	} else {
		k.Require(c.GetGrantId() == "" && core.IsLine(c.GetVia()) && core.IsLine(c.GetStaff()),
			"via", "", "a look by staff is under no grant, and says who looked and how")
	}
	k.Require(len(c.GetStaff()) <= core.MaxTextChars && len(c.GetVia()) <= core.MaxTextChars &&
		len(c.GetPurpose()) <= maxPurposeOctets, "reason", "", "the reason for a look has at most %d bytes", maxPurposeOctets)
	k.Require(len(c.GetKey()) <= core.MaxTextChars && len(c.GetNode()) <= core.MaxTextChars &&
		len(c.GetAddress()) <= core.MaxTextChars && len(c.GetQueryPurpose()) <= core.MaxTextChars,
		"key", "", "the parts of a record have at most %d octets", core.MaxTextChars)
}

// checkRequester checks that the grant says how the requester authenticates: with a certificate or
// through an OpenID provider.
func checkRequester(k *core.Checker, c *fsmpb.DisclosureGrant) {
	o := c.GetOpenid()
	if o == nil {
		k.SHA256("certificate", c.GetCertificateSha256())
		return
	}
	k.Require(len(c.GetCertificateSha256()) == 0, "certificate", "", "a requester is known by a certificate or by an OpenID provider, not by both")
	k.Require(strings.HasPrefix(o.GetIssuer(), "https://") && len(o.GetIssuer()) <= core.MaxTextChars, "openid_issuer", o.GetIssuer(),
		"the issuer is the address of an OpenID provider, which begins with https://")
	k.Require((o.GetSubject() == "") != (o.GetEmail() == ""), "openid_subject", o.GetSubject(),
		"somebody is known to an OpenID provider by a subject or an e-mail address: give one")
	k.Require(len(o.GetSubject()) <= core.MaxTextChars && len(o.GetEmail()) <= core.MaxTextChars,
		"openid_subject", "", "a subject and an e-mail address have at most %d octets", core.MaxTextChars)
	k.Require(o.GetEmail() == "" || strings.Contains(o.GetEmail(), "@"), "openid_email", o.GetEmail(), "an e-mail address has an @")
}

func checkGrantID(k *core.Checker, id string) {
	k.Require(len(id) >= 1 && len(id) <= 32, "id", id, "the id of a grant has 1 to 32 characters")
	for _, c := range []byte(id) {
		k.Require((c >= '0' && c <= '9') || (c >= 'A' && c <= 'Z') || (c >= 'a' && c <= 'z') || c == '-',
			"id", id, "the id of a grant has letters, digits and hyphens")
	}
}

// disclosureRecord records that personal data are about to be shown under a grant, or to staff. A
// node proposes this command before it answers, so that nothing is shown without being on record.
func disclosureRecord(ctx *core.Context, c *fsmpb.DisclosureRecord) (*fsmpb.Result, error) {
	if c.GetStaff() != "" {
		ctx.Tx().AddDisclosure(&registry.Disclosure{
			At: ctx.Now(), Requester: c.GetStaff(), Purpose: c.GetPurpose(),
			Kind: registry.ObjectKind(min(c.GetKind(), 255)), Key: c.GetKey(), Node: c.GetNode(), Via: registry.Via(c.GetVia()),
		})
		return core.OK(), nil
	}
	old, found := ctx.Tx().DisclosureGrant(c.GetGrantId())
	if !found || !old.InForce(ctx.Now()) || old.IsSuspended {
		return nil, core.Refuse(registry.CodeAuthorization, "grant", c.GetGrantId(), "there is no such grant in force")
	}
	next := *old
	next.Disclosures++
	ctx.Tx().PutDisclosureGrant(&next)
	ctx.Tx().AddDisclosure(&registry.Disclosure{
		At: ctx.Now(), GrantID: old.ID, Requester: old.Requester, Purpose: old.Purpose,
		Kind: registry.ObjectKind(min(c.GetKind(), 255)), Key: c.GetKey(), Node: c.GetNode(), Address: c.GetAddress(), QueryPurpose: c.GetQueryPurpose(),
	})
	return core.OK(), nil
}

// disclosureRevoke ends a grant at once; it stays on record.
func disclosureRevoke(ctx *core.Context, c *fsmpb.DisclosureRevoke) (*fsmpb.Result, error) {
	old, found := ctx.Tx().DisclosureGrant(c.GetId())
	if !found {
		return nil, core.Refuse(registry.CodeObjectDoesNotExist, "id", c.GetId(), "there is no such grant; see: cadastre disclosure list")
	}
	if !old.RevokedAt.IsZero() {
		return nil, core.Refuse(registry.CodeParameterPolicy, "id", c.GetId(), "the grant was revoked before")
	}
	next := *old
	next.RevokedAt, next.RevokedBy, next.RevokedFor = ctx.Now(), ctx.Actor().GetId(), ctx.Reason()
	ctx.Tx().PutDisclosureGrant(&next)
	return core.OK(), nil
}

// dropOldGrants forgets the grants that ended or were revoked first, and reports whether there were
// any.
func dropOldGrants(ctx *core.Context) bool {
	if !ctx.Has(registry.LevelEviction) {
		return false
	}
	ended := func(g *registry.DisclosureGrant) time.Time {
		if g.RevokedAt.IsZero() {
			return g.ExpiresAt
		}
		return g.RevokedAt
	}
	old := slices.DeleteFunc(ctx.Tx().DisclosureGrants(), func(g *registry.DisclosureGrant) bool { return g.InForce(ctx.Now()) })
	slices.SortStableFunc(old, func(a, b *registry.DisclosureGrant) int { return ended(a).Compare(ended(b)) })
	for _, g := range old[:min(len(old), droppedGrants)] {
		ctx.Tx().DeleteDisclosureGrant(g)
	}
	return len(old) > 0
}

// droppedGrants is the number of grants evicted at once, so that a full list is seldom scanned.
const droppedGrants = 100
