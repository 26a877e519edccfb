package mail

import (
	"bytes"
	"maps"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"cadastre/test/smtptest"
)

func TestEachFindingAndItsEndAreMailedOnce(t *testing.T) {
	t.Parallel()
	relay, dir, now := smtptest.Start(t), t.TempDir(), time.Now()
	nodes, mailed := map[string]*Reporter{}, map[string][]string{}
	start := func(id string) {
		nodes[id] = &Reporter{
			Mailer: newMailer(relay, id, &bytes.Buffer{}), To: []string{"ops@nic.example"}, File: filepath.Join(dir, id), Publish: func(keys []string) { mailed[id] = keys },
		}
		nodes[id].load(now)
	}
	// pass has ten intervals go by, and compares the senders and subjects of the mail.
	pass := func(status Status, want ...string) {
		t.Helper()
		for range 10 {
			now = now.Add(time.Minute)
			for _, id := range slices.Backward(slices.Sorted(maps.Keys(nodes))) {
				status.Mailed = maps.Clone(mailed)
				maps.DeleteFunc(status.Mailed, func(other string, _ []string) bool { return other == id || nodes[other] == nil })
				nodes[id].report(t.Context(), &status, now)
			}
		}
		var got []string
		for _, m := range relay.Take() {
			_, node, _ := strings.Cut(m.Body, "from the node ")
			got = append(got, node[:2]+" "+m.Header["Subject"])
		}
		if !slices.Equal(got, want) {
			t.Errorf("got %q, want %q", got, want)
		}
	}
	of := func(findings ...Finding) Status { return Status{Findings: findings} }
	disk, worse := Finding{Subject: "disk", Urgency: "warning", About: "n3", Text: "low"}, Finding{Subject: "disk", Urgency: "critical", About: "n3", Text: "full"}
	leader := Finding{Subject: "leader", Urgency: "critical", About: "cluster", Text: "no leader"}
	start("n1")
	start("n2")
	start("n3")
	pass(of(disk), "n1 [warning] n3: low")
	start("n1")
	pass(Status{Unsure: func(*Finding) bool { return true }})
	pass(of(disk))
	pass(of(worse), "n1 [critical] n3: full")
	delete(nodes, "n1")
	pass(Status{Findings: []Finding{leader}, IsPartial: true}, "n2 [critical] cluster: no leader")
	start("n1")
	pass(of(worse, leader))
	pass(of(worse), "n2 [ended] cluster: no leader")
	delete(nodes, "n1")
	pass(of(), "n2 [ended] n3: full")

	nodes["n2"].Transport.(*Relay).User = "other"
	nodes["n3"].To = []string{"ops@nic.example", "later@nic.example"}
	pass(of(disk), "n3 [warning] n3: low", "n3 [warning] n3: low")
}
