package scale

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"syscall"
	"time"

	"cadastre/backup/offsite"
	"cadastre/backup/storage"
	"cadastre/internal/pause"
	"cadastre/test/bench/load"
)

const (
	// copiesPerDay is the number of copies that the default interval gives in a day. Here the
	// copies are sent at shortInterval.
	copiesPerDay  = 288
	shortInterval = 300 * time.Millisecond
)

// recovery has a node send its backups to a directory, and restores the node from there.
type recovery struct {
	*node
	scratch, destination, file, recipient string
}

// measureRecovery measures the sending of backups and a restore from them. The node must be stopped
// when it is called.
func (n *node) measureRecovery(ctx context.Context) (err error) {
	scratch, err := os.MkdirTemp(n.home, "recovery-")
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, n.stop(), os.RemoveAll(scratch)) }()
	file, err := offsite.NewRecoveryFile(filepath.Join(n.home, "ca"))
	if err != nil {
		return err
	}
	r := &recovery{
		node:        n,
		scratch:     scratch,
		destination: filepath.Join(scratch, "storage"),
		file:        filepath.Join(scratch, "registry.recovery"),
		recipient:   file.Recipient(),
	}
	file.Storage = storage.Config{Destination: r.destination}
	if err := file.Write(r.file); err != nil {
		return err
	}
	lastName, err := r.sendDay(ctx)
	if err != nil {
		return err
	}
	if err := r.restore(ctx, lastName); err != nil {
		return err
	}
	return r.compareCreates(ctx)
}

func (r *recovery) copies() int {
	manifests, _ := filepath.Glob(filepath.Join(r.destination, "*", "*", "*.manifest")) // the pattern is valid
	return len(manifests)
}

func (r *recovery) awaitCopies(ctx context.Context, count int) error {
	ctx, cancel := context.WithTimeout(ctx, maxBackupTime)
	defer cancel()
	for r.copies() < count {
		if r.hasLogged("sending backups has failed") {
			return fmt.Errorf("no copy was sent: see %s", r.Info.Nodes[0].Log)
		}
		if err := pause.For(ctx, shortInterval/10); err != nil {
			return err
		}
	}
	return nil
}

// startSending starts the node with an empty storage, and waits for the copy with all rows.
func (r *recovery) startSending(ctx context.Context, interval time.Duration) (cost, error) {
	if err := errors.Join(os.RemoveAll(r.destination), os.Mkdir(r.destination, 0o700)); err != nil {
		return cost{}, err
	}
	table := fmt.Sprintf("[backup]\ndestination = %q\nrecipient = %q\ninterval = %q\n", r.destination, r.recipient, interval)
	return r.watch(ctx, func() error { return r.startWith(table) }, func() error { return r.awaitCopies(ctx, 1) })
}

// sendDay spreads a day's creates over a day's copies, stops the node, and returns the last new name.
func (r *recovery) sendDay(ctx context.Context) (name string, err error) {
	first, err := r.startSending(ctx, shortInterval)
	if err != nil {
		return "", err
	}
	whole := diskBytes(r.destination)
	r.say("a start and the copy with all rows", "%d MB sent; %s", whole>>20, first)
	session := load.NewSession(r.Info, r.Info.Registrars[0], r.Info.Nodes[0].EPP)
	defer session.Close()
	changes := max(copiesPerDay, r.names/namesPerDailyChange)
	for sent := 1; sent <= copiesPerDay; sent++ {
		for range changes*sent/copiesPerDay - changes*(sent-1)/copiesPerDay {
			name = r.newName()
			if _, err := session.Create(ctx, name, load.HostName); err != nil {
				return "", err
			}
		}
		if err := r.awaitCopies(ctx, sent); err != nil {
			return "", err
		}
	}
	// The copy that is under way may lack the last name.
	if err := errors.Join(r.awaitCopies(ctx, r.copies()+2), r.sayFootprint("while it sends"), r.stop()); err != nil {
		return "", err
	}
	r.say(fmt.Sprintf("%d further copies with %d creates", r.copies()-1, changes), "%.1f MB sent",
		float64(diskBytes(r.destination)-whole)/(1<<20))
	return name, nil
}

// restore measures the time from an empty data directory until DNS has the name. It puts the old
// data back afterwards.
func (r *recovery) restore(ctx context.Context, name string) (err error) {
	own := r.Info.Nodes[0]
	aside := filepath.Join(r.scratch, "data")
	if err := os.Rename(own.Data, aside); err != nil {
		return err
	}
	defer func() { err = errors.Join(err, r.stop(), os.RemoveAll(own.Data), os.Rename(aside, own.Data)) }()
	began := time.Now()
	command := exec.CommandContext(ctx, r.bin, "restore", "--new-cluster", "--recover", r.file, "--config", r.sizedConfig())
	if out, err := command.CombinedOutput(); err != nil {
		return fmt.Errorf("restore: %w: %s", err, out)
	}
	state := command.ProcessState
	restored := cost{Took: time.Since(began), CPU: state.UserTime() + state.SystemTime()}
	if usage, isKnown := state.SysUsage().(*syscall.Rusage); isKnown {
		restored.PeakMB = usage.Maxrss >> 10
	}
	r.say("the restore", "%s", restored)
	served, err := r.watch(ctx, r.start, func() error {
		_, err := load.WaitServed(ctx, own.DNS, name, time.Now())
		return err
	})
	if err != nil {
		return err
	}
	r.say("from there until DNS has the last name", "%s", served)
	return nil
}

// compareCreates measures creates with and without a destination for backups, in alternating turns.
// In a turn with a destination, the node sends its changes twice.
func (r *recovery) compareCreates(ctx context.Context) error {
	if r.turns == 0 {
		return nil
	}
	sending := func() error {
		_, err := r.startSending(ctx, r.turn/2)
		return err
	}
	rates, err := load.Alternate(ctx, r.turns, r.createsAfter(sending), r.createsAfter(r.start))
	if err != nil {
		return err
	}
	ratios := rates[0].Over(rates[1])
	r.say("creates while changes are sent ÷ without", "%s by the clock, %s by processor time", ratios.ByClock(), ratios.ByCPU())
	return nil
}

func (r *recovery) createsAfter(start func() error) load.Turn {
	return func(ctx context.Context) (load.Rate, error) {
		if err := start(); err != nil {
			return load.Rate{}, err
		}
		if err := errors.Join(r.awaitPublished(ctx), r.awaitIdle(ctx)); err != nil {
			return load.Rate{}, err
		}
		callers, err := r.connect(ctx)
		var creates rate
		if err == nil {
			creates, _, err = r.loadTurn(ctx, callers, (*caller).create)
		}
		closeAll(callers)
		return load.Rate{PerSecond: creates.perSecond, PerCPUSecond: creates.perCPUSecond}, errors.Join(err, r.stop())
	}
}
