package webhook_test

import (
	"bytes"
	"context"
	"crypto/x509"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	standardwebhooks "github.com/standard-webhooks/standard-webhooks/libraries/go"

	"cadastre/fsm/fsmpb"
	"cadastre/internal/panics"
	"cadastre/outbox"
	"cadastre/outbox/webhook"
	"cadastre/query/events"
	"cadastre/registry"
	"cadastre/registry/policy"
	"cadastre/store"
	"cadastre/test/await"
	"cadastre/test/logtest"
)

const awaitTimeout = 30 * time.Second

// world is a registry and a receiver on loopback, which has a path for each webhook.
type world struct {
	*logtest.Registry
	t      *testing.T
	server *httptest.Server
	cfg    webhook.Config

	mu sync.Mutex
	// got has, by webhook, the names in all requests; statuses has the next answers, 0 for none at all.
	got      map[string][]string
	statuses map[string][]int
	secrets  map[string][]string
	log      bytes.Buffer
}

func newWorld(t *testing.T) *world {
	t.Parallel()
	w := &world{Registry: logtest.New(t), t: t, got: map[string][]string{}, statuses: map[string][]int{}, secrets: map[string][]string{}}
	w.server = httptest.NewTLSServer(w)
	t.Cleanup(w.server.Close)
	w.cfg = webhook.Config{Allowed: []netip.Prefix{netip.MustParsePrefix("127.0.0.1/32")}, Roots: x509.NewCertPool(), Key: webhook.Key(strings.Repeat("k", 32))}
	w.cfg.Roots.AddCert(w.server.Certificate())
	return w
}

// ServeHTTP verifies each request with the library of the specification, under every secret.
func (w *world) ServeHTTP(out http.ResponseWriter, r *http.Request) {
	body, err := io.ReadAll(r.Body)
	if err != nil {
		return
	}
	name, status := strings.TrimPrefix(r.URL.Path, "/"), http.StatusNoContent
	var e events.Event
	if err := json.Unmarshal(body, &e); err != nil || e.ID != r.Header.Get("webhook-id") || e.Timestamp == "" {
		w.t.Errorf("body %s: %v", body, err)
	}
	w.mu.Lock()
	for _, secret := range w.secrets[name] {
		verifier, err := standardwebhooks.NewWebhook(secret)
		if err == nil {
			err = verifier.Verify(body, r.Header)
		}
		if err != nil {
			w.t.Errorf("signature for %s: %v", name, err)
		}
	}
	w.got[name] = append(w.got[name], e.Data.Name)
	if next := w.statuses[name]; len(next) > 0 {
		status, w.statuses[name] = next[0], next[1:]
	}
	w.mu.Unlock()
	if status == 0 {
		<-r.Context().Done()
		panic(http.ErrAbortHandler) // a return would answer 200, which a client that is closing can still read
	}
	out.Header().Set("Location", "/redirected")
	out.WriteHeader(status)
}

func (w *world) Write(line []byte) (int, error) {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.log.Write(line)
}

// link is a node's way to the log, which can be cut.
type link struct {
	*logtest.Registry
	isCut atomic.Bool
}

func (l *link) Propose(ctx context.Context, c *fsmpb.Command) (*fsmpb.Result, error) {
	if l.isCut.Load() {
		return nil, errors.New("no leader")
	}
	return l.Registry.Propose(ctx, c)
}

func (w *world) startNode(id string) (_ *link, stop func()) {
	l, logger := &link{Registry: w.Registry}, slog.New(slog.NewTextHandler(w, &slog.HandlerOptions{Level: slog.LevelDebug}))
	sender := &outbox.Sender{NodeID: id, Store: w.Store, Cluster: l, Log: logger}
	ctx, cancel := context.WithCancel(context.Background())
	var running sync.WaitGroup
	job := webhook.Job(sender, w.cfg, panics.New(logger))
	running.Go(func() { sender.Run(ctx, job) })
	stop = func() { cancel(); running.Wait() }
	w.t.Cleanup(stop)
	return l, stop
}

