package rehearsal

import (
	"bytes"
	"context"
	"encoding/csv"
	"fmt"
	"log/slog"
	"sync"
	"time"

	"google.golang.org/protobuf/proto"

	"cadastre/admin/calendar"
	"cadastre/fsm"
	"cadastre/fsm/core"
	"cadastre/fsm/fsmpb"
	"cadastre/fsm/standin"
	"cadastre/query/check"
	"cadastre/raftnode"
	"cadastre/registry"
	"cadastre/store"
	"cadastre/zone/publisher"
)

const (
	// maxRounds bounds the rounds of ticks and publications at one instant. A task over all names
	// takes one round for every few thousand names.
	maxRounds = 100_000
	// maxCheckProblems bounds the problems of "cadastre check" that become findings.
	maxCheckProblems = 50
)

// run is one pass over the rehearsed days. Its first error stays in err, and makes all further
// steps do nothing.
type run struct {
	ctx    context.Context
	job    *Job
	store  *store.Store
	log    *raftnode.Rehearsal
	report *calendar.Report
	err    error

	// now is the registry time. The leader's time is ahead of it by lead, which is zero unless the
	// clock is manual.
	now  time.Time
	lead time.Duration
	// daysBefore and daysAfter are the days of the other run, if one comes before or after this
	// run. They are used to report progress.
	daysBefore, daysAfter int

	node              Node
	vault             Vault
	publisher         *publisher.Publisher
	keeper            *publisher.Keeper
	alarms, keyAlarms publisher.Alarms
	zones             []*zoneWatch
	changes           []Change // the changes still to come, in order of time
	names             *csv.Writer
	// logBytes is what was written to the log today.
	logBytes int64
	// found has the keys of the findings so far, so that none is reported twice.
	found map[string]bool
	// lastSeen has, for each subject, the time when "cadastre status" last had a finding about it.
	lastSeen map[string]time.Time
	// retention has the calendar's lines about retention, by month and kind of data.
	retention map[string]retentionLine
	// journalBytes is the size of the zones' journals at the start, and after each day.
	journalBytes []uint64

	// commitMu serialises the commands that a change sends in parallel, so that only one uses the
	// run at a time.
	commitMu sync.Mutex
}

func newRun(ctx context.Context, job *Job, scratch *store.Store, newNode NewNode) *run {
	r := &run{ctx: ctx, job: job, store: scratch, log: raftnode.NewRehearsal(scratch), vault: Vault{}, found: map[string]bool{}}
	r.node = newNode(Copy{Store: scratch, Keys: r.vault, Commit: r.commit})
	r.lastSeen = map[string]time.Time{}
	r.retention = map[string]retentionLine{}
	r.report = &calendar.Report{
		Source: job.Source, Days: job.Days, Changes: []string{}, Assumptions: []string{}, Findings: []calendar.Finding{}, Events: []calendar.Event{},
		Dates: []string{}, Zones: []*calendar.Zone{}, Accounts: []*calendar.Account{}, LogBytes: []int64{}, Sizes: []calendar.Size{},
	}
	logger := slog.New(slog.DiscardHandler)
	r.publisher = publisher.New(r, scratch, publisher.NewKeyring(r.vault), logger)
	r.publisher.ReportTo(&r.alarms)
	r.keeper = publisher.NewKeeper(publisher.KeeperConfig{
		Proposer: r, Viewer: scratch, Custody: r.vault, ParentTags: r.askParent, Logger: logger, Alarms: &r.keyAlarms,
	})
	r.readClock()
	return r
}

func (r *run) readClock() {
	r.view(func(tx *store.ReadTx) {
		r.now = tx.ClockGoal()
		r.lead = tx.LeaderNow().Sub(r.now)
		r.report.Index, _ = tx.Applied()
	})
	r.report.From, r.report.Until = r.now, r.now.AddDate(0, 0, r.job.Days)
}

