package cluster

import (
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"cadastre/cluster/clusterpb"
	"cadastre/cluster/health"
	"cadastre/registry"
	"cadastre/store"
	"cadastre/test/clustertest"
)

func placed(id string, priority uint32, ms int) contender {
	return contender{id: id, isFit: true, priority: priority, toMajority: time.Duration(ms) * time.Millisecond}
}

func inContact(c contender, contacts int) contender {
	c.contacts = contacts
	return c
}

func TestWhoIsBetterPlaced(t *testing.T) {
	for _, tt := range []struct {
		name          string
		other, leader contender
		want          bool
	}{
		{"clearly nearer", placed("b", 0, 80), placed("a", 0, 150), true},
		{"a fifth nearer", placed("b", 0, 120), placed("a", 0, 150), true},
		{"less than a fifth nearer", placed("b", 0, 121), placed("a", 0, 150), false},
		{"nearer by less than 10 ms", placed("b", 0, 1), placed("a", 0, 10), false},
		{"not measured", placed("b", 0, 0), placed("a", 0, 150), false},
		{"the leader is not measured", placed("b", 0, 20), placed("a", 0, 0), false},
		{"preferred but distant", placed("b", 1, 150), placed("a", 0, 80), true},
		{"near but not preferred", placed("b", 0, 80), placed("a", 1, 150), false},
		{"more contact, but distant and not preferred", inContact(placed("b", 0, 150), 2), inContact(placed("a", 1, 80), 1), true},
		{"near and preferred, but less contact", inContact(placed("b", 1, 80), 1), inContact(placed("a", 0, 150), 2), false},
		{"more contact but unfit", contender{id: "b", contacts: 2}, inContact(placed("a", 0, 150), 1), false},
		{"preferred but unfit", contender{id: "b", priority: 9}, placed("a", 0, 150), false},
	} {
		if got := tt.other.isBetterThan(tt.leader); got != tt.want {
			t.Errorf("%s: %t, want %t", tt.name, got, tt.want)
		}
	}
}

func TestLeaderMovesOnlyAfterASteadyMinute(t *testing.T) {
	var timer moveTimer
	start := time.Now()
	better, unfit := []contender{placed("n1", 0, 80), placed("n3", 0, 150)}, []contender{placed("n3", 0, 150), {id: "n1"}}
	for _, step := range []struct {
		second int
		voters []contender
		want   string
	}{
		{0, better, ""}, {58, better, ""}, {59, unfit, ""}, {60, better, ""}, {119, better, ""}, {120, better, "n1"},
		{239, better, ""}, {240, better, "n1"}, {479, better, ""}, {480, better, "n1"}, // each attempt fails
	} {
		now := start.Add(time.Duration(step.second) * time.Second)
		got := timer.look(now, "n3", step.voters, time.Minute)
		if got != step.want {
			t.Errorf("after %d s leadership goes to %q, want %q", step.second, got, step.want)
		}
		if got != "" {
			timer.failed(now)
		}
	}
}

// The preferred voter fails five minutes after each handover, then stays well for two hours.
func TestLeaderReturnsLaterToAVoterThatKeepsFailing(t *testing.T) {
	var timer moveTimer
	now, voters := time.Now(), []contender{placed("n1", 1, 80), placed("n2", 0, 80)}
	for i, step := range []struct{ wait, leads int }{ // minutes
		{1, 5}, {2, 5}, {4, 5}, {8, 5}, {16, 5}, {32, 5}, {60, 5}, {60, 120}, {1, 5},
	} {
		timer.beginTerm(now)
		began := now
		for timer.look(now, "n2", voters, time.Minute) == "" {
			now = now.Add(placementInterval)
		}
		if waited := now.Sub(began); waited != time.Duration(step.wait)*time.Minute {
			t.Errorf("handover %d comes after %s, want %d minutes", i+1, waited, step.wait)
		}
		timer.movedAt = now
		now = now.Add(time.Duration(step.leads) * time.Minute)
	}
}

// The leader may learn some seconds before the others that a node has gone.
func TestMoreContactMustLastLongerThanNewsTakes(t *testing.T) {
	voters := []contender{inContact(placed("n2", 0, 80), 2), inContact(placed("n1", 0, 80), 1)}
	for after, want := range map[time.Duration]time.Duration{time.Second: 15 * time.Second, time.Minute: time.Minute} {
		var timer moveTimer
		start := time.Now()
		waited := time.Duration(0)
		for timer.look(start.Add(waited), "n1", voters, after) == "" {
			waited += time.Second
		}
		if waited != want {
			t.Errorf("with move_after %s the leader moves after %s, want %s", after, waited, want)
		}
	}
}

