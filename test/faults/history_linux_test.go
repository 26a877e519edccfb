package faults

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"cadastre/test/bench/load"
)

func TestCheckerOfHistories(t *testing.T) {
	began := time.Now()
	op := func(sent, answered time.Duration, v verb, value string, result outcome) *operation {
		return &operation{object: "c", verb: v, value: value, outcome: result, sent: began.Add(sent), answered: began.Add(answered)}
	}
	created := op(1, 2, verbCreate, "a", outcomeDone)
	for name, c := range map[string]struct {
		after   []*operation
		isLegal bool
	}{
		"reads beside an update see it or not": {[]*operation{op(3, 9, verbUpdate, "b", outcomeDone), op(4, 5, verbRead, "a", outcomeDone), op(6, 7, verbRead, "b", outcomeDone)}, true},
		"an unanswered update never happens":   {[]*operation{op(3, 4, verbUpdate, "b", outcomeUnknown), op(5, 6, verbRead, "a", outcomeDone)}, true},
		"an unanswered update happens late":    {[]*operation{op(3, 4, verbUpdate, "b", outcomeUnknown), op(5, 6, verbRead, "a", outcomeDone), op(7, 8, verbRead, "b", outcomeDone)}, true},
		"a second create is refused":           {[]*operation{op(3, 4, verbCreate, "b", outcomeRefused)}, true},
		"a stale read":                         {[]*operation{op(3, 4, verbUpdate, "b", outcomeDone), op(5, 6, verbRead, "a", outcomeDone)}, false},
		"a read goes back":                     {[]*operation{op(3, 9, verbUpdate, "b", outcomeDone), op(4, 5, verbRead, "b", outcomeDone), op(6, 7, verbRead, "a", outcomeDone)}, false},
		"a lost create":                        {[]*operation{op(3, 4, verbUpdate, "b", outcomeRefused)}, false},
		"two creates succeed":                  {[]*operation{op(1, 4, verbCreate, "b", outcomeDone)}, false},
		"an unanswered update happens twice": {[]*operation{op(3, 4, verbUpdate, "b", outcomeUnknown), op(5, 6, verbRead, "b", outcomeDone),
			op(7, 8, verbUpdate, "c", outcomeDone), op(9, 10, verbRead, "b", outcomeDone)}, false},
	} {
		_, err := (&history{began: began, operations: append(c.after, created)}).check(nil)
		if (c.isLegal && err != nil) || (!c.isLegal && !errors.Is(err, errNotLinearizable)) {
			t.Errorf("%s: %v", name, err)
		}
	}
}

// TestStoryLinearizable records the answers of all nodes, some tens of milliseconds apart, while
// the leader is cut off, stopped, replaced and without power.
func TestStoryLinearizable(t *testing.T) {
	t.Parallel()
	layout, err := NamedLayout("region")
	must(t, err)
	layout.Replicas = 1
	c := startCluster(t, Config{Layout: layout, DiskBytes: testDiskBytes})
	r := load.NewRegistrar(c.Info())
	h, stop := recordHistory(r, c.Info(), 50*time.Millisecond)
	stop = sync.OnceFunc(stop)
	t.Cleanup(stop)
	all, voters := []string{"n1", "n2", "n3", "n4"}, []string{"n1", "n2", "n3"}
	writesThrough(t, h, all...)
	for _, fault := range []struct {
		name       string
		begin, end func(leader string) error
	}{
		{"only the replica hears the leader", func(id string) error { return c.CutBoth(id, c.Others(id, false)...) }, func(string) error { return c.Heal() }},
		{"the leader is stopped", func(id string) error { return c.Signal(id, syscall.SIGSTOP) }, func(id string) error { return c.Signal(id, syscall.SIGCONT) }},
		{"the leader loses power", func(id string) error { return c.CutPower(id) }, c.StartNode},
	} {
		t.Log(fault.name)
		leader, err := c.Leader(t.Context(), settleTimeout, "")
		must(t, err)
		must(t, fault.begin(leader))
		writesThrough(t, h, c.Others(leader, false)...)
		must(t, fault.end(leader))
		writesThrough(t, h, all...)
	}
	for _, id := range voters {
		must(t, c.Lead(t.Context(), id))
		writesThrough(t, h, all...)
	}
	must(t, c.CutPower(all...))
	for _, id := range all {
		must(t, c.StartNode(id))
	}
	writesThrough(t, h, all...)
	stop()
	summary, err := h.check(c.Info().Nodes)
	must(t, err)
	t.Log(summary)
	staleReadIsFound(t, c, r, h)
}

// writesThrough waits until each of the nodes has done a write that was sent from now on.
func writesThrough(t *testing.T, h *history, ids ...string) {
	t.Helper()
	since := time.Now()
	must(t, eventually(t.Context(), settleTimeout, "writes", func(context.Context) error {
		h.mu.Lock()
		defer h.mu.Unlock()
		done := make(map[string]bool)
		for _, o := range h.operations {
			done[o.node] = done[o.node] || (o.verb != verbRead && o.outcome == outcomeDone && o.sent.After(since))
		}
		for _, id := range ids {
			if !done[id] {
				return errors.Join(fmt.Errorf("none through %s", id), h.unexpected)
			}
		}
		return nil
	}))
}

// staleReadIsFound shows that the check can fail. WHOIS answers from what a node has, so that a
// replica that is cut off does not know a new name.
func staleReadIsFound(t *testing.T, c *Cluster, r *load.Registrar, h *history) {
	const name = "stale.example"
	must(t, c.CutBoth("n4", c.Others("n4", true)...))
	if !h.send(openSession(t, r, c.Info().Nodes[0]), &operation{node: "n1", object: name, verb: verbCreate, value: registered}) {
		t.Fatal("the create has no answer")
	}
	read := &operation{node: "n4", object: name, verb: verbRead, outcome: outcomeDone, sent: time.Now()}
	conn, err := net.DialTimeout("tcp", c.Info().Nodes[3].WHOIS, settleTimeout)
	must(t, err)
	defer conn.Close()
	must(t, conn.SetDeadline(time.Now().Add(settleTimeout)))
	_, err = fmt.Fprintf(conn, "%s\r\n", name)
	must(t, err)
	answer, err := io.ReadAll(conn)
	must(t, err)
	if read.answered = time.Now(); strings.Contains(string(answer), "Creation Date") {
		read.value = registered
	}
	h.add(read, nil)
	if _, err := h.check(nil); !errors.Is(err, errNotLinearizable) || !strings.HasPrefix(err.Error(), name) {
		t.Errorf("with the answer of WHOIS in the history: %v\n%s", err, answer)
	}
}
