package segments

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/hashicorp/raft"
	"pgregory.net/rapid"
)

func testEntries(from, to uint64) (entries []*raft.Log) {
	for i := from; i <= to; i++ {
		entries = append(entries, &raft.Log{Index: i, Term: 3, Type: raft.LogCommand, Data: []byte(strings.Repeat("entry ", 10))})
	}
	return entries
}

func openTestSegments(t *testing.T, dir string) *Log {
	t.Helper()
	l, err := Open(dir, false)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = l.Close() })
	l.room = 3 * sectorBytes
	return l
}

// writeBatches appends batches of so many entries each and returns where each batch begins in
// the only segment, and where the last one ends.
func writeBatches(t *testing.T, dir string, sizes ...int) (edges []int64) {
	t.Helper()
	l := openTestSegments(t, dir)
	next := uint64(1)
	edges = append(edges, segmentHead)
	for _, size := range sizes {
		entries := testEntries(next, next+uint64(size)-1)
		for i, e := range entries {
			e.Data = append(e.Data, strings.Repeat("x", 37*(i+1)%1500)...)
			e.AppendedAt = time.Unix(1_700_000_000, int64(i))
		}
		if err := l.Append(entries); err != nil {
			t.Fatal(err)
		}
		next += uint64(size)
		edges = append(edges, l.segments[0].end)
	}
	if err := l.Close(); err != nil {
		t.Fatal(err)
	}
	return edges
}

// readAll opens the log as a node does and reads all of it.
func readAll(dir string) (entries []raft.Log, err error) {
	l, err := Open(dir, false)
	if err != nil {
		return nil, err
	}
	first, last, err := l.Bounds()
	for index := first; err == nil && index <= last && last > 0; index++ {
		var e raft.Log
		err = l.Read(index, &e)
		entries = append(entries, e)
	}
	return entries, errors.Join(err, l.Close())
}

func onlySegment(dir string) string { return segmentPath(dir, 1) }

// No flip of a single bit anywhere in a segment is read as something else than what was
// written, or passes for the end of the log.
func TestEveryFlippedBitOfASegmentIsDetected(t *testing.T) {
	dir := t.TempDir()
	edges := writeBatches(t, dir, 2, 1, 3)
	want, err := readAll(dir)
	if err != nil || len(want) != 6 {
		t.Fatal(len(want), err)
	}
	whole, err := os.ReadFile(onlySegment(dir))
	if err != nil {
		t.Fatal(err)
	}
	end, flips := int(edges[3]), 0
	for at := range whole {
		bit := at % 8
		damaged := append([]byte(nil), whole...)
		damaged[at] ^= 1 << bit
		if err := os.WriteFile(onlySegment(dir), damaged, 0o600); err != nil {
			t.Fatal(err)
		}
		got, err := readAll(dir)
		if at >= end && err == nil { // in the zeros that follow, where it does no harm
			if !cmp.Equal(got, want) {
				t.Fatalf("bit %d of octet %d, behind the end: %s", bit, at, cmp.Diff(want, got))
			}
			continue
		}
		if !errors.Is(err, ErrDamaged) || !strings.Contains(err.Error(), dir) {
			t.Fatalf("bit %d of octet %d: read %d entries, %v", bit, at, len(got), err)
		}
		if left, err := os.ReadFile(onlySegment(dir)); err != nil || len(left) != len(whole) {
			t.Fatalf("bit %d of octet %d: the file was cut to %d octets, %v", bit, at, len(left), err)
		}
		flips++
	}
	if len(whole) < end+sectorBytes || flips < end {
		t.Errorf("%d flips refused in %d octets, of which %d are written", flips, len(whole), end)
	}
	t.Logf("proved: %d flips, one in each octet, all refused", flips)
}

