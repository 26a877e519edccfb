package turns

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"cadastre/internal/pause"
)

// voter is a node on a simulated network, where a message takes up to 200 ms.
type voter struct {
	Queue
	isCutOff atomic.Bool
}

func newVoters(count int) []*voter {
	voters := make([]*voter, count)
	for i := range voters {
		v := &voter{Queue: Queue{Node: fmt.Sprint("n", i+1), Log: slog.New(slog.DiscardHandler)}}
		v.Ask = func(ctx context.Context) (claims []Claim, silent []string, err error) {
			for _, other := range voters {
				switch {
				case other == v:
				case v.isCutOff.Load() || other.isCutOff.Load():
					silent = append(silent, other.Node)
				default:
					claims = append(claims, other.Claims()...)
				}
				err = pause.For(ctx, rand.N(200*time.Millisecond))
			}
			return claims, silent, err
		}
		voters[i] = v
	}
	return voters
}

// hold returns when the voter has a turn, which it keeps until the test ends.
func (v *voter) hold(t *testing.T) {
	begun := make(chan struct{})
	go func() {
		_ = v.Do(t.Context(), "scrub", func(ctx context.Context) error {
			close(begun)
			<-ctx.Done()
			return nil
		})
	}()
	<-begun
}

// requireWait checks how long a backup waits, and allows ten seconds more for messages and the rest.
func (v *voter) requireWait(t *testing.T, want time.Duration) {
	t.Helper()
	asked := time.Now()
	err := v.Do(t.Context(), "backup", func(context.Context) error { return nil })
	if waited := time.Since(asked); err != nil || waited < want || waited > want+10*time.Second {
		t.Errorf("%s waited %s, want %s: %v", v.Node, waited, want, err)
	}
}

func TestOneAtATimeAndNobodyStarves(t *testing.T) {
	for _, count := range []int{1, 2, 3, 5} {
		synctest.Test(t, func(t *testing.T) {
			var running, begun atomic.Int64
			var jobs sync.WaitGroup
			for _, v := range slices.Repeat(newVoters(count), 2) {
				jobs.Go(func() {
					for range 20 {
						before := begun.Load()
						err := v.Do(t.Context(), "scrub", func(ctx context.Context) error {
							defer running.Add(-1)
							if atOnce, place := running.Add(1), begun.Add(1)-before; atOnce > 1 || place > int64(2*count) {
								t.Errorf("%d voters: %d jobs run at once, and %s came in place %d", count, atOnce, v.Node, place)
							}
							return pause.For(ctx, 5*time.Second)
						})
						if err != nil {
							t.Error(err)
						}
					}
				})
			}
			jobs.Wait()
		})
	}
}

func TestSilentVotersArePassedOver(t *testing.T) {
	for name, cutOff := range map[string]int{"the holder dies": 0, "the waiting node is cut off": 1} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				voters := newVoters(3)
				voters[0].hold(t)
				time.AfterFunc(time.Minute, func() { voters[cutOff].isCutOff.Store(true) })
				voters[1].requireWait(t, time.Minute+silenceTimeout)
			})
		})
	}
}

func TestHolderKeepsItsTurnThroughShortSilencesButNotForEver(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		voters := newVoters(3)
		voters[2].hold(t)
		for _, at := range []time.Duration{0, time.Minute} {
			time.AfterFunc(at, func() { voters[2].isCutOff.Store(true) })
			time.AfterFunc(at+10*time.Second, func() { voters[2].isCutOff.Store(false) })
		}
		voters[0].requireWait(t, maxTurn)
	})
}

func TestCancelledWaitLeavesNoClaim(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		voters := newVoters(2)
		voters[0].hold(t)
		stopped := errors.New("stopped")
		ctx, cancel := context.WithTimeoutCause(t.Context(), time.Minute, stopped)
		defer cancel()
		err := voters[1].Do(ctx, "backup", func(context.Context) error { return nil })
		if claims := voters[1].Claims(); !errors.Is(err, stopped) || len(claims) > 0 {
			t.Errorf("error %v, claims %v", err, claims)
		}
	})
}

func TestSlowWorkGivesWayAndStillFinishes(t *testing.T) {
	for backupNode := range 2 {
		synctest.Test(t, func(t *testing.T) {
			voters := newVoters(3)
			begun, done := make(chan struct{}), make(chan error)
			go func() {
				done <- voters[0].DoGivingWay(t.Context(), "rehearsal", func(ctx context.Context) error {
					begun <- struct{}{}
					return pause.For(ctx, 90*time.Minute)
				})
			}()
			for _, wait := range []time.Duration{time.Hour, 90 * time.Minute} {
				<-begun
				voters[backupNode].requireWait(t, wait)
			}
			if err := <-done; err != nil {
				t.Error(err)
			}
		})
	}
}
