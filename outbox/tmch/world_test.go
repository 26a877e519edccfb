package tmch_test

import (
	"bytes"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"cadastre/escrow/sealed"
	"cadastre/fsm"
	"cadastre/fsm/core"
	"cadastre/fsm/fsmpb"
	"cadastre/outbox"
	"cadastre/outbox/tmch"
	"cadastre/query/check"
	"cadastre/registry"
	"cadastre/store"
	"cadastre/test/await"
	"cadastre/test/logtest"
	"cadastre/test/tmchtest"
)

const day = 24 * time.Hour

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

// world is a registry and a clearinghouse on loopback.
type world struct {
	*logtest.Registry
	t      *testing.T
	db     *tmchtest.Database
	client *tmch.Client
}

func newWorld(t *testing.T, phases ...registry.LaunchPhase) *world {
	t.Parallel()
	w := &world{Registry: logtest.New(t), t: t}
	w.db = tmchtest.NewDatabase(t, w.now)
	w.client = &tmch.Client{URL: w.db.URL, LoginDir: t.TempDir(), CheckSignature: func(list, signature []byte) error {
		return sealed.CheckSignature(bytes.NewReader(list), bytes.NewReader(signature), w.db.Keys)
	}}
	must(0, os.WriteFile(filepath.Join(w.client.LoginDir, "example"), []byte("user:"+tmchtest.Password+"\n"), 0o600))
	w.Must(`staff registrar_update {"id": "reg-a", "iana_id": 1001}`, `staff tmch_authority {"certificate": "Y2E="}`)
	w.setPolicy(func(p *registry.TLDPolicy) { p.LaunchPhases = phases })
	t.Cleanup(func() {
		w.View(func(tx *store.ReadTx) {
			must(0, check.Run(context.Background(), tx, check.Options{}, func(p check.Problem) { t.Error(p.String()) }))
		})
	})
	return w
}

func phase(kind string) registry.LaunchPhase {
	return registry.LaunchPhase{Phase: registry.Phase{Type: kind}}
}

func (w *world) now() (now time.Time) {
	w.View(func(tx *store.ReadTx) { now = tx.Now() })
	return now
}

func (w *world) send(c *fsmpb.Command) (*fsmpb.Result, error) {
	result := must(w.Propose(context.Background(), c))
	return result, fsm.ResultError(result)
}

func (w *world) setPolicy(change func(*registry.TLDPolicy)) {
	var p registry.TLDPolicy
	w.View(func(tx *store.ReadTx) { p = tx.TLDs()[0].Policy })
	change(&p)
	c := w.Command(`staff tld_put {"name": "example", "roid": "TEXAMPLE"}`)
	c.GetTldPut().Policy = core.PolicyToProto(&p)
	must(w.send(c))
}

func (w *world) loader() *tmch.Loader {
	return &tmch.Loader{
		Commit: func(_ context.Context, step *fsmpb.TmchLoad) (uint64, error) {
			c := w.Command(`staff tmch_load {}`)
			c.Body = &fsmpb.Command_TmchLoad{TmchLoad: step}
			result, err := w.send(c)
			return result.GetIndex(), err
		},
		Page: func(_ context.Context, list, after string) (page []*fsmpb.TmchEntry, _ error) {
			w.View(func(tx *store.ReadTx) { page = core.TrademarkEntries(tx, registry.TrademarkList(list), after) })
			return page, nil
		},
	}
}

func (w *world) load(name registry.TrademarkList, file string) {
	must(w.loader().Load(context.Background(), must(tmch.ParseList(name, []byte(file)))))
}

// loadEmpty loads lists that have no entries.
func (w *world) loadEmpty(names ...registry.TrademarkList) {
	for _, name := range names {
		must(w.loader().Load(context.Background(), &tmch.List{Name: name, CreatedAt: w.now().Add(-time.Minute)}))
	}
}

func (w *world) listed(labels ...string) {
	w.load(registry.ClaimsList, tmchtest.ClaimsList(w.now(), w.now().Add(-9*day), labels...))
}

// create returns the command for a label. The phase may be "".
func (w *world) create(registrar, label, phase string, changes ...func(*fsmpb.DomainCreate)) *fsmpb.Command {
	c := w.Command(fmt.Sprintf(`%s domain_create {"name": "%s.example"}`, registrar, label))
	if kind, name, _ := strings.Cut(phase, "/"); phase != "" {
		c.GetDomainCreate().LaunchPhase = &fsmpb.LaunchPhaseName{Type: kind, Name: name}
	}
	for _, change := range changes {
		change(c.GetDomainCreate())
	}
	return c
}

