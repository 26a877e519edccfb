package offsite

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path"
	"path/filepath"
	"sync"
	"time"

	"cadastre/backup/storage"
	"cadastre/cluster/identity"
	"cadastre/internal/pause"
	"cadastre/registry"
	"cadastre/store"
)

const (
	// lookInterval is how often the sender checks for a new key, an erasure, or the end of the hold
	// after a restore.
	lookInterval = 5 * time.Second
	// maxEarlyCopies is how many copies of a chain may be sent before they are due. Together with
	// 288 regular copies, they still let the chain last a day.
	maxEarlyCopies = 144
)

// KeySource has the private DNSSEC keys of a node.
type KeySource interface {
	Private(*registry.ZoneKey) ([]byte, error)
	// IsShared reports whether the key is in an HSM.
	IsShared(*registry.ZoneKey) bool
}

// SenderConfig is what a node gives its sender.
type SenderConfig struct {
	Credentials    *identity.Credentials
	ProgramVersion string
	Log            *slog.Logger

	Open      func(context.Context) (storage.Storage, error)
	Recipient string
	// Interval is the time between two copies. Retain is how long a chain is kept after its last
	// copy.
	Interval, Retain time.Duration

	Store    *store.Store
	Keys     KeySource
	Settings func() Settings
	// RestoredAt returns the time of the last restore of a state, zero if it had none.
	RestoredAt func(*store.ReadTx) time.Time
	// ReadAll runs fn on a view that may last long, when the node has time for heavy work.
	ReadAll func(ctx context.Context, fn func(context.Context, *store.ReadTx) error) error
	// ConfirmCurrent fails unless the node has all that the cluster has committed.
	ConfirmCurrent func(context.Context) error

	// SpoolDir holds a copy until it is sent, so that no view of the store stays open while waiting
	// for the storage. SpareBytes returns how much more disk space the spool may take.
	SpoolDir   string
	SpareBytes func() (uint64, error)
}

// Status describes the progress of the sending.
type Status struct {
	// A node sends only if IsVoter is true and IsHeld, the hold after a restore, is false. Since is
	// when either last changed.
	IsVoter, IsHeld bool
	Since           time.Time
	// StateAt and AppliedIndex describe the newest complete copy.
	StateAt               time.Time
	AppliedIndex          uint64
	Problem               string
	SentBytes, SentCopies uint64
	// VersionsUnknown says why the last pruning saw no old versions of objects, if it did not.
	VersionsUnknown string
}

// Sender sends the copies of one node.
type Sender struct {
	cfg SenderConfig

	// Only Run uses these. chain is nil if the next copy must have all rows.
	chain    *chain
	prunedAt time.Time

	mu     sync.Mutex
	status Status
}

// NewSender returns a sender that does nothing until it is run.
func NewSender(cfg SenderConfig) *Sender { return &Sender{cfg: cfg} }

// Status returns the current status. It never waits for the storage.
func (s *Sender) Status() Status {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.status
}

func (s *Sender) update(change func(*Status)) {
	s.mu.Lock()
	defer s.mu.Unlock()
	change(&s.status)
}

// Run sends copies until ctx ends.
func (s *Sender) Run(ctx context.Context) {
	var due time.Time
	var sentMark string
	for wait := time.Duration(0); pause.For(ctx, wait) == nil; wait = min(lookInterval, s.cfg.Interval/4) {
		mark, maySend := s.look()
		if !maySend {
			continue
		}
		if time.Now().Before(due) {
			if mark == sentMark || s.chain == nil || s.chain.earlyCopies >= maxEarlyCopies {
				continue
			}
			s.chain.earlyCopies++
		}
		due = time.Now().Add(s.cfg.Interval)
		sentMark = mark
		problem := ""
		if err := s.round(ctx); err != nil && ctx.Err() == nil {
			problem = err.Error()
			s.cfg.Log.Error("sending backups has failed", "error", err, "again_within", s.cfg.Interval)
		}
		s.update(func(status *Status) { status.Problem = problem })
	}
}

