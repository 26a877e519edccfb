package store

import "cadastre/registry"

// recordErasers has every kind of erasure except that of contacts. An erasure that staff order, its
// repetition after a restore and `cadastre check` all use this table.
var recordErasers = []struct {
	kind registry.ErasureKind
	// find returns a function that removes the data, or nil if no data is left. An erasure may come
	// from a file, and numbers are given out again after a restore, so find ignores a record that
	// is younger than the erasure.
	find func(*ReadTx, *registry.Erasure) (remove func(*Tx))
}{
	{registry.ErasureOfAbuseReport, findAbuseReport},
	{registry.ErasureOfPortalRequest, findPortalRequest},
	{registry.ErasureOfNote, findNote},
	{registry.ErasureOfReason, findReason},
	{registry.ErasureOfPlanReason, findPlanReason},
}

// RecordErasureKinds lists the kinds that EraseRecord takes.
func RecordErasureKinds() (kinds []registry.ErasureKind) {
	for _, eraser := range recordErasers {
		kinds = append(kinds, eraser.kind)
	}
	return kinds
}

func (tx *ReadTx) findToErase(e *registry.Erasure) (remove func(*Tx)) {
	for _, eraser := range recordErasers {
		if eraser.kind == e.Kind {
			return eraser.find(tx, e)
		}
	}
	return nil
}

// EraseRecord erases one record on the order of staff, and puts the erasure on the list that a
// restore repeats. The record need not exist.
func (tx *Tx) EraseRecord(e *registry.Erasure, by string) {
	if remove := tx.findToErase(e); remove != nil {
		remove(tx)
	}
	tx.NoteErased(tx.Now())
	if tx.FeatureLevel() >= registry.LevelListedErasures {
		record := &ErasureRecord{Erasure: *e, Number: tx.nextNumber(counterErasures), By: by, DoneAt: tx.Now()}
		tx.set(tableErasure.key().uint(record.Number), writeRow(record, erasureRecordFields))
	}
}

// findAbuseReport returns a function that erases what the reporter wrote, or nil if there is
// nothing to erase. The report itself and its decision stay.
func findAbuseReport(tx *ReadTx, e *registry.Erasure) func(*Tx) {
	old, found := tx.AbuseReport(e.Subject)
	if !found || old.ReceivedAt.After(e.At) || (old.Details == registry.ErasedText && old.Reporter == registry.ErasedText) {
		return nil
	}
	return func(tx *Tx) {
		next := *old
		next.Details = registry.ErasedText
		next.Reporter = registry.ErasedText
		tx.PutAbuseReport(old, &next)
	}
}

func findPortalRequest(tx *ReadTx, e *registry.Erasure) func(*Tx) {
	request, found := tx.PortalRequest(e.Subject)
	if !found || request.CreatedAt.After(e.At) {
		return nil
	}
	return func(tx *Tx) { tx.DeletePortalRequest(request) }
}
