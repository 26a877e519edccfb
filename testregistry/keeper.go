package testregistry

import (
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
	"cadastre/internal/prefixlimit"
	"cadastre/registry"
	"cadastre/store"
)

const (
	// idleTime is after how long an unused one stops.
	idleTime = time.Hour
	// roomBytes holds some ten thousand domains with their history. It also bounds the database's caches.
	roomBytes = 64 << 20
	// passwordChars is the most that EPP allows.
	passwordChars = 16
	// loginFile has the port's place and the password. A test registry exists once it is written.
	loginFile = "login"
)

// Config says where and how many test registries are kept.
type Config struct {
	// Dir gets a folder for each.
	Dir string
	// Most is how many run at once. As many ports are opened at Host, from FirstPort on.
	Most      int
	Host      string
	FirstPort int
	// TLS and Identify are those of the real EPP server, State is the real registry.
	TLS      *tls.Config
	Identify func(tls.ConnectionState) (registrarID string, fingerprintSHA256 []byte, err error)
	State    *store.Store
	// Command returns a program that calls Serve for the folder.
	Command func(dir string) *exec.Cmd
	Logger  *slog.Logger
}

// Keeper starts, stops and reaches the test registries of a node.
type Keeper struct {
	cfg       Config
	listeners []net.Listener
	// running and connections hold a place for each process and client.
	running, connections chan struct{}
	shares               *prefixlimit.Connections
	lastSession          atomic.Uint64

	mu   sync.Mutex
	kept map[registry.RegistrarID]*kept // guarded by mu; of real registrars only
}

// kept is the test registry of one registrar, whether it exists or not.
type kept struct {
	dir      string
	sessions atomic.Int32
	// turn is held by who uses what follows.
	turn   chan struct{}
	child  *child // nil while it is stopped
	usedAt time.Time
}

// NewKeeper opens and starts nothing.
func NewKeeper(cfg Config) *Keeper {
	return &Keeper{
		cfg: cfg, kept: map[registry.RegistrarID]*kept{}, shares: prefixlimit.NewConnections(maxConnectionsOfClient),
		running: make(chan struct{}, cfg.Most), connections: make(chan struct{}, maxHandshakes+cfg.Most*maxSessions),
	}
}

// Run serves the ports and stops unused registries until ctx ends, and then stops all.
func (k *Keeper) Run(ctx context.Context) error {
	var work sync.WaitGroup
	for _, listener := range k.listeners {
		work.Go(func() { k.accept(ctx, listener, &work) })
	}
	for pause.For(ctx, time.Minute) == nil {
		k.stopUnused(idleTime)
	}
	k.Close()
	work.Wait()
	k.stopUnused(0)
	return nil
}

func (k *Keeper) stopUnused(idle time.Duration) {
	k.mu.Lock()
	all := slices.Collect(maps.Values(k.kept))
	k.mu.Unlock()
	for _, t := range all {
		select {
		case t.turn <- struct{}{}:
			if time.Since(t.usedAt) >= idle {
				k.stop(t)
			}
			<-t.turn
		default: // it is in use
		}
	}
}

func (k *Keeper) stop(t *kept) {
	if t.child == nil {
		return
	}
	if err := t.child.stop(); err != nil {
		k.cfg.Logger.Warn("a test registry ended badly", "dir", t.dir, "error", err)
	}
	t.child = nil
	<-k.running
}

func (k *Keeper) of(id registry.RegistrarID) *kept {
	k.mu.Lock()
	defer k.mu.Unlock()
	if k.kept[id] == nil { // an id may hold what a file name must not
		k.kept[id] = &kept{dir: filepath.Join(k.cfg.Dir, hex.EncodeToString([]byte(id))), turn: make(chan struct{}, 1)}
	}
	return k.kept[id]
}

// use runs fn when it is the caller's turn.
func (t *kept) use(ctx context.Context, fn func() error) error {
	select {
	case t.turn <- struct{}{}:
	case <-ctx.Done():
		return ctx.Err()
	}
	defer func() { <-t.turn }()
	return fn()
}

