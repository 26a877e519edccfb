package node

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"sync"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"cadastre/backup/offsite"
	"cadastre/backup/storage"
	"cadastre/cluster"
	"cadastre/cluster/clusterpb"
	"cadastre/cluster/identity"
	"cadastre/internal/durable"
	"cadastre/store"
)

// These are names in the data directory. unsentDirName holds the copy that is being sent, and
// drillFileName records the last drill.
const (
	unsentDirName = "unsent"
	drillFileName = "drill.json"
)

// offsiteBackups sends this node's backups to the backup storage, and records drills (trial
// restores).
type offsiteBackups struct {
	*offsite.Sender
	cfg       BackupConfig
	creds     *identity.Credentials
	drillFile string

	mu sync.Mutex
	// storage has the login as it was last read.
	storage storage.Config
	drill   drillRecord
}

// drillRecord records the last successful drill. It is not replicated, so a cluster that loses it,
// as in a restore, asks for another drill.
type drillRecord struct {
	Fingerprint string    `json:"fingerprint"`
	At          time.Time `json:"at"`
}

// newOffsite returns nil if the node has no destination.
func (n *node) newOffsite() *offsiteBackups {
	spoolDir := filepath.Join(n.cfg.DataDir, unsentDirName)
	if err := errors.Join(n.store.UnsentLog().Discard(), os.RemoveAll(spoolDir)); err != nil {
		n.logger.Warn("an unsent backup could not be removed", "error", err)
	}
	if n.cfg.Backup.Destination == "" {
		return nil
	}
	o := &offsiteBackups{cfg: n.cfg.Backup, creds: n.creds, drillFile: filepath.Join(n.cfg.DataDir, drillFileName)}
	content, _ := os.ReadFile(o.drillFile) // there is none before the first drill
	o.storage, _ = o.cfg.storage()         // each attempt to send reports the error
	_ = json.Unmarshal(content, &o.drill)  // a damaged record counts as none
	o.Sender = offsite.NewSender(offsite.SenderConfig{
		Credentials: n.creds, ProgramVersion: BuildVersion(), Log: n.logger.With("part", "backup"),
		Open: o.open, Recipient: o.cfg.Recipient, Interval: o.cfg.interval(), Retain: o.cfg.retain(),
		Store: n.store, Keys: n.keys, Settings: newSettingsReader(n.cfg.file).read, RestoredAt: lastRestoreTime,
		ReadAll: n.readAllToSend,
		ConfirmCurrent: func(ctx context.Context) error {
			ctx, cancel := context.WithTimeout(ctx, cluster.DialTimeout+cluster.StatusTimeout)
			defer cancel()
			return n.forwarder.Linearizable(ctx)
		},
		SpoolDir:   spoolDir,
		SpareBytes: func() (uint64, error) { return n.spareBytes(n.cfg.DataDir) },
	})
	return o
}

// readAllToSend calls fn with a checkpoint of the state, to make a full copy. It first checks that
// the disk has room for a local backup beside the copy, because the copy may have to wait for the
// storage.
func (n *node) readAllToSend(ctx context.Context, fn func(context.Context, *store.ReadTx) error) error {
	size, err := stateBytes(n.cfg.storeDir())
	if err != nil {
		return err
	}
	spare, err := n.spareBytes(n.cfg.DataDir)
	if err != nil {
		return err
	}
	if needed := backupSpaceFactor * size; spare < needed {
		return fmt.Errorf("%s has %d MiB free above disk.low_water_mb, and needs %d MiB", n.cfg.DataDir, spare>>20, needed>>20+1)
	}
	return n.inTurn(ctx, "backup to be sent", func(ctx context.Context) error {
		return n.raft.InspectCheckpoint(func(tx *store.ReadTx) error { return fn(ctx, tx) })
	})
}

// startBackups starts the kinds of backup that are configured. None of them may keep the node from
// stopping, as one that hangs on a dead mount would.
func (n *node) startBackups(base *stage) {
	if n.backups != nil {
		base.start(abandonAfter(backupStopTimeout, n.backups.log, n.backups.Run))
		base.start(abandonAfter(backupStopTimeout, n.backups.log, n.keepErasureList))
	}
	if n.offsite != nil {
		base.start(abandonAfter(backupStopTimeout, n.logger.With("part", "backup"), func(ctx context.Context) error {
			n.keepAt(ctx, "sending of backups", n.offsite.Run)
			return nil
		}))
	}
}

