package cluster

import (
	"context"
	"log/slog"
	"maps"
	"sync"
	"sync/atomic"
	"time"

	"cadastre/cluster/clusterpb"
	"cadastre/internal/pause"
	"cadastre/raftnode"
)

const (
	// diskWatchInterval is how often the leader asks the voters for their disks: a disk takes far longer
	// from its low-water mark until it is full.
	diskWatchInterval = 2 * time.Second
	// ownDiskInterval is how often it looks at its own: commands are refused until another leads.
	ownDiskInterval = 50 * time.Millisecond
)

// DiskWatch has a leader that is short of disk hand over to a voter that has room, and has it know when so many other voters are
// running out of disk that none would be left to commit anything: a node ends when its disk is full.
type DiskWatch struct {
	NodeID string
	Raft   interface {
		Servers() ([]raftnode.Server, error)
		Disk() raftnode.DiskStatus
		SetShortOfRoom(ids []string)
		TransferLeadership(ctx context.Context, toID string) error
	}
	Peers *Peers
	Log   *slog.Logger

	// best is how the disk of the other voter is that has most room.
	best atomic.Int32
}

// Run reports whether too many are low, whenever it changes, until ctx ends; then that it is not.
func (w *DiskWatch) Run(ctx context.Context, report func(low bool)) {
	defer report(false)
	w.best.Store(int32(diskUnknown))
	var handing sync.WaitGroup
	defer handing.Wait()
	handing.Go(func() { w.handOver(ctx) })
	wasLow := false
	for {
		servers, err := w.Raft.Servers()
		if err == nil {
			disks, cutOff := w.ask(ctx, servers)
			w.noteShort(disks, cutOff)
			isLow := tooManyLow(disks)
			if isLow != wasLow && ctx.Err() == nil {
				w.Log.Warn("the free space of the other voters has changed", "commands_are_taken", !isLow)
				report(isLow)
				wasLow = isLow
			}
		}
		if pause.For(ctx, diskWatchInterval) != nil {
			return
		}
	}
}

// handOver gives leadership away while another voter has more room.
func (w *DiskWatch) handOver(ctx context.Context) {
	for pause.For(ctx, ownDiskInterval) == nil {
		if !w.isToHandOver() {
			continue
		}
		w.Log.Warn("this node is short of disk space and hands leadership to one that is not", "free_bytes", w.Raft.Disk().FreeBytes)
		if err := w.Raft.TransferLeadership(ctx, ""); err != nil && ctx.Err() == nil {
			w.Log.Warn("leadership was not handed over", "error", err)
			_ = pause.For(ctx, diskWatchInterval) // the loop sees whether ctx has ended
		}
	}
}

// isToHandOver says whether another voter has more room than this node.
func (w *DiskWatch) isToHandOver() bool {
	own := w.Raft.Disk()
	return voterDisk(w.best.Load()) < diskOf(own.IsLow, own.IsShort)
}

// voterDisk is what is known of a voter's disk. More is worse.
type voterDisk int32

const (
	diskAmple      voterDisk = iota
	diskShort                // little above its low-water mark
	diskNearlyFull           // below it
	diskUnknown              // the node does not answer
)

func diskOf(isLow, isShort bool) voterDisk {
	switch {
	case isLow:
		return diskNearlyFull
	case isShort:
		return diskShort
	default:
		return diskAmple
	}
}

// ask returns how the disks of all voters are, by id. This node's own is ample here: it judges that itself.
// It also returns the voters that lack contact with a majority.
func (w *DiskWatch) ask(ctx context.Context, servers []raftnode.Server) (disks map[string]voterDisk, cutOff []string) {
	ctx, cancel := w.Peers.withTimeout(ctx, StatusTimeout, voterIDs(servers)...)
	defer cancel()
	var (
		asking sync.WaitGroup
		mu     sync.Mutex
	)
	disks = make(map[string]voterDisk)
	for _, sv := range servers {
		if !votes(sv) {
			continue
		}
		mu.Lock()
		disks[sv.ID] = diskUnknown
		if sv.ID == w.NodeID {
			disks[sv.ID] = diskAmple
		}
		mu.Unlock()
		if sv.ID == w.NodeID {
			continue
		}
		asking.Go(func() {
			if status, err := w.Peers.Status(ctx, sv.ID); err == nil {
				mu.Lock()
				defer mu.Unlock()
				disks[sv.ID] = diskOfStatus(status)
				if lacksMajority(status, countVoters(servers)) {
					cutOff = append(cutOff, sv.ID)
				}
			}
		})
	}
	asking.Wait()
	return disks, cutOff
}

func diskOfStatus(status *clusterpb.StatusResponse) voterDisk {
	return diskOf(status.GetDiskLow(), status.GetDiskShort())
}

// noteShort names the voters that have less room than the best of the others: they are not to lead next.
// The room of a voter that is cut off does not count, because it would hand leadership back.
func (w *DiskWatch) noteShort(disks map[string]voterDisk, cutOff []string) {
	disks = maps.Clone(disks)
	for _, id := range cutOff {
		disks[id] = diskUnknown
	}
	best := diskUnknown
	for id, disk := range disks {
		if id != w.NodeID {
			best = min(best, disk)
		}
	}
	var short []string
	for id, disk := range disks {
		if id != w.NodeID && disk > best {
			short = append(short, id)
		}
	}
	w.Raft.SetShortOfRoom(short)
	w.best.Store(int32(best))
}

// tooManyLow is the rule: some are nearly full, and the others that answer are no majority.
func tooManyLow(voters map[string]voterDisk) bool {
	count := map[voterDisk]int{}
	for _, disk := range voters {
		count[disk]++
	}
	return count[diskNearlyFull] > 0 && count[diskAmple]+count[diskShort] < len(voters)/2+1
}
