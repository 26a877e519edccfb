package store

// RetentionCounts says how much the retention periods have deleted. It is kept in memory and is no
// part of the state.
type RetentionCounts struct {
	Contacts, Histories, Messages, Disclosures, DataRequests, AbuseReports int64
}

// CountRetiredContact counts a contact that was deleted because nothing used it.
func (tx *Tx) CountRetiredContact() { tx.cache.retired.Contacts++ }

// TakeRetentionCounts returns the counts since its last call, or since the state was opened.
func (s *Store) TakeRetentionCounts() (counts RetentionCounts) {
	s.updateMu.Lock()
	defer s.updateMu.Unlock()
	counts = s.txCache.retired
	s.txCache.retired = RetentionCounts{}
	return counts
}
