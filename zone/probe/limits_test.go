package probe

import (
	"fmt"
	"net/netip"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"cadastre/registry"
)

func TestNoSecondExceedsALimit(t *testing.T) {
	for name, c := range map[string]struct {
		perSecond, limit int
		address          func(i int) string
	}{
		"one server":   {1000, ServerQueriesPerSecond, func(int) string { return "10.0.0.1" }},
		"one network":  {1000, NetworkQueriesPerSecond, func(i int) string { return fmt.Sprint("10.0.0.", i) }},
		"one /48":      {1000, NetworkQueriesPerSecond, func(i int) string { return fmt.Sprintf("fd00:0:0:%x::1", i) }},
		"all networks": {0, DefaultQueriesPerSecond, func(i int) string { return fmt.Sprintf("10.0.%d.1", i) }},
		"a slow node":  {10, 10, func(i int) string { return fmt.Sprintf("10.0.%d.1", i) }},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				n := &fakeNetwork{answer: func(q fakeQuery) []byte {
					if q.Question[0].Name[1] == '7' { // repetitions count too
						return nil
					}
					return allHealthy(q)
				}}
				client := n.client(c.perSecond)
				var tests sync.WaitGroup
				for i := range 90 {
					tests.Go(func() {
						client.Session(lenientTLD(), registry.Urgency(i%3)).Test(t.Context(), delegationTo(fmt.Sprintf("d%d.example", i), "a.test/"+c.address(i)))
					})
				}
				tests.Wait()
				if most := busiestSecond(n.take(), func(fakeQuery) bool { return true }); most > c.limit || most < c.limit*3/4 {
					t.Errorf("the busiest second had %d queries, want nearly %d", most, c.limit)
				}
				client.limiter.take(netip.Addr{}, time.Now().Add(2*maxBackOff))
				if left := len(client.limiter.targets) + len(client.limiter.silent); left > 0 {
					t.Errorf("%d addresses and networks are remembered an hour later", left)
				}
			})
		})
	}
}

func TestUrgentTestsPassTheBackground(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		client := (&fakeNetwork{answer: allHealthy}).client(0)
		var tests sync.WaitGroup
		defer tests.Wait()
		for i := range 50 {
			tests.Go(func() {
				client.Session(lenientTLD(), registry.Routine).Test(t.Context(), delegationTo(fmt.Sprintf("d%d.example", i), "a.test", "b.test"))
			})
		}
		<-time.After(5 * time.Second)
		start := time.Now()
		result := client.Session(lenientTLD(), registry.Urgent).Test(t.Context(), delegationTo("shop.example", "a.test", "b.test"))
		if sent, _ := client.Counts(); sent >= 500 || len(result.Findings) > 0 || time.Since(start) > time.Second {
			t.Errorf("with %d of 510 queries sent, the urgent test took %s: %v", sent, time.Since(start), result.Findings)
		}
	})
}

func TestBackOff(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := &fakeNetwork{answer: except(serverB(), silent)}
		client := n.client(0)
		test := func(urgency registry.Urgency) (codes string, wasAsked bool) {
			result := client.Session(lenientTLD(), urgency).Test(t.Context(), delegationTo("shop.example", "a.test", "b.test"))
			return registry.FaultCodes(result.Findings), slices.ContainsFunc(n.take(), func(q fakeQuery) bool { return q.addr == serverB() })
		}
		asked := 0
		for start := time.Now(); time.Since(start) < time.Hour; <-time.After(20 * time.Second) {
			codes, wasAsked := test(registry.Routine)
			if codes != "no_answer" {
				t.Fatalf("the findings are %q", codes)
			}
			if wasAsked {
				asked++
			}
		}
		// Three at once, and one after each of 0.5, 1, 2, 4, 8 and 16 minutes. The next 30 have not passed.
		if asked != 9 {
			t.Errorf("a silent server was asked in %d tests within an hour, want 9", asked)
		}
		n.set(allHealthy)
		for _, urgency := range []registry.Urgency{registry.Decisive, registry.Routine} {
			if codes, wasAsked := test(urgency); codes != "" || !wasAsked {
				t.Errorf("urgency %d, once the server is back: %q, asked: %v", urgency, codes, wasAsked)
			}
		}
	})
}
