package core

import (
	"cmp"
	"fmt"
	"net/netip"
	"slices"
	"strings"
	"time"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/registry/policy"
	"cadastre/store"
)

// tldPut makes a TLD or replaces its policy.
func (r *Context) tldPut(c *fsmpb.TLDPut) (*fsmpb.Result, error) {
	tld := &registry.TLD{Name: registry.DomainName(c.GetName()), CreatedAt: r.now, UpdatedAt: r.now}
	tld.Policy = PolicyFromProto(c.GetPolicy())
	tld.LoadedTables = r.tx.LoadedTables(&tld.Policy)
	old, exists := r.tx.TLD(tld.Name)
	r.fillLeftOut(old, tld)
	if err := cmp.Or(r.takeEligibility(old, tld), policy.CheckTLD(tld, r.level)); err != nil {
		return nil, err
	}
	if err := cmp.Or(policy.CheckBounds(&tld.Policy), requireCurrency(&r.tx.ReadTx, r.level, tld.Policy.Currency), r.requireWholePrices(old, tld)); err != nil {
		return nil, err
	}
	if err := cmp.Or(r.checkRevision(old, tld, c), r.checkROIDSuffix(old, tld), r.requireServersBesideApex(old, tld)); err != nil {
		return nil, err
	}
	if exists {
		if err := r.checkPolicyChange(old, tld); err != nil {
			return nil, err
		}
		tld.ROID = old.ROID
		tld.CreatedAt = old.CreatedAt
		tld.HasPremiumList = old.HasPremiumList
		tld.HasReservedList = old.HasReservedList
		tld.Following = old.Following
		tld.FollowedUntil = old.FollowedUntil
		if tld.Policy.HostAttributes != old.Policy.HostAttributes {
			return nil, Refuse(registry.CodeParameterPolicy, "host_attributes", c.GetName(),
				"whether name servers are objects or attributes is chosen when a TLD is made (RFC 5731 section 1.1)")
		}
	} else {
		if _, found := r.tx.Task(store.TaskForgetLists, string(tld.Name)); found {
			return nil, Refuse(registry.CodeStatusProhibits, "name", c.GetName(),
				"the lists of the former TLD of this name are still being deleted: try again in a minute")
		}
		if err := r.checkNesting(tld); err != nil {
			return nil, err
		}
		roid, err := r.newROID(c.GetRoid(), tld.Policy.ROIDSuffix)
		if err != nil {
			return nil, err
		}
		tld.ROID = roid
	}
	if err := cmp.Or(r.checkSacrificialDomain(old, tld), r.checkOwnNames(old, tld), r.checkOwnRecords(old, tld)); err != nil {
		return nil, err
	}
	if err := r.tldChanging(old, tld); err != nil {
		return nil, err
	}
	neighbours := r.neighbours(tld)
	r.tx.PutTLD(tld)
	r.markApexDirty(tld)
	r.markOwnRecordsDirty(old, tld)
	r.beginNotices(tld)
	r.beginRekeying(old, tld)
	r.beginRegistrantCounts(old, tld)
	if first := tld.Policy.FirstSerial; first != 0 && (!exists || old.Policy.FirstSerial != first) { // from level 5 on
		r.tx.RaiseSerial(tld.Name, first)
	}
	if !exists {
		r.takePlace(tld, neighbours)
		r.followFreezes(tld.Name)
	} else {
		r.beginContactCopies(old, tld)
	}
	r.tldChanged(old, tld)
	if exists {
		r.publishNewPolicy(old, tld)
	}
	result := OK()
	result.Roid, result.CreatedAtMs = string(tld.ROID), tld.CreatedAt.UnixMilli()
	return result, nil
}

// publishNewPolicy has the records published again that a change of the policy affects.
func (r *Context) publishNewPolicy(old, tld *registry.TLD) {
	r.republishParked(old, tld)
	r.markApexDirty(old)
	r.noteShorterTTLs(old, tld)
	if policy.ChangesTTLs(old, tld) || (r.Has(registry.LevelRepublishFairly) && policy.ChangesSigned(old, tld)) {
		r.tx.PutTask(store.TaskRepublish, string(tld.Name), "")
	}
}