// A crash cuts off the batch that was being written, and nothing else, wherever the file ends
// and whichever sectors were written.
func TestTornBatchIsCutOff(t *testing.T) {
	dir := t.TempDir()
	edges := writeBatches(t, dir, 3, 2, 4)
	whole, err := os.ReadFile(onlySegment(dir))
	if err != nil {
		t.Fatal(err)
	}
	want, err := readAll(dir)
	if err != nil {
		t.Fatal(err)
	}
	check := func(what string, content []byte) {
		t.Helper()
		if err := os.WriteFile(onlySegment(dir), content, 0o600); err != nil {
			t.Fatal(err)
		}
		got, err := readAll(dir)
		if err != nil || len(got) < 5 || !cmp.Equal(got, want[:len(got)]) {
			t.Fatalf("%s: %d entries, %v", what, len(got), err)
		}
		l := openTestSegments(t, dir) // it goes on from there
		if err := l.Append(testEntries(uint64(len(got)+1), uint64(len(got)+1))); err != nil {
			t.Fatal(err)
		}
		if err := l.Close(); err != nil {
			t.Fatal(err)
		}
		if again, err := readAll(dir); err != nil || len(again) != len(got)+1 {
			t.Fatalf("%s, and then one more: %d entries, %v", what, len(again), err)
		}
	}
	begin := int(edges[2])
	for end := begin; end < len(whole); end += 97 {
		check(fmt.Sprintf("the file ends at %d", end), whole[:end])
	}
	random := rand.New(rand.NewPCG(1, 2))
	for range 60 { // sectors of the last batch that were not written are zero
		content := append([]byte(nil), whole...)
		lost := 0
		for from := begin; from < len(content); {
			to := min(len(content), from+sectorBytes-from%sectorBytes)
			if random.IntN(2) == 0 {
				clear(content[from:to])
				lost++
			}
			from = to
		}
		if lost > 0 {
			check(fmt.Sprintf("%d sectors lost", lost), content)
		}
	}
}

// What a later batch proves to have been on disk is never cut off.
func TestLostSectorOfASyncedBatchIsDamage(t *testing.T) {
	dir := t.TempDir()
	edges := writeBatches(t, dir, 30, 3, 4)
	whole, err := os.ReadFile(onlySegment(dir))
	if err != nil {
		t.Fatal(err)
	}
	for from := sectorBytes; from+sectorBytes < int(edges[2]); from += sectorBytes {
		content := append([]byte(nil), whole...)
		clear(content[from : from+sectorBytes])
		if err := os.WriteFile(onlySegment(dir), content, 0o600); err != nil {
			t.Fatal(err)
		}
		if got, err := readAll(dir); !errors.Is(err, ErrDamaged) {
			t.Fatalf("sector at %d: %d entries, %v", from, len(got), err)
		}
	}
}

func TestMissingSegmentIsDamage(t *testing.T) {
	dir := t.TempDir()
	l := openTestSegments(t, dir)
	l.limit = 1
	for i := uint64(1); i <= 9; i += 3 {
		if err := l.Append(testEntries(i, i+2)); err != nil {
			t.Fatal(err)
		}
	}
	if err := l.Close(); err != nil {
		t.Fatal(err)
	}
	if err := os.Remove(segmentPath(dir, 4)); err != nil {
		t.Fatal(err)
	}
	if _, err := readAll(dir); !errors.Is(err, ErrDamaged) || !strings.Contains(err.Error(), "log entry 4 ") {
		t.Error(err)
	}
	if err := os.WriteFile(filepath.Join(dir, "4.log"), nil, 0o600); err != nil {
		t.Fatal(err)
	}
	if _, err := readAll(dir); err == nil || !strings.Contains(err.Error(), "not a log file") {
		t.Error(err)
	}
}

// A segment that was begun, and not yet written to when the node was killed, is no damage.
func TestSegmentThatWasOnlyBegun(t *testing.T) {
	for name, content := range map[string][]byte{
		"empty": {}, "half a head": appendSegmentHead(nil, 7)[:9], "zeros": make([]byte, 4096), "a head": appendSegmentHead(nil, 7),
	} {
		dir := t.TempDir()
		writeBatches(t, dir, 6)
		if err := os.WriteFile(segmentPath(dir, 7), content, 0o600); err != nil {
			t.Fatal(err)
		}
		l := openTestSegments(t, dir)
		if first, last, err := l.Bounds(); first != 1 || last != 6 || err != nil {
			t.Errorf("%s: %d to %d, %v", name, first, last, err)
		}
		if err := errors.Join(l.Append(testEntries(7, 8)), l.Close()); err != nil {
			t.Errorf("%s: %v", name, err)
		}
		if got, err := readAll(dir); err != nil || len(got) != 8 {
			t.Errorf("%s: %d entries, %v", name, len(got), err)
		}
	}
}

