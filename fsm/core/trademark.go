package core

import (
	"bytes"
	"crypto/sha256"
	"fmt"
	"slices"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/registry/policy"
	"cadastre/store"
)

const (
	// MaxTrademarkChanges limits the entries that one command adds to a list or removes from it, so
	// that the command holds up other commands for only some milliseconds.
	MaxTrademarkChanges = 1000
	// maxAuthorityBytes is several times the size of a certificate.
	maxAuthorityBytes = 16 << 10
	// maxMarkLabels limits the labels of a signed mark. It is more than fit into a mark of
	// maxMarkOctets.
	maxMarkLabels = 2500
)

// noteTrademark applies the rules for sunrise and claims. It stores in the domain the data that has
// to be reported to the Trademark Clearinghouse when the domain is registered.
func (r *Context) noteTrademark(o *offer, phase *registry.LaunchPhase, c *fsmpb.DomainCreate) (err error) {
	if len(o.tld.Policy.LaunchPhases) == 0 && c.GetSignedMark() == nil {
		return nil
	}
	o.domain.Trademark, err = policy.CheckTrademarks(r.tx, &policy.TrademarkRequest{
		TLD: o.tld, Phase: phase, Name: o.domain.Name, Mark: signedMarkFromProto(c.GetSignedMark()), Notices: o.domain.ClaimsNotices, At: r.now,
	})
	return err
}

func signedMarkFromProto(m *fsmpb.SignedMark) *registry.SignedMark {
	if m == nil {
		return nil
	}
	return &registry.SignedMark{
		ID: m.GetId(), NotBefore: optionalInstant(m.GetNotBeforeMs()), NotAfter: optionalInstant(m.GetNotAfterMs()), Labels: m.GetLabels(),
		SignerSerial: m.GetSignerSerial(), AuthoritySHA256: m.GetAuthoritySha256(),
		SignerNotBefore: optionalInstant(m.GetSignerNotBeforeMs()), SignerNotAfter: optionalInstant(m.GetSignerNotAfterMs()),
	}
}

// SignedMarkToProto converts a verified mark to its form in the log, without its content.
func SignedMarkToProto(m *registry.SignedMark) *fsmpb.SignedMark {
	return &fsmpb.SignedMark{
		Id: m.ID, NotBeforeMs: m.NotBefore.UnixMilli(), NotAfterMs: m.NotAfter.UnixMilli(), Labels: m.Labels,
		SignerSerial: m.SignerSerial, AuthoritySha256: m.AuthoritySHA256,
		SignerNotBeforeMs: m.SignerNotBefore.UnixMilli(), SignerNotAfterMs: m.SignerNotAfter.UnixMilli(),
	}
}

func (k *Checker) signedMark(m *fsmpb.SignedMark) {
	if m == nil {
		return
	}
	k.Require(policy.IsTrademarkKey(m.GetId()) && policy.IsTrademarkKey(m.GetSignerSerial()),
		"signedMark", "", "the id of the mark, or the serial number of its certificate, cannot be read")
	k.SHA256("signedMark", m.GetAuthoritySha256())
	k.Count("signedMark", len(m.GetLabels()), maxMarkLabels)
	for _, label := range m.GetLabels() {
		k.Require(policy.IsTrademarkKey(label), "signedMark", "", "a label of the mark is not a label of the DNS")
	}
}

func (k *Checker) tmchAuthority(c *fsmpb.TmchAuthority) {
	k.Require(len(c.GetCertificate()) > 0 && len(c.GetCertificate()) <= maxAuthorityBytes, "ca", "", "a certificate has 1 to %d bytes", maxAuthorityBytes)
}

// tmchAuthority sets the CA whose validators sign marks. The CRL of an earlier CA then counts as
// missing, and any other may replace it.
func (r *Context) tmchAuthority(c *fsmpb.TmchAuthority) (*fsmpb.Result, error) {
	if !bytes.Equal(r.tx.TrademarkAuthority(), c.GetCertificate()) {
		r.tx.PutTrademarkAuthority(c.GetCertificate())
		r.tx.PutTrademarkList(registry.RevokedSigners, &registry.TrademarkListState{Entries: r.tx.TrademarkList(registry.RevokedSigners).Entries})
	}
	return OK(), nil
}

// versionOfAuthority is baseVersion for a change of the clearinghouse's CA.
func versionOfAuthority(tx *store.ReadTx) string {
	return fmt.Sprintf("tmch %x", sha256.Sum256(tx.TrademarkAuthority()))
}

func (k *Checker) tmchLoad(c *fsmpb.TmchLoad) {
	list := registry.TrademarkList(c.GetList())
	k.Require(slices.Contains(registry.TrademarkLists(), list), "list", "", "the lists are dnl, surl, smdrl and crl")
	k.TimeInRange("created", c.GetCreatedAtMs())
	k.Require(c.GetCreatedAtMs() != 0 || (c.GetStep() != fsmpb.TmchLoad_BEGIN && c.GetStep() != fsmpb.TmchLoad_END),
		"created", "", "a list needs the time at which it was made")
	k.Count("entries", len(c.GetPut())+len(c.GetRemove()), MaxTrademarkChanges)
	for _, e := range c.GetPut() {
		k.Require(policy.IsTrademarkKey(e.GetKey()), "entries", "", "a key has 1 to 63 small letters, digits and hyphens")
		k.Require((list == registry.ClaimsList && policy.IsLookupKey(e.GetLookupKey())) || (list != registry.ClaimsList && e.GetLookupKey() == ""),
			"entries", e.GetKey(), "the entries of the claims list, and no others, have a lookup key")
		k.TimeInRange("entries", e.GetListedAtMs())
	}
	for _, key := range c.GetRemove() {
		k.Require(policy.IsTrademarkKey(key), "entries", "", "a key has 1 to 63 small letters, digits and hyphens")
	}
	k.clearinghouseProblem(c.GetStep() == fsmpb.TmchLoad_FAILED, c.GetProblem())
}

