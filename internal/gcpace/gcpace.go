// Package gcpace makes the garbage collector run less often while the heap is small. By default, Go
// collects whenever the heap has doubled, which is several times a second in a busy node with few
// names. Large heaps keep the default, so the memory that a large registry needs does not grow.
//
// Start with gcpace.go.
package gcpace

import (
	"context"
	"os"
	"runtime/debug"
	"runtime/metrics"
	"sync"
	"time"
)

const (
	// roomBytes may be allocated between two collections.
	roomBytes = 128 << 20
	// minPercent is Go's default. maxPercent keeps a nearly empty node small.
	minPercent = 100
	maxPercent = 400
	// interval is how often the size of the heap is read.
	interval = time.Second
)

// Start paces the collector of the whole process until stop is called, which restores the earlier
// setting. It does nothing if GOGC is set in the environment.
func Start() (stop func()) {
	if os.Getenv("GOGC") != "" {
		return func() {}
	}
	earlier := debug.SetGCPercent(percentFor(liveBytes()))
	ctx, cancel := context.WithCancel(context.Background())
	var following sync.WaitGroup
	following.Go(func() { follow(ctx) })
	return func() {
		cancel()
		following.Wait()
		debug.SetGCPercent(earlier)
	}
}

// follow adjusts the setting to the size of the heap until ctx ends.
func follow(ctx context.Context) {
	ticker := time.NewTicker(interval)
	defer ticker.Stop()
	current := 0
	for {
		select {
		case <-ctx.Done():
			return
		case <-ticker.C:
		}
		if wanted := percentFor(liveBytes()); wanted != current { // each change stops the world briefly
			debug.SetGCPercent(wanted)
			current = wanted
		}
	}
}

// liveBytes returns the size of the heap that the last collection found in use.
func liveBytes() uint64 {
	sample := []metrics.Sample{{Name: "/gc/heap/live:bytes"}}
	metrics.Read(sample)
	return sample[0].Value.Uint64()
}

// percentFor returns by how many percent a heap may grow before the next collection.
func percentFor(live uint64) int {
	return int(min(maxPercent, max(minPercent, 100*roomBytes/max(live, 1))))
}