// checkROIDSuffix refuses a new ROID suffix that would make answers and deposits fail their
// schemas. A suffix that feature level 4 allowed can stay.
func (r *Context) checkROIDSuffix(old, next *registry.TLD) error {
	suffix := next.Policy.ROIDSuffix
	if !r.Has(registry.LevelROIDSuffix) || !strings.Contains(suffix, "_") || (old != nil && old.Policy.ROIDSuffix == suffix) {
		return nil
	}
	return Refuse(registry.CodeParameterPolicy, "roid_suffix", suffix, "the schema of EPP allows no underscore in the suffix of a ROID (RFC 5730 section 4.2)")
}

// checkPolicyChange refuses the next policy of a TLD if the existing data under the TLD does not
// allow it.
func (r *Context) checkPolicyChange(old, next *registry.TLD) error {
	if err := r.checkIDNChange(old, next); err != nil {
		return err
	}
	if err := r.policyChanging(old, next); err != nil {
		return err
	}
	return r.checkCurrencyChange(old, next)
}

// checkSacrificialDomain checks a change of a TLD's sacrificial domain. The new domain must not be
// registered, and no host may remain under the old domain, which can be registered from then on.
func (r *Context) checkSacrificialDomain(old, next *registry.TLD) error {
	name := next.Policy.SacrificialDomain
	if old != nil && old.Policy.SacrificialDomain == name {
		return nil
	}
	if old != nil && old.Policy.SacrificialDomain != "" && len(r.tx.SubordinateHosts(old.Policy.SacrificialDomain, 1)) > 0 {
		return Refuse(registry.CodeAssociationForbids, "sacrificial_domain",
			string(old.Policy.SacrificialDomain), "hosts live on under the present sacrificial domain")
	}
	if name != "" && r.tx.HasDomain(name) {
		return Refuse(registry.CodeObjectExists, "sacrificial_domain", string(name), "the sacrificial domain is registered")
	}
	if _, isTLD := r.tx.TLD(name); isTLD { // from registry.LevelNestedTLDs on
		return Refuse(registry.CodeObjectExists, "sacrificial_domain", string(name), "it is a TLD of its own here")
	}
	return nil
}

// AddressesToProto converts addresses to their form in the log.
func AddressesToProto(addresses []netip.Addr) [][]byte {
	var out [][]byte
	for _, addr := range addresses {
		out = append(out, addr.AsSlice())
	}
	return out
}

// addressesFromProto converts addresses whose lengths Validate has checked.
func addressesFromProto(addresses [][]byte) []netip.Addr {
	var out []netip.Addr
	for _, b := range addresses {
		if addr, ok := netip.AddrFromSlice(b); ok {
			out = append(out, addr)
		}
	}
	return out
}

// requireNobodyPays refuses a new currency for the TLD while a registrar with an account in the
// current currency has a name under it, or money reserved for a name. Renewals are charged to that
// account for as long as the name exists.
func (r *Context) requireNobodyPays(tld *registry.TLD, currency string) error {
	if !r.tx.HasNameCounts() {
		return Refuse(registry.CodeAssociationForbids, "currency", currency,
			"the names of each registrar are still being counted after the feature level was raised; try again in some minutes")
	}
	for _, registrar := range r.tx.Registrars() {
		if !registrar.HasAccount(tld.Policy.Currency) {
			continue
		}
		if names := r.tx.NamesOf(tld.Name, registrar.ID); names > 0 {
			return Refuse(registry.CodeAssociationForbids, "currency", currency,
				"%s has %d names and applications under .%s, and its account in %s", registrar.ID, names, tld.Name, tld.Policy.Currency)
		}
	}
	return nil
}

// fillLeftOut keeps the old values of certain settings that the new policy does not mention, from
// registry.LevelPolicyLeftOut on. It also sets the default for the ICANN notices of a new
// country-code TLD.
func (r *Context) fillLeftOut(old, next *registry.TLD) {
	if r.Has(registry.LevelPolicyLeftOut) {
		policy.FillLeftOut(old, next)
	}
	if p := &next.Policy.RDDS; old == nil && p.ICANNNotices == "" && policy.IsCountryCode(next.Name) && r.Has(registry.LevelCountryNotices) {
		p.ICANNNotices = registry.OmitICANNNotices
	}
}

// beginContactCopies is for a policy that begins to have contacts copied. It makes ticks give the
// names of earlier transfers contacts of their own registrar.
func (r *Context) beginContactCopies(old, next *registry.TLD) {
	if next.Policy.ContactsAtTransfer == registry.ContactsCopied && old.Policy.ContactsAtTransfer != registry.ContactsCopied && !next.IsFollowing() {
		r.tx.PutTask(store.TaskContactsCopy, string(next.Name), "")
	}
}

