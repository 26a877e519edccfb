package store

import (
	"slices"

	"cadastre/registry"
)

// fieldsBeforeLastChange implements FormerFields below LevelPresentValuesStay. A field is erased
// from all versions before its last change, even from the versions that have its present value.
func (tx *ReadTx) fieldsBeforeLastChange(roid registry.ROID, kept *Version) (former []registry.ErasedField) {
	since := kept.Place()
	present := kept.Contact()
	unchanged := registry.PersonalFields()
	seen := 0
	tx.VersionsBack(roid, kept.Index, kept.InEntry, func(v *Version) bool {
		seen++
		older := v.Contact()
		unchanged = slices.DeleteFunc(unchanged, func(field registry.PersonalField) bool {
			isFormer := seen == maxComparedVersions || (older.HasValuesIn(field) && !older.SameValuesIn(present, field))
			if isFormer {
				former = append(former, registry.ErasedField{Field: field, Before: since})
			}
			return isFormer
		})
		since = v.Place()
		return len(unchanged) > 0
	})
	return former
}

// dropFirstDataRequests implements dropOldDataRequests below LevelRequestsInTime. It goes through
// the requests in the order of receipt, and stops at the first one whose retention period is not
// over. isDone is false if the budget ran out before that.
func (tx *Tx) dropFirstDataRequests(period registry.RetentionPeriod, budget *int) (isDone bool) {
	var old []*registry.DataRequest
	isDone = true
	tx.EachDataRequest(true, func(r *registry.DataRequest) bool {
		if !period.IsOver(r.AnsweredAt, tx.Now()) {
			return false
		}
		if isDone = *budget > 0; isDone {
			old, *budget = append(old, r), *budget-costWrite
		}
		return isDone
	})
	for _, r := range old {
		tx.retireDataRequest(r)
	}
	return isDone
}
