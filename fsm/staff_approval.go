package fsm

import (
	"cmp"
	"slices"
	"time"

	"google.golang.org/protobuf/proto"

	"cadastre/fsm/fsmpb"
	"cadastre/policy"
	"cadastre/registry"
	"cadastre/store"
)

// Where a TLD's policy asks for it, registrars' changes wait for the staff of the registry: the answer is 1001, the status says what is pending,
// and the end comes as a message (RFC 5731 section 3.3).

// defaultStaffDays is how long a change waits before it is refused.
const defaultStaffDays = 14

// changeWindow is the time in which the changes of a registrar with a limit are counted.
const changeWindow = time.Hour

// needsStaff says whether the change waits. A registrant whose identity was checked may pass.
func (r *applier) needsStaff(tld *registry.TLD, need registry.StaffNeed, registrant registry.ContactID) bool {
	rules := &tld.Policy.Approval
	if !rules.Needs(need) || r.isApproved {
		return false
	}
	if !rules.VerifiedPasses {
		return true
	}
	contact, found := r.tx.Contact(registrant)
	return !found || !contact.Verified.Until.After(r.now)
}

// pend keeps what waits with its domain, and among the proposals, where staff finds it.
func (r *applier) pend(tld *registry.TLD, need registry.StaffNeed, body *fsmpb.Command) *registry.PendingAction {
	data, err := proto.MarshalOptions{Deterministic: true}.Marshal(body)
	if err != nil {
		panic(err) // it was unmarshalled before
	}
	p := &registry.Proposal{Group: registry.ApproveRegistration, State: registry.ProposalWaits, Author: string(r.registrarID()), At: r.tx.LeaderNow(), Command: data}
	r.tx.AddProposal(p, maxProposals)
	at := r.tx.At()
	return &registry.PendingAction{
		Need: need, Proposal: p.Number, EndsAt: policy.AddDays(r.now, cmp.Or(tld.Policy.Approval.Days, defaultStaffDays)),
		Action: registry.Action{CLTRID: r.clTRID, Term: at.Term, Index: at.Index, InEntry: at.InEntry},
	}
}

// createPending takes a name and sets its price aside until staff has decided.
func (r *applier) createPending(o *offer, c *fsmpb.DomainCreate) *fsmpb.Result {
	pending := r.pend(o.tld, registry.NeedCreate, &fsmpb.Command{Actor: r.actor, Body: &fsmpb.Command_DomainCreate{DomainCreate: c}})
	pending.Years, pending.ReservedRow = o.years, r.reserve(o.tld, o.domain, o.years, o.price)
	o.domain.Pending = pending
	o.domain.Statuses = o.domain.Statuses.With(registry.StatusPendingCreate)
	r.spendToken(o.token, o.domain.Name)
	r.tx.PutDomain(nil, o.domain)
	result := r.createdResult(o.domain.ROID)
	result.Code, result.ExpiresAtMs, result.IdnTable = uint32(registry.CodeOKPending), o.domain.ExpiresAt.UnixMilli(), o.domain.IDN.Table
	r.settled(result, o.tld, o.price, o.years)
	return result
}

// staffNeedOf returns for which part of an update staff is asked, 0 for none. A registrar that changes too much within an hour waits as well.
func (r *applier) staffNeedOf(tld *registry.TLD, old, next *registry.Domain, setsAuthInfo bool) registry.StaffNeed {
	if r.isApproved || r.tx.FeatureLevel() < registry.Level5 {
		return 0
	}
	changesRegistrant := old.Registrant.Key() != next.Registrant.Key()
	changesDelegation := !sameNameServers(old, next) || !sameSecurity(old, next)
	switch {
	case changesRegistrant && r.needsStaff(tld, registry.NeedRegistrant, next.Registrant):
		return registry.NeedRegistrant
	case changesDelegation && r.needsStaff(tld, registry.NeedDelegation, next.Registrant):
		return registry.NeedDelegation
	case (changesRegistrant || changesDelegation || setsAuthInfo) && r.exceedsChangeLimit(old.Sponsor):
		return registry.NeedDelegation
	default:
		return 0
	}
}