func (k *Checker) clearinghouseProblem(hasFailed bool, problem uint32) {
	k.Require(hasFailed == (problem != 0) && problem <= uint32(registry.LastClearinghouseProblem),
		"problem", fmt.Sprint(problem), "a failure, and no other step, has one of the known problems")
}

// requireSender refuses a node that does not have the lease of a job. Operators need none.
func (r *Context) requireSender(lease *fsmpb.OutboxLease) error {
	switch {
	case r.actor.GetKind() != fsmpb.ActorKind_ACTOR_KIND_SYSTEM:
		return nil
	case lease == nil:
		return Refuse(registry.CodeAuthorization, "lease", "", "only the node that has the job may send this")
	}
	return r.RequireLease(lease)
}

// tmchLoad applies one step of a load, which makes a trademark list equal to a file. The sender has
// checked the whole file before the first step, so after a load that breaks off, each entry is as
// either the old or the new list has it. A later load takes over from an earlier one.
func (r *Context) tmchLoad(c *fsmpb.TmchLoad) (*fsmpb.Result, error) {
	if err := r.requireSender(c.GetLease()); err != nil {
		return nil, err
	}
	list := registry.TrademarkList(c.GetList())
	isFetched := r.actor.GetKind() == fsmpb.ActorKind_ACTOR_KIND_SYSTEM
	s := r.tx.TrademarkList(list)
	createdAt := optionalInstant(c.GetCreatedAtMs())
	switch step := c.GetStep(); {
	case step == fsmpb.TmchLoad_FAILED && isFetched:
		r.failDelivery(&s.DeliveryFailures, c.GetProblem())
	case step == fsmpb.TmchLoad_BEGIN:
		if err := policy.CheckReplacement(list, &s, createdAt, c.GetEntries(), r.now); err != nil && (isFetched || !c.GetForce()) {
			return nil, err
		}
		s.Load = r.tx.At().Index
	case s.Load == 0 || s.Load != c.GetLoad():
		return nil, Refuse(registry.CodeConflict, "list", c.GetList(), "another load of this list has begun meanwhile; see: cadastre tmch status")
	case step == fsmpb.TmchLoad_CHANGE:
		r.changeTrademarkList(list, &s, c)
	case step == fsmpb.TmchLoad_END && s.Entries == c.GetEntries():
		s.CreatedAt = createdAt
		s.LoadedAt = r.now
		s.LoadedEntries = s.Entries
		s.IsSigned = c.GetSigned()
		s.Load = 0
		if isFetched {
			s.FetchedAt = r.now
			s.DeliveryFailures = registry.DeliveryFailures{}
		}
	default:
		return nil, Refuse(registry.CodeConflict, "list", c.GetList(), "the list has %d entries and is not ready for this step: load it again", s.Entries)
	}
	r.tx.PutTrademarkList(list, &s)
	return OK(), nil
}

func (r *Context) changeTrademarkList(list registry.TrademarkList, s *registry.TrademarkListState, c *fsmpb.TmchLoad) {
	for _, e := range c.GetPut() {
		if r.tx.PutTrademarkEntry(list, &registry.TrademarkEntry{Key: e.GetKey(), LookupKey: e.GetLookupKey(), ListedAt: optionalInstant(e.GetListedAtMs())}) {
			s.Entries++
		}
	}
	for _, key := range c.GetRemove() {
		if r.tx.DeleteTrademarkEntry(list, key) {
			s.Entries--
		}
	}
}

// failDelivery records a failed exchange with the clearinghouse, and schedules the retry with the
// same backoff as for a deposit.
func (r *Context) failDelivery(d *registry.DeliveryFailures, problem uint32) {
	d.Failures, d.Problem = d.Failures+1, registry.ClearinghouseProblem(problem)
	d.RetryAt = r.now.Add(policy.EscrowRetry(d.Failures))
}

// TrademarkEntries returns the next page of a list's entries after a key, in their form in the log.
// The page is empty at the end of the list.
func TrademarkEntries(tx *store.ReadTx, list registry.TrademarkList, after string) (page []*fsmpb.TmchEntry) {
	tx.EachTrademarkEntry(list, after, func(e registry.TrademarkEntry) bool {
		entry := &fsmpb.TmchEntry{Key: e.Key, LookupKey: e.LookupKey}
		if !e.ListedAt.IsZero() {
			entry.ListedAtMs = e.ListedAt.UnixMilli()
		}
		page = append(page, entry)
		return len(page) < MaxTrademarkChanges
	})
	return page
}
