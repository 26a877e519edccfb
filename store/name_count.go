package store

import "cadastre/registry"

// Counts of names, from registry.LevelNameCounts on.
const (
	tableNameCount  table = 0x56 // TLD, registrar → how many names it has there and has applied for
	tableAppliedFor table = 0x83 // TLD, variant key → number of applications that are not decided
)

// NamesOf returns how many names the registrar has under the TLD, and has applied for.
func (tx *ReadTx) NamesOf(tld registry.DomainName, registrar registry.RegistrarID) uint64 {
	return tx.counted(nameCountKey(tld, registrar))
}

// ShareOfNames returns the sum of NamesOf over all TLDs, for the registrar (own) and for all
// registrars together (all).
func (tx *ReadTx) ShareOfNames(id registry.RegistrarID) (own, all uint64) {
	tx.scan(tableNameCount.key(), nil, func(rest, value []byte) bool {
		count := decodeUint("count of names", value)
		all += count
		if string(afterSeparator(rest)) == string(id) {
			own += count
		}
		return true
	})
	return own, all
}

// IsAppliedFor reports whether there is an undecided application for a name or for a variant of it.
// common is the key that all variants of the name's label share. For a plain label, the key is the
// label itself.
func (tx *ReadTx) IsAppliedFor(tld registry.DomainName, common string) bool {
	return tx.counted(tableAppliedFor.key().str(string(tld)).tail(common)) > 0
}

func nameCountKey(tld registry.DomainName, registrar registry.RegistrarID) key {
	return tableNameCount.key().str(string(tld)).tail(string(registrar))
}

// appliedIDNsKey returns the key of the row that counts the applications for internationalised
// names under the TLD. It cannot collide with the row of a label, because no label is empty.
func appliedIDNsKey(tld registry.DomainName) key { return tableAppliedFor.key().str(string(tld)) }

func (tx *ReadTx) counted(k key) uint64 {
	return tx.uintOrZero(k, "count of names")
}

// HasNameCounts reports whether the counts of names are complete. They become complete some time
// after registry.LevelNameCounts is raised.
func (tx *ReadTx) HasNameCounts() bool {
	_, underway := tx.Task(TaskNameCounts, "")
	return tx.FeatureLevel() >= registry.LevelNameCounts && !underway
}

// isCounted reports whether the row is included in the counts of names: the backfill that follows
// the raise of the level has passed the row, or no backfill is under way.
func (tx *Tx) isCounted(row key) bool {
	if tx.FeatureLevel() < registry.LevelNameCounts {
		return false
	}
	cursor, underway := tx.Task(TaskNameCounts, "")
	return !underway || string(row) < cursor
}

func (tx *Tx) count(k key, by int64) {
	if n := int64(tx.counted(k)) + by; n > 0 {
		tx.set(k, uintRow(uint64(n)))
	} else {
		tx.del(k)
	}
}

// countDomain updates the sponsors' counts of names for a change from old to d. old is nil for a
// new domain, and d is nil for a removed one.
func (tx *Tx) countDomain(old, d *registry.Domain) {
	switch {
	case old != nil && d != nil && old.Sponsor == d.Sponsor:
	case old != nil && tx.isCounted(tableDomain.key().tail(string(old.Name))):
		tx.count(nameCountKey(old.TLD, old.Sponsor), -1)
		if d != nil {
			tx.count(nameCountKey(d.TLD, d.Sponsor), 1)
		}
	case old == nil && tx.isCounted(tableDomain.key().tail(string(d.Name))):
		tx.count(nameCountKey(d.TLD, d.Sponsor), 1)
	}
}

// countApplication updates the counts for a change of an application, which counts for as long as
// it is not decided. a is nil if the application is withdrawn.
func (tx *Tx) countApplication(id string, a *registry.Application) {
	old, found := tx.Application(id)
	wasOpen := found && !old.Status.IsFinal()
	isOpen := a != nil && !a.Status.IsFinal()
	if wasOpen && isOpen && old.Domain.Sponsor != a.Domain.Sponsor && tx.isCounted(tableApplication.key().tail(id)) {
		tx.countOpen(old, -1)
		tx.countOpen(a, 1)
		return
	}
	if wasOpen == isOpen || !tx.isCounted(tableApplication.key().tail(id)) {
		return
	}
	if isOpen {
		tx.countOpen(a, 1)
	} else {
		tx.countOpen(old, -1)
	}
}

func (tx *Tx) countOpen(a *registry.Application, by int64) {
	common := a.Domain.IDN.Key
	if common == "" {
		common = a.Domain.Name.FirstLabel()
	}
	tx.count(nameCountKey(a.Domain.TLD, a.Domain.Sponsor), by)
	tx.count(tableAppliedFor.key().str(string(a.Domain.TLD)).tail(common), by)
	if a.Domain.IDN.Key != "" {
		tx.count(appliedIDNsKey(a.Domain.TLD), by)
	}
}

// BeginNameCounts starts the task with which the following ticks count the domains and applications
// that exist when the level is raised.
func (tx *Tx) BeginNameCounts() {
	for _, t := range []table{tableDomain, tableApplication} {
		tx.scan(t.key(), nil, func(_, _ []byte) bool {
			tx.PutTask(TaskNameCounts, "", string(tableDomain.key()))
			return false
		})
	}
}

// BackfillNameCounts counts up to limit further domains and applications, and calls repair for each
// of the domains, which may change what it costs. It reports whether more are left to count.
func (tx *Tx) BackfillNameCounts(limit int, repair func(*registry.Domain)) (more bool) {
	cursor, found := tx.Task(TaskNameCounts, "")
	if !found {
		return false
	}
	type row struct{ key, value []byte }
	var rows []row // collected first, so that writes do not disturb the scan
	start := key(cursor)
	for _, t := range []table{tableDomain, tableApplication} {
		if table(cursor[0]) > t {
			continue
		}
		tx.scan(t.key(), start, func(rest, value []byte) bool {
			k := t.key().bytes(rest)
			if more = len(rows) == limit; more {
				cursor = string(k)
				return false
			}
			rows = append(rows, row{k, value})
			return true
		})
		if more {
			break
		}
		start = nil
	}
	for _, r := range rows {
		if table(r.key[0]) == tableApplication {
			if a := decodeApplication(string(r.key[1:]), r.value); !a.Status.IsFinal() {
				tx.countOpen(a, 1)
			}
			continue
		}
		d := decodeDomain(r.value)
		// the history holds one version of a domain per command, so leave it to the next tick
		if tx.IsChanged(d.ROID) {
			tx.PutTask(TaskNameCounts, "", string(r.key))
			return true
		}
		repair(d)
		tx.count(nameCountKey(d.TLD, d.Sponsor), 1)
	}
	if more {
		tx.PutTask(TaskNameCounts, "", cursor)
	} else {
		tx.EndTask(TaskNameCounts, "")
	}
	return more
}