// n2 leads, and n1 is preferred.
func TestLeaderGoesWhereItCutsNoVoterOff(t *testing.T) {
	c := startFakeCluster(t, "n2", "n1", "n2", "n3")
	ids := []string{"n1", "n2", "n3"}
	c.nodes["n1"].server.SetPlacement(PlacementSettings{Priority: 1})
	for _, tt := range []struct {
		name       string
		unanswered map[string][]string
		want       string
	}{
		{"all links work", nil, "n1"},
		{"the link between n1 and n3 is cut", map[string][]string{"n1": {"n3"}, "n3": {"n1"}}, "n2"},
		{"only n3 can connect", map[string][]string{"n1": {"n3"}}, "n2"},
		{"n3 is down for all", map[string][]string{"n1": {"n3"}, "n2": {"n3"}}, "n1"},
		{"only n3 can connect to both others", map[string][]string{"n1": {"n3"}, "n2": {"n1"}}, "n3"},
	} {
		c.group.mu.Lock()
		for id, r := range c.rafts {
			r.unanswered = tt.unanswered[id]
		}
		c.group.mu.Unlock()
		c.rafts["n2"].setSilent(tt.unanswered["n2"]...)
		ctx := clustertest.Context(t)
		var report *contactReport
		for _, id := range []string{"n1", "n3", "n2"} {
			report = c.nodes[id].server.findContacts(ctx, &contactWatch{}, ids)
		}
		voters := c.nodes["n2"].server.contenders(ctx, report)
		rank(voters)
		if voters[0].id != tt.want {
			t.Errorf("%s: the voters are ranked as %+v, want %s first", tt.name, voters, tt.want)
		}
	}
}

func TestKeysDecideBeforeContactAndDistance(t *testing.T) {
	voter := func(id string, contacts, ms int, keys ...string) contender {
		c := inContact(placed(id, 0, ms), contacts)
		c.keys = keys
		return c
	}
	unready := voter("a", 2, 80, "ksk", "zsk")
	unready.isFit = false
	for _, tt := range []struct {
		name         string
		leader, a, b contender
		want         string
	}{
		{"the leader has no keys", voter("L", 2, 10), voter("a", 2, 20), voter("b", 1, 150, "ksk", "zsk"), "b"},
		{"it lacks one", voter("L", 2, 10, "ksk"), voter("a", 2, 150, "ksk", "zsk"), voter("b", 2, 80, "ksk", "zsk"), "b"},
		{"it alone has all", voter("L", 1, 150, "ksk", "zsk"), voter("a", 2, 10, "zsk"), voter("b", 1, 10), ""},
		{"their holder is cut off", voter("L", 1, 80), voter("a", 0, 10, "ksk", "zsk"), voter("b", 1, 80), ""},
		{"their holder is not ready", voter("L", 2, 150), unready, voter("b", 2, 80), "b"},
		{"one is lost, and contact decides", voter("L", 1, 80, "zsk"), voter("a", 2, 80, "zsk"), voter("b", 1, 80, "zsk"), "a"},
		{"all are lost, and distance decides", voter("L", 2, 150), voter("a", 2, 150), voter("b", 2, 80), "b"},
		{"no key is given up for another", voter("L", 2, 150, "zsk"), voter("a", 2, 10, "ksk"), voter("b", 2, 80, "zsk"), "b"},
	} {
		voters := []contender{tt.leader, tt.a, tt.b}
		judgeKeys(voters, tt.leader.keys)
		rank(voters)
		var timer moveTimer
		start := time.Now()
		timer.look(start, "L", voters, time.Minute)
		if got := timer.look(start.Add(time.Minute), "L", voters, time.Minute); got != tt.want {
			t.Errorf("%s: leadership goes to %q, want %q", tt.name, got, tt.want)
		}
	}
}

// n1 leads and is meant to stay. Only n3 has the active key, and only n1 one that stands by.
func TestLeaderWithoutKeysHandsOver(t *testing.T) {
	t.Parallel() // it waits most of the time
	c, key := signedFakeCluster(t, func(tx *store.Tx) {
		tx.PutZoneKey(&registry.ZoneKey{TLD: "example", ID: "0b", Role: registry.KeyCSK, Algorithm: 13, PublicKey: make([]byte, 64), State: registry.KeyStandby})
	})
	c.nodes["n3"].keys.set(key.ID, true)
	c.nodes["n1"].keys.set("0b", true)
	c.rafts["n1"].handsOver = true
	for id, n := range c.nodes {
		n.server.SetPlacement(PlacementSettings{MoveAfter: 100 * time.Millisecond, Stay: true})
		clustertest.Background(t, "placement of "+id, n.server.RunPlacement)
	}
	clustertest.Eventually(t, "n3 leads", c.rafts["n3"].IsLeader)
}