// wake starts the process of one that is stopped, with isFresh in an emptied folder. Without room for it, the folder stays as it is.
func (k *Keeper) wake(t *kept, isFresh bool) (err error) {
	select {
	case k.running <- struct{}{}:
	default:
		return refuse(registry.CodeOverloaded, "this node runs %d test registries, which is its limit; each stops after an hour without use", k.cfg.Most)
	}
	if isFresh {
		err = errors.Join(os.RemoveAll(t.dir), os.MkdirAll(t.dir, 0o700))
	}
	if err == nil {
		t.child, err = startChild(k.cfg.Command(filepath.Join(t.dir, "store")))
	}
	if err != nil {
		<-k.running
	}
	return err
}

// ask starts the process if it is stopped. The caller has the turn.
func (k *Keeper) ask(t *kept, asked *request) (answer *reply, err error) {
	if t.child == nil {
		if err := k.wake(t, false); err != nil {
			return nil, err
		}
	}
	t.usedAt = time.Now()
	if answer, err = t.child.ask(asked); err != nil {
		k.stop(t)
		return nil, refuse(registry.CodeUnavailable, "the test registry has stopped. Try again, or start afresh")
	}
	if answer.Problem != "" {
		return nil, refuse(registry.CodeParameterPolicy, "%s", answer.Problem)
	}
	return answer, nil
}

// call is ask for a registry that must exist and have room.
func (k *Keeper) call(ctx context.Context, id registry.RegistrarID, asked *request) (answer *reply, err error) {
	t := k.of(id)
	err = t.use(ctx, func() error {
		login, err := os.ReadFile(filepath.Join(t.dir, loginFile))
		if errors.Is(err, fs.ErrNotExist) {
			return refuse(registry.CodeObjectDoesNotExist, "there is no test registry yet; start one in the console")
		} else if err != nil {
			return err
		}
		if folderBytes(t.dir) > roomBytes {
			k.stop(t)
			return refuse(registry.CodeStatusProhibits, "it has run out of room. Start afresh")
		}
		if answer, err = k.ask(t, asked); err != nil || answer.Overview == nil {
			return err
		}
		o, place := answer.Overview, 0
		_, err = fmt.Sscan(string(login), &place, &o.Password)
		o.Port, o.Partner = k.listeners[place%len(k.listeners)].Addr().(*net.TCPAddr).Port, partnerOf(id)
		return err
	})
	return answer, err
}

func folderBytes(dir string) (sum int64) {
	entries, _ := os.ReadDir(dir) // what has just gone takes no room
	for _, entry := range entries {
		if entry.IsDir() {
			sum += folderBytes(filepath.Join(dir, entry.Name()))
		} else if info, err := entry.Info(); err == nil {
			sum += info.Size()
		}
	}
	return sum
}

// Start makes a new test registry for the registrar, in the place of the one that it has. Port and password stay.
func (k *Keeper) Start(ctx context.Context, id registry.RegistrarID) error {
	t := k.of(id)
	return t.use(ctx, func() error {
		others, _ := os.ReadDir(k.cfg.Dir) // there is none at first
		place, password, path := len(others), rand.Text()[:passwordChars], filepath.Join(t.dir, loginFile)
		if login, err := os.ReadFile(path); err == nil {
			_, _ = fmt.Sscan(string(login), &place, &password) // or else new ones
		}
		first := &request{}
		err := k.cfg.State.View(func(tx *store.ReadTx) (err error) {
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
		k.stop(t)
		if err := k.wake(t, true); err != nil {
			return err
		}
		if _, err := k.ask(t, first); err != nil {
			k.stop(t)
			return errors.Join(err, os.RemoveAll(t.dir))
		}
		return os.WriteFile(path, fmt.Appendln(nil, place, password), 0o600)
	})
}

// Look says how the registrar's test registry stands; registry.CodeObjectDoesNotExist if it has none.
func (k *Keeper) Look(ctx context.Context, id registry.RegistrarID) (*Overview, error) {
	answer, err := k.call(ctx, id, &request{Look: id})
	if err != nil {
		return nil, err
	}
	return answer.Overview, nil
}

// Pass moves its clock to a time, unless it is there already, and does what falls due.
func (k *Keeper) Pass(ctx context.Context, id registry.RegistrarID, until time.Time) error {
	_, err := k.call(ctx, id, &request{Until: until})
	return err
}

func refuse(code registry.Code, reason string, args ...any) error {
	return &registry.Error{Code: code, Reason: fmt.Sprintf(reason, args...)}
}
