package store

import (
	"context"
	"time"

	"github.com/cockroachdb/pebble/v2"
)

// maxMergeWait is how long a merge may go on after its caller has asked it to end. On a full disk a
// merge would wait for ever. A node that stops gives up sooner, so it never cancels a merge.
const maxMergeWait = time.Minute

// compact merges the files that hold the keys between from and to. If ctx ends meanwhile, it lets
// the merge finish: Pebble 2.1.7 panics if a merge is cancelled after it was picked and before it
// has begun.
func compact(ctx context.Context, db *pebble.DB, from, to []byte) error {
	if ctx.Err() != nil {
		return context.Cause(ctx)
	}
	merging, cancel := context.WithCancel(context.WithoutCancel(ctx))
	defer cancel()
	stop := context.AfterFunc(ctx, func() { time.AfterFunc(maxMergeWait, cancel) })
	defer stop()
	return db.Compact(merging, from, to, false)
}
