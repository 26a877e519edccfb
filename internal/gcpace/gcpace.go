// Package gcpace makes the garbage collector run less often while the heap is small. By default, Go
// collects whenever the heap has doubled, which is several times a second in a busy node with few
// names. Large heaps keep the default until they near a limit, and are then collected more often.
// A process that has come to rest gives that room back to the system.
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
	// A process is at rest once it has allocated less than calmBytes in each of restIntervals. The
	// pauses of a busy node are shorter, so it does not pay for mapping its room again.
	calmBytes     = 2 << 20
	restIntervals = 20
	// minSpareBytes are not worth a collection.
	minSpareBytes = 4 << 20
)

// Start paces the collector of the whole process until stop is called, which restores the earlier
// settings. It keeps the memory of the runtime below limitBytes as far as what is in use allows.
// GOGC and GOMEMLIMIT in the environment each take the place of their part of this.
func Start(limitBytes int64) (stop func()) {
	percent := setting[int]{isFixed: os.Getenv("GOGC") != "", set: debug.SetGCPercent}
	limit := setting[int64]{isFixed: os.Getenv("GOMEMLIMIT") != "", set: debug.SetMemoryLimit}
	adjust := func() {
		live := readHeap().live
		percent.change(percentFor(live))
		limit.change(limitFor(live, limitBytes))
	}
	adjust()
	ctx, cancel := context.WithCancel(context.Background())
	var following sync.WaitGroup
	following.Go(func() {
		ticker := time.NewTicker(interval)
		defer ticker.Stop()
		var rest restWatch
		for {
			select {
			case <-ctx.Done():
				return
			case <-ticker.C:
				adjust()
				if rest.shouldRelease(readHeap()) && !percent.isFixed {
					debug.FreeOSMemory()
				}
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
func Needed() int64 { return limitFor(readHeap().live, 0) }

// heapSizes are in bytes.
type heapSizes struct {
	// live is what the last collection found in use. held has garbage and free pages too.
	live, held uint64
	// allocated counts since the process began.
	allocated uint64
}

func readHeap() heapSizes {
	samples := []metrics.Sample{
		{Name: "/gc/heap/live:bytes"}, {Name: "/memory/classes/heap/objects:bytes"}, {Name: "/memory/classes/heap/free:bytes"}, {Name: "/gc/heap/allocs:bytes"},
	}
	metrics.Read(samples)
	return heapSizes{live: samples[0].Value.Uint64(), held: samples[1].Value.Uint64() + samples[2].Value.Uint64(), allocated: samples[3].Value.Uint64()}
}

// restWatch tells from the sizes at each interval when the process is at rest.
type restWatch struct {
	allocated     uint64
	calmIntervals int
}

// shouldRelease reports whether the process is at rest, and holds more than half again of what it
// uses. The share keeps a large heap, whose collection takes long, from being collected for little.
func (r *restWatch) shouldRelease(heap heapSizes) bool {
	r.calmIntervals++
	if heap.allocated-r.allocated >= calmBytes {
		r.calmIntervals = 0
	}
	r.allocated = heap.allocated
	if r.calmIntervals < restIntervals || heap.held < heap.live+max(minSpareBytes, heap.live/2) {
		return false
	}
	r.calmIntervals = 0
	return true
}

// percentFor returns by how many percent a heap may grow before the next collection.
func percentFor(live uint64) int {
	return int(min(maxPercent, max(minPercent, 100*roomBytes/max(live, 1))))
}
