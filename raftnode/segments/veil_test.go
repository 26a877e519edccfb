package segments

import (
	"bytes"
	"errors"
	"os"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/hashicorp/raft"

	"cadastre/test/size"
)

// An acknowledged batch at the end of the log is never cut off for a flipped bit, whatever it
// holds: also where its data is what a sector looks like that was never written.
func TestEveryFlippedBitOfTheLastBatchIsDamage(t *testing.T) {
	flips := 0
	for name, data := range map[string][]byte{
		"zeros":                 make([]byte, 3*sectorBytes),
		"one bit in each":       bytes.Repeat(append(make([]byte, sectorBytes-1), 1), 3),
		"nothing":               {},
		"ends with a few zeros": append(bytes.Repeat([]byte("data"), 100), 0, 0, 0, 0),
	} {
		// Each shift has the batch end at another place in its sector.
		for shift := 0; shift < sectorBytes; shift += size.Of(7, 1) * (1 + len(data)/20) {
			before := &raft.Log{Index: 1, Term: 1, Data: bytes.Repeat([]byte{7}, 400+shift)}
			whole := appendRecord(appendSegmentHead(nil, 1), before, 0, segmentHead)
			begin := len(whole)
			for i, e := range []*raft.Log{{Index: 2, Term: 1, Data: []byte("before")}, {Index: 3, Term: 1, Data: data}} {
				whole = append(whole, appendRecord(nil, e, i, int64(len(whole)))...)
			}
			if found, err := scanRecords(whole, 1, true); err != nil || found.torn || len(found.offsets) != 3 {
				t.Fatalf("%s, shift %d: %d entries, torn %v, %v", name, shift, len(found.offsets), found.torn, err)
			}
			for at := begin; at < len(whole); at++ {
				for bit := range 8 {
					whole[at] ^= 1 << bit
					found, err := scanRecords(whole, 1, true)
					if !errors.Is(err, ErrDamaged) && !isDamageFoundByReading(whole, found) {
						t.Fatalf("%s, shift %d: bit %d of octet %d of %d: %d entries, torn %v, %v", name, shift, bit, at, len(whole), len(found.offsets), found.torn, err)
					}
					whole[at] ^= 1 << bit
					flips++
				}
			}
		}
	}
	t.Logf("proved: %d flips in the last batch, each taken for damage", flips)
}

// isDamageFoundByReading says whether all entries are in their places and one of them is refused
// when it is read, as a node does before it takes part.
func isDamageFoundByReading(content []byte, found scanned) bool {
	if found.torn || len(found.offsets) != 3 {
		return false
	}
	offsets := append(found.offsets, uint32(found.end))
	for i := range found.offsets {
		var entry raft.Log
		if decodeRecord(bytes.Clone(content[offsets[i]:offsets[i+1]]), uint64(i+1), &entry) != nil {
			return true
		}
	}
	return false
}

// Data under a veil is read as it was given.
func TestVeiledEntriesAreReadAsGiven(t *testing.T) {
	dir := t.TempDir()
	l := openTestSegments(t, dir)
	var want []raft.Log
	for i := range uint64(40) {
		e := raft.Log{Index: i + 1, Term: 3, Type: raft.LogType(i % 3), Data: make([]byte, 100*i+1), Extensions: make([]byte, i+1)}
		want = append(want, e)
		if err := l.Append([]*raft.Log{&e}); err != nil {
			t.Fatal(err)
		}
	}
	content, err := os.ReadFile(onlySegment(dir))
	if err != nil {
		t.Fatal(err)
	}
	veils := 0
	for _, offset := range l.segments[0].offsets {
		if h, ok := parseHead(content[offset:]); ok && h.veil != 0 {
			veils++
		}
	}
	if veils < 20 {
		t.Errorf("%d veils", veils)
	}
	if err := l.Close(); err != nil {
		t.Fatal(err)
	}
	if got, err := readAll(dir); err != nil || !cmp.Equal(got, want) {
		t.Errorf("%v %s", err, cmp.Diff(want, got))
	}
}
