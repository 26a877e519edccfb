package node

import (
	"context"
	"log/slog"
	"testing"
	"testing/synctest"
	"time"

	"cadastre/internal/panics"
)

// TestLeaderGoesOnAfterPanics has a part of the leader's work meet a fault of the program three
// times.
func TestLeaderGoesOnAfterPanics(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := &node{panics: panics.New(slog.New(slog.DiscardHandler))}
		var startedAt []time.Duration
		start := time.Now()
		n.keepAt(t.Context(), "publisher", func(context.Context) {
			if startedAt = append(startedAt, time.Since(start)); len(startedAt) <= 3 {
				panic("a fault of the program")
			}
		})
		want := []time.Duration{0, time.Second, 3 * time.Second, 7 * time.Second}
		if len(startedAt) != len(want) || startedAt[3] != want[3] || n.panics.Count() != 3 {
			t.Errorf("began after %v, want %v; %d panics are counted", startedAt, want, n.panics.Count())
		}
	})
}
