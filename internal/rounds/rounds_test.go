package rounds

import (
	"context"
	"errors"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"
)

// run starts a queue whose rounds take so long and answer with their number. The tests run on
// synctest's clock, so that their times are exact.
func run(t *testing.T, each time.Duration) (q *Queue, started *atomic.Uint64, stop func()) {
	t.Helper()
	q, started = New(), &atomic.Uint64{}
	ctx, cancel := context.WithCancel(t.Context())
	var running sync.WaitGroup
	running.Go(func() {
		q.Run(ctx, func(ctx context.Context) (uint64, error) {
			number := started.Add(1)
			select {
			case <-time.After(each):
				return number, nil
			case <-ctx.Done():
				return 0, ctx.Err()
			}
		})
	})
	return q, started, func() { cancel(); running.Wait() }
}

func TestCallerGetsAFreshRoundWithoutWaitingForOthers(t *testing.T) {
	const each = 80 * time.Millisecond
	for _, apart := range []time.Duration{100 * time.Microsecond, time.Millisecond, 25 * time.Millisecond} {
		synctest.Test(t, func(t *testing.T) {
			q, started, stop := run(t, each)
			defer stop()
			const callers = 2000
			var waiting sync.WaitGroup
			for range callers {
				waiting.Go(func() {
					before, arrived := started.Load(), time.Now()
					r := q.Join()
					<-r.Done()
					if number, err := r.Result(); err != nil || number <= before {
						t.Errorf("a caller that came after round %d had started got round %d, %v", before, number, err)
					}
					most := each + each/4
					if apart > 10*time.Millisecond {
						most = each
					}
					if took := time.Since(arrived); took > most {
						t.Errorf("with callers %s apart, one waited %s for a round of %s", apart, took, each)
					}
				})
				<-time.After(apart)
			}
			waiting.Wait()
			if most := uint64(callers*apart/(2*time.Millisecond)) + 2; started.Load() > most {
				t.Errorf("callers %s apart took %d rounds, want at most %d", apart, started.Load(), most)
			}
		})
	}
}

func TestRoundsAreBoundedAndEndWithTheQueue(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		q, started, stop := run(t, time.Hour)
		var last *Round
		for range 2 * maxRunning {
			last = q.Join()
			<-time.After(time.Second)
		}
		if started.Load() != maxRunning {
			t.Errorf("%d rounds are under way, want %d", started.Load(), maxRunning)
		}
		stop()
		for _, r := range []*Round{last, q.Join()} {
			<-r.Done()
			if _, err := r.Result(); !errors.Is(err, ErrStopped) && !errors.Is(err, context.Canceled) {
				t.Errorf("a round of a stopped queue ended with %v", err)
			}
		}
	})
}