// live runs through all days.
func (r *run) live() {
	var filler sync.WaitGroup
	filling, stop := context.WithCancel(r.ctx)
	defer filler.Wait()
	defer stop()
	filler.Go(func() { _ = r.store.FillFilter(filling) }) // as on a node, it only saves time
	r.schedule()
	r.progress("checking the state", 0)
	r.check()
	r.progress("signing with stand-in keys", 0)
	r.beginNames()
	r.addAccounts()
	r.beginZones()
	r.readStatus()
	r.store.TakeRetentionCounts() // Discard the counts from an upgrade's replay.
	r.listEnds()
	r.measureJournals()
	r.measure()
	for done := 0; r.err == nil && done <= r.job.Days; done++ {
		r.progress("rehearsing", done)
		r.liveDay(done)
	}
	r.progress("checking the last day", r.job.Days)
	r.check()
	r.endNames()
	r.endAccounts()
	r.endZones()
	r.checkDisks()
	r.report.Assumptions = r.assumptions()
}

// liveDay runs the day with the given number. It stops at the day's last millisecond, so that
// everything that a step does has the same date.
func (r *run) liveDay(number int) {
	midnight := r.report.From.Truncate(day).AddDate(0, 0, number)
	end := earliest(midnight.Add(day-time.Millisecond), r.report.Until)
	start := r.now
	r.report.Dates = append(r.report.Dates, calendar.Date(midnight))
	for _, z := range r.zones {
		z.beginDay()
	}
	r.listAuctions(end)
	if number == 0 {
		r.step(r.now)
	}
	for r.err == nil && r.now.Before(end) {
		r.step(r.nextStop(midnight, end))
	}
	r.listPolicyDates(start)
	for _, z := range r.zones {
		r.endDayOfNames(z)
		r.countResigning(z, r.now.Sub(start))
	}
	r.endDayOfAccounts()
	r.listRetention()
	r.readStatus()
	r.measureJournals()
	r.report.LogBytes = append(r.report.LogBytes, r.logBytes)
	r.logBytes = 0
	if number == r.job.Days || (number > 0 && number%max(minDaysBetweenSizes, r.job.Days/sizesOfRun) == 0) {
		r.measure()
	}
}

// nextStop returns the time of the next step, within the day.
func (r *run) nextStop(midnight, end time.Time) time.Time {
	r.view(func(tx *store.ReadTx) {
		for _, z := range r.zones {
			for _, at := range r.keyTimes(tx, z) {
				if at.After(r.now) {
					end = earliest(end, at)
				}
			}
		}
		if len(r.changes) > 0 {
			end = earliest(end, r.changes[0].At)
		}
		end = r.stopForGuard(tx, latest(r.now, midnight), end)
	})
	return end
}

// step moves the clock forward to the given time, and does all that is due by then.
func (r *run) step(to time.Time) {
	due := r.readDue(to)
	r.renew(due)
	r.now = to
	for _, z := range r.zones {
		r.checkSignatures(z)
	}
	r.must(&fsmpb.Command{Body: &fsmpb.Command_ClockSet{ClockSet: &fsmpb.ClockSet{TimeMs: to.UnixMilli()}}})
	r.settle()
	r.countNames(due)
	for r.err == nil && len(r.changes) > 0 && !r.changes[0].At.After(r.now) {
		r.try(&r.changes[0])
		r.changes = r.changes[1:]
	}
}

// settle lets ticks, the keeper, the publisher and the parents take turns until none has anything to do.
func (r *run) settle() {
	for range maxRounds {
		r.tick()
		// The errors of the keeper and the publisher show in their alarms.
		moved, _ := r.keeper.Step(r.ctx)
		before := r.logBytes
		_ = r.publisher.Settle(r.ctx)
		for _, z := range r.zones {
			moved = r.tend(z) || moved
		}
		r.fail(r.ctx.Err())
		if r.err != nil {
			return
		}
		if !moved && r.logBytes == before {
			r.readAlarms()
			return
		}
	}
	r.fail(fmt.Errorf("the work of %s does not end", r.now.Format(time.RFC3339)))
}

// tick lets the state machine do all that is due. It stops if a tick changes nothing, because the
// remaining work then waits for something else, such as a publication.
func (r *run) tick() {
	var last []byte
	for waits := true; r.goesOn(); {
		tick := &fsmpb.Command{Actor: &fsmpb.Actor{Kind: fsmpb.ActorKind_ACTOR_KIND_SYSTEM, Id: "ticker"}, Body: &fsmpb.Command_Tick{Tick: &fsmpb.Tick{}}}
		result := r.must(tick)
		var hash []byte
		r.view(func(tx *store.ReadTx) { hash, waits = tx.StateHash(), result.GetMoreDue() || fsm.Rules().HasWork(tx) })
		if !waits || bytes.Equal(hash, last) {
			break
		}
		last = hash
	}
}

