package mail

import (
	"bytes"
	"maps"
	"os"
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
			Mailer: newMailer(relay, id, &bytes.Buffer{}), Operators: func() []string { return []string{"ops@nic.example"} }, File: filepath.Join(dir, id), Publish: func(p *Progress) { mailed[id] = p.Mailed },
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
	disk, worse := Finding{Key: "disk", Urgency: "warning", About: "n3", Text: "low"}, Finding{Key: "disk", Urgency: "critical", About: "n3", Text: "full"}
	leader := Finding{Key: "leader", Urgency: "critical", About: "cluster", Text: "no leader"}
	start("n1")
	start("n2")
	start("n3")
	pass(of(disk), "n1 [warning] n3: low")
	start("n1")
	pass(Status{Unsure: func(*Finding) bool { return true }})
	pass(of(disk))
	pass(of(worse), "n1 [critical] n3: full")
	delete(nodes, "n1")
	pass(Status{Findings: []Finding{leader}, Unsure: func(*Finding) bool { return true }}, "n2 [critical] cluster: no leader")
	start("n1")
	pass(of(worse, leader))
	pass(of(worse), "n2 [ended] cluster: no leader")
	delete(nodes, "n1")
	pass(of(), "n2 [ended] n3: full")

	nodes["n2"].Transport.(*Relay).User = "other"
	nodes["n3"].to = []string{"ops@nic.example", "later@nic.example"}
	pass(of(disk), "n3 [warning] n3: low", "n3 [warning] n3: low")

	start("n2")
	start("n3")
	note := Finding{Key: "backups", Urgency: "info", About: "backups", Text: "none"}
	pass(of(disk, note), "n2 [info] backups: none")
	now = now.Add(6 * day)
	pass(of(disk, note))
	now = now.Add(day)
	pass(of(disk, note), "n3 [warning] n3: low")
	delete(nodes, "n3")
	now = now.Add(7 * day)
	pass(of(disk, note), "n2 [warning] n3: low")
}

func TestAlarmCountsOnceTheRelayHasIt(t *testing.T) {
	t.Parallel()
	relay := smtptest.Start(t)
	now := time.Now()
	var progress *Progress
	r := &Reporter{
		Mailer: newMailer(relay, "n1", &bytes.Buffer{}), File: filepath.Join(t.TempDir(), "mailed"),
		Operators: func() []string { return nil },
		Publish:   func(p *Progress) { progress = p },
	}
	// The findings of 0.5.0 have no key, and must not be mailed as ended.
	if err := os.WriteFile(r.File, []byte(`[{"Subject": "n3 low", "By": "n1"}]`), 0o600); err != nil {
		t.Fatal(err)
	}
	r.load(now)
	status := &Status{Findings: []Finding{{Key: "disk", Urgency: "warning", About: "n3", Text: "low"}}}
	r.report(t.Context(), status, now)
	ids := map[string]bool{}
	for _, step := range []struct{ to, undelivered, body string }{
		{to: "spam@nic.example", undelivered: "the relay refuses it for address 1 of mail.operators (code 554)"},
		{to: "unknown@nic.example", undelivered: "the relay refuses it for address 1 of mail.operators (code 550)"},
		{to: "ops@nic.example", body: "New (warning): n3: low"},
		{to: "ops@nic.example", body: "Still open (warning): n3: low"},
		{to: "ops@nic.example unknown2@nic.example", body: "Still open",
			undelivered: "the relay refuses it for address 2 of mail.operators (code 550)"},
	} {
		r.to = strings.Fields(step.to)
		now = now.Add(8 * day)
		r.report(t.Context(), status, now)
		mails := relay.Take()
		want := min(len(step.body), 1)
		if len(mails) != want || len(progress.Mailed) != want || progress.Undelivered != step.undelivered {
			t.Fatalf("%+v: %d mails, and the others are told %+v", step, len(mails), progress)
		}
		for _, m := range mails {
			if !strings.Contains(m.Body, step.body) || strings.Contains(m.Body, "Ended") || ids[m.Header["Message-ID"]] {
				t.Errorf("%+v: want a mail with an id of its own, got\n%s", step, m.Raw)
			}
			ids[m.Header["Message-ID"]] = true
		}
	}
}

func TestRefusedAlarmIsTriedAgainWithPauses(t *testing.T) {
	t.Parallel()
	relay := smtptest.Start(t)
	now := time.Now()
	var progress *Progress
	r := &Reporter{
		Mailer: newMailer(relay, "n1", &bytes.Buffer{}), File: filepath.Join(t.TempDir(), "mailed"),
		Operators: func() []string { return []string{"ops@nic.example", "unknown@nic.example"} }, Publish: func(p *Progress) { progress = p },
	}
	r.load(now)
	status := &Status{Findings: []Finding{{Key: "disk", Urgency: "warning"}}}
	pass := func(intervals int) {
		for range intervals {
			now = now.Add(r.Interval)
			r.report(t.Context(), status, now)
		}
	}
	pass(18) // with attempts in the intervals 2, 3, 5, 8, 12 and 17
	if got, want := r.Stats(), (Stats{Sent: 1, Deferred: 6}); got != want {
		t.Errorf("the numbers are %+v, want %+v", got, want)
	}
	status.Findings = append(status.Findings, Finding{Key: "leader", Urgency: "critical"})
	pass(2)
	if r.Stats().Sent != 2 || progress.Undelivered == "" {
		t.Errorf("news must not wait for the pause: %+v, %+v", r.Stats(), progress)
	}
	r.Transport = Directory(t.TempDir()) // which takes every address
	pass(maxPauseIntervals)
	if r.Stats().Sent != 4 || progress.Undelivered != "" {
		t.Errorf("the second operator must get both mails: %+v, %+v", r.Stats(), progress)
	}
}

func TestNewOperatorGetsTheOpenFindings(t *testing.T) {
	t.Parallel()
	relay := smtptest.Start(t)
	now := time.Now()
	operators := []string{"former@nic.example"}
	r := &Reporter{
		Mailer: newMailer(relay, "n1", &bytes.Buffer{}), File: filepath.Join(t.TempDir(), "mailed"),
		Operators: func() []string { return operators }, Publish: func(*Progress) {},
	}
	r.load(now)
	for _, address := range []string{"former@nic.example", "successor@nic.example"} {
		operators = []string{address}
		for range 4 {
			now = now.Add(r.Interval)
			r.readOperators()
			r.report(t.Context(), &Status{Findings: []Finding{{Key: "disk", Urgency: "warning"}}}, now)
		}
		if mails := relay.Take(); len(mails) != 1 || !strings.Contains(mails[0].Header["To"], address) {
			t.Errorf("want one mail to %s, got %+v", address, mails)
		}
	}
}
