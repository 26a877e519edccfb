package e2e

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"io"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"cadastre/api"
	"cadastre/epp/eppclient"
	"cadastre/internal/devcluster"
	"cadastre/internal/pause"
	"cadastre/query/events"
	"cadastre/test/bench/load"
	"cadastre/test/devtest"
)

var eventChanges = flag.Int("events.changes", 2000, "how many domains the story of events creates")

// feedClient calls the API of a dev cluster with a certificate or a token.
type feedClient struct {
	*http.Client
	token string
}

func newFeedClient(t *testing.T, info *devcluster.Info, files devcluster.Files) *feedClient {
	t.Helper()
	config, err := eppclient.LoadTLS(info.CA, files.Cert, files.Key)
	if err != nil {
		t.Fatal(err)
	}
	client := &feedClient{Client: &http.Client{Transport: &http.Transport{TLSClientConfig: config}, Timeout: time.Minute}}
	t.Cleanup(client.CloseIdleConnections)
	return client
}

func (c *feedClient) call(node devcluster.Node, method, path, body string, answer any) (status int, _ error) {
	request, err := http.NewRequest(method, strings.TrimSuffix(node.API, "/")+path, strings.NewReader(body))
	if err != nil {
		return 0, err
	}
	request.Header.Set("Content-Type", "application/json")
	if c.token != "" {
		request.Header.Set("Authorization", "Bearer "+c.token)
	}
	response, err := c.Do(request)
	if err != nil {
		return 0, err
	}
	defer response.Body.Close()
	content, err := io.ReadAll(response.Body)
	if err == nil && response.StatusCode > 299 {
		err = fmt.Errorf("%s %s: %d %s", method, path, response.StatusCode, content)
	}
	if err != nil || answer == nil {
		return response.StatusCode, err
	}
	return response.StatusCode, json.Unmarshal(content, answer)
}

// roam reads the feed after a cursor, each page from the next node, until it has the last name.
func (c *feedClient) roam(ctx context.Context, nodes []devcluster.Node, after, last string) (all []events.Event, _ error) {
	for turn := 0; len(all) == 0 || all[len(all)-1].Data.Name != last; turn++ {
		var page api.EventFeed
		status, err := c.call(nodes[turn%len(nodes)], "GET", "/v1/events?type=domain.*&limit=777&wait=1&after="+after, "", &page)
		if err == nil {
			all, after = append(all, page.Events...), page.Next
		} else if status >= 400 && status < 500 {
			return nil, err
		}
		if !page.More && pause.For(ctx, 20*time.Millisecond) != nil {
			return nil, errors.Join(ctx.Err(), err)
		}
	}
	return all, nil
}