// newSecret returns the fields of a command that give a webhook a further secret.
func (w *world) newSecret(name string) string {
	secret := w.cfg.Key.NewSecret()
	w.mu.Lock()
	defer w.mu.Unlock()
	w.secrets[name] = append(w.secrets[name], w.cfg.Key.Text(secret))
	return fmt.Sprintf(`"salt": %q, "key_id": %q`, base64.StdEncoding.EncodeToString(secret.Salt), secret.KeyID)
}

func (w *world) add(name, owner string, statuses ...int) {
	w.mu.Lock()
	w.statuses[name] = statuses
	w.mu.Unlock()
	w.Must(fmt.Sprintf(`staff webhook_set {"name": %q, "registrar": %q, "create": true, "url": "%s/%s?token=hidden", %s}`, name, owner, w.server.URL, name, w.newSecret(name)))
}

func (w *world) create(registrar string, labels ...string) {
	for _, label := range labels {
		w.Must(fmt.Sprintf(`%s domain_create {"name": "%s.example", "period_years": 1}`, registrar, label))
	}
}

// expect waits until a webhook has had exactly these requests.
func (w *world) expect(name, labels string) {
	w.t.Helper()
	await.NoError(w.t, awaitTimeout, "requests of "+name, func() error {
		w.mu.Lock()
		defer w.mu.Unlock()
		if got := strings.ReplaceAll(strings.Join(w.got[name], " "), ".example", ""); got != labels {
			return fmt.Errorf("got %q, want %q", got, labels)
		}
		return nil
	})
}

// saved waits until the state has so many attempts of a webhook of the staff.
func (w *world) saved(name string, attempts uint64) (hook *registry.Webhook, log []registry.WebhookAttempt) {
	w.t.Helper()
	await.True(w.t, awaitTimeout, "the saved progress of "+name, func() bool {
		w.View(func(tx *store.ReadTx) {
			hook, _ = tx.Webhook("", name)
			log = tx.WebhookLog(hook)
		})
		return hook.Attempts >= attempts
	})
	return hook, log
}

func (w *world) awaitSender(node string) {
	w.t.Helper()
	await.True(w.t, awaitTimeout, "the sender "+node, func() (is bool) {
		w.View(func(tx *store.ReadTx) { is = tx.OutboxLease(registry.WebhooksJob).Node == node })
		return is
	})
}

func TestDeliversInOrderAndRetries(t *testing.T) {
	w := newWorld(t)
	w.create("reg-a", "before")
	w.add("hanging", "", 0)
	w.add("failing", "", 200, http.StatusTemporaryRedirect)
	w.add("own", "reg-b")
	w.create("reg-a", "a")
	w.Must(`staff object_import {"objects": [{"kind": 1, "key": "moved.example", "roid": "D1-OLD", "sponsor": "reg-b", "expires_at_ms": 4102444800000}]}`)
	w.create("reg-b", "b", "c")
	w.startNode("n1")
	w.startNode("n2")
	w.expect("own", "b c")
	w.expect("failing", "a b b c")
	w.expect("hanging", "a")
	w.expect("redirected", "")
	hook, log := w.saved("failing", 4)
	if hook.State() != "active" || len(log) != 4 || log[1].Status != 307 || log[1].Problem != registry.WebhookStatus || log[1].EventID != log[2].EventID {
		t.Errorf("%+v with the log %+v", hook, log)
	}
	w.Must(`staff webhook_set {"name": "failing", ` + w.newSecret("failing") + `}`)
	w.create("reg-a", "d")
	w.expect("failing", "a b b c d") // with both signatures
	w.mu.Lock()
	defer w.mu.Unlock()
	if text := w.log.String(); !strings.Contains(text, "webhook fails") || strings.Contains(text, "hidden") || strings.Contains(text, "whsec_") {
		t.Errorf("the node's log:\n%s", text)
	}
}

