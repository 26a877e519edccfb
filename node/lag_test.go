package node

import (
	"testing"
	"time"
)

func TestFarBehindTheLeader(t *testing.T) {
	var p leaderProgress
	at := func(second uint64) time.Time { return time.Unix(int64(second), 0) }
	want := func(what string, applied, second, missing uint64) {
		t.Helper()
		if got := p.missing(applied, at(second)); got != missing {
			t.Errorf("%s: %d entries are missing, want %d", what, got, missing)
		}
	}
	want("no leader was heard", 1, 1000, 0)
	p.note(1000, at(1000)) // the leader applies an entry a second
	want("back, and just told", 400, 1001, 0)
	want("back, and still not there", 400, 1004, 600)
	for second := uint64(1002); second <= 1100; second += 2 {
		p.note(second, at(second))
	}
	want("ten seconds behind", 1090, 1100, 0)
	want("forty seconds behind", 1060, 1100, 40)
	want("the leader is gone", 1060, 1131, 0)
}
