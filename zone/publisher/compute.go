package publisher

import (
	"bytes"
	"context"

	"cadastre/fsm/fsmpb"
	"cadastre/internal/dnswire"
	"cadastre/registry"
	"cadastre/registry/policy"
	"cadastre/store"
	"cadastre/zone/dnssec"
)

const (
	// maxOwners and maxRecordOctets bound one publication, so that its entry stays small
	// beside the commands of registrars.
	maxOwners       = 1000
	maxRecordOctets = 192 << 10
	// maxRenewals bounds the owners whose signatures one publication renews.
	maxRenewals = 200
)

// keyring knows what a zone is signed with. It returns nil for a zone that is not to be signed, and an
// error where it is but a key cannot be reached: then nothing may be published.
type keyring interface {
	Keys(tx *store.ReadTx, tld *registry.TLD) (*dnssec.KeySet, error)
}

// computation makes one publication of one zone.
type computation struct {
	tx      *known
	tld     *registry.TLD
	keys    *dnssec.KeySet
	current store.ZoneState
	command *fsmpb.ZonePublish
	request dnssec.Request
	// paced counts the owners of the request that the budget pays for.
	paced int
	// waits is set if a sweep waits for the budget.
	waits bool
	// backlog is how far the zone's backlog has come with this publication; nil if it is not put in order.
	backlog *backlog
}

// compute returns the publication that brings the zone up to date, nil if it is; with keepContent, one that signs what
// is published and leaves the rest waiting. more says that another may be needed at once.
func compute(ctx context.Context, tx *store.ReadTx, tld *registry.TLD, keys *dnssec.KeySet, sweeps *sweeps, keepContent bool) (
	publication *fsmpb.ZonePublish, more bool, err error,
) {
	current := tx.ZoneState(tld.Name)
	readIndex, _ := tx.Applied()
	state := newKnown(tx, tld.Name)
	defer state.close()
	c := &computation{tx: state, tld: tld, keys: keys, current: current}
	c.command = &fsmpb.ZonePublish{
		Tld: string(tld.Name), BaseSerial: current.Serial, Serial: current.NextSerial(uint32(tx.Now().Unix())), ReadIndex: readIndex, SignedAs: current.SignedAs,
	}
	c.request = dnssec.Request{TLD: tld, Keys: keys, Serial: c.command.GetSerial(), Now: tx.Now(), Announce: isWhole(current.SignedAs), KeepContent: keepContent}
	c.request.Tables = &sweeps.tables
	c.request.SignedAt = signingTime(tx, sweeps.machineClock)
	if !keepContent {
		c.dirty(sweeps)
		c.repair(sweeps)
	}
	c.request.Apex = c.request.Apex || (current.Beyond != 0 && current.Publications > 0)
	future := sweeps.future[tld.Name].advance(c, &sweeps.bounds)
	c.resign(sweeps)
	if publication, err = c.build(ctx, sweeps.budget); err != nil {
		return nil, false, err
	}
	if c.backlog != nil {
		sweeps.backlogs[tld.Name] = *c.backlog
	}
	sweeps.future[tld.Name] = future
	return publication, (sweeps.of[tld.Name] != nil && !c.waits) || c.backlog != nil || future.isOpen, nil
}

// build signs and checks what is requested, and returns nil if that changes nothing.
func (c *computation) build(ctx context.Context, budget *budget) (*fsmpb.ZonePublish, error) {
	if c.idle() {
		return nil, nil
	}
	changes, err := dnssec.Build(ctx, c.tx, &c.request)
	if err != nil {
		return nil, err
	}
	if len(changes) == 0 && len(c.command.GetCleaned()) == 0 {
		return nil, nil
	}
	if len(changes) > 0 {
		if err := dnssec.Verify(ctx, c.tx, &c.request, changes); err != nil {
			return nil, err
		}
		if err := c.limits(changes); err != nil {
			return nil, err
		}
	}
	for i := range changes {
		c.command.Changes = append(c.command.Changes, c.ownerChange(&changes[i]))
	}
	budget.spend(c.tld.Name, c.pacedBytes(changes))
	return c.command, nil
}

// idle says whether there is nothing to do.
func (c *computation) idle() bool {
	return !c.request.KeepContent && len(c.request.Owners) == 0 && len(c.request.ChainKeys) == 0 && !c.request.Apex && c.command.GetSignedAs() == c.current.SignedAs
}

// dirty asks for the owners whose publication is outdated.
func (c *computation) dirty(sweeps *sweeps) {
	if c.keys == nil || c.tld.Policy.Signing.Denial != registry.DenialNSEC3 || !c.tx.HasBacklog(c.tld.Name) {
		delete(sweeps.backlogs, c.tld.Name)
		c.clean(c.tx.Dirty(c.tld.Name, maxOwners))
		return
	}
	b := sweeps.backlogs[c.tld.Name]
	var peeked []registry.DomainName
	c.clean(c.tx.DirtyWith(c.tld.Name, maxOwners, func(limit int) []registry.DomainName {
		peeked = b.peek(c, limit, sweeps.bounds.ordered)
		return peeked
	}))
	b.pass(peeked, c.request.Owners)
	c.backlog = &b
}

// clean asks for as many of the owners as fit into a publication.
func (c *computation) clean(owners []registry.DomainName) {
	size := 0
	for _, owner := range owners {
		if size > maxRecordOctets {
			return
		}
		state := c.tx.read(owner)
		size += len(state.published) + len(owner) + c.expectedOctets(state.domain)
		c.command.Cleaned = append(c.command.Cleaned, string(owner))
		c.request.Owners = append(c.request.Owners, owner)
		c.request.Apex = c.request.Apex || owner == c.tld.Name
	}
}

