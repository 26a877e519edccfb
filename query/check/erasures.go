package check

import (
	"fmt"

	"cadastre/store"
)

// erasures checks that no version has a value which a finished erasure was to remove.
func (c *checker) erasures() {
	c.tx.EachFailedErasure(c.next, func(record *store.ErasureRecord) {
		c.found(Problem{
			Kind: UnerasedData, Object: "contact " + string(record.ROID),
			Message: fmt.Sprintf("erasure %d is done, but a version still has personal data that it was to remove", record.Number), Fix: fixDamage,
		})
	})
}
