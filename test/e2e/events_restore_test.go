package e2e

import (
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"cadastre/cmd/cadastre/cli"
	"cadastre/query/events"
	"cadastre/test/await"
	"cadastre/test/devtest"
)

// parseEvents reads the output of cadastre events --json.
func parseEvents(t *testing.T, output string) (all []events.Event) {
	t.Helper()
	for line := range strings.Lines(output) {
		var e events.Event
		noError(t, json.Unmarshal([]byte(line), &e))
		all = append(all, e)
	}
	return all
}

// TestStoryEventsAfterARestore restores a backup of a registry whose webhook and reader have seen
// more than the backup holds.
func TestStoryEventsAfterARestore(t *testing.T) {
	t.Parallel()
	c := devtest.Start(t, program(t), "--nodes", "1")
	info, backup := c.Info(), filepath.Join(t.TempDir(), "backup")
	receiver, err := startReceiver(t.Context(), c.Running(), info)
	noError(t, err)
	defer receiver.Close()
	noError(t, receiver.Add(t.Context(), "hook", "--type", "domain.*"))
	received := func(want ...string) error {
		got, err := receiver.Received("hook")
		if !slices.Equal(got, want) {
			return fmt.Errorf("the webhook got %q, want %q", got, want)
		}
		return err
	}
	c.MustCLI("epp", "create", "domain", "kept.example")
	await.True(t, time.Minute, "the delivery is saved", func() bool { return strings.Contains(c.MustCLI("webhook", "show", "hook"), "domain.created") })
	c.MustCLI("backup", "--out", backup)
	c.MustCLI("epp", "create", "domain", "undone.example")
	before := parseEvents(t, c.MustCLI("events", "--json", "--type", "domain.*"))
	kept, undone := before[0], before[1]
	await.NoError(t, time.Minute, "the first deliveries", func() error { return received(kept.ID, undone.ID) })

	o := killAll(t, c)
	data := o.node("n1").Data
	noError(t, errors.Join(os.Rename(data, data+".lost"), os.Mkdir(data, 0o700), os.Rename(data+".lost/keys", data+"/keys")))
	o.restore("--from", backup, "--config", o.node("n1").Config)
	o.start("n1")
	o.waitVoters("n1", 1)
	r := info.Registrars[0]
	password := filepath.Join(t.TempDir(), "password")
	noError(t, os.WriteFile(password, []byte(r.Password), 0o600))
	o.must("epp", "create", "domain", "later.example", "--addr", o.node("n1").EPP, "--ca", info.CA, "--id", r.ID, "--password-file", password, "--cert", r.Cert, "--key", r.Key)
	await.True(t, time.Minute, "the finding", func() bool { return strings.Contains(o.try("n1", "status").Stdout, "cadastre outbox resume") })

	status, err := newFeedClient(t, info, info.Operator).call(o.node("n1"), "GET", "/v1/events?after="+undone.Cursor, "", nil)
	if status != http.StatusGone || !strings.Contains(err.Error(), "cursor_before_restore") {
		t.Errorf("an old cursor in the API: %d %v", status, err)
	}
	refused := o.try("n1", "events", "--after", undone.Cursor)
	advice := regexp.MustCompile(`was restored .* go on after ([0-9a-f-]+)`).FindStringSubmatch(refused.Stderr)
	if refused.Code == cli.ExitOK || advice == nil {
		t.Fatalf("an old cursor: %d %s%s", refused.Code, refused.Stdout, refused.Stderr)
	}
	after := parseEvents(t, o.operate("n1", "events", "--json", "--type", "domain.*", "--after", advice[1]))
	if len(after) != 1 || after[0].Data.Name != "later.example" || after[0].ID == undone.ID {
		t.Fatalf("after the cursor of the message: %+v", after)
	}
	o.operate("n1", "check")
	noError(t, received(kept.ID, undone.ID)) // nothing has gone out since the restore

	o.operate("n1", "outbox", "resume")
	await.NoError(t, time.Minute, "the deliveries go on", func() error { return received(kept.ID, undone.ID, after[0].ID) })
}