// repair asks for the owners at which an earlier release published a record that stops secondaries or verifiers.
// This program publishes none, so a leader looks only until it finds no more.
func (c *computation) repair(sweeps *sweeps) {
	if sweeps.repaired[c.tld.Name] {
		return
	}
	owners := dnssec.PublishedUnreadable(c.tx.ReadTx, c.tld.Name, maxRenewals)
	for above := c.tld.Name.Parent(); above != ""; above = above.Parent() { // names outside the zone
		if _, found := c.tx.ChainRow(c.tld.Name, dnssec.ChainKey(registry.DenialNSEC3, above)); found {
			owners = append(owners, above)
		}
	}
	c.request.Owners = append(c.request.Owners, owners...)
	sweeps.repaired[c.tld.Name] = len(owners) == 0
}

// What a delegation takes that is not published yet: its NS records, and where something of it is signed the signatures
// of its DS records and of two records of the chain.
const (
	typicalRecordOctets = 128
	typicalSignedOctets = 700
)

// expectedOctets is about what the publication of an owner takes, which is the domain, or none (nil). A chain that leaves
// insecure delegations out is not touched by them.
func (c *computation) expectedOctets(domain *registry.Domain) int {
	if c.keys == nil || c.isLeftOut(domain) {
		return typicalRecordOctets
	}
	return typicalSignedOctets
}

// isLeftOut reports whether there is a domain and opt-out leaves it out of the chain.
func (c *computation) isLeftOut(domain *registry.Domain) bool {
	signing := &c.tld.Policy.Signing
	return signing.Denial == registry.DenialNSEC3 && signing.OptOut && domain != nil && len(domain.DS) == 0 && !policy.IsParked(c.tld, domain)
}

// resign asks for the owners whose signatures are to be made anew: those that near their end, and, while
// the zone is not signed as it should be, the next ones of the sweep.
func (c *computation) resign(sweeps *sweeps) {
	owners, chainKeys := c.tx.ResignDue(c.tld.Name, c.renewUntil(sweeps.budget), maxRenewals)
	if !sweeps.budget.isSpent(c.tld.Name) { // what cannot wait runs up no debt, which would delay all else
		c.paced = len(owners) + len(chainKeys)
	}
	for _, owner := range owners {
		c.request.Apex = c.request.Apex || owner == c.tld.Name
	}
	c.request.Due, c.request.DueKeys = owners, chainKeys
	c.request.Owners = append(c.request.Owners, owners...)
	c.request.ChainKeys = append(c.request.ChainKeys, chainKeys...)

	want := dnssec.Fingerprint(&c.tld.Policy.Signing, c.keys)
	if want == c.current.SignedAs || dnssec.IsShort(c.current.SignedAs, want) {
		c.command.SignedAs = want // said with the first publication that lacks signatures
		delete(sweeps.of, c.tld.Name)
		return
	}
	if _, hasZone := c.tx.Published(c.tld.Name, c.tld.Name); !hasZone && want != "" {
		// All of a new zone is signed with its first publication, so it never lacks its keys.
		c.requestApex()
		c.command.SignedAs, c.request.Announce = want, true
		return
	}
	p := c.plan(want)
	c.request.Primary, c.request.Beside, c.request.KeepOptOut = p.primary, p.beside, p.keepOptOut
	if p.unsign {
		// First the apex stops saying that the zone is signed; then the signatures go.
		c.request.Keys, c.request.Announce, c.request.Apex = nil, false, true
		c.command.SignedAs = inPart
		delete(sweeps.of, c.tld.Name)
		return
	}
	s := sweeps.of[c.tld.Name]
	if s == nil || s.goal != p.goal {
		s = newSweep(&p)
		sweeps.of[c.tld.Name] = s
	}
	c.command.SignedAs = p.meanwhile
	mayWait, before := c.mayWait(), c.requested()
	if c.waits = mayWait && sweeps.budget.isSpent(c.tld.Name); c.waits {
		return
	}
	done := s.step(c, &sweeps.bounds)
	if mayWait {
		c.paced += c.requested() - before
	}
	if done {
		c.command.SignedAs, c.request.Apex = p.goal, true
		c.request.Announce = p.goal != ""
		if p.swap { // both chains are complete with this publication: from now on the other one proves
			c.request.Primary, c.request.Beside = p.beside, p.primary
		}
	}
}

// ownerChange returns a change as the log has it: with only the signatures if nothing else changes.
func (c *computation) ownerChange(change *dnssec.Change) *fsmpb.OwnerChange {
	out := &fsmpb.OwnerChange{Owner: string(change.Owner), Rrs: change.RRs, ChainKey: change.ChainKey, Nsec3: change.NSEC3, Unchain: change.Unchain}
	if change.ResignAt.IsZero() {
		return out
	}
	out.ResignAtMs = change.ResignAt.UnixMilli()
	if c.tx.FeatureLevel() < registry.LevelLargeZones {
		return out
	}
	signatures := dnswire.Signatures(change.RRs)
	short := store.OwnerRecords{Owner: change.Owner, ChainKey: change.ChainKey, NSEC3: change.NSEC3}
	if store.Resign(c.tx, c.tld.Name, &short, signatures) && short.Owner == change.Owner && bytes.Equal(short.RRs, change.RRs) {
		out.Rrs, out.Signatures = nil, signatures
		if change.NSEC3 {
			out.Owner = ""
		}
	}
	return out
}