// From registry.LevelNestedTLDs on, a TLD can lie directly below another, such as com.xx below xx.
// The lower TLD owns its names, and the upper TLD delegates it.

// checkNesting refuses a new TLD that conflicts with the TLDs that are already served.
func (r *Context) checkNesting(tld *registry.TLD) error {
	name := string(tld.Name)
	var below []*registry.TLD
	for _, other := range r.tx.TLDs() {
		overlaps := tld.Name.IsBelow(other.Name) || other.Name.IsBelow(tld.Name)
		if overlaps && !r.Has(registry.LevelNestedTLDs) {
			return Refuse(registry.CodeObjectExists, "name", name, "it overlaps with .%s, which is served here", other.Name)
		}
		if other.Name.IsBelow(tld.Name) {
			below = append(below, other)
		}
	}
	if !r.Has(registry.LevelNestedTLDs) {
		return nil
	}
	if parent, found := r.tx.TLDOf(tld.Name); found {
		if err := r.checkBelow(parent, tld.Name); err != nil {
			return err
		}
	}
	for _, other := range below {
		if _, found := r.tx.TLDOf(other.Name); !found && other.Name.Parent() != tld.Name {
			return Refuse(registry.CodeParameterPolicy, "name", name,
				"it cannot delegate .%s, which is served here and is more than one label below it: first make .%s a TLD",
				other.Name, other.Name.AncestorWithLabels(tld.Name.Labels()+1))
		}
	}
	if host, found := r.tx.Host(tld.Name); found {
		return Refuse(registry.CodeObjectExists, "name", name,
			"a host object of registrar %s has this name, which a TLD cannot share: have it renamed or deleted first", host.Sponsor)
	}
	return nil
}

// checkBelow refuses to turn a name under parent into a TLD if somebody has registered it or the
// name above it, or may get it.
func (r *Context) checkBelow(parent *registry.TLD, name registry.DomainName) error {
	above := name.AncestorWithLabels(parent.Name.Labels() + 1)
	if domain, found := r.tx.Domain(above); found {
		return Refuse(registry.CodeObjectExists, "name", string(name),
			"%s is registered under .%s by registrar %s: it has to be deleted and purged first", above, parent.Name, domain.Sponsor)
	}
	switch {
	case above != name:
		return Refuse(registry.CodeParameterPolicy, "name", string(name),
			"a TLD must be directly under the one that delegates it, which is .%s: first make .%s a TLD", parent.Name, above)
	case parent.Policy.SacrificialDomain == name:
		return Refuse(registry.CodeObjectExists, "name", string(name), "it is the sacrificial domain of .%s: give that TLD another one first", parent.Name)
	case policy.OwnRecordUnder(&parent.Policy, name) != "":
		return Refuse(registry.CodeObjectExists, "name", string(name), "the policy of .%s has records there: remove them first", parent.Name)
	}
	var open *registry.Application
	r.tx.EachApplicationFor(name, func(a *registry.Application) bool {
		if !a.Status.IsFinal() {
			open = a
		}
		return open == nil
	})
	if open != nil {
		return Refuse(registry.CodeObjectExists, "name", string(name),
			"registrar %s has applied for the name under .%s: decide on application %s first", open.Domain.Sponsor, parent.Name, open.ID)
	}
	return nil
}

// neighbours returns the other TLDs that lie in the zone of a new TLD or have a name server there.
// It is called before the new TLD is written, because afterwards all TLDs are read again.
func (r *Context) neighbours(tld *registry.TLD) []*registry.TLD {
	isInside := func(s registry.ApexServer) bool { return s.Name.IsBelow(tld.Name) }
	return slices.DeleteFunc(slices.Clone(r.tx.TLDs()), func(other *registry.TLD) bool {
		return !other.Name.IsBelow(tld.Name) && !slices.ContainsFunc(other.Policy.ApexServers, isInside)
	})
}

// takePlace adapts existing data to a new TLD. It republishes the TLD's neighbours, for which the
// new zone and the zone above it now have other records. It also makes ticks adopt the hosts whose
// names lie in the TLD, or that waited for a domain of the TLD's name.
func (r *Context) takePlace(tld *registry.TLD, neighbours []*registry.TLD) {
	if !r.Has(registry.LevelNestedTLDs) {
		return
	}
	for _, other := range neighbours {
		r.markApexDirty(other)
	}
	if _, found := r.tx.Task(store.TaskHostsWait, string(tld.Name)); found {
		r.tx.EndTask(store.TaskHostsWait, string(tld.Name))
	}
	r.seekAdoption()
}

