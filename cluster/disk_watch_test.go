package cluster

import (
	"context"
	"fmt"
	"slices"
	"testing"

	"cadastre/raftnode"
	"cadastre/test/clustertest"
)

func TestTooManyLowDisks(t *testing.T) {
	const no, ample, full = diskUnknown, diskAmple, diskNearlyFull
	for _, tt := range []struct {
		voters []voterDisk
		want   bool
	}{
		{[]voterDisk{ample}, false},
		{[]voterDisk{ample, ample, ample}, false},
		{[]voterDisk{ample, ample, full}, false},
		{[]voterDisk{ample, full, full}, true},
		{[]voterDisk{ample, no, full}, true},
		{[]voterDisk{ample, no, no}, false},
		{[]voterDisk{ample, full}, true},
		{[]voterDisk{ample, ample, ample, full, full}, false},
		{[]voterDisk{ample, ample, no, full, full}, true},
	} {
		byID := map[string]voterDisk{}
		for i, disk := range tt.voters {
			byID[fmt.Sprint(i)] = disk
		}
		if got := tooManyLow(byID); got != tt.want {
			t.Errorf("%v: %v", tt.voters, got)
		}
	}
}

// diskRaft is a leader with a disk.
type diskRaft struct {
	own         raftnode.DiskStatus
	short       []string
	transferred chan string
}

func (r *diskRaft) Servers() ([]raftnode.Server, error) { return nil, nil }
func (r *diskRaft) Disk() raftnode.DiskStatus           { return r.own }
func (r *diskRaft) SetShortOfRoom(ids []string)         { r.short = ids }
func (r *diskRaft) TransferLeadership(_ context.Context, to string) error {
	r.transferred <- to
	return nil
}

// TestLeaderShortOfDiskHandsOver: only to a voter that has more room, so that leadership does not go to and fro.
func TestLeaderShortOfDiskHandsOver(t *testing.T) {
	low, short, ample := raftnode.DiskStatus{IsLow: true, IsShort: true}, raftnode.DiskStatus{IsShort: true}, raftnode.DiskStatus{}
	for _, tt := range []struct {
		own       raftnode.DiskStatus
		others    [2]voterDisk
		want      bool
		wantShort []string
	}{
		{ample, [2]voterDisk{diskAmple, diskAmple}, false, nil},
		{low, [2]voterDisk{diskAmple, diskNearlyFull}, true, []string{"n3"}},
		{short, [2]voterDisk{diskAmple, diskShort}, true, []string{"n3"}},
		{short, [2]voterDisk{diskShort, diskShort}, false, nil},
		{low, [2]voterDisk{diskShort, diskUnknown}, true, []string{"n3"}},
		{low, [2]voterDisk{diskNearlyFull, diskUnknown}, false, []string{"n3"}},
		{low, [2]voterDisk{diskUnknown, diskUnknown}, false, nil},
	} {
		raft := &diskRaft{own: tt.own, transferred: make(chan string, 1)}
		w := &DiskWatch{NodeID: "n1", Raft: raft, Log: clustertest.Logger(t)}
		w.noteShort(map[string]voterDisk{"n1": diskAmple, "n2": tt.others[0], "n3": tt.others[1]}, nil)
		if !slices.Equal(raft.short, tt.wantShort) || w.isToHandOver() != tt.want {
			t.Errorf("%+v beside %v: not to lead are %v, hands over: %t; want %v, %t", tt.own, tt.others, raft.short, w.isToHandOver(), tt.wantShort, tt.want)
		}
	}
}

// A voter that the others cannot use would hand leadership back after half a minute without changes.
func TestLeaderShortOfDiskPassesOverAVoterThatIsCutOff(t *testing.T) {
	raft := &diskRaft{own: raftnode.DiskStatus{IsShort: true}}
	w := &DiskWatch{NodeID: "n1", Raft: raft, Log: clustertest.Logger(t)}
	w.noteShort(map[string]voterDisk{"n1": diskAmple, "n2": diskAmple, "n3": diskShort}, []string{"n2"})
	if !slices.Equal(raft.short, []string{"n2"}) || w.isToHandOver() {
		t.Errorf("not to lead are %v, hands over: %t", raft.short, w.isToHandOver())
	}
}
