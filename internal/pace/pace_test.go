package pace_test

import (
	"testing"
	"testing/synctest"
	"time"

	"cadastre/internal/pace"
)

func TestWait(t *testing.T) {
	const ms = time.Millisecond
	for _, tt := range []struct {
		name          string
		commands      int
		answer, since time.Duration // from the sending of the batch before
		want          time.Duration
	}{
		{"nothing is under way", 100, ms, 2 * ms, 0},
		{"a near leader answers within the gap", 30, 6 * ms, ms, 5 * ms},
		{"a far leader under light load", 1, 80 * ms, 25 * ms, 0},
		{"a far leader, right after a single command", 1, 80 * ms, 0, 2500 * time.Microsecond},
		{"a far leader under heavy load", 500, 80 * ms, 0, 20 * ms},
	} {
		synctest.Test(t, func(t *testing.T) {
			var p pace.Pacer
			p.Begin(tt.commands)
			defer time.AfterFunc(tt.answer, p.End).Stop()
			<-time.After(tt.since)
			began := time.Now()
			if p.Wait(nil); time.Since(began) != tt.want {
				t.Errorf("%s: waited %v, want %v", tt.name, time.Since(began), tt.want)
			}
		})
	}
}

func TestWaitEndsWithTheSender(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var p pace.Pacer
		p.Begin(100)
		stop := make(chan struct{})
		close(stop)
		began := time.Now()
		if p.Wait(stop); time.Since(began) != 0 {
			t.Errorf("waited %v", time.Since(began))
		}
	})
}
