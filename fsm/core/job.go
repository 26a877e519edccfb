package core

import (
	"hash/crc32"
	"slices"

	"cadastre/registry"
	"cadastre/store"
)

// Job is one kind of background work. Each tick does a bounded step of it.
type Job struct {
	// Name identifies the job in the output of "cadastre status --json", so it stays once released.
	Name string
	// Title tells an operator what the registry is doing. It completes the sentence "Still working
	// on ...".
	Title string
	// After is for a subject's job. It names the core's job after which this job runs.
	After string
	// Since is the feature level from which on the job runs.
	Since uint32
	// Tasks are the kinds of the rows in which the job keeps its progress. Unless Pending or
	// Routine is set, work remains for as long as such a row exists.
	Tasks []store.TaskKind
	// Pending reports whether work remains, for a job whose tasks do not tell.
	Pending func(*store.ReadTx) bool
	// Routine, if set, is the reason why the job never asks for a tick and nobody has to wait for
	// it. Such a job uses the ticks that come every few seconds anyway, and needs no title.
	Routine string
	// changesNoAnswer marks work that no reader of the state can notice.
	changesNoAnswer bool
	// PrecedesDue marks a job whose pending work must be finished before anything else falls due.
	// Code that leaves such work pending calls Context.StopClock.
	PrecedesDue bool
	// InEveryPart marks a job that runs in each part of a divided tick, and takes its bounds from
	// Context.Share. Any other job does its whole step in one of the parts.
	InEveryPart bool
	// onlyIf, if set, skips the job in the ticks for which it returns false.
	onlyIf func(*Tick) bool
	// Run does one step. It is called whether or not work remains.
	Run func(*Tick)
}

// EveryLevel is Job.Since for a job that runs at all feature levels.
const EveryLevel = registry.MinFeatureLevel

func Tasks(kinds ...store.TaskKind) []store.TaskKind { return kinds }

// Tick holds the state of one tick while its jobs run.
type Tick struct {
	*Context
	// dueDone counts the due items that this tick has handled. isDueLeft is set if more items are
	// due.
	dueDone   int
	isDueLeft bool
	// more asks for the next tick at once.
	more bool
	// isOver and err keep the remaining jobs from running.
	isOver bool
	err    error
}

// isAllDueDone is Job.onlyIf for a job that must not run before all items that are already due.
func isAllDueDone(t *Tick) bool { return !t.isDueLeft }

// wasNothingDue is Job.onlyIf for a job that writes objects without calling HasVersion. The history
// keeps only one version of an object for each command, so the job must not share a tick with due
// items.
func wasNothingDue(t *Tick) bool { return t.dueDone == 0 }

// Step adapts run to Job.Run, for a job whose steps follow at the ticker's normal pace.
func Step(run func(*Context)) func(*Tick) {
	return func(t *Tick) { run(t.Context) }
}

// storeStep is Step for a job that needs no rules and is therefore implemented in the store.
func storeStep(run func(*store.Tx)) func(*Tick) {
	return func(t *Tick) { run(t.tx) }
}

// Batch is Job.Run for a job that reports whether its next step should follow without a pause.
func Batch(run func(*Context) (more bool)) func(*Tick) {
	return func(t *Tick) { t.more = run(t.Context) || t.more }
}

// Exclusive is Job.Run for a job that reports whether the other jobs must wait for the next tick,
// which then follows at once.
func Exclusive(run func(*Context) (endsTick bool)) func(*Tick) {
	return func(t *Tick) {
		if run(t.Context) {
			t.isOver = true
			t.more = true
		}
	}
}

// AddWork counts work beyond the usual for one item, so that the step of the running job ends sooner.
func (r *Context) AddWork(items int) { r.extraWork += items }

// HasWorked reports whether the work that was added has reached a bound.
func (r *Context) HasWorked(bound int) bool { return r.extraWork >= bound }

// EndStep forgets the work that was added, and that the clock was stopped.
func (r *Context) EndStep() { r.extraWork, r.isClockStopped = 0, false }

// StopClock keeps a manual clock where it is until the next tick.
func (r *Context) StopClock() { r.isClockStopped = true }

func (r *Context) hasPrecedingWork() bool {
	return slices.ContainsFunc(r.rules.runningJobs(&r.tx.ReadTx), func(j *Job) bool { return j.PrecedesDue && j.hasWork(&r.tx.ReadTx) })
}

// runningJobs returns the jobs of the feature level that are not stopped after a skipped entry.
func (rules *Rules) runningJobs(tx *store.ReadTx) []*Job {
	hold, _ := tx.PeriodHold()
	jobs, level := make([]*Job, 0, len(rules.jobs)), tx.FeatureLevel()
	for i := range rules.jobs {
		if j := &rules.jobs[i]; level >= j.Since && !slices.Contains(hold.Jobs, j.Name) {
			jobs = append(jobs, j)
		}
	}
	return jobs
}

// MaxTickParts bounds the entries over which a tick is spread. With more of them, a part would cost
// less than its entry does.
const MaxTickParts = 16

// Share returns the share of a step's bound that this part of the tick may use. It never lowers a
// bound below 2, with which every job still makes progress.
func (r *Context) Share(bound int) int { return max(min(bound, 2), bound/max(1, r.parts)) }

// runJobs gives the jobs of one part of a tick their turn, and reports whether the next tick should
// follow at once. All parts together do about as much as an undivided tick.
func (r *Context) runJobs(part, parts int) (more bool, err error) {
	t := &Tick{Context: r}
	for _, j := range r.rules.runningJobs(&r.tx.ReadTx) {
		r.parts = 1
		if j.InEveryPart {
			r.parts = parts
		}
		if (j.InEveryPart || j.part(parts) == part) && (j.onlyIf == nil || j.onlyIf(t)) {
			r.effects.Job = j.Name
			j.Run(t)
			r.effects.Job = ""
		}
		if t.isOver || t.err != nil {
			break
		}
	}
	return t.more, t.err
}

// part returns the part of a tick in which the job runs. It depends only on the job's name, so that
// adding a job moves no other job, and old entries replay the same way.
func (j *Job) part(parts int) int { return int(crc32.ChecksumIEEE([]byte(j.Name)) % uint32(parts)) }

func (j *Job) hasWork(tx *store.ReadTx) bool {
	switch {
	case j.Routine != "":
		return false
	case j.Pending != nil:
		return j.Pending(tx)
	default:
		return slices.ContainsFunc(j.Tasks, func(kind store.TaskKind) bool {
			_, found := tx.FirstTask(kind)
			return found
		})
	}
}

// Work is a job of the tick that has not finished.
type Work struct {
	// Job is the name for programs, and Title the description for operators.
	Job, Title string
}

// PendingWork lists what ticks are still working on, in the order in which they do it.
func (rules *Rules) PendingWork(tx *store.ReadTx) (pending []Work) {
	for _, j := range rules.runningJobs(tx) {
		if j.hasWork(tx) {
			pending = append(pending, Work{Job: j.Name, Title: j.Title})
		}
	}
	return pending
}

// HasWork reports whether a tick has something to do.
func (rules *Rules) HasWork(tx *store.ReadTx) bool {
	return slices.ContainsFunc(rules.runningJobs(tx), func(j *Job) bool { return j.hasWork(tx) })
}

// IsSettled reports whether ticks have no work left that a reader of the state could notice.
// Compressing the history, which can take hours, is not such work.
func (rules *Rules) IsSettled(tx *store.ReadTx) bool {
	return !slices.ContainsFunc(rules.runningJobs(tx), func(j *Job) bool { return !j.changesNoAnswer && j.hasWork(tx) })
}
