package faults

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
)

// cut has the calls that fail, with their ports. L is the leader at the start, and a, b, c and d are
// the other voters. So "aL" means that a cannot call L, while L may still call a.
type cut map[string][]Port

// roles names the voters of a cluster of three or five.
func roles(voters int) []string { return strings.Split("Labcd"[:voters], "") }

func allPorts() []Port { return []Port{RaftPort, AdminPort, GossipPort} }

// cutOf returns the cut of the same ports for calls such as "aL,bL".
func cutOf(calls string, ports ...Port) cut {
	k := cut{}
	for call := range strings.SplitSeq(calls, ",") {
		k[call] = ports
	}
	return k
}

func (k cut) String() string {
	var names []string
	for _, call := range slices.Sorted(maps.Keys(k)) {
		if len(k[call]) == 1 {
			call += map[Port]string{RaftPort: "-raft", AdminPort: "-admin"}[k[call][0]]
		}
		names = append(names, call)
	}
	return strings.Join(names, " ") // a comma would get into the paths of the test, and so into lists of files
}

func (k cut) canCall(from, to string, port Port) bool { return !slices.Contains(k[from+to], port) }

// canLead reports whether the other voter can use the leader, which needs no calls to its Raft port.
func (k cut) canLead(leader, other string) bool {
	return k.canCall(leader, other, RaftPort) && k.canCall(leader, other, AdminPort) && k.canCall(other, leader, AdminPort)
}

// leavesInContact reports whether so many of the voters are all in contact with each other.
func (k cut) leavesInContact(count int, voters []string) bool {
	if count == 0 {
		return true
	}
	for i, first := range voters {
		rest := slices.DeleteFunc(slices.Clone(voters[i+1:]), func(other string) bool {
			return !k.canLead(first, other) || !k.canLead(other, first)
		})
		if k.leavesInContact(count-1, rest) {
			return true
		}
	}
	return false
}

// cutsOfThree returns the cuts of the ports that leave two of three voters in contact. Of two cuts that
// differ only in the names of the followers, it returns one.
func cutsOfThree(ports ...Port) (cuts []cut) {
	calls := []string{"La", "Lb", "aL", "bL", "ab", "ba"}
	swap := strings.NewReplacer("a", "b", "b", "a")
	for chosen := 1; chosen < 1<<len(calls); chosen++ {
		k := cut{}
		swapped := cut{}
		for i, call := range calls {
			if chosen&(1<<i) != 0 {
				k[call] = ports
				swapped[swap.Replace(call)] = ports
			}
		}
		if k.String() <= swapped.String() && k.leavesInContact(2, roles(3)) {
			cuts = append(cuts, k)
		}
	}
	return cuts
}

// randomCutOfFive leaves three voters in contact. For every third seed it leaves four, so that three are
// left when the leader is killed. The first leader is seldom among them, since it would simply stay.
func randomCutOfFive(seed uint64) cut {
	random := rand.New(rand.NewPCG(seed, 0))
	spared := roles(5)
	if random.IntN(5) > 0 {
		spared = spared[1:]
	}
	random.Shuffle(len(spared), func(i, j int) { spared[i], spared[j] = spared[j], spared[i] })
	if seed%3 == 0 {
		spared = spared[:4]
	} else {
		spared = spared[:3]
	}
	choices := [][]Port{allPorts(), allPorts(), {AdminPort}, {RaftPort}}
	share := 0.3 + 0.5*random.Float64()
	k := cut{}
	for len(k) == 0 {
		for _, from := range roles(5) {
			for _, to := range roles(5) {
				isSpared := from == to || (slices.Contains(spared, from) && slices.Contains(spared, to))
				if !isSpared && random.Float64() < share {
					k[from+to] = choices[random.IntN(len(choices))]
				}
			}
		}
	}
	return k
}

// Of the 63 cuts among three nodes, 27 break all three links, and 36 leave one. Four of those are the
// same with the followers swapped, and the other 32 make 16 pairs.
func TestListsOfCuts(t *testing.T) {
	if cuts := cutsOfThree(AdminPort); len(cuts) != 20 {
		t.Errorf("there are %d cuts of three: %v", len(cuts), cuts)
	}
	for seed := range uint64(100) {
		k := randomCutOfFive(seed)
		if !k.leavesInContact(3, roles(5)) || k.leavesInContact(5, roles(5)) || fmt.Sprint(k) != fmt.Sprint(randomCutOfFive(seed)) {
			t.Errorf("seed %d gives the cut %v", seed, k)
		}
	}
}
