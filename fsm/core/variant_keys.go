package core

import (
	"strings"

	"cadastre/registry"
	"cadastre/registry/idn"
	"cadastre/registry/policy"
	"cadastre/store"
)

// Registered, released and reserved names, and names in cases, are stored with a variant key by
// which their IDN variants are found. When the IDN tables of a TLD change, a background task writes
// the new keys in ticks ("rekeying"). Meanwhile policy.CheckVariantsKnown holds back the commands
// that need the keys.

// rekeyStep bounds how many names of each kind (registered, released, reserved, in cases) one step
// of the rekeying looks at.
const rekeyStep = 500

// checkIDNChange refuses a change of IDN tables that would alter a variant key which the rekeying
// does not rewrite.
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

// beginRekeying starts or restarts the rekeying task if the IDN tables of a TLD have changed. It
// starts no task if a single step is enough to show that no key changes.
func (r *Context) beginRekeying(old, next *registry.TLD) {
	if !r.Has(registry.LevelIDNTables) || (old != nil && policy.SameIDNTables(&old.Policy, &next.Policy)) {
		return
	}
	if cursor, _ := r.tx.Task(store.TaskVariantKeys, string(next.Name)); strings.HasPrefix(cursor, originsPhase) {
		return // The task is still in its first phase, and rewrites the keys after that.
	}
	next, _ = r.tx.TLD(next.Name) // The stored TLD keeps its compiled tables.
	if stale := r.findStaleKeys(next, joinFields("", "", "")); stale.hasMore || len(stale.domains)+len(stale.released)+len(stale.reserved)+len(stale.inCases) > 0 {
		r.tx.PutTask(store.TaskVariantKeys, string(next.Name), joinFields("", "", ""))
	}
}

// staleKeys lists the names with outdated variant keys that one step of the rekeying has found, and
// says where the next step begins.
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
	if r.tx.HasIDNs(tld.Name) { // Otherwise the walk would visit only names of other TLDs.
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
	if policy.OffersIDNs(tld) { // A TLD without IDNs never looks these keys up.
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

// continueRekeying does one step of the rekeying task of one TLD.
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

// currentVariantKey returns the variant key of a domain under the present tables, even if the
// rekeying task has not reached the domain yet.
func (r *Context) currentVariantKey(d *registry.Domain) string {
	if tld, found := r.tx.TLD(d.TLD); found && d.IDN.Key != "" && r.tx.IsRekeying(d.TLD) {
		return policy.VariantKeyOf(tld, d.Name)
	}
	return policy.VariantKey(d.Name, d.IDN)
}

// currentTable returns the tag of a domain's IDN table. If the TLD no longer offers that table, it
// returns the tag of the first table that allows the name, or the old tag if there is none.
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
