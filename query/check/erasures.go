package check

import (
	"fmt"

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
}