// look reads the state and updates the status. mark is a text that changes whenever the erasures or
// the keys change. maySend reports whether this node should send. It is false after a restore,
// since the restored registry may be a trial beside the real one.
func (s *Sender) look() (mark string, maySend bool) {
	var isVoter, isHeld bool
	err := s.cfg.Store.View(func(tx *store.ReadTx) error {
		self, isMember := tx.Node(s.cfg.Credentials.Identity().Name)
		isVoter = isMember && self.Role == registry.RoleVoter
		isHeld = tx.Outbox().IsHeldByRestore()
		mark = fmt.Sprint(tx.CountErasures())
		for _, key := range s.keys(tx) {
			mark += fmt.Sprint(" ", key.ID, len(key.Private))
		}
		return nil
	})
	if err != nil { // the state is being replaced
		return "", false
	}
	s.update(func(status *Status) {
		if status.IsVoter != isVoter || status.IsHeld != isHeld {
			status.Since = time.Now()
		}
		status.IsVoter = isVoter
		status.IsHeld = isHeld
	})
	if !isVoter && s.chain != nil {
		s.chain = nil
		if err := errors.Join(s.cfg.Store.UnsentLog().Discard(), os.RemoveAll(s.cfg.SpoolDir)); err != nil {
			s.cfg.Log.Warn("an unsent backup could not be removed", "error", err)
		}
	}
	return mark, isVoter && !isHeld
}

// round finishes an interrupted upload, sends a copy of the present state, and removes old chains.
func (s *Sender) round(ctx context.Context) error {
	if s.chain != nil && s.chain.isOver() {
		s.chain = nil
	}
	if err := s.upload(ctx); err != nil {
		return err
	}
	isCurrent := s.cfg.ConfirmCurrent(ctx) == nil
	if err := s.capture(ctx); err != nil {
		return fmt.Errorf("prepare a copy: %w", err)
	}
	if s.chain.unsent == nil {
		return nil
	}
	if err := s.upload(ctx); err != nil {
		return err
	}
	// A node that is cut off must not prune, or it would replace newer data with its own.
	if !isCurrent || time.Since(s.prunedAt) < min(pruneInterval, s.cfg.Retain/4) {
		return nil
	}
	if err := s.prune(ctx); err != nil {
		return fmt.Errorf("remove old copies, which may hold erased data: %w", err)
	}
	return nil
}

// upload sends what the spool holds, if anything. After an error, the next call continues where it
// stopped.
func (s *Sender) upload(ctx context.Context) error {
	c := s.chain
	if c == nil || c.unsent == nil {
		return nil
	}
	to, err := s.cfg.Open(ctx)
	if err != nil {
		return err
	}
	defer to.Close()
	for ; len(c.unsent.pieces) > 0; c.unsent.pieces = c.unsent.pieces[1:] {
		piece := c.unsent.pieces[0]
		content, err := os.ReadFile(filepath.Join(s.cfg.SpoolDir, piece.Name))
		if err != nil || checksum(content) != piece.SHA256 {
			s.chain = nil
			return errors.Join(fmt.Errorf("the unsent copy in %s is damaged", s.cfg.SpoolDir), err)
		}
		if err := s.put(ctx, to, path.Join(c.name, piece.Name), content); err != nil {
			return err
		}
	}
	stored, err := openShelf(ctx, to, c.name, storage.PresentVersions)
	if err != nil {
		return err
	}
	if err := stored.checkSizes(&c.last); err != nil {
		s.chain = nil
		s.update(func(status *Status) {
			status.StateAt = time.Time{}
			status.AppliedIndex = 0
		})
		return fmt.Errorf("the storage has lost data, so all rows will be sent again: %w", err)
	}
	if err := s.put(ctx, to, c.last.Name, c.unsent.manifest); err != nil {
		return err
	}
	c.unsent = nil
	s.update(func(status *Status) {
		status.StateAt = c.last.Info.StateAt
		status.AppliedIndex = c.last.Info.AppliedIndex
		status.SentCopies++
	})
	if len(c.last.Parts) == 1 {
		s.cfg.Log.Info("a backup with all rows was sent", "copy", c.last.Name)
	}
	return os.RemoveAll(s.cfg.SpoolDir)
}

func (s *Sender) put(ctx context.Context, to storage.Storage, name string, content []byte) error {
	if err := ctx.Err(); err != nil {
		return err
	}
	if err := to.Put(ctx, name, content); err != nil {
		return fmt.Errorf("store a copy: %w", err)
	}
	s.update(func(status *Status) { status.SentBytes += uint64(len(content)) })
	return nil
}
