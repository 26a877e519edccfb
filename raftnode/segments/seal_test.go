package segments

import "testing"

// TestSealLetsTheOldestFileGo cuts a log whose entries would all share one file.
func TestSealLetsTheOldestFileGo(t *testing.T) {
	dir := t.TempDir()
	l := openTestSegments(t, dir)
	appendEntries := func(from, to uint64) {
		t.Helper()
		if err := l.Append(testEntries(from, to)); err != nil {
			t.Fatal(err)
		}
	}
	appendEntries(1, 5)
	if next, found := l.Seal(3); found {
		t.Fatalf("a segment begins at %d before anything was appended", next)
	}
	appendEntries(6, 7)
	appendEntries(8, 9)
	next, found := l.Seal(3)
	if bases, err := listSegments(dir); err != nil || !found || next != 6 || len(bases) != 2 {
		t.Fatalf("the segments begin at %v (%v); Seal says %d, %t", bases, err, next, found)
	}
	if err := l.DeleteRange(1, 4); err != nil || l.OldestStored() != 1 {
		t.Errorf("entry 5 keeps its file, but the oldest stored one is %d: %v", l.OldestStored(), err)
	}
	if err := l.DeleteRange(5, 5); err != nil || l.OldestStored() != 6 {
		t.Errorf("the oldest stored entry is %d, want 6: %v", l.OldestStored(), err)
	}
}
