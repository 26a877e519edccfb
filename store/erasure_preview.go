package store

import (
	"slices"

	"cadastre/registry"
)

// previewBudget limits the rows that a preview reads. That many take about a second.
const previewBudget = 300_000

// CountUnrelatedQuotes returns how many notes, reasons and cases the erasures would change although
// they are not about those contacts or their names. A registrar chooses a contact's values, so staff
// must see when these are common words. In a very large registry the count may be too low.
func (tx *ReadTx) CountUnrelatedQuotes(erasures []registry.Erasure, proposals RedactProposal) (count uint64) {
	budget := previewBudget
	values := registry.NewPersonalValues(tx.FeatureLevel())
	var searches []*search
	var deleted []string
	for i := range erasures {
		e := &erasures[i]
		s := tx.newSearch(e.ROID, proposals, &budget)
		searches = append(searches, s)
		tx.History(e.ROID, func(v *Version) bool {
			values.Add(v.Contact(), e.FieldsAt(v.Place())...)
			budget -= 1 + values.Len()/termsPerCost
			return budget > previewBudget/2
		})
		tx.removeValuesOfNeighbours(e, values)
		if s.containsID && slices.Contains(e.FieldsAt(tx.LastVersionOf(e.ROID).Place()), registry.AllFields) {
			deleted = append(deleted, s.id.Key())
		} else if present, found := tx.Contact(s.id); found && s.containsID {
			values.Remove(present)
		}
	}
	if len(searches) == 0 {
		return 0
	}
	s := searches[0]
	s.values = values
	s.isWide = true
	s.share(func(id registry.ContactID) bool { return slices.Contains(deleted, id.Key()) })
	s.report = eachOnce(func(q *Quote) bool {
		isUnrelated := !q.isRelated() && (s.level >= registry.LevelKeptTexts || !tx.isInOpenCase(q.Subject))
		for _, other := range searches[1:] {
			isUnrelated = isUnrelated && (!other.about(q.Subject)() || other.isOfOtherHolder(q) || other.isOfOtherTime(q))
		}
		if isUnrelated {
			count++
		}
		return true
	})
	s.rows(tableNote.key(), s.note)("")
	s.rows(tableReasonOf.key(), s.indexedReasons)("")
	s.rows(tableCase.key(), func(k key, value []byte) {
		file := decodeCase(string(k[1:]), value)
		s.caseFile(file, s.aboutCase(file))
	})("")
	s.run(&searchProgress{stage: stageRegistrars})
	return count
}
