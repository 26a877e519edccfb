package core

import (
	"strings"

	"cadastre/registry"
	"cadastre/registry/idn"
	"cadastre/registry/policy"
	"cadastre/store"
)

// Registered, released and reserved names and those in cases store the key that finds their variants.
// When the tables of a TLD change, ticks write the new keys, and policy.CheckVariantsKnown holds back
// what needs them.

// rekeyStep bounds the names of each of these kinds that one step looks at.
const rekeyStep = 500

// checkIDNChange refuses new tables that would change a key which is not written again.
func (r *Context) checkIDNChange(old, next *registry.TLD) error {
	switch {
	case policy.SameIDNTables(&old.Policy, &next.Policy):
		return nil
	case !r.Has(registry.LevelIDNTables) && r.tx.HasIDNs(old.Name):
		return policy.CheckIDNChange(old, next, "registered")
	case r.tx.HasAppliedIDNs(old.Name):
		return policy.CheckIDNChange(old, next, "applied for")
	default:
		return nil
	}
}

// beginRekeying starts the task from its beginning, unless one step shows that no key changes.
func (r *Context) beginRekeying(old, next *registry.TLD) {
	if !r.Has(registry.LevelIDNTables) || old != nil && policy.SameIDNTables(&old.Policy, &next.Policy) {
		return
	}
	if cursor, _ := r.tx.Task(store.TaskVariantKeys, string(next.Name)); strings.HasPrefix(cursor, originsPhase) {
		return // the keys come next
	}
	next, _ = r.tx.TLD(next.Name) // as it was stored, which keeps its compiled tables
	if stale := r.findStaleKeys(next, joinFields("", "", "")); stale.hasMore || len(stale.domains)+len(stale.released)+len(stale.reserved)+len(stale.inCases) > 0 {
		r.tx.PutTask(store.TaskVariantKeys, string(next.Name), joinFields("", "", ""))
	}
}

// staleKeys is what one step has found.
type staleKeys struct {
	domains  []*registry.Domain
	released []*registry.ReleasedName
	reserved []registry.ReservedLabel
	inCases  []registry.DomainName
	cursor   string
	hasMore  bool
}

func (r *Context) findStaleKeys(tld *registry.TLD, cursor string) (stale staleKeys) {
	after := splitFields(cursor, 4)
	limit := r.Bound(rekeyStep)
	registered := 0
	released := 0
	reserved := 0
	inCases := 0
	if r.tx.HasIDNs(tld.Name) { // or the walk would be over the names of other TLDs alone
		r.tx.EachDomainFrom(idn.Prefix, after[0], func(name registry.DomainName) bool {
			if name.Parent() == tld.Name {
				if d, found := r.tx.Domain(name); found && (policy.VariantKey(name, d.IDN) != policy.VariantKeyOf(tld, name) || d.IDN.Table != currentTable(tld, d)) {
					stale.domains = append(stale.domains, d)
				}
			}
			after[0] = string(name)
			registered = registered + 1
			return registered < limit
		})
	}
	r.tx.EachReleasedName(tld.Name, registry.DomainName(max(after[1], idn.Prefix)), func(n *registry.ReleasedName) bool {
		if n.VariantKey != policy.VariantKeyOf(tld, n.Name) {
			stale.released = append(stale.released, n)
		}
		after[1] = string(n.Name)
		released = released + 1
		return released < limit && idn.HasPrefix(after[1])
	})
	r.tx.EachReserved(tld.Name, max(after[2], idn.Prefix), func(entry registry.ReservedLabel) bool {
		if r.tx.ReservedVariantKey(tld.Name, entry.Label) != ReservedVariantKey(tld, entry) {
			stale.reserved = append(stale.reserved, entry)
		}
		after[2] = entry.Label
		reserved = reserved + 1
		return reserved < limit && idn.HasPrefix(entry.Label)
	})
	if policy.OffersIDNs(tld) { // or no key is asked for
		r.tx.EachIDNInCases(registry.DomainName(after[3]), func(name registry.DomainName) bool {
			if name.Parent() == tld.Name && r.tx.CaseVariantKey(name) != policy.VariantKeyOf(tld, name) {
				stale.inCases = append(stale.inCases, name)
			}
			after[3] = string(name)
			inCases = inCases + 1
			return inCases < limit
		})
	}
	stale.cursor = joinFields(after...)
	stale.hasMore = max(registered, released, reserved, inCases) == limit
	return stale
}