// The log does what a list does, across files and restarts.
func TestSegmentsAgainstAModel(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		dir, err := os.MkdirTemp("", "segments-")
		if err != nil {
			t.Fatal(err)
		}
		defer func() { _ = os.RemoveAll(dir) }()
		limit := int64(rapid.IntRange(1, 5000).Draw(t, "limit"))
		room := int64(rapid.IntRange(0, 3000).Draw(t, "room"))
		open := func() *Log {
			l, err := Open(dir, false)
			if err != nil {
				t.Fatal(err)
			}
			l.limit, l.room = limit, room
			return l
		}
		l := open()
		defer func() { _ = l.Close() }()
		var model []*raft.Log
		term := uint64(1)
		t.Repeat(map[string]func(*rapid.T){
			"append": func(t *rapid.T) {
				from := uint64(rapid.IntRange(1, 50).Draw(t, "from"))
				if n := len(model); n > 0 {
					// on from the end, over the end of it, or behind a gap
					from = model[n-1].Index + 1 - min(model[n-1].Index, uint64(rapid.SampledFrom([]int{0, 0, 0, 0, 3}).Draw(t, "over"))) + uint64(rapid.SampledFrom([]int{0, 0, 0, 0, 9}).Draw(t, "gap"))
				}
				from = max(from, 1)
				term++
				var batch []*raft.Log
				for i := range uint64(rapid.IntRange(1, 20).Draw(t, "count")) {
					batch = append(batch, &raft.Log{Index: from + i, Term: term, Type: raft.LogType(i % 3), Data: make([]byte, rapid.IntRange(0, 700).Draw(t, "size"))})
				}
				if err := l.Append(batch); err != nil {
					t.Fatal(err)
				}
				switch n := len(model); {
				case n == 0 || from > model[n-1].Index+1 || from <= model[0].Index:
					model = nil
				default:
					model = model[:from-model[0].Index]
				}
				model = append(model, batch...)
			},
			"cut": func(t *rapid.T) {
				if len(model) == 0 {
					return
				}
				first, last := model[0].Index, model[len(model)-1].Index
				at := rapid.Uint64Range(first, last).Draw(t, "at")
				if rapid.Bool().Draw(t, "suffix") {
					err = l.DeleteRange(at, last)
					model = model[:at-first]
				} else {
					err = l.DeleteRange(first, at)
					model = model[at-first+1:]
				}
				if err != nil {
					t.Fatal(err)
				}
			},
			"reopen": func(t *rapid.T) {
				if err := l.Close(); err != nil {
					t.Fatal(err)
				}
				l = open()
			},
			"": func(t *rapid.T) {
				first, last, err := l.Bounds()
				if err != nil {
					t.Fatal(err)
				}
				if len(model) == 0 {
					if first != 0 || last != 0 {
						t.Fatalf("%d to %d, want nothing", first, last)
					}
					return
				}
				if first != model[0].Index || last != model[len(model)-1].Index {
					t.Fatalf("%d to %d, want %d to %d", first, last, model[0].Index, model[len(model)-1].Index)
				}
				for _, index := range []uint64{first, (first + last) / 2, last} {
					var got raft.Log
					want := model[index-first]
					if err := l.Read(index, &got); err != nil || got.Term != want.Term || got.Type != want.Type || string(got.Data) != string(want.Data) {
						t.Fatalf("entry %d: %v, %v; want %v", index, got, err, want)
					}
				}
				var none raft.Log
				if err := errors.Join(l.Read(first-1, &none), l.Read(last+1, &none)); !errors.Is(err, raft.ErrLogNotFound) {
					t.Fatal(err)
				}
			},
		})
	})
}