// exceedsChangeLimit counts a change of a registrar that has a limit, and says whether it is one too many.
func (r *applier) exceedsChangeLimit(id registry.RegistrarID) bool {
	registrar, found := r.tx.Registrar(id)
	if !found || registrar.ChangeLimit == 0 {
		return false
	}
	count := r.tx.ChangeCount(id)
	if r.now.Sub(count.Since) >= changeWindow {
		count = store.ChangeCount{Since: r.now}
	}
	count.Changes++
	r.tx.PutChangeCount(id, count)
	return count.Changes > uint64(registrar.ChangeLimit)
}

// updatePending keeps an update that could be done until staff has decided.
func (r *applier) updatePending(old *registry.Domain, tld *registry.TLD, c *fsmpb.DomainUpdate, need registry.StaffNeed) (*fsmpb.Result, error) {
	if old.Pending != nil {
		return nil, refuse(registry.CodeStatusProhibits, "status", string(registry.StatusPendingUpdate), "another change waits for the registry")
	}
	pending := r.pend(tld, need, &fsmpb.Command{Actor: r.actor, Body: &fsmpb.Command_DomainUpdate{DomainUpdate: c}})
	data, err := proto.MarshalOptions{Deterministic: true}.Marshal(c)
	if err != nil {
		panic(err) // it was unmarshalled before
	}
	pending.Update = data
	next := *old
	next.Pending, next.Statuses = pending, old.Statuses.With(registry.StatusPendingUpdate)
	r.tx.PutDomain(old, &next)
	result := ok()
	result.Code = uint32(registry.CodeOKPending)
	return r.accounted(result, tld, r.balance(tld)), nil
}

// decideRegistration takes one voice of staff about a registrar's change. It happens once enough agree, and is refused by the first who does not.
func (r *applier) decideRegistration(p *registry.Proposal, approve bool) (isDecided bool, err error) {
	name := registry.DomainName(subjectOf(proposedCommand(p)))
	d, found := r.tx.Domain(name)
	if !found || d.Pending == nil || d.Pending.Proposal != p.Number {
		return true, nil // it ended otherwise
	}
	tld, err := r.requireTLD(d.TLD)
	if err != nil {
		return false, err
	}
	if !approve {
		r.endPending(tld, d, false)
		return true, nil
	}
	if slices.Contains(d.Pending.ApprovedBy, r.actor.GetId()) {
		return false, refuse(registry.CodeStatusProhibits, "proposal", "", "you have agreed already: it takes another person too")
	}
	voices := append(slices.Clone(d.Pending.ApprovedBy), r.actor.GetId())
	if uint32(len(voices)) >= max(1, tld.Policy.Approval.People) {
		r.endPending(tld, d, true)
		return true, nil
	}
	pending := *d.Pending
	pending.ApprovedBy = voices
	next := *d
	next.Pending = &pending
	r.tx.PutDomain(d, &next)
	return false, nil
}

// endPending does what waited for staff, or drops it, and tells the registrar.
func (r *applier) endPending(tld *registry.TLD, d *registry.Domain, approve bool) {
	pending := d.Pending
	switch pending.Need {
	case registry.NeedCreate:
		r.endPendingCreate(tld, d, approve)
	case registry.NeedTransfer:
		r.endPendingTransfer(tld, d, approve)
		return // transfers have messages of their own
	default:
		approve = r.endPendingUpdate(d, approve)
	}
	r.notifyDomain(d.Sponsor, d, registry.PollMessage{Kind: registry.PollDecision, Action: pending.Action, ActAt: r.now, IsRefused: !approve})
}

