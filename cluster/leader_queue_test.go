package cluster

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/test/clustertest"
)

// forwardTo runs a queue whose leader answers after the round trip. It returns a function that
// has a command carried, and one that ends the queue and returns the sizes of its calls.
func forwardTo(t *testing.T, roundTrip time.Duration) (carry func(number int), end func() []int) {
	ps := &leaderQueue{wake: make(chan struct{}, 1)}
	var mu sync.Mutex
	var sizes []int
	send := func(_ context.Context, leaderID string, commands []*fsmpb.Command) []outcomeOf {
		mu.Lock()
		sizes = append(sizes, len(commands))
		mu.Unlock()
		<-time.After(roundTrip)
		outcomes := make([]outcomeOf, len(commands))
		for i, c := range commands {
			outcomes[i] = outcomeOf{result: &fsmpb.Result{Index: c.GetRequestId().GetCounter()}}
			if leaderID != "n1" {
				outcomes[i] = outcomeOf{err: fmt.Errorf("sent to %s", leaderID)}
			}
		}
		return outcomes
	}
	var worker sync.WaitGroup
	ctx, cancel := context.WithCancel(t.Context())
	worker.Go(func() { ps.work(ctx, send) })
	carry = func(number int) {
		result, err := ps.carry(ctx, "n1", &fsmpb.Command{RequestId: &fsmpb.RequestID{Counter: uint64(number)}})
		if err != nil || result.GetIndex() != uint64(number) {
			t.Errorf("command %d: %v, %v", number, result, err)
		}
	}
	return carry, func() []int { cancel(); worker.Wait(); return sizes }
}

func TestProposalsShareCalls(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		carry, end := forwardTo(t, 2*time.Millisecond)
		var callers sync.WaitGroup
		for i := range 100 {
			callers.Go(func() { carry(i) })
			synctest.Wait()
		}
		callers.Wait()
		if sizes, want := end(), []int{1, 99}; !slices.Equal(sizes, want) {
			t.Errorf("commands per call %v, want %v", sizes, want)
		}
	})
}

// With 200 commands a second and a leader 400 ms away, 80 calls are under way at once.
func TestProposalsDoNotWaitForADistantAnswer(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const roundTrip = 400 * time.Millisecond
		carry, end := forwardTo(t, roundTrip)
		defer end()
		var callers sync.WaitGroup
		for i := range 200 {
			callers.Go(func() {
				began := time.Now()
				if carry(i); time.Since(began) != roundTrip {
					t.Errorf("command %d took %v", i, time.Since(began))
				}
			})
			<-time.After(5 * time.Millisecond)
		}
		callers.Wait()
	})
}

func TestProposalsTakeWhatFitsAndHasOneLeader(t *testing.T) {
	ps := &leaderQueue{wake: make(chan struct{}, 1)}
	for _, p := range []*forwarded{
		{leaderID: "n1", bytes: maxForwardedBytes - 1}, {leaderID: "n1", bytes: 1}, {leaderID: "n1", bytes: 1},
		{leaderID: "n2", bytes: 2 * maxForwardedBytes}, {leaderID: "n2", bytes: 1},
	} {
		if err := ps.add(p); err != nil {
			t.Fatal(err)
		}
	}
	for range maxForwardedCommands {
		if err := ps.add(&forwarded{leaderID: "n2", bytes: 1}); err != nil {
			t.Fatal(err)
		}
	}
	var sizes []int
	for batch := ps.take(); len(batch) > 0; batch = ps.take() {
		sizes = append(sizes, len(batch))
	}
	if want := []int{2, 1, 1, maxForwardedCommands, 1}; !slices.Equal(sizes, want) {
		t.Errorf("commands per call %v, want %v", sizes, want)
	}
}

func TestProposalsTellUnsentFromSent(t *testing.T) {
	ps := &leaderQueue{wake: make(chan struct{}, 1)}
	ended, cancel := context.WithCancel(clustertest.Context(t))
	cancel()
	if _, err := ps.carry(ended, "n1", &fsmpb.Command{}); !errors.Is(err, registry.CodeUnavailable) {
		t.Errorf("not sent: %v", err)
	}
	ctx, cancel := context.WithCancel(clustertest.Context(t))
	done := make(chan error, 1)
	go func() {
		_, err := ps.carry(ctx, "n1", &fsmpb.Command{})
		done <- err
	}()
	var batch []*forwarded
	clustertest.Eventually(t, "it waits", func() bool { batch = ps.take(); return len(batch) == 1 })
	cancel()
	if err := <-done; classify(err) != outcomeMaybe {
		t.Errorf("sent: %v", err)
	}
	ps.close()
	if _, err := ps.carry(clustertest.Context(t), "n1", &fsmpb.Command{}); !errors.Is(err, registry.CodeUnavailable) {
		t.Errorf("closed: %v", err)
	}
}
