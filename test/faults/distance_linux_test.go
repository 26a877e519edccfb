package faults

import (
	"context"
	"encoding/json"
	"fmt"
	"os"
	"strings"
	"syscall"
	"testing"
	"time"
)

// memberPlace is a part of what "cluster members --json" says of a node.
type memberPlace struct {
	ID           string  `json:"id"`
	Reachable    bool    `json:"reachable"`
	Problem      string  `json:"problem"`
	Site         string  `json:"site"`
	ToLeaderMs   float64 `json:"to_leader_ms"`
	ToMajorityMs float64 `json:"to_majority_ms"`
}

// placesOf has an operator at the site of one node ask another about the members.
func placesOf(ctx context.Context, c *Cluster, from, asked string) ([]memberPlace, error) {
	out, err := c.RunAt(ctx, from, "cluster", "members", "--json", "--dev", c.cfg.Dir, "--node", asked)
	if err != nil {
		return nil, err
	}
	var answer struct {
		Members []memberPlace `json:"members"`
	}
	err = json.Unmarshal([]byte(out), &answer)
	return answer.Members, err
}

// isAbout reports whether a measured round trip is that of the link, with some time for the work.
func isAbout(ms, link float64) bool { return ms >= link && ms < link*1.25 }

// TestStoryReplicaAtTheLongestRoundTrip has a replica join over 600 ms of real TCP. Registrars work
// through it, and an operator beside it does what needs an answer from every node.
func TestStoryReplicaAtTheLongestRoundTrip(t *testing.T) {
	t.Parallel()
	c := startCluster(t, Config{ReplicasWait: true, Layout: Layout{Voters: 1, Replicas: 1, Links: []Link{{A: "n1", B: "n2", RoundTrip: 600 * time.Millisecond}}}})
	must(t, c.Join(t.Context(), "n2", "n1"))
	must(t, c.WaitReady(t.Context(), "n2"))
	r, stop := work(t, c)
	must(t, eventually(t.Context(), settleTimeout, "the leader reaches the replica, and a registrar registers through it", func(ctx context.Context) error {
		places, err := placesOf(ctx, c, "n2", "n1")
		if err != nil {
			return err
		}
		if far := places[1]; !far.Reachable || far.Problem != "" || !isAbout(far.ToLeaderMs, 600) {
			return fmt.Errorf("the leader says %+v", far)
		}
		if !strings.Contains(strings.Join(r.Acknowledged(), " "), "load-n2") {
			return fmt.Errorf("none of %d names came through the replica", r.Count())
		}
		return nil
	}))
	stop()
	_, err := c.RunAt(t.Context(), "n2", "gossip", "rotate", "--dev", c.cfg.Dir, "--node", "n1")
	must(t, err)
	verify(t, c, r)
}

// TestStoryLeaderFollowsPriorityAndDistance moves the leader of voters that are 80, 150 and 220 ms
// apart by their settings alone, while registrars work. Then the leader is killed.
func TestStoryLeaderFollowsPriorityAndDistance(t *testing.T) {
	t.Parallel()
	layout, err := NamedLayout("planet")
	must(t, err)
	layout.Replicas, layout.Links = 0, layout.Links[:3]
	c := startCluster(t, Config{Layout: layout})
	r, stop := work(t, c)
	original := map[string][]byte{}
	configure := func(id string, priority int) {
		node, err := c.Info().Node(id)
		must(t, err)
		if original[id] == nil {
			original[id], err = os.ReadFile(node.Config)
			must(t, err)
		}
		text := fmt.Sprintf("site = \"site of %s\"\n%s\n[leader]\nmove_after = \"3s\"\npriority = %d\n", id, original[id], priority)
		must(t, os.WriteFile(node.Config, []byte(text), 0o600))
		must(t, c.Signal(id, syscall.SIGHUP))
	}
	awaitLeader := func(want string) (leader string) {
		must(t, eventually(t.Context(), settleTimeout, "a leader among "+want, func(ctx context.Context) (err error) {
			if leader, err = c.Leader(ctx, settleTimeout, ""); err == nil && !strings.Contains(want, leader) {
				err = fmt.Errorf("%s leads", leader)
			}
			return err
		}))
		return leader
	}
	configure("n1", 0)
	configure("n2", 0)
	configure("n3", 1)
	awaitLeader("n3")
	configure("n3", 0)
	near := awaitLeader("n1 n2")
	must(t, eventually(t.Context(), settleTimeout, "sites and round trips", func(ctx context.Context) error {
		places, err := placesOf(ctx, c, "n3", "n3")
		for i, p := range places {
			if p.Site != "site of "+p.ID || !isAbout(p.ToMajorityMs, []float64{80, 80, 150}[i]) {
				return fmt.Errorf("the members are %+v", places)
			}
		}
		return err
	}))
	more(t, r, 200, settleTimeout) // some seconds, in which the followers learn the order of succession
	term, err := c.Metric(t.Context(), near, "cadastre_raft_term")
	must(t, err)
	must(t, c.Kill(near))
	next, err := c.Leader(t.Context(), settleTimeout, near)
	must(t, err)
	if now, err := c.Metric(t.Context(), next, "cadastre_raft_term"); err != nil || now != term+1 {
		t.Errorf("after %s in term %v, %s leads in term %v: %v", near, term, next, now, err)
	}
	must(t, c.StartNode(near))
	must(t, c.WaitReady(t.Context(), near))
	stop()
	verify(t, c, r)
}
