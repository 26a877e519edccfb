package node

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"sync"
	"time"

	"cadastre/admin/calendar"
	"cadastre/admin/rehearsal"
	"cadastre/cluster/clusterpb"
	"cadastre/cluster/seed"
	"cadastre/console"
	"cadastre/internal/durable"
	"cadastre/internal/evenwrite"
	"cadastre/internal/pause"
	"cadastre/registry"
	"cadastre/store"
)

const (
	// The weekly rehearsal looks weekDays+statusDays ahead, so that "cadastre status" can show the
	// next statusDays until the next rehearsal.
	weekDays, statusDays = 7, 30
	// maxRehearsedFindings bounds the findings of a rehearsal that the status shows.
	maxRehearsedFindings = 20
	// rehearsalPoll is how often the node checks whether a rehearsal is due, and how often it
	// checks its disk during a rehearsal.
	rehearsalPoll = time.Second
	// maxRehearsalTime ends a rehearsal that gets no processor time, because its copy of the state
	// keeps old files on the disk.
	maxRehearsalTime = 12 * time.Hour

	rehearsalCopyDir = "rehearsal-copy"
	weeklyFile       = "rehearsal.json"

	waitingStep = "waiting for other heavy work in the cluster"
)

// RehearsalConfig configures the rehearsals that a node runs by itself.
type RehearsalConfig struct {
	Weekly bool `toml:"weekly" doc:"If true, the node rehearses once a week, and \"cadastre status\" shows what needs attention in the next 30 days. While there is such a finding, it rehearses daily. One node is enough."`
}

// LogDir returns the directory of the node's Raft log.
func (c *Config) LogDir() string { return c.raftDir() }

// rehearsals tracks the rehearsals of a node. A rehearsal runs a copy of the state forward in time
// to find trouble ahead. They run one at a time, in another process. The zero value is ready.
type rehearsals struct {
	mu sync.Mutex
	// latest is the rehearsal that is running, or that ran last.
	latest console.Rehearsal
	// ordered is the job that the console has asked for, until it begins.
	ordered *rehearsal.Job
	stop    context.CancelCauseFunc
}

// weekly is what a node keeps of its last weekly rehearsal.
type weekly struct {
	At       time.Time          `json:"at"` // registry time
	Findings []calendar.Finding `json:"findings"`
	Problem  string             `json:"problem,omitempty"`
}

// runRehearsals runs the rehearsals that the console orders, and the weekly ones, until ctx ends.
func (n *node) runRehearsals(ctx context.Context) error {
	if err := evenwrite.RemoveAll(filepath.Join(n.cfg.DataDir, rehearsalCopyDir)); err != nil {
		n.logger.Warn("the copy of an interrupted rehearsal could not be removed", "error", err)
	}
	var last weekly
	if data, err := os.ReadFile(filepath.Join(n.cfg.DataDir, weeklyFile)); err == nil {
		_ = json.Unmarshal(data, &last) // Without a readable record, a rehearsal is due.
	}
	for pause.For(ctx, rehearsalPoll) == nil {
		if job := n.rehearsals.takeOrder(); job != nil {
			_, _ = n.rehearse(ctx, job) // the console shows the outcome
		}
		if n.cfg.Rehearsal.Weekly {
			n.rehearseWeekly(ctx, &last)
		}
	}
	return nil
}

// rehearseWeekly runs a rehearsal if one is due, and puts the findings of the last into the status.
func (n *node) rehearseWeekly(ctx context.Context, last *weekly) {
	var now time.Time
	_ = n.store.View(func(tx *store.ReadTx) error { // it fails while the state is replaced
		now = tx.Now()
		return nil
	})
	if now.IsZero() {
		return
	}
	findings := last.findings(now)
	days := weekDays
	n.watch.SetRehearsed(findings)
	if len(findings) > 0 {
		days = 1
	}
	leader, _ := n.raft.Leader()
	isFresh := !now.Before(last.At) && now.Before(last.At.AddDate(0, 0, days))
	if isFresh || leader == "" || !n.rehearsals.begin("", nil) {
		return
	}
	report, err := n.rehearse(ctx, &rehearsal.Job{Days: weekDays + statusDays})
	if ctx.Err() != nil {
		return
	}
	*last = (weekly{At: now})
	if err != nil {
		last.Problem = err.Error()
	} else {
		last.Findings = report.Findings
	}
	data, err := json.Marshal(last)
	if err == nil {
		err = durable.WriteFile(filepath.Join(n.cfg.DataDir, weeklyFile), data, 0o600)
	}
	if err != nil {
		n.logger.Warn("the findings of the weekly rehearsal could not be saved", "error", err)
	}
}

// findings returns the rehearsal's findings for the next statusDays, except those that the status
// already shows.
func (w *weekly) findings(now time.Time) (findings []*clusterpb.NodeFinding) {
	if w.Problem != "" {
		return []*clusterpb.NodeFinding{
			{Detail: []string{"failed"}, Text: "its weekly rehearsal failed: " + w.Problem, Command: "cadastre rehearse"},
		}
	}
	for _, f := range w.Findings {
		if !f.IsPresent && f.Date <= calendar.Date(now.AddDate(0, 0, statusDays)) {
			text := fmt.Sprintf("trouble ahead (%s) on %s, by the rehearsal of %s: %s", f.Kind, f.Date, calendar.Date(w.At), f.Text)
			findings = append(findings, &clusterpb.NodeFinding{
				About: f.Object, Detail: []string{string(f.Kind)}, Text: text, Command: f.Fix,
			})
		}
	}
	if more := len(findings) - maxRehearsedFindings; more > 0 {
		findings = append(findings[:maxRehearsedFindings], &clusterpb.NodeFinding{
			Text: fmt.Sprint("further findings of its weekly rehearsal: ", more), Command: fmt.Sprint("cadastre rehearse --days ", statusDays),
		})
	}
	return findings
}