// apply sends a create as an application, and returns its id.
func (w *world) apply(c *fsmpb.Command, mark string) string {
	return must(w.send(asApplication(c, mark))).GetApplicationId()
}

func asApplication(c *fsmpb.Command, mark string) *fsmpb.Command {
	create := c.GetDomainCreate()
	c.Body = &fsmpb.Command_LaunchApplicationCreate{LaunchApplicationCreate: &fsmpb.LaunchApplicationCreate{Domain: create, ApplicationRoid: "A" + create.GetRoid(), Mark: []byte(mark)}}
	return c
}

func (w *world) allocate(id string) {
	w.Must(fmt.Sprintf(`staff launch_application_decide {"application_id": %q, "status": %d}`, id, registry.ApplicationAllocated))
}

// notice adds one for a label that was accepted some time ago and ends after some time.
func (w *world) notice(label string, ago, left time.Duration) func(*fsmpb.DomainCreate) {
	return func(c *fsmpb.DomainCreate) {
		notAfter := w.now().Add(left)
		c.ClaimsNotices = append(c.ClaimsNotices, &fsmpb.ClaimsNotice{Id: tmchtest.NoticeID(label, notAfter), NotAfterMs: notAfter.UnixMilli(), AcceptedAtMs: w.now().Add(-ago).UnixMilli()})
	}
}

// claim registers listed labels with their notices.
func (w *world) claim(registrar string, labels ...string) {
	for _, label := range labels {
		must(w.send(w.create(registrar, label, "claims", w.notice(label, time.Hour, day))))
	}
}

// withMark adds the verdict on a mark for the name.
func (w *world) withMark(c *fsmpb.DomainCreate) {
	authority, from, until := sha256.Sum256([]byte("ca")), w.now().Add(-day), w.now().Add(day)
	c.SignedMark = core.SignedMarkToProto(&registry.SignedMark{
		ID: "1-1", Labels: []string{registry.DomainName(c.GetName()).FirstLabel()}, NotBefore: from, NotAfter: until,
		SignerSerial: "a1", SignerNotBefore: from, SignerNotAfter: until, AuthoritySHA256: authority[:],
	})
}

// link is a node's way to the log. It loses the command that isLost picks, or the answer to it, and
// the node is dead from then on.
type link struct {
	*logtest.Registry
	isLost func(*fsmpb.Command) (command, answer bool)
	kill   context.CancelFunc
	mu     sync.Mutex
	isDead bool
}

func (l *link) Propose(ctx context.Context, c *fsmpb.Command) (*fsmpb.Result, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if !l.isDead && l.isLost != nil {
		command, answer := l.isLost(c)
		if answer {
			_, _ = l.Registry.Propose(ctx, c)
		}
		l.isDead = command || answer
	}
	if l.isDead {
		l.kill()
		return nil, errors.New("killed")
	}
	return l.Registry.Propose(ctx, c)
}

// startNode runs a job until the test ends or the node dies.
func (w *world) startNode(id string, job func(*outbox.Sender) outbox.Job, isLost func(*fsmpb.Command) (bool, bool)) (done <-chan struct{}) {
	ctx, cancel := context.WithCancel(context.Background())
	sender := &outbox.Sender{NodeID: id, Store: w.Store, Cluster: &link{Registry: w.Registry, isLost: isLost, kill: cancel}, Log: slog.New(slog.NewTextHandler(w.t.Output(), nil))}
	ended := make(chan struct{})
	go func() {
		defer close(ended)
		sender.Run(ctx, job(sender))
	}()
	w.t.Cleanup(func() { cancel(); <-ended })
	return ended
}

// await moves the clock to whatever a node waits for, until the condition holds.
func (w *world) await(what string, holds func(*store.ReadTx) bool) {
	w.t.Helper()
	await.True(w.t, time.Minute, what, func() (isDone bool) {
		var wait time.Duration
		w.View(func(tx *store.ReadTx) {
			isDone = holds(tx)
			for _, s := range tx.AllLordnSeries() {
				if s.Waiting+s.InFile > 0 {
					wait = max(wait, s.NextAt.Sub(tx.Now()), s.RetryAt.Sub(tx.Now()))
				}
			}
		})
		if wait > 0 && !isDone {
			w.Pass(wait)
		}
		return isDone
	})
}

func (w *world) awaitReports() {
	w.t.Helper()
	w.await("the logs of all reports", func(tx *store.ReadTx) bool {
		for _, s := range tx.AllLordnSeries() {
			if s.Waiting+s.InFile > 0 {
				return false
			}
		}
		return true
	})
}

func (w *world) series(kind registry.LordnKind) (s *registry.LordnSeries) {
	w.View(func(tx *store.ReadTx) { s = tx.LordnSeries("example", kind) })
	return s
}
