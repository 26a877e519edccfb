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
		var began []time.Duration
		start := time.Now()
		n.keepAt(t.Context(), "publisher", func(context.Context) {
			if began = append(began, time.Since(start)); len(began) <= 3 {
				panic("a fault of the program")
			}
		})
		want := []time.Duration{0, time.Second, 3 * time.Second, 7 * time.Second}
		if len(began) != len(want) || began[3] != want[3] || n.panics.Count() != 3 {
			t.Errorf("began after %v, want %v; %d panics are counted", began, want, n.panics.Count())
		}
	})
}
