package dnsedge

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/miekg/dns"
)

// TestDifferencesInSteps sends the same changes in one step, in several, and in one for each publication.
func TestDifferencesInSteps(t *testing.T) {
	z := newTransferZone()
	z.step(t, manyDelegations(20))
	s := serveTransfers(t, z, TransferConfig{Allow: []TransferRule{fromLoopback()}}, nil)
	whole := func() []string {
		rrs, err := fetch(t, s, axfr(), &dns.Transfer{})
		if err != nil {
			t.Fatal(err)
		}
		return slices.Sorted(slices.Values(rrs[1:]))
	}
	old, from := whole(), z.serial
	for i := range 12 {
		z.step(t, fmt.Sprintf("name-%05d.example. 60 IN NS ns%d.net.\n", i%3, i%2), fmt.Sprintf("name-%05d.example", 3+i))
	}
	for limit, want := range map[int][2]int{1: {12, 12}, 2000: {2, 6}, 1 << 20: {1, 1}} {
		var answer []string
		stream := &recordStream{ctx: t.Context(), request: ixfr(from), session: &tsigSession{}, send: func(message []byte) error {
			m := new(dns.Msg)
			err := m.Unpack(message)
			for _, rr := range m.Answer {
				answer = append(answer, strings.Join(strings.Fields(rr.String()), " "))
			}
			return err
		}}
		steps := 0
		err := z.Snapshot(t.Context(), "example", func(_ context.Context, state Snapshot) error {
			return stream.differences(state, func(fn func(*diff) error) error {
				return eachDiff(state, from, limit, func(d *diff) error { steps++; return fn(d) })
			})
		})
		if got := zoneAfter(t, old, answer); err != nil || !slices.Equal(got, whole()) || steps < want[0] || steps > want[1] {
			t.Errorf("steps of %d octets: %d, want %v; they lead to %v, %v", limit, steps, want, got, err)
		}
	}
}

// TestLongTransferIsStreamed has more change than one step holds, in a way that leaves little to send.
func TestLongTransferIsStreamed(t *testing.T) {
	z := newTransferZone()
	text := func(i, version int) string {
		return fmt.Sprintf("t%d.example. 60 IN TXT%s\nt%d.example. 60 IN A 192.0.2.%d\n", i, strings.Repeat(" "+strings.Repeat("x", 250), 200), i, version)
	}
	const names = 60
	for i := range names {
		z.step(t, text(i, 1))
	}
	from := z.serial
	for i := range names {
		z.step(t, text(i, 2))
	}
	s := serveTransfers(t, z, TransferConfig{Allow: []TransferRule{fromLoopback()}}, nil)
	answer, err := fetch(t, s, ixfr(from), &dns.Transfer{})
	// 6 MB make two steps. Each has two SOA records, and so has the whole.
	if want := 2*names + 2*2 + 2; err != nil || len(answer) != want {
		t.Errorf("%d records, want %d: %v", len(answer), want, err)
	}
}

// TestRolloverIsSentAsChanges: new signatures are sent as such until they are larger than the zone.
func TestRolloverIsSentAsChanges(t *testing.T) {
	const names = 4000
	// A signature is about half of its name's records, so the old and the new ones of 80 % of the names
	// are smaller than the zone. Without the name servers, they are larger.
	for _, test := range []struct {
		servers, want int
	}{{3, 2*names*8/10 + 4}, {0, 2*names + 3}} {
		signedBy := func(tag, count int) string {
			var text strings.Builder
			for i := range count {
				owner := fmt.Sprintf("name-%04d.example. 600 IN", i)
				for server := range test.servers {
					fmt.Fprintf(&text, "%s NS ns%d.net.\n", owner, server)
				}
				fmt.Fprintf(&text, "%s A 192.0.2.1\n%[1]s RRSIG A 13 2 600 20300101000000 20200101000000 %d example. %s\n", owner, tag, strings.Repeat("A", 88))
			}
			return text.String()
		}
		z := newTransferZone()
		z.step(t, signedBy(1, names))
		from := z.serial
		z.step(t, signedBy(2, names*8/10))
		s := serveTransfers(t, z, TransferConfig{Allow: []TransferRule{fromLoopback()}}, nil)
		if answer, err := fetch(t, s, ixfr(from), &dns.Transfer{}); err != nil || len(answer) != test.want {
			t.Errorf("with %d name servers: %d records, want %d: %v", test.servers, len(answer), test.want, err)
		}
	}
}

// slowSnapshot takes its time for each change and each owner, as a zone of millions of names does for many.
type slowSnapshot struct {
	Snapshot
	perChange, perOwner time.Duration
}

func (s slowSnapshot) Changes(from uint32, fn func(Change) error) (bool, error) {
	return s.Snapshot.Changes(from, func(c Change) error { time.Sleep(s.perChange); return fn(c) })
}

func (s slowSnapshot) EachOwner(fn func([]byte) error) error {
	return s.Snapshot.EachOwner(func(rrs []byte) error { time.Sleep(s.perOwner); return fn(rrs) })
}

// TestTransferBeginsInTime: however long the journal and the zone take to read, the first message comes while Knot DNS waits.
func TestTransferBeginsInTime(t *testing.T) {
	const names, kept, knotWaits = 400, 50, 5 * time.Second
	z := newTransferZone()
	z.step(t, "")
	from := z.serial
	for i := range names { // about 80 make a step
		z.step(t, fmt.Sprintf("t%d.example. 60 IN TXT%s\n", i, strings.Repeat(" "+strings.Repeat("x", 250), 200)))
	}
	for i := kept; i < names; i++ {
		z.step(t, "", fmt.Sprintf("t%d.example", i))
	}
	for _, test := range []struct {
		name                string
		perChange, perOwner time.Duration
		want                string
	}{
		{"slow journal, of which a part outweighs the zone", 5 * time.Millisecond, 0, kindWhole},
		{"slow zone", 0, 200 * time.Millisecond, kindDiff},
		{"both slow", 5 * time.Millisecond, 200 * time.Millisecond, kindDiff},
	} {
		synctest.Test(t, func(t *testing.T) {
			began, silence := time.Now(), time.Duration(0)
			stream := &recordStream{ctx: t.Context(), request: ixfr(from), session: &tsigSession{}, send: func([]byte) error {
				silence, began = max(silence, time.Since(began)), time.Now()
				return nil
			}}
			run := &transferRun{from: &dns.SOA{Serial: from}, query: &slowQuery{transport: TCP}, stream: stream}
			err := z.Snapshot(t.Context(), "example", func(_ context.Context, state Snapshot) error {
				return new(primary).send(run, slowSnapshot{state, test.perChange, test.perOwner})
			})
			if err != nil || run.kind != test.want || silence >= knotWaits {
				t.Errorf("%s: %s after a silence of %s, want %s within %s: %v", test.name, run.kind, silence, test.want, knotWaits, err)
			}
		})
	}
}