// continueRekeying takes one step for one TLD.
func (r *Context) continueRekeying() {
	task, found := r.tx.FirstTask(store.TaskVariantKeys)
	if !found {
		return
	}
	var stale staleKeys
	tld, found := r.tx.TLD(registry.DomainName(task.Subject))
	if after, isFirstPhase := strings.CutPrefix(task.Cursor, originsPhase); found && isFirstPhase {
		if r.continueVariantOrigins(tld, after) {
			r.tx.PutTask(store.TaskVariantKeys, task.Subject, joinFields("", "", ""))
		}
		return
	}
	if found {
		stale = r.findStaleKeys(tld, task.Cursor)
	}
	for _, d := range stale.domains {
		if r.HasVersion(d.ROID) { // the next tick repeats the step
			return
		}
		next := *d
		next.IDN = registry.IDN{Table: currentTable(tld, d), Key: policy.VariantKeyOf(tld, d.Name)}
		r.putDomain(d, &next)
	}
	for _, n := range stale.released {
		n.VariantKey = policy.VariantKeyOf(tld, n.Name)
		r.tx.PutReleasedName(n)
	}
	for _, entry := range stale.reserved {
		r.indexReserved(tld, entry)
	}
	for _, name := range stale.inCases {
		r.indexCaseName(tld, name)
	}
	if stale.hasMore {
		r.tx.PutTask(store.TaskVariantKeys, task.Subject, stale.cursor)
	} else {
		r.tx.EndTask(store.TaskVariantKeys, task.Subject)
	}
}

// currentVariantKey returns the key of a domain, which the task may not have reached yet.
func (r *Context) currentVariantKey(d *registry.Domain) string {
	if tld, found := r.tx.TLD(d.TLD); found && d.IDN.Key != "" && r.tx.IsRekeying(d.TLD) {
		return policy.VariantKeyOf(tld, d.Name)
	}
	return policy.VariantKey(d.Name, d.IDN)
}

// currentTable returns the tag of a domain's table or, if the TLD no longer offers that, of the first
// one that allows the name. Without such a table the tag stays.
func currentTable(tld *registry.TLD, d *registry.Domain) string {
	set, err := policy.IDNSet(tld)
	if err != nil || d.IDN.Table == "" {
		return d.IDN.Table
	}
	if _, isOffered := set.Table(d.IDN.Table); !isOffered {
		if table, found := set.Deduce(idn.Display(d.Name.FirstLabel())); found {
			return table.Tag
		}
	}
	return d.IDN.Table
}

// ReservedVariantKey returns the key under which an entry of the reserved list is indexed, or "" if it
// needs none. An ASCII label is its own key.
func ReservedVariantKey(tld *registry.TLD, entry registry.ReservedLabel) string {
	if entry.Class == registry.NotReserved || !policy.OffersIDNs(tld) || !idn.HasPrefix(entry.Label) || registry.IsLabelPattern(entry.Label) {
		return ""
	}
	return policy.VariantKeyOf(tld, registry.DomainName(entry.Label)+"."+tld.Name)
}

func (r *Context) indexReserved(tld *registry.TLD, entry registry.ReservedLabel) {
	if r.Has(registry.LevelReservedVariants) && idn.HasPrefix(entry.Label) {
		r.tx.PutReservedVariantKey(tld.Name, entry.Label, ReservedVariantKey(tld, entry))
	}
}

func (r *Context) indexCaseName(tld *registry.TLD, name registry.DomainName) {
	if r.Has(registry.LevelReservedVariants) && policy.OffersIDNs(tld) && idn.HasPrefix(name.FirstLabel()) {
		r.tx.PutCaseVariantKey(name, policy.VariantKeyOf(tld, name))
	}
}