func TestGoneSwitchesOffAndLosesNothing(t *testing.T) {
	w := newWorld(t)
	w.add("hook", "", http.StatusGone)
	w.create("reg-a", "a", "b")
	w.startNode("n1")
	if hook, _ := w.saved("hook", 1); !hook.IsOff || hook.Problem != registry.WebhookGone {
		t.Errorf("after 410: %+v", hook)
	}
	w.Must(`staff webhook_test {"name": "hook"}`)
	if hook, log := w.saved("hook", 2); !hook.IsOff || hook.TestAsked != 0 || log[1].EventType != events.TestType || log[1].Problem != 0 {
		t.Errorf("after a test: %+v with the log %+v", hook, log)
	}
	w.Must(`staff webhook_set {"name": "hook", "off": false}`)
	w.expect("hook", "a hook a b")
}

const fiveDays = 5 * 24 * time.Hour

// addFailing adds webhooks that have failed for so long, and events for them.
func (w *world) addFailing(failedFor map[string]time.Duration) {
	for name := range failedFor {
		w.add(name, "", http.StatusServiceUnavailable)
	}
	w.Must(`system outbox_lease {"job": "webhooks", "node": "n0"}`)
	for name, d := range failedFor { // as a node that has gone since reported it
		var hook *registry.Webhook
		var lease registry.Lease
		w.View(func(tx *store.ReadTx) {
			hook, _ = tx.Webhook("", name)
			lease = tx.OutboxLease(registry.WebhooksJob)
		})
		w.Must(fmt.Sprintf(`system webhook_progress {"node": "n0", "attempt": %d, "reports": [{"name": %q, "revision": {"index": %d, "count": %d}, "after": {"index": %d}, `+
			`"failures": 120, "problem": 1, "failing_since_ms": %d}]}`, lease.Attempt, name, hook.Revision.Index, hook.Revision.Count, hook.After.Index, time.Now().Add(-d).UnixMilli()))
	}
	w.create("reg-a", "a", "b")
	w.Pass(policy.EscrowLease)
}

func TestFiveDaysOfFailuresBeginAnewAfterAHold(t *testing.T) {
	w := newWorld(t)
	w.addFailing(map[string]time.Duration{"held": 2 * fiveDays})
	w.Must(`staff outbox_hold {"hold": true}`, `staff outbox_hold {}`)
	w.startNode("n1")
	if hook, _ := w.saved("held", 1); hook.State() != "failing" {
		t.Errorf("the first failure after a hold leaves %+v", hook)
	}
}

func TestFiveDaysOfFailuresSwitchOffAndLoseNothing(t *testing.T) {
	w := newWorld(t)
	w.addFailing(map[string]time.Duration{"longer": fiveDays + time.Minute, "shorter": fiveDays - time.Hour})
	w.startNode("n1")
	for name, want := range map[string]string{"longer": "off", "shorter": "failing"} {
		if hook, _ := w.saved(name, 1); hook.State() != want || hook.Failures != 121 || hook.Problem != registry.WebhookStatus {
			t.Errorf("want %s: %+v", want, hook)
		}
	}
	w.expect("longer", "a")
	w.Must(`staff webhook_set {"name": "longer", "off": false}`)
	w.expect("longer", "a a b")
}

func TestAnotherNodeRepeatsOnlyWhatWasNotSaved(t *testing.T) {
	w := newWorld(t)
	w.add("hook", "")
	first, _ := w.startNode("n1")
	w.create("reg-a", "a")
	w.saved("hook", 1)
	first.isCut.Store(true)
	w.create("reg-a", "b")
	w.expect("hook", "a b")
	var old registry.Lease
	w.View(func(tx *store.ReadTx) { old = tx.OutboxLease(registry.WebhooksJob) })
	if w.Try(`system outbox_lease {"job": "webhooks", "node": "n2"}`) == nil {
		t.Error("a second node gets the lease")
	}
	w.startNode("n2")
	w.Pass(policy.EscrowLease)
	w.expect("hook", "a b b")
	if w.Try(fmt.Sprintf(`system webhook_progress {"node": "n1", "attempt": %d}`, old.Attempt)) == nil {
		t.Error("the node that lost the lease is heard")
	}
}