// markApexDirty asks for the apex to be published, with the delegation to it, and the addresses of
// its name servers, which may lie in other zones.
func (r *Context) markApexDirty(tld *registry.TLD) {
	r.MarkDirty(tld.Name, tld.Name)
	for _, server := range tld.Policy.ApexServers {
		if !r.Has(registry.LevelGlueOfOtherTLDs) {
			r.markGlueAtLevel4(tld.Name, server.Name)
			continue
		}
		for zone, found := r.tx.TLDOf(server.Name); found; zone, found = r.tx.TLDOf(zone.Name) {
			r.MarkDirty(zone.Name, server.Name)
		}
	}
}

// MarkDirty marks the records that the TLD's zone has at the name owner for publication. For an
// apex, it also marks what the zone above has for that name: its name servers and keys.
func (r *Context) MarkDirty(tld, owner registry.DomainName) {
	if r.party == ByImport && r.Has(registry.LevelImportBacklog) {
		r.tx.MarkDirtyInBulk(tld, owner)
	} else {
		r.tx.MarkDirty(tld, owner)
	}
	if owner == tld {
		if parent, found := r.tx.TLDOf(tld); found {
			r.tx.MarkDirty(parent.Name, tld)
		}
	}
	r.effects.Dirty = true
}

const (
	// maxRemovedOwners is the number of published owner names at which a TLD cannot be removed yet.
	// A zone without registered names has fewer.
	maxRemovedOwners = 1000
	// forgetListsStep bounds the labels of a removed TLD that one tick deletes.
	forgetListsStep = 2000
)

// tldRemove removes a TLD under which no registrar has anything, and to whose keys no DS record
// leads resolvers. With a deposit, it begins to remove the TLD together with its names instead.
func (r *Context) tldRemove(c *fsmpb.TLDRemove) (*fsmpb.Result, error) {
	tld, err := r.RequireTLD(registry.DomainName(c.GetTld()))
	if err != nil {
		return nil, err
	}
	if deposit := c.GetWithAllNamesInDeposit(); deposit != nil {
		return r.beginRemoval(tld, deposit)
	}
	if err := r.requireUnused(tld); err != nil {
		return nil, err
	}
	if err := r.RequireUnsignedAbove(tld); err != nil {
		return nil, err
	}
	r.dropTLD(tld)
	return OK(), nil
}

// dropTLD deletes a TLD that has no names, with its keys and accreditations.
func (r *Context) dropTLD(tld *registry.TLD) {
	neighbours := r.neighbours(tld)
	keys := r.tx.ZoneKeys(tld.Name)
	for i := range keys {
		keys[i].State = registry.KeyRemoved
		keys[i].StateAt = r.now
		r.tx.PutZoneKey(&keys[i])
	}
	for _, registrar := range r.tx.Registrars() {
		if slices.Contains(registrar.TLDs, tld.Name) || slices.Contains(registrar.ThinTLDs, tld.Name) {
			next := *registrar
			next.TLDs = ChangeTLDs(registrar.TLDs, nil, []string{string(tld.Name)})
			next.ThinTLDs = ChangeTLDs(registrar.ThinTLDs, nil, []string{string(tld.Name)})
			next.UpdatedAt = r.now
			r.tx.PutRegistrar(&next)
		}
	}
	r.tx.RemoveTLD(tld)
	r.endMirroring(tld)
	r.endFreezesOfRemoved(tld.Name)
	r.effects.Published = true // or the name servers would keep the zone until another one changes
	r.tldChanged(tld, nil)
	r.tx.EndTask(store.TaskRepublish, string(tld.Name))
	if _, found := r.tx.Task(store.TaskParking, string(tld.Name)); found {
		r.tx.EndTask(store.TaskParking, string(tld.Name))
	}
	r.tx.PutTask(store.TaskForgetLists, string(tld.Name), "")
	for _, other := range neighbours {
		if other.Name != tld.Name {
			r.markApexDirty(other)
		}
	}
	if parent, found := r.tx.TLDOf(tld.Name); found {
		r.MarkDirty(parent.Name, tld.Name)
	}
}

