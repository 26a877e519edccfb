package node

import (
	"context"
	"time"

	"cadastre/internal/pause"
	"cadastre/query/search"
)

// prepareInterval is how often a node reads its latest changes for searches. A search itself reads
// those since then. A shorter interval would read all contacts more often during an import.
const prepareInterval = time.Minute

// keepSearchesReady does in the background what a search would otherwise do while somebody waits.
func (n *node) keepSearchesReady(ctx context.Context) error {
	n.keepAt(ctx, "searches", func(ctx context.Context) {
		for ctx.Err() == nil {
			_ = search.Prepare(ctx, n.store)    // a failing store ends the node
			_ = pause.For(ctx, prepareInterval) // the loop tests ctx
		}
	})
	return nil
}