func TestStoppingNodeSavesAndHandsOver(t *testing.T) {
	w := newWorld(t)
	w.add("hook", "", 200, 0)
	_, stop := w.startNode("n1")
	w.create("reg-a", "a", "b")
	w.expect("hook", "a b")
	stop()
	w.startNode("n2")
	w.expect("hook", "a b b")
}

func TestRestoredRegistrySendsNothingUntilResumed(t *testing.T) {
	w := newWorld(t)
	w.add("hook", "")
	w.startNode("n1")
	w.awaitSender("n1")
	w.Must(`offline numbers_raise {"floor": 1000}`)
	w.awaitSender("")
	w.create("reg-a", "a")
	for _, line := range []string{`system outbox_lease {"job": "webhooks", "node": "n1"}`, `staff webhook_test {"name": "hook"}`} {
		if err := w.Try(line); err == nil || !strings.Contains(err.Error(), "outbox resume") {
			t.Errorf("%s: %v", line, err)
		}
	}
	w.expect("hook", "")
	w.Must(`staff outbox_hold {"hold": false}`)
	w.expect("hook", "a")
}

func TestProblemsOfTheSendingNode(t *testing.T) {
	for want, spoil := range map[registry.WebhookProblem]func(*webhook.Config){
		registry.WebhookNoKey: func(c *webhook.Config) { c.Key = nil },
		registry.WebhookTLS:   func(c *webhook.Config) { c.Roots = x509.NewCertPool() },
	} {
		t.Run(fmt.Sprint(uint8(want)), func(t *testing.T) {
			w := newWorld(t)
			w.add("hook", "")
			w.create("reg-a", "a")
			spoil(&w.cfg)
			w.startNode("n1")
			if hook, _ := w.saved("hook", 1); hook.Problem != want || hook.State() != "failing" {
				t.Errorf("%+v", hook)
			}
			w.expect("hook", "")
		})
	}
}

func TestPeopleManageOnlyTheirRegistrarsWebhooks(t *testing.T) {
	w := newWorld(t)
	for name, role := range map[string]registry.PersonRole{"tech": registry.TechnicalRole, "money": registry.BillingRole, "boss": registry.ManagerRole} {
		w.Must(fmt.Sprintf(`staff person_set {"name": %q, "registrar": "reg-a", "roles": [%d]}`, name, role))
	}
	w.add("theirs", "reg-b")
	w.add("theirs", "")
	add := func(who, name, owner, types string) string {
		return fmt.Sprintf(`%s webhook_set {"name": %q, "registrar": %q, "create": true, "url": "https://a.example/", "types": {"types": [%s]}, %s}`, who, name, owner, types, w.newSecret(name))
	}
	w.Must(add("reg-a/tech", "names", "reg-a", ""), add("reg-a/boss", "money", "reg-a", `"payment.*"`))
	for _, line := range []string{
		add("reg-a", "x", "reg-a", ""), add("reg-a/money", "x", "reg-a", ""), add("reg-a/boss", "x", "reg-b", ""), add("reg-a/boss", "x", "", ""), add("reg-a/tech", "x", "reg-a", `"payment.booked"`),
		`reg-a/tech webhook_set {"name": "money", "registrar": "reg-a", "url": "https://b.example/"}`,
		`reg-a/boss webhook_remove {"name": "theirs", "registrar": "reg-b"}`, `reg-a/boss webhook_remove {"name": "theirs"}`, `reg-a/boss webhook_test {"name": "theirs"}`,
	} {
		if err := w.Try(line); !errors.Is(err, registry.CodeAuthorization) {
			t.Errorf("%s: %v", line, err)
		}
	}
	w.Must(`staff registrar_update {"id": "reg-a", "disable": true}`, `staff webhook_remove {"name": "theirs"}`, `staff webhook_remove {"name": "theirs", "registrar": "reg-b"}`)
	w.View(func(tx *store.ReadTx) {
		if webhook.Wanted(tx) || !slices.ContainsFunc(tx.Webhooks(), (*registry.Webhook).NamesPayments) {
			t.Error("a disabled registrar is served, or has lost its webhooks")
		}
	})
}
