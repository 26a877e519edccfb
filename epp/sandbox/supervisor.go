package sandbox

import (
	"cmp"
	"context"
	"crypto/rand"
	"crypto/tls"
	"encoding/hex"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"maps"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"cadastre/internal/pause"
	"cadastre/internal/places"
	"cadastre/registry"
	"cadastre/store"
)

const (
	// idleTime is the time without use after which a test registry is stopped.
	idleTime = time.Hour
	// roomBytes limits the size of a test registry on disk. It is enough for some ten thousand
	// domains with their history. It also bounds the database's caches.
	roomBytes = 64 << 20
	// passwordChars is the length of a test registry's password, which is the most that EPP allows.
	passwordChars = 16
	// loginFile is the name of the file that holds the index of the test registry's port and its
	// password. A test registry exists once this file is written.
	loginFile = "login"
)

// Config holds the location and the limits of the test registries.
type Config struct {
	// Dir holds a subdirectory for each test registry.
	Dir string
	// MaxRunning limits how many run at once. As many ports are opened at Host, from FirstPort on.
	MaxRunning int
	Host       string
	FirstPort  int
	// Handshakes is the number of connections beyond the sessions, for clients that are not
	// identified yet.
	Handshakes int
	// TLS and Identify are the real EPP server's, and State is the real registry.
	TLS      *tls.Config
	Identify func(tls.ConnectionState) (registrarID string, fingerprintSHA256 []byte, err error)
	State    *store.Store
	// Passed, if set, is called for each operation of the technical test that succeeds, before the
	// client gets the response.
	Passed func(context.Context, registry.RegistrarID, registry.TestOperation)
	// Command returns a program that calls Serve for the directory.
	Command func(dir string) *exec.Cmd
	Logger  *slog.Logger
}

// Supervisor starts, stops and reaches the test registries of a node.
type Supervisor struct {
	cfg       Config
	listeners []net.Listener
	// running is a semaphore, with a slot for each process.
	running     chan struct{}
	connections *places.Pool
	lastSession atomic.Uint64

	mu        sync.Mutex
	instances map[registry.RegistrarID]*instance // guarded by mu; of real registrars only
}

// instance is the test registry of one registrar, whether it exists or not.
type instance struct {
	dir      string
	sessions atomic.Int32
	// turn is a lock, which guards the fields that follow.
	turn   chan struct{}
	child  *child // nil while it is stopped
	usedAt time.Time
}

// NewSupervisor returns a Supervisor. It opens no port and starts no process.
func NewSupervisor(cfg Config) *Supervisor {
	connections := cmp.Or(cfg.Handshakes, MaxHandshakes) + cfg.MaxRunning*maxSessions
	return &Supervisor{
		cfg: cfg, instances: map[registry.RegistrarID]*instance{},
		running: make(chan struct{}, cfg.MaxRunning), connections: places.New(connections, maxConnectionsOfClient, cfg.Logger),
	}
}

// Run serves the ports and stops unused registries until ctx ends, and then stops all.
func (sup *Supervisor) Run(ctx context.Context) error {
	var work sync.WaitGroup
	for _, listener := range sup.listeners {
		work.Go(func() { sup.accept(ctx, listener, &work) })
	}
	for pause.For(ctx, time.Minute) == nil {
		sup.stopUnused(idleTime)
	}
	sup.Close()
	work.Wait()
	sup.stopUnused(0)
	return nil
}

func (sup *Supervisor) stopUnused(idle time.Duration) {
	sup.mu.Lock()
	all := slices.Collect(maps.Values(sup.instances))
	sup.mu.Unlock()
	for _, t := range all {
		select {
		case t.turn <- struct{}{}:
			if time.Since(t.usedAt) >= idle {
				sup.stop(t)
			}
			<-t.turn
		default: // it is in use
		}
	}
}

func (sup *Supervisor) stop(t *instance) {
	if t.child == nil {
		return
	}
	if err := t.child.stop(); err != nil {
		sup.cfg.Logger.Warn("a test registry ended badly", "dir", t.dir, "error", err)
	}
	t.child = nil
	<-sup.running
}

func (sup *Supervisor) of(id registry.RegistrarID) *instance {
	sup.mu.Lock()
	defer sup.mu.Unlock()
	// the directory is named in hexadecimal, since an id may have characters that a file name must
	// not
	if sup.instances[id] == nil {
		sup.instances[id] = &instance{dir: filepath.Join(sup.cfg.Dir, hex.EncodeToString([]byte(id))), turn: make(chan struct{}, 1)}
	}
	return sup.instances[id]
}

// use runs fn while it holds t.turn. It gives up waiting when ctx ends.
func (t *instance) use(ctx context.Context, fn func() error) error {
	select {
	case t.turn <- struct{}{}:
	case <-ctx.Done():
		return ctx.Err()
	}
	defer func() { <-t.turn }()
	return fn()
}

