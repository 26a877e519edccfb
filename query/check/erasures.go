package check

import (
	"fmt"

	"cadastre/fsm/core"
	"cadastre/registry"
	"cadastre/store"
)

// erasures checks that nothing is left which a finished erasure was to remove.
func (c *checker) erasures() {
	c.tx.EachFailedErasure(c.next, func(record *store.ErasureRecord) {
		c.found(Problem{
			Kind: UnerasedData, Object: record.About(),
			Message: fmt.Sprintf("erasure %d is done, but some of the data that it was to remove is still there", record.Number), Fix: fixDamage,
		})
	})
	c.tx.EachErasure(0, func(record *store.ErasureRecord) bool {
		if record.IsUnmet() && record.IsWhole() && c.isImportedAgain(record.ROID) {
			c.found(Problem{
				Kind: UnerasedData, Object: record.About(),
				Message: fmt.Sprintf("erasure %d is done, but an import after a restore has brought a contact with this ROID", record.Number),
				Fix:     "If it is the same person, erase it again: cadastre contact erase " + string(record.ROID),
			})
		}
		return c.next()
	})
}

// isImportedAgain reports whether the ROID belongs to an imported contact whose first version still
// has the imported data. Imports below registry.LevelListedErasures do not know what a restore has
// erased.
func (c *checker) isImportedAgain(roid registry.ROID) bool {
	first := c.tx.FirstVersionOf(roid)
	return first != nil && first.Kind == registry.KindContact && core.CauseVerb(&first.Cause) == "object_import" && first.Contact().HasValuesIn(registry.AllFields)
}