// apply applies a command. If the command names no actor, it is applied as an operator's. A refusal
// is returned as the error.
func (r *run) apply(c *fsmpb.Command) (*fsmpb.Result, error) {
	if r.err != nil {
		return nil, r.err
	}
	if c.Actor == nil {
		c.Actor = &fsmpb.Actor{Kind: fsmpb.ActorKind_ACTOR_KIND_OPERATOR, Id: standin.Operator}
		c.Reason = "a rehearsal"
	}
	result, err := r.log.Apply(c, r.now.Add(r.lead))
	if err != nil {
		r.fail(fmt.Errorf("a node would stop on %s: %w", calendar.Date(r.now), err))
		return nil, r.err
	}
	r.logBytes += int64(proto.Size(c))
	return result, fsm.ResultError(result)
}

// must applies a command that nothing should refuse.
func (r *run) must(c *fsmpb.Command) *fsmpb.Result {
	result, err := r.apply(c)
	if err != nil {
		r.fail(fmt.Errorf("%s on %s: %w", core.Verb(c), calendar.Date(r.now), err))
	}
	return result
}

func (r *run) view(fn func(tx *store.ReadTx)) {
	if r.err == nil {
		r.fail(r.store.View(func(tx *store.ReadTx) error {
			fn(tx)
			return nil
		}))
	}
}

func (r *run) fail(err error) {
	if r.err == nil {
		r.err = err
	}
}

// goesOn reports whether the run has neither failed nor been cancelled. Long walks over the state
// call it.
func (r *run) goesOn() bool {
	r.fail(r.ctx.Err())
	return r.err == nil
}

func (r *run) progress(step string, days int) {
	if r.job.Progress != nil && r.err == nil {
		r.job.Progress(Progress{Step: step, Done: r.daysBefore + days, Total: r.daysBefore + r.job.Days + r.daysAfter})
	}
}

func (r *run) event(at time.Time, kind calendar.Kind, object, format string, args ...any) {
	r.report.Events = append(r.report.Events, calendar.Event{Date: calendar.Date(at), Kind: kind, Object: object, Text: fmt.Sprintf(format, args...)})
}

// find adds a finding and returns it. If there already is a finding with the same key, kind and
// object, it adds nothing and returns nil.
func (r *run) find(key, date string, kind calendar.Kind, object, text, fix string) *calendar.Finding {
	if key = fmt.Sprint(kind, "\x00", object, "\x00", key); !r.found[key] {
		r.found[key] = true
		r.report.Findings = append(r.report.Findings, calendar.Finding{Event: calendar.Event{Date: date, Kind: kind, Object: object, Text: text}, Fix: fix})
		return &r.report.Findings[len(r.report.Findings)-1]
	}
	return nil
}

// check runs "cadastre check" and reports its problems as findings. It skips the state hash, which
// follows from the writes and whose check reads all history.
func (r *run) check() {
	problems := 0
	date := calendar.Date(r.now)
	r.view(func(tx *store.ReadTx) {
		r.fail(check.Run(r.ctx, tx, check.Options{Skip: []check.Part{check.PartHash}}, func(p check.Problem) {
			if problems++; problems <= maxCheckProblems {
				r.find(string(p.Kind), date, calendar.KindCheck, p.Object, fmt.Sprintf("%s (%s)", p.Message, p.Kind), p.Fix)
			}
		}))
	})
	if problems > maxCheckProblems {
		r.find(fmt.Sprint(problems), date, calendar.KindCheck, "state",
			fmt.Sprintf("the check finds %d more problems", problems-maxCheckProblems), "run cadastre check, which lists all")
	}
}

// zone returns the zoneWatch of a TLD, or nil if there is none.
func (r *run) zone(tld registry.DomainName) *zoneWatch {
	for _, z := range r.zones {
		if z.name == tld {
			return z
		}
	}
	return nil
}

func earliest(a, b time.Time) time.Time {
	if b.Before(a) {
		return b
	}
	return a
}

func latest(a, b time.Time) time.Time {
	if b.After(a) {
		return b
	}
	return a
}
