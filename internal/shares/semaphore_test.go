package shares

import (
	"context"
	"slices"
	"testing"
	"testing/synctest"
)

// Ten that came earlier wait for the one of another party, and whoever gives up delays nobody.
func TestTurns(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		turns := NewSemaphore(1)
		if err := turns.Acquire(t.Context(), "first"); err != nil {
			t.Fatal(err)
		}
		served := make(chan string, 20)
		wait := func(ctx context.Context, party string) {
			go func() {
				if err := turns.Acquire(ctx, party); err != nil {
					served <- err.Error()
					return
				}
				served <- party
			}()
			synctest.Wait()
		}
		for range 10 {
			wait(t.Context(), "crowd")
		}
		leaving, leave := context.WithCancel(t.Context())
		wait(leaving, "crowd")
		wait(leaving, "impatient")
		wait(t.Context(), "single")
		leave()
		for range 2 {
			if got := <-served; got != context.Canceled.Error() {
				t.Fatalf("%s instead of the end of the wait", got)
			}
		}
		var order []string
		for range 11 {
			turns.Release()
			order = append(order, <-served)
		}
		if slices.Index(order, "single") != 1 {
			t.Errorf("the order is %v", order)
		}
		turns.Release()
		if turns.free != 1 || len(turns.waiting)+len(turns.order) > 0 {
			t.Errorf("%d places are free at the end, %v wait", turns.free, turns.order)
		}
	})
}