// wake starts the process of a stopped test registry. If isFresh is set, it empties the directory
// first. If too many processes are running already, it fails and leaves the directory as it is.
func (sup *Supervisor) wake(t *instance, isFresh bool) (err error) {
	select {
	case sup.running <- struct{}{}:
	default:
		return refuse(registry.CodeOverloaded, "this node runs %d test registries, which is its limit; each stops after an hour without use", sup.cfg.MaxRunning)
	}
	if isFresh {
		err = errors.Join(os.RemoveAll(t.dir), os.MkdirAll(t.dir, 0o700))
	}
	if err == nil {
		t.child, err = startChild(sup.cfg.Command(filepath.Join(t.dir, "store")))
	}
	if err != nil {
		<-sup.running
	}
	return err
}

// ask sends a request to the test registry's process, and starts the process first if it is
// stopped. The caller must hold t.turn.
func (sup *Supervisor) ask(t *instance, req *request) (answer *reply, err error) {
	if t.child == nil {
		if err := sup.wake(t, false); err != nil {
			return nil, err
		}
	}
	t.usedAt = time.Now()
	if answer, err = t.child.ask(req); err != nil {
		sup.stop(t)
		return nil, refuse(registry.CodeUnavailable, "the test registry has stopped. Try again, or start afresh")
	}
	if answer.Problem != "" {
		return nil, refuse(registry.CodeParameterPolicy, "%s", answer.Problem)
	}
	return answer, nil
}

// call takes the turn and sends a request to the registrar's test registry. It fails if that
// registry does not exist or has outgrown roomBytes.
func (sup *Supervisor) call(ctx context.Context, id registry.RegistrarID, req *request) (answer *reply, err error) {
	t := sup.of(id)
	err = t.use(ctx, func() error {
		login, err := os.ReadFile(filepath.Join(t.dir, loginFile))
		if errors.Is(err, fs.ErrNotExist) {
			return refuse(registry.CodeObjectDoesNotExist, "there is no test registry yet; start one in the console")
		} else if err != nil {
			return err
		}
		if dirBytes(t.dir) > roomBytes {
			sup.stop(t)
			return refuse(registry.CodeStatusProhibits, "it has run out of room. Start afresh")
		}
		if answer, err = sup.ask(t, req); err != nil || answer.Overview == nil {
			return err
		}
		o := answer.Overview
		place := 0
		_, err = fmt.Sscan(string(login), &place, &o.Password)
		o.Port, o.Partner = sup.listeners[place%len(sup.listeners)].Addr().(*net.TCPAddr).Port, partnerID(id)
		return err
	})
	return answer, err
}

func dirBytes(dir string) (sum int64) {
	entries, _ := os.ReadDir(dir) // a directory that has just been removed counts as empty
	for _, entry := range entries {
		if entry.IsDir() {
			sum += dirBytes(filepath.Join(dir, entry.Name()))
		} else if info, err := entry.Info(); err == nil {
			sum += info.Size()
		}
	}
	return sum
}

// Start creates a new test registry for the registrar, replacing any that it has. The port and the
// password stay the same.
func (sup *Supervisor) Start(ctx context.Context, id registry.RegistrarID) error {
	t := sup.of(id)
	return t.use(ctx, func() error {
		others, _ := os.ReadDir(sup.cfg.Dir) // the directory does not exist at first
		place := len(others)
		password := rand.Text()[:passwordChars]
		path := filepath.Join(t.dir, loginFile)
		if login, err := os.ReadFile(path); err == nil {
			_, _ = fmt.Sscan(string(login), &place, &password) // if this fails, the new values are used
		}
		first := &request{}
		err := sup.cfg.State.View(func(tx *store.ReadTx) (err error) {
			owner, found := tx.Registrar(id)
			if !found || owner.State == registry.RegistrarDisabled {
				return refuse(registry.CodeAuthorization, "the registrar is disabled")
			}
			first.Commands, err = firstCommands(tx, owner, password)
			return err
		})
		if err != nil {
			return err
		}
		sup.stop(t)
		if err := sup.wake(t, true); err != nil {
			return err
		}
		if _, err := sup.ask(t, first); err != nil {
			sup.stop(t)
			return errors.Join(err, os.RemoveAll(t.dir))
		}
		return os.WriteFile(path, fmt.Appendln(nil, place, password), 0o600)
	})
}

// Status returns the status of the registrar's test registry, or registry.CodeObjectDoesNotExist if
// it has none.
func (sup *Supervisor) Status(ctx context.Context, id registry.RegistrarID) (*Overview, error) {
	answer, err := sup.call(ctx, id, &request{Overview: id})
	if err != nil {
		return nil, err
	}
	return answer.Overview, nil
}

// Pass moves the clock of the registrar's test registry forward to until, unless it has reached
// that time already, and does the work that falls due.
func (sup *Supervisor) Pass(ctx context.Context, id registry.RegistrarID, until time.Time) error {
	_, err := sup.call(ctx, id, &request{Until: until})
	return err
}

func refuse(code registry.Code, reason string, args ...any) error {
	return &registry.Error{Code: code, Reason: fmt.Sprintf(reason, args...)}
}