func noError(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func outboxSender(t *testing.T, c *devtest.Cluster) (node string) {
	c.Eventually(time.Minute, "a node that sends", func() error {
		var status struct{ Senders map[string]string }
		err := json.Unmarshal([]byte(c.CLI("outbox", "status", "--json").Stdout), &status)
		if node = status.Senders["webhooks"]; node == "" {
			return errors.Join(errors.New("none does"), err)
		}
		return nil
	})
	return node
}

// createWhileKilling creates domains, and meanwhile kills the leader three times and the sending node
// once. It returns their names.
func createWhileKilling(t *testing.T, c *devtest.Cluster) []string {
	registrar := load.NewRegistrar(c.Info())
	if *eventChanges < 10_000 {
		registrar.Pace = 50 * time.Millisecond // so that the work outlasts the kills
	}
	var creating sync.WaitGroup
	defer creating.Wait()
	ctx, stop := context.WithCancel(t.Context())
	defer stop()
	for n := range 16 {
		creating.Go(func() { registrar.Create(ctx, fmt.Sprint("s", n), n) })
	}
	for fifth := 1; fifth <= 5; fifth++ {
		c.Eventually(10*time.Minute, "creates", func() error {
			if count := registrar.Count(); count < *eventChanges*fifth/5 {
				return fmt.Errorf("%d so far", count)
			}
			return nil
		})
		if fifth == 5 {
			break
		}
		victim, err := load.Leader(ctx, c.Running())
		if noError(t, err); fifth == 2 {
			victim = outboxSender(t, c)
		}
		c.KillNode(victim)
		noError(t, c.Running().StartNode(ctx, victim))
		t.Logf("killed %s at %d creates", victim, registrar.Count())
	}
	stop()
	creating.Wait()
	noError(t, registrar.Violations())
	return registrar.Acknowledged()
}

// TestStoryEventsOutlastLeaders follows the feed in three ways while leaders are killed: by the API at
// changing nodes, by the command line, and by a webhook beside one that hangs.
func TestStoryEventsOutlastLeaders(t *testing.T) {
	t.Parallel()
	c := devtest.Start(t, program(t))
	info := c.Info()
	receiver, err := startReceiver(t.Context(), c.Running(), info)
	noError(t, err)
	defer receiver.Close()
	noError(t, errors.Join(receiver.Add(t.Context(), "hook", "--type", "domain.*"), receiver.Add(t.Context(), hangingWebhook)))
	client, last := newFeedClient(t, info, info.Operator), "last."+info.TLDs[0]
	var start api.EventFeed
	_, err = client.call(info.Nodes[0], "GET", "/v1/events?after=now", "", &start)
	noError(t, err)

	var read []events.Event
	roamed := make(chan error, 1)
	ctx, cancel := context.WithTimeout(t.Context(), 20*time.Minute)
	defer cancel()
	go func() {
		var err error
		read, err = client.roam(ctx, info.Nodes, start.Next, last)
		roamed <- err
	}()
	printed, err := os.Create(filepath.Join(t.TempDir(), "events"))
	noError(t, err)
	defer printed.Close()
	follower := exec.CommandContext(ctx, program(t), "events", "--follow", "--json", "--type", "domain.*", "--after", start.Next, "--dev", c.Dir)
	follower.Stdout = printed
	noError(t, follower.Start())
	defer func() { cancel(); _ = follower.Wait() }()

	names := createWhileKilling(t, c)
	c.MustCLI("epp", "create", "domain", last)
	noError(t, <-roamed)
	var ids, readNames []string
	for _, e := range read {
		ids, readNames = append(ids, e.ID), append(readNames, e.Data.Name)
	}
	if !slices.Equal(slices.Sorted(slices.Values(readNames)), slices.Sorted(slices.Values(append(names, last)))) {
		t.Fatalf("%d names were created, and the reader has %d events", len(names)+1, len(read))
	}
	c.Eventually(time.Minute, "the command line prints the same", func() error { return sameEvents(printed.Name(), read) })
	var got []string
	c.Eventually(10*time.Minute, "the last delivery", func() error {
		got, err = receiver.Received("hook")
		if noError(t, err); len(got) == 0 || got[len(got)-1] != ids[len(ids)-1] {
			return fmt.Errorf("%d requests for %d events", len(got), len(ids))
		}
		return nil
	})
	requests, isKnown := len(got), map[string]bool{}
	firsts := slices.DeleteFunc(slices.Clone(got), func(id string) (isRepeat bool) { isRepeat, isKnown[id] = isKnown[id], true; return isRepeat })
	if !slices.Equal(firsts, ids) {
		t.Errorf("the webhook got %d of %d events, or got them in another order", len(firsts), len(ids))
	}
	t.Logf("%d events, each read once; the webhook got %d requests", len(ids), requests)
}

func sameEvents(path string, want []events.Event) error {
	content, err := os.ReadFile(path)
	lines := bytes.Split(bytes.TrimSpace(content), []byte("\n"))
	if err != nil || len(lines) != len(want) {
		return errors.Join(err, fmt.Errorf("%d lines for %d events", len(lines), len(want)))
	}
	for i, line := range lines {
		if wanted, _ := json.Marshal(want[i]); !bytes.Equal(line, wanted) {
			return fmt.Errorf("line %d is %s, want %s", i+1, line, wanted)
		}
	}
	return nil
}

// TestStoryEventsByRole has a registrar and a researcher use the API, and an operator hold the outbox.
func TestStoryEventsByRole(t *testing.T) {
	t.Parallel()
	c := devtest.Start(t, program(t), "--nodes", "1")
	info := c.Info()
	node, tld := info.Nodes[0], info.TLDs[0]
	c.MustCLI("outbox", "hold") // nothing is sent in this test
	manager := newFeedClient(t, info, info.People[slices.IndexFunc(info.People, func(p devcluster.Person) bool { return p.Registrar == "registrar-a" && p.Role == "manager" })].Files)
	expect := func(who *feedClient, want int, method, path, body string, answer any) {
		t.Helper()
		if status, err := who.call(node, method, path, body, answer); status != want || (want < 300 && err != nil) {
			t.Errorf("%s %s: status %d, want %d: %v", method, path, status, want, err)
		}
	}
	var hook struct{ Secret, Registrar, State string }
	expect(manager, 201, "POST", "/v1/webhooks", `{"name": "shop", "url": "https://hooks.invalid/"}`, &hook)
	if !strings.HasPrefix(hook.Secret, "whsec_") || hook.Registrar != "registrar-a" || strings.Contains(c.MustCLI("webhook", "show", "shop", "--registrar", "registrar-a", "--json"), "whsec_") {
		t.Errorf("the new webhook: %+v", hook)
	}
	expect(manager, 400, "POST", "/v1/webhooks", `{"name": "plain", "url": "http://hooks.invalid/"}`, nil)
	expect(manager, 403, "GET", "/v1/webhooks?registrar=registrar-b", "", nil)
	expect(manager, 409, "POST", "/v1/webhooks/shop/test", "", nil)
	expect(manager, 403, "GET", "/v1/events?zone="+tld, "", nil)
	expect(manager, 400, "GET", "/v1/events?type=domain.made", "", nil)
	c.Eventually(time.Minute, "the finding", func() error {
		if out := c.CLI("status").Stdout; !strings.Contains(out, "cadastre outbox resume") {
			return errors.New(out)
		}
		return nil
	})
	expect(manager, 200, "DELETE", "/v1/webhooks/shop", "", nil)

	c.MustCLI("person", "set", "researcher", "--role", "zone", "--tld", tld)
	var token struct{ Token string }
	noError(t, json.Unmarshal([]byte(c.MustCLI("api", "token", "create", "--person", "researcher", "--read-only", "--json")), &token))
	researcher := newFeedClient(t, info, info.Operator)
	researcher.token, researcher.Transport.(*http.Transport).TLSClientConfig.Certificates = token.Token, nil
	for _, path := range []string{"/v1/events", "/v1/cases", "/v1/webhooks", "/v1/events?zone=other"} {
		expect(researcher, 403, "GET", path, "", nil)
	}
	expect(researcher, 410, "GET", "/v1/events?serial=7&zone="+tld, "", nil)
	var own, zone api.EventFeed
	expect(researcher, 200, "GET", "/v1/events?after=now&zone="+tld, "", &zone)
	c.MustCLI("epp", "-r", "registrar-b", "create", "domain", "theirs."+tld)
	c.MustCLI("epp", "create", "host", "ns1.hoster.invalid")
	c.MustCLI("epp", "create", "domain", "new."+tld, "--ns", "ns1.hoster.invalid")
	expect(researcher, 200, "GET", "/v1/events?wait=60&zone="+tld+"&after="+zone.Next, "", &zone)
	if e := zone.Events; len(e) != 1 || e[0].Type != "zone.added" || e[0].Data.Name != "new."+tld || e[0].Data.Serial == nil {
		t.Errorf("the changes of the zone: %+v", e)
	}
	if expect(manager, 200, "GET", "/v1/events?type=domain.*", "", &own); len(own.Events) != 1 || own.Events[0].Data.Name != "new."+tld {
		t.Errorf("the registrar's events: %+v", own.Events)
	}
}
