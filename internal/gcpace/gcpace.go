// Package gcpace makes the garbage collector run less often while the heap is small. By default, Go
// collects whenever the heap has doubled, which is several times a second in a busy node with few
// names. Large heaps keep the default until they near a limit, and are then collected more often.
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
	// A limit leaves at least minRoomBytes and one part in minRoomShare beyond what is in use.
	minRoomBytes = 96 << 20
	minRoomShare = 8
	// interval is how often the size of the heap is read.
	interval = time.Second
)

// Start paces the collector of the whole process until stop is called, which restores the earlier
// settings. It keeps the memory of the runtime below limitBytes as far as what is in use allows.
// GOGC and GOMEMLIMIT in the environment each take the place of their part of this.
func Start(limitBytes int64) (stop func()) {
	percent := setting[int]{isFixed: os.Getenv("GOGC") != "", set: debug.SetGCPercent}
	limit := setting[int64]{isFixed: os.Getenv("GOMEMLIMIT") != "", set: debug.SetMemoryLimit}
	adjust := func() {
		live := liveBytes()
		percent.change(percentFor(live))
		limit.change(limitFor(live, limitBytes))
	}
	adjust()
	ctx, cancel := context.WithCancel(context.Background())
	var following sync.WaitGroup
	following.Go(func() {
		ticker := time.NewTicker(interval)
		defer ticker.Stop()
		for {
			select {
			case <-ctx.Done():
				return
			case <-ticker.C:
				adjust()
			}
		}
	})
	return func() {
		cancel()
		following.Wait()
		percent.change(percent.earlier)
		limit.change(limit.earlier)
	}
}

// setting is one of the collector's.
type setting[T comparable] struct {
	isFixed, isSet   bool
	set              func(T) (earlier T)
	earlier, current T
}

func (s *setting[T]) change(wanted T) {
	if s.isFixed || s.isSet && wanted == s.current { // each change stops the world briefly
		return
	}
	if earlier := s.set(wanted); !s.isSet {
		s.earlier = earlier
	}
	s.isSet, s.current = true, wanted
}

// limitFor returns the collector's limit. Close to what is in use it would run all the time, so a
// limit that is too low gives way.
func limitFor(live uint64, limitBytes int64) int64 {
	return max(limitBytes, int64(live+live/minRoomShare)+minRoomBytes)
}

// Needed returns the lowest limit that the present heap keeps to.
func Needed() int64 { return limitFor(liveBytes(), 0) }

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