// rehearse runs the job on a checkpoint of the node's state, and records how it goes.
func (n *node) rehearse(ctx context.Context, job *rehearsal.Job) (report *calendar.Report, err error) {
	r := &n.rehearsals
	ctx, cancel := context.WithTimeoutCause(ctx, maxRehearsalTime, fmt.Errorf("it did not end within %s", maxRehearsalTime))
	defer cancel()
	ctx, stop := context.WithCancelCause(ctx)
	defer stop(nil)
	r.update(func() { r.stop = stop })
	job.Dir = filepath.Join(n.cfg.DataDir, rehearsalCopyDir)
	job.Source = "a copy of node " + n.cfg.NodeID
	job.ParentDelay = rehearsal.DefaultParentDelay
	disk := n.raft.Disk()
	job.Disks = []rehearsal.Disk{{
		Node: n.cfg.NodeID, FreeBytes: disk.FreeBytes, LowWaterBytes: disk.LowWaterBytes, LogRoomBytes: n.raft.LogRoomBytes(),
	}}
	job.Progress = func(p rehearsal.Progress) {
		r.update(func() { r.latest.Step, r.latest.Percent = p.Step, 100*p.Done/p.Total })
	}
	go func() {
		for !n.raft.Disk().IsShort && pause.For(ctx, rehearsalPoll) == nil {
			continue
		}
		stop(errors.New("the node's disk is short of space"))
	}()
	err = n.turns.DoGivingWay(ctx, "rehearsal", func(ctx context.Context) (err error) {
		report, err = n.rehearseOnCopy(ctx, job)
		return err
	})
	r.update(func() {
		r.latest.IsRunning = false
		r.stop = nil
		if err != nil {
			r.latest.Problem = err.Error()
			n.logger.Warn("a rehearsal did not finish", "by", r.latest.By, "error", err)
			return
		}
		r.latest.Report = report
		n.logger.Info("rehearsal finished", "by", r.latest.By, "days", job.Days, "findings", len(report.Findings))
	})
	return report, err
}

// rehearseOnCopy makes the checkpoint, runs the job on it and removes it.
func (n *node) rehearseOnCopy(ctx context.Context, job *rehearsal.Job) (report *calendar.Report, err error) {
	job.Progress(rehearsal.Progress{Step: "copying the state", Total: 1})
	// shown if the rehearsal has given way to other work
	defer job.Progress(rehearsal.Progress{Step: waitingStep, Total: 1})
	program, err := os.Executable()
	if err = errors.Join(err, makeDataDir(job.Dir)); err == nil {
		err = n.store.Checkpoint(filepath.Join(job.Dir, seed.StateFolder))
	}
	if err == nil {
		report, err = rehearsal.RunInProcess(ctx, job, program, "rehearse", "--worker")
	}
	return report, errors.Join(err, evenwrite.RemoveAll(job.Dir))
}

func (r *rehearsals) update(change func()) {
	r.mu.Lock()
	defer r.mu.Unlock()
	change()
}

// begin marks a rehearsal as running unless one already is, and reports whether it did. order is
// the job from the console, or nil for the weekly rehearsal.
func (r *rehearsals) begin(by string, order *rehearsal.Job) (isFree bool) {
	r.update(func() {
		if isFree = !r.latest.IsRunning; isFree {
			r.latest = console.Rehearsal{IsRunning: true, By: by, StartedAt: time.Now(), Step: waitingStep}
			r.ordered = order
		}
	})
	return isFree
}

func (r *rehearsals) takeOrder() (job *rehearsal.Job) {
	r.update(func() { job, r.ordered = r.ordered, nil })
	return job
}

// Start orders a rehearsal of the usual length, with the policy document unless that is empty.
func (r *rehearsals) Start(by, policy string) error {
	job := &rehearsal.Job{Days: rehearsal.DefaultDays}
	if policy != "" {
		change, err := rehearsal.PolicyChange("the policy", policy)
		if err != nil {
			return err
		}
		change.Text = "the previewed policy of " + string(change.TLD)
		job.Changes = append(job.Changes, change)
	}
	if !r.begin(by, job) {
		return &registry.Error{Code: registry.CodeConflict, Reason: "this node is running another rehearsal: wait for it, or stop it on the page Rehearsal"}
	}
	return nil
}

// Stop ends the rehearsal that runs.
func (r *rehearsals) Stop(by string) {
	r.update(func() {
		stopped := fmt.Errorf("%s stopped it", by)
		if r.ordered != nil {
			r.ordered, r.latest.IsRunning, r.latest.Problem = nil, false, stopped.Error()
		} else if r.stop != nil {
			r.stop(stopped)
		}
	})
}

// Latest returns the rehearsal that runs, or ran last.
func (r *rehearsals) Latest() (latest console.Rehearsal) {
	r.update(func() { latest = r.latest })
	return latest
}