func lastRestoreTime(tx *store.ReadTx) time.Time {
	floor := tx.NumberFloor().Floor
	if floor == 0 {
		return time.Time{}
	}
	return timeOfFloor(floor)
}

func (o *offsiteBackups) open(ctx context.Context) (storage.Storage, error) {
	to, err := o.readLogin()
	if err != nil {
		return nil, err
	}
	return to.Open(ctx)
}

func (o *offsiteBackups) readLogin() (storage.Config, error) {
	to, err := o.cfg.storage()
	if err == nil {
		o.mu.Lock()
		defer o.mu.Unlock()
		o.storage = to
	}
	return to, err
}

// fingerprint returns the fingerprint of the recovery file that fits this node. The caller holds
// mu.
func (o *offsiteBackups) fingerprint() string {
	var authorities [][]byte
	trusted, _ := o.creds.Authorities()
	for _, ca := range trusted {
		authorities = append(authorities, ca.Raw)
	}
	return offsite.Fingerprint(authorities, o.cfg.Recipient, o.storage)
}

// recordDrill records the result of a drill. o may be nil. A success counts only with a recovery
// file that fits this node. A failure counts with any file, because that is the file that the
// operator keeps.
func (o *offsiteBackups) recordDrill(drill *clusterpb.RecordDrillRequest) error {
	if o == nil {
		return errors.New("this node has no backup.destination")
	}
	if drill.GetFailed() {
		return o.saveDrill(drillRecord{})
	}
	_, err := o.readLogin()
	o.mu.Lock()
	fits := drill.GetFingerprint() == o.fingerprint()
	o.mu.Unlock()
	if !fits {
		return cmp.Or(err, errors.New("the recovery file has another CA, key, storage or login than this node"))
	}
	return o.saveDrill(drillRecord{Fingerprint: drill.GetFingerprint(), At: time.Now().UTC()})
}

func (o *offsiteBackups) saveDrill(record drillRecord) error {
	content, err := json.Marshal(record)
	if err == nil {
		err = durable.WriteFile(o.drillFile, content, 0o600)
	}
	if err != nil {
		return fmt.Errorf("record the drill: %w", err)
	}
	o.mu.Lock()
	defer o.mu.Unlock()
	o.drill = record
	return nil
}

// state returns nil unless this node is a voter with a destination.
func (o *offsiteBackups) state() *clusterpb.OffsiteState {
	if o == nil {
		return nil
	}
	status := o.Status()
	if !status.IsVoter {
		return nil
	}
	out := &clusterpb.OffsiteState{
		Destination: o.cfg.Destination, AppliedIndex: status.AppliedIndex, Problem: status.Problem, IsHeld: status.IsHeld,
		SinceMs: status.Since.UnixMilli(), SentBytes: status.SentBytes, SentCopies: status.SentCopies, VersionsUnknown: status.VersionsUnknown,
	}
	if !status.StateAt.IsZero() {
		out.StateAtMs = status.StateAt.UnixMilli()
	}
	o.mu.Lock()
	defer o.mu.Unlock()
	if o.drill.Fingerprint == o.fingerprint() {
		out.DrilledAtMs = o.drill.At.UnixMilli()
	}
	return out
}

// offsiteDescs describes the metrics of a voter that sends backups to the storage.
type offsiteDescs struct{ state, failed, sent *prometheus.Desc }

func newOffsiteDescs(desc func(name, help string, labels ...string) *prometheus.Desc) offsiteDescs {
	return offsiteDescs{
		state: desc("backup_offsite_state_seconds",
			"Unix time of the data in the newest complete copy that this voter has sent since its start, or 0."),
		failed: desc("backup_offsite_failed", "1 while this voter cannot send a copy or remove old ones, else 0."),
		sent:   desc("backup_offsite_sent_bytes_total", "Bytes that this voter has sent to backup.destination."),
	}
}

func (d offsiteDescs) collect(out chan<- prometheus.Metric, state *clusterpb.OffsiteState) {
	if state == nil {
		return
	}
	gauge := gauges(out)
	gauge(d.state, float64(state.GetStateAtMs()/1000))
	gauge(d.failed, boolValue(state.GetProblem() != ""))
	out <- prometheus.MustNewConstMetric(d.sent, prometheus.CounterValue, float64(state.GetSentBytes()))
}
