package escrow_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"cadastre/escrow"
	"cadastre/fsm/fsmpb"
)

// TestPastKnowsListsAndRemovedTLDs: neither has versions that are found by name, and a later change
// of either must leave a midnight as it was.
func TestPastKnowsListsAndRemovedTLDs(t *testing.T) {
	w := newWorld(t, 1, "example", "test")
	evenings := map[time.Time]map[string]string{}
	for range 12 {
		for range 4 {
			labels := []string{[]string{"aa", "aa-b", "ab", "www", "zz"}[w.random.IntN(5)]}
			if !w.send("", &fsmpb.Command{Body: &fsmpb.Command_ReservedRemove{ReservedRemove: &fsmpb.ReservedRemove{Tld: "example", Labels: labels}}}).IsSuccess() {
				w.must("", &fsmpb.Command{Body: &fsmpb.Command_ReservedLoad{ReservedLoad: &fsmpb.ReservedLoad{Tld: "example", Labels: labels}}})
			}
		}
		w.day(0)
		deposit, _ := w.write(escrow.Request{TLD: "example", Type: escrow.Full})
		w.pass(w.Now.Add(time.Millisecond))
		evenings[w.Now] = lines(t, deposit)
	}
	w.must("", &fsmpb.Command{Body: &fsmpb.Command_TldRemove{TldRemove: &fsmpb.TLDRemove{Tld: "test"}}})
	for midnight, want := range evenings {
		deposit, _ := w.write(escrow.Request{TLD: "example", Type: escrow.Full, At: midnight})
		if difference := cmp.Diff(want, lines(t, deposit)); difference != "" {
			t.Fatalf("%v:\n%s", midnight, difference)
		}
		before := evenings[midnight.AddDate(0, 0, -1)]
		if before == nil {
			continue
		}
		changes, _ := w.write(escrow.Request{TLD: "example", Type: escrow.Diff, At: midnight})
		for _, name := range []string{"aa.example", "aa-b.example"} { // as names they sort the other way round
			if key := "rdeNNDN " + name; strings.Contains(changes, ">"+name) != (before[key] != want[key]) {
				t.Errorf("%s went from %q to %q:\n%s", name, before[key], want[key], changes)
			}
		}
	}
}

func TestGroupFiles(t *testing.T) {
	part := func(n, resend int) string { return fmt.Sprintf("in/example_2027-03-01_full_S%d_R%d.ryde", n, resend) }
	got, err := escrow.GroupFiles([]string{part(2, 0), "any.xml", part(1, 1), part(1, 0), "any.sig"})
	if want := [][]string{{part(1, 0), part(2, 0)}, {"any.xml"}, {part(1, 1)}}; err != nil || !cmp.Equal(got, want) {
		t.Errorf("%q, %v", got, err)
	}
	if _, err := escrow.GroupFiles([]string{part(1, 0), part(3, 0)}); !strings.Contains(fmt.Sprint(err), "S2 is missing") {
		t.Errorf("without the second part: %v", err)
	}
}