// requireUnused refuses the removal of a TLD under which a registrar has anything. Hosts cannot be
// there without the domains above them, except under the TLD's sacrificial domain.
func (r *Context) requireUnused(tld *registry.TLD) error {
	name := string(tld.Name)
	switch {
	case !r.tx.HasNameCounts():
		return Refuse(registry.CodeStatusProhibits, "tld", name, "the names of each TLD are still being counted: try again in a minute")
	case r.tx.HasNames(tld.Name):
		return Refuse(registry.CodeAssociationForbids, "tld", name, "there are names or open applications under it; see: cadastre domain list --tld %s", name)
	case tld.Policy.SacrificialDomain != "" && len(r.tx.SubordinateHosts(tld.Policy.SacrificialDomain, 1)) > 0:
		return Refuse(registry.CodeAssociationForbids, "tld", name, "hosts that other domains use still exist under %s", tld.Policy.SacrificialDomain)
	case r.tx.CountPublished(tld.Name, maxRemovedOwners) == maxRemovedOwners:
		return Refuse(registry.CodeStatusProhibits, "tld", name, "names are still leaving its zone: try again in a minute")
	}
	if host := r.waitingHostWithAddresses(tld); host != "" {
		return Refuse(registry.CodeAssociationForbids, "tld", name, "the host %s under it has addresses: have its registrar rename or delete it first", host)
	}
	return nil
}

// maxAwaitedDomains limits how many unregistered domains with waiting hosts the removal of a TLD
// examines.
const maxAwaitedDomains = 100_000

// waitingHostWithAddresses returns a host with addresses that an import has put under the TLD
// without its domain, or "" if there is none. As an external host it could not keep its addresses.
func (r *Context) waitingHostWithAddresses(tld *registry.TLD) registry.DomainName {
	if !r.Has(registry.LevelRemovalChecksHosts) {
		return ""
	}
	for _, task := range r.tx.Tasks(store.TaskHostsWait, maxAwaitedDomains) {
		if domain := registry.DomainName(task.Subject); domain.Parent() == tld.Name {
			for _, name := range r.tx.SubordinateHosts(domain, purgeSubordinateLimit) {
				if host, found := r.tx.Host(name); found && len(host.Addresses) > 0 {
					return name
				}
			}
		}
	}
	return ""
}

// RequireUnsignedAbove refuses while the parent zone has a DS record for a key of the TLD's zone,
// or caches may still hold such a record.
func (r *Context) RequireUnsignedAbove(tld *registry.TLD) error {
	guard := r.tx.ZoneGuard(tld.Name)
	for _, k := range r.tx.ZoneKeys(tld.Name) {
		if !k.DSSeenAt.IsZero() || !k.DSMissingAt.IsZero() {
			return Refuse(registry.CodeStatusProhibits, "tld", string(tld.Name),
				"the parent has a DS record of the zone: have it removed there, then run cadastre key ds-gone %s", tld.Name)
		}
	}
	if guard.DSGoneAt.IsZero() {
		return nil // it never had one
	}
	if until := policy.CachedUntil(tld, guard.DSGoneAt, policy.LongestDSTTL(tld, guard.SeenDSTTLSeconds), guard.DSUntil); r.now.Before(until) {
		return Refuse(registry.CodeStatusProhibits, "tld", string(tld.Name), "the DS record at the parent has not left caches until %s", until.Format(time.RFC3339))
	}
	return nil
}

// forgetLists deletes the next batch of premium and reserved labels of a removed TLD.
func (r *Context) forgetLists() {
	if task, found := r.tx.FirstTask(store.TaskForgetLists); found && !r.tx.ForgetLists(registry.DomainName(task.Subject), forgetListsStep) {
		r.tx.EndTask(store.TaskForgetLists, task.Subject)
	}
}

// checkRevision refuses a new policy if the policy in force is no longer the one that the operator
// has seen, or if some of its prices would not take effect. It also sets next.Revision. old is nil
// for a new TLD.
func (r *Context) checkRevision(old, next *registry.TLD, c *fsmpb.TLDPut) error {
	if !r.Has(registry.LevelTLDRevision) {
		return nil
	}
	next.Revision = 1
	if old == nil {
		return nil
	}
	if c.ExpectedRevision != nil && c.GetExpectedRevision() != old.Revision {
		return Refuse(registry.CodeConflict, "expected_revision", fmt.Sprint(c.GetExpectedRevision()),
			"the policy of .%s was changed meanwhile; look at the difference again", old.Name)
	}
	next.Revision = old.Revision + 1
	if err := r.requirePromotedRegistrars(old, next); err != nil {
		return err
	}
	return policy.CheckPricesTakeEffect(old, next, r.now)
}
