package cluster

import (
	"testing"
	"time"
)

// awaitRetreat returns to whom the leader L hands over and after how long, or "" if it stays for two hours.
func awaitRetreat(timer *retreatTimer, others ...contender) (string, time.Duration) {
	start := time.Now()
	ranked := append([]contender{{id: "L", keepsUp: true, tellsContacts: true}}, others...)
	for waited := time.Duration(0); waited < 2*time.Hour; waited += placementInterval {
		if successor, isDue := timer.look(start.Add(waited), "L", ranked); isDue {
			timer.follow(successor.id, "L")
			return successor.id, waited
		}
	}
	return "", 0
}

func usable(id string) contender {
	return contender{id: id, keepsUp: true, hasKeys: true, contacts: 1, tellsContacts: true}
}

func unknown(id string) contender { return contender{id: id, keepsUp: true} }

func TestWhoFollowsALeaderWithoutContact(t *testing.T) {
	keyless, full, behind, cutOff := usable("a"), usable("a"), usable("a"), usable("a")
	keyless.hasKeys = false
	full.isDiskLow = true
	behind.keepsUp = false
	cutOff.contacts = 0
	alsoCutOff := contender{id: "b", keepsUp: true, tellsContacts: true}
	for _, tt := range []struct {
		name        string
		a, b        contender
		predecessor string
		want        string
	}{
		{name: "the first by rank", a: usable("a"), b: usable("b"), want: "a"},
		{name: "also if it has led before", a: usable("a"), b: usable("b"), predecessor: "a", want: "a"},
		{name: "one with the keys", a: keyless, b: usable("b"), want: "b"},
		{name: "one without keys rather than a guess", a: keyless, b: unknown("b"), want: "a"},
		{name: "one with room on its disk", a: full, b: usable("b"), want: "b"},
		{name: "one that Raft reaches", a: behind, b: unknown("b"), want: "b"},
		{name: "a guess rather than one that is cut off", a: cutOff, b: unknown("b"), want: "b"},
		{name: "no guess at the one that has just handed over", a: unknown("a"), b: unknown("b"), predecessor: "a", want: "b"},
		{name: "nobody if all are cut off", a: cutOff, b: alsoCutOff},
	} {
		got, waited := awaitRetreat(&retreatTimer{predecessor: tt.predecessor}, tt.a, tt.b)
		if got != tt.want || (got != "" && waited != 30*time.Second) {
			t.Errorf("%s: leadership goes to %q after %s, want %q after 30s", tt.name, got, waited, tt.want)
		}
	}
}

// No admin port answers, and leadership comes back each time.
func TestGuessesComeEverMoreSeldom(t *testing.T) {
	var timer retreatTimer
	for i, seconds := range []int{30, 60, 120, 240, 480, 960, 1920, 3600, 3600} {
		want := []string{"a", "b"}[i%2]
		if got, waited := awaitRetreat(&timer, unknown("a"), unknown("b")); got != want || waited != time.Duration(seconds)*time.Second {
			t.Errorf("handover %d goes to %q after %s, want %s after %d s", i+1, got, waited, want, seconds)
		}
	}
	if got, waited := awaitRetreat(&timer, unknown("a"), usable("b")); got != "b" || waited != 30*time.Second {
		t.Errorf("once b is known to have contact, leadership goes to %q after %s", got, waited)
	}
}
