package sweep

import (
	"slices"
	"strings"
	"testing"
	"time"
)

func TestMarks(t *testing.T) {
	const ms = time.Millisecond
	for _, c := range []struct {
		why          string
		small, large figure
		want         []string
	}{
		{"a page that stays fast", figure{node: 2 * ms}, figure{name: "console /hosts", node: 15 * ms}, nil},
		{"node and command count together", figure{node: 50 * ms}, figure{node: 60 * ms, command: 50 * ms}, []string{"SLOW"}},
		{"a cache hides a slow first run", figure{node: ms}, figure{node: ms, first: 900 * ms}, []string{"SLOW at first, 900 ms"}},
		{"a page reads all to show as much", figure{node: 8 * ms, bytes: 900}, figure{name: "console /hosts", node: 80 * ms, bytes: 900}, []string{"GROWS"}},
		{"a page grows with its answer", figure{node: 8 * ms, bytes: 900}, figure{name: "console /hosts", node: 80 * ms, bytes: 9000}, nil},
		{"a sort may read all", figure{node: 8 * ms}, figure{name: "console /hosts?sort=name", node: 80 * ms}, nil},
		{"a job grows with the square", figure{node: 10 * ms}, figure{node: time.Second, isJob: true}, []string{"GROWS"}},
		{"a job stops changes", figure{node: 100 * ms}, figure{node: time.Second, heldUp: 700 * ms, isJob: true}, []string{"HELD UP EPP for 0.7 s"}},
		{"a job says nothing", figure{node: time.Second}, figure{node: 9 * time.Second, silence: 4 * time.Second, isJob: true}, []string{"SILENT for 4 s"}},
		{"a command waits for a processor", figure{command: 50 * ms}, figure{command: 50 * ms, silence: 4 * time.Second}, nil},
	} {
		if got := marks(&c.large, &c.small, 10); !slices.Equal(got, c.want) {
			t.Errorf("%s: %q, want %q", c.why, got, c.want)
		}
	}
}

func TestOnlyAnUntimedFeatureFails(t *testing.T) {
	slow := figure{name: "console /slow", node: time.Minute}
	if text, err := report([]*results{{names: 300, figures: []figure{slow}}}, 0); err != nil || !strings.Contains(text, "console /slow  SLOW") {
		t.Errorf("a slow page gives %v and:\n%s", err, text)
	}
	_, lacking := fixedSamples().fillPath("/parcels/{id}")
	small := &results{names: 300, figures: []figure{slow, {name: "console /parcels/{id}", err: lacking}}}
	text, err := report([]*results{small, {names: 3000, figures: []figure{slow}}}, 0)
	if err == nil || !strings.Contains(text, "console /parcels/{id}, at 300 names: there is no sample for {id}") {
		t.Errorf("a page without a sample gives %v and:\n%s", err, text)
	}
}