// Whatever the layout, measurements that are off by up to 5 % never bring a leader back.
func TestLeaderDoesNotFlap(t *testing.T) {
	for seed := range uint64(200) {
		random := rand.New(rand.NewPCG(seed, 1))
		ids := []string{"a", "b", "c", "d", "e"}
		actual := map[string]int{}
		for _, id := range ids {
			actual[id] = 1 + random.IntN(300)
		}
		var timer moveTimer
		now, led := time.Now(), []string{"a"}
		for range 1000 {
			var voters []contender
			for _, id := range ids {
				voters = append(voters, contender{id: id, isFit: true, toMajority: time.Duration(actual[id]*(950+random.IntN(101))) * time.Microsecond})
			}
			rank(voters)
			for i, c := range voters {
				ids[i] = c.id
			}
			now = now.Add(placementInterval)
			if to := timer.look(now, led[len(led)-1], voters, DefaultMoveAfter); slices.Contains(led, to) {
				t.Fatalf("seed %d: with %v the leaders were %v, and %s again", seed, actual, led, to)
			} else if to != "" {
				timer, led = moveTimer{}, append(led, to)
			}
		}
		if last, best := actual[led[len(led)-1]], actual[ids[0]]; last > best*3/2+12 {
			t.Errorf("seed %d: with %v the leaders were %v", seed, actual, led)
		}
	}
}

// The voters are 80, 150 and 220 ms apart, and the worst placed one leads.
func TestLeaderGoesWhereItsMajorityIsNear(t *testing.T) {
	t.Parallel() // it waits most of the time
	const ms, moveAfter = time.Millisecond, 100 * time.Millisecond
	c := startFakeCluster(t, "n3", "n1", "n2", "n3")
	trips := map[string]map[string]time.Duration{
		"n1": {"n2": 80 * ms, "n3": 150 * ms}, "n2": {"n1": 81 * ms, "n3": 220 * ms}, "n3": {"n1": 150 * ms, "n2": 220 * ms},
	}
	c.group.mu.Lock()
	for id, r := range c.rafts {
		r.trips, r.handsOver = trips[id], true
	}
	c.group.mu.Unlock()
	// n1 and n2 are equally well placed, so the first of them that the leader finds in contact wins.
	for _, id := range []string{"n1", "n2", "n3"} {
		server := c.nodes[id].server
		server.SetPlacement(PlacementSettings{Site: "site of " + id, MoveAfter: moveAfter})
		clustertest.Background(t, "placement of "+id, server.RunPlacement)
		clustertest.Eventually(t, id+" is in contact with both others", func() bool {
			report := server.placement.contacts.Load()
			return report != nil && len(report.contacts.GetInContact()) == 2
		})
	}
	leads := func(id string) func() bool { return c.rafts[id].IsLeader }
	follows := func(id string, order ...string) func() bool {
		return func() bool { return slices.Equal(c.rafts[id].Succession(), order) }
	}
	clustertest.Eventually(t, "n1 leads", leads("n1"))

	admin := &AdminService{Server: c.nodes["n2"].server}
	members, err := admin.Members(clustertest.Context(t), &clusterpb.MembersRequest{})
	if err != nil {
		t.Fatal(err)
	}
	for i, want := range []health.Distance{{ToMajority: 80 * ms}, {ToLeader: 80 * ms, ToMajority: 80 * ms}, {ToLeader: 150 * ms, ToMajority: 150 * ms}} {
		m := members.GetMembers()[i]
		if got := health.DistanceOf(members, m); got != want || m.GetLocation().GetSite() != "site of "+m.GetId() {
			t.Errorf("%s is at %q and %+v, want %+v", m.GetId(), m.GetLocation().GetSite(), got, want)
		}
	}

	c.rafts["n1"].setSilent("n2")
	c.nodes["n2"].server.SetPlacement(PlacementSettings{Priority: 1, MoveAfter: moveAfter})
	clustertest.Eventually(t, "a follower knows that the silent voter comes last", follows("n3", "n1", "n3", "n2"))
	if !leads("n1")() {
		t.Error("leadership went to a voter that Raft does not reach")
	}
	c.rafts["n1"].setSilent()
	clustertest.Eventually(t, "the preferred voter leads", leads("n2"))

	c.nodes["n3"].server.SetPlacement(PlacementSettings{MoveAfter: time.Hour})
	if _, err := admin.TransferLeader(clustertest.Context(t), &clusterpb.TransferLeaderRequest{ToNodeId: "n3"}); err != nil {
		t.Fatal(err)
	}
	c.nodes["n3"].server.SetPlacement(PlacementSettings{MoveAfter: moveAfter})
	if !leads("n3")() || !c.nodes["n3"].server.placement.get().Stay {
		t.Error("the leader that an operator named is not to stay")
	}
	c.nodes["n3"].server.placement.setChosen(time.Now().Add(-chosenFor))
	clustertest.Eventually(t, "the preferred voter leads again after the hour", leads("n2"))
}
