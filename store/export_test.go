package store

import (
	"context"
	"slices"

	"cadastre/registry"
)

// IsFilterFull says whether the filter is used.
func (s *Store) IsFilterFull() bool {
	s.dbMu.RLock()
	defer s.dbMu.RUnlock()
	return s.filter.full.Load()
}

// FilterExcludes counts the domains of which the filter knows that they are not there.
func (s *Store) FilterExcludes(from, to int, name func(int) registry.DomainName) (known int) {
	for i := from; i < to; i++ {
		if s.filter.excludes(tableDomain.key().tail(string(name(i)))) {
			known++
		}
	}
	return known
}

// FillFilterOnce returns when the filter is full.
func (s *Store) FillFilterOnce(ctx context.Context) error {
	_, err := s.fillFilter(ctx)
	return err
}

// FilterExcludesTask says whether the filter knows that there is no such task.
func (s *Store) FilterExcludesTask(kind TaskKind, subject string) bool {
	return s.filter.excludes(taskKey(kind, subject))
}

// SearchRows returns the rows by which searches find objects, and those that the objects ask for.
func (tx *ReadTx) SearchRows() (kept, wanted []string) {
	for _, t := range []table{tableAddress, tableAttributeOf, tableContactName} {
		tx.scan(t.key(), nil, func(rest, _ []byte) bool {
			kept = append(kept, string(t.key().bytes(rest)))
			return true
		})
	}
	add := func(keys []key) {
		for _, k := range keys {
			wanted = append(wanted, string(k))
		}
	}
	tx.scan(tableHost.key(), nil, func(_, value []byte) bool { add(hostSearchKeys(decodeHost(value))); return true })
	tx.scan(tableDomain.key(), nil, func(_, value []byte) bool { add(domainSearchKeys(decodeDomain(value))); return true })
	tx.scan(tableContact.key(), nil, func(_, value []byte) bool { add(tx.contactSearchKeys(decodeContact(value))); return true })
	slices.Sort(wanted)
	return kept, wanted
}

// LeaveJournalRoom counts the zone's journal as so large that so many further bytes fit.
func (tx *Tx) LeaveJournalRoom(tld registry.DomainName, bytes uint64) {
	span := tx.journalSpan(tld, tx.ZoneState(tld).Publications)
	span.bytes = journalBytes - bytes
	tx.set(tableJournalSpan.key().tail(string(tld)), writeRow(&span, journalSpanFields))
}