func (r *applier) endPendingCreate(tld *registry.TLD, d *registry.Domain, approve bool) {
	reserved := r.releaseRow(d.Pending.ReservedRow)
	if !approve {
		r.tx.DeleteDomain(d)
		return
	}
	next := *d
	next.Pending, next.Statuses = nil, d.Statuses.Without(registry.StatusPendingCreate)
	next.CreatedAt, next.ExpiresAt = r.now, policy.AddYears(r.now, d.Pending.Years)
	row := r.post(store.LedgerRow{
		Kind: store.LedgerCreate, From: store.RegistrarAccount(d.Sponsor), To: store.AccountRevenue,
		AmountMinor: reserved.AmountMinor, Currency: cmp.Or(reserved.Currency, tld.Policy.Currency), Object: string(d.Name), Years: d.Pending.Years, At: r.now,
	})
	next.Graces = []registry.Grace{{Kind: registry.GraceAdd, EndsAt: policy.AddDays(r.now, tld.Policy.AddGraceDays), ChargeRow: row}}
	r.countAdd(&next)
	r.tx.PutDomain(d, &next)
	r.markDelegationDirty(&next, nil)
	if tld.Policy.SacrificialDomain != "" {
		r.returnHosts(&next)
	}
	r.adoptHosts(&next)
}

// endPendingTransfer lets a transfer go on, or ends it.
func (r *applier) endPendingTransfer(tld *registry.TLD, d *registry.Domain, approve bool) {
	if !d.Transfer.IsPending() || !approve {
		r.failDomainTransfer(d, registry.TransferServerCancelled, r.now)
		return
	}
	next := *d
	next.Pending = nil
	r.tx.PutDomain(d, &next)
	if d.Pending.IsDue {
		r.completeDomainTransfer(tld, &next, registry.TransferServerApproved, r.now)
	}
}

// waitsForStaff notes that nothing but the registry's consent is missing for a transfer, and says whether that is so.
func (r *applier) waitsForStaff(d *registry.Domain) bool {
	if d.Pending == nil || d.Pending.Need != registry.NeedTransfer {
		return false
	}
	pending := *d.Pending
	pending.IsDue = true
	next := *d
	next.Pending = &pending
	r.tx.PutDomain(d, &next)
	return true
}

// endPendingUpdate does an update as if its registrar sent it now. What has become impossible since is refused.
func (r *applier) endPendingUpdate(d *registry.Domain, approve bool) bool {
	next := *d
	next.Pending, next.Statuses = nil, d.Statuses.Without(registry.StatusPendingUpdate)
	r.tx.PutDomain(d, &next)
	if !approve || len(d.Pending.Update) == 0 { // an import does not bring what was asked for
		return false
	}
	update := &fsmpb.DomainUpdate{}
	if err := proto.Unmarshal(d.Pending.Update, update); err != nil {
		panic(&store.Fault{Op: "read a pending update", Err: err})
	}
	r.behalf, r.isApproved = d.Sponsor, true
	_, err := r.domainUpdate(update)
	r.behalf, r.isApproved = "", false
	return err == nil
}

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
	r.tx.PutContact(old, &next)
	return ok(), nil
}

func (k *checker) contactVerify(c *fsmpb.ContactVerify) {
	k.contactID("id", c.GetId())
	k.sha256("evidence", c.GetEvidenceSha256())
	k.instant("until", c.GetUntilMs())
}

// keepsIdentity says whether a contact is still the same person or organisation, by its names.
func keepsIdentity(old, next *registry.Contact) bool {
	return slices.EqualFunc(old.Postal, next.Postal, func(a, b registry.PostalInfo) bool { return a.Name == b.Name && a.Organization == b.Organization })
}

func staffApprovalFromProto(a *fsmpb.StaffApproval) registry.StaffApproval {
	out := registry.StaffApproval{People: a.GetPeople(), Days: a.GetDays(), VerifiedPasses: a.GetVerifiedPasses(), IsGiven: a.GetIsGiven()}
	for _, need := range a.GetNeededFor() {
		out.NeededFor = append(out.NeededFor, registry.StaffNeed(min(need, 255)))
	}
	return out
}

func staffApprovalToProto(a *registry.StaffApproval) *fsmpb.StaffApproval {
	if a.IsZero() {
		return nil // older nodes do not know it
	}
	out := &fsmpb.StaffApproval{People: a.People, Days: a.Days, VerifiedPasses: a.VerifiedPasses, IsGiven: a.IsGiven}
	for _, need := range a.NeededFor {
		out.NeededFor = append(out.NeededFor, uint32(need))
	}
	return out
}
