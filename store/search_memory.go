package store

import "context"

// PrepareSearches brings the summaries of contacts and the index of changes up to date, so that the
// next search need not. summarize is that of all sieves. If ctx ends meanwhile, the summaries may be
// given up for as long as the store is open.
func (s *Store) PrepareSearches(ctx context.Context, summarize func(*ContactTexts) ContactSummary) error {
	err := s.View(func(tx *ReadTx) error {
		stop := context.AfterFunc(ctx, tx.summaries.abandon)
		defer stop()
		tx.summaries.fill(summarize)
		return nil
	})
	// Each step has its own view, so that a state that is replaced meanwhile need not wait long.
	for isDone := false; !isDone && err == nil && ctx.Err() == nil; {
		err = s.View(func(tx *ReadTx) error {
			isDone = tx.advanceChangeIndex()
			return nil
		})
	}
	return err
}

// advanceChangeIndex does one step of the index. It leaves an outgrown index to the filters, so
// that a node that is short of memory spends none on it in advance.
func (tx *ReadTx) advanceChangeIndex() (isDone bool) {
	if !tx.canIndexChanges() || tx.changeIndex.isOutgrown.Load() {
		return true
	}
	_, isComplete := tx.changeIndex.update(tx)
	return isComplete
}

// Outgrown says what has not fitted into its share of the memory since the state was opened, and
// is therefore searched slowly.
type Outgrown struct {
	// Contacts is about all contacts, and Changes about those of the last year.
	Contacts, Changes bool
}

// FindOutgrown waits for no search.
func (s *Store) FindOutgrown() Outgrown {
	s.dbMu.RLock()
	defer s.dbMu.RUnlock()
	return Outgrown{Contacts: s.summaries.isOutgrown.Load(), Changes: s.changeIndex.isOutgrown.Load()}
}
