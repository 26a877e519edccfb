// Package rehearsal runs a copy of the state forward in time and reports what will happen. The
// state machine, the publisher and the keeper (which rolls DNSSEC keys) are the real ones. The
// clock, the private keys and the parents of zones are simulated by stand-ins, and no service that
// sends anything is started.
//
// Start with rehearsal.go.
package rehearsal

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"cadastre/admin/calendar"
	"cadastre/registry"
	"cadastre/store"
)

const (
	// DefaultDays is a year and the longest grace periods after it. MaxDays is ten years, the longest
	// term of a registration.
	DefaultDays, MaxDays = 400, 3660
	// DefaultParentDelay is a usual time for a change of the root zone.
	DefaultParentDelay = 7 * day

	day = 24 * time.Hour
	// stateDirName is where store.Open finds the state in a directory.
	stateDirName = "state"
)

// Job says what to rehearse.
type Job struct {
	// Dir holds the copy of the state, in the layout that store.Open expects. The rehearsal changes
	// the copy, and the caller removes it.
	Dir string
	// Source tells people what the copy was made from.
	Source string
	Days   int
	// ParentDelay is how long a parent takes to change its DS records.
	ParentDelay time.Duration
	// RenewalPercent is the share of the expiring names that registrars renew in a TLD without
	// auto_renew.
	RenewalPercent int
	// Changes are the changes to try. The report compares the outcome with a run without them.
	Changes      []Change
	Certificates []Certificate
	Disks        []Disk

	// Commands runs the changes that come from a script.
	Commands Commands `json:"-"`
	// Upgrade, if set, is replayed first.
	Upgrade *Upgrade `json:"-"`
	// Names, if set, gets a line of CSV for each thing that happens to a name.
	Names io.Writer `json:"-"`
	// Progress, if set, is called when a step begins and after each day.
	Progress func(Progress) `json:"-"`
}

// Progress is how far a rehearsal has come.
type Progress struct {
	Step string
	// Done and Total count days. If there are two runs, they count the days of both.
	Done, Total int
}

// Disk is the free space of a node.
type Disk struct {
	Node      string
	FreeBytes uint64
	// LowWaterBytes is the space that must stay free. LogRoomBytes is how much the log may grow.
	LowWaterBytes, LogRoomBytes uint64
}

// Run carries out a rehearsal and returns its report. It returns the error of ctx if ctx ends
// first.
func Run(ctx context.Context, job *Job, newNode NewNode) (_ *calendar.Report, err error) {
	if job.Days > MaxDays || job.Days < 0 || (job.Days == 0 && job.Upgrade == nil) {
		return nil, fmt.Errorf("%d days cannot be rehearsed: give 1 to %d", job.Days, MaxDays)
	}
	scratch, err := store.Open(job.Dir)
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, scratch.Close()) }()
	r := newRun(ctx, job, scratch, newNode)
	r.checkRenewalRate()
	if job.Upgrade != nil {
		r.upgrade()
		if r.err != nil || job.Days == 0 || !r.report.Upgrade.IsSame {
			r.report.Days = 0
			return r.finish()
		}
	}
	if len(job.Changes) == 0 {
		r.live()
		return r.finish()
	}
	second, err := os.MkdirTemp(job.Dir, "without-")
	if err != nil {
		return nil, err
	}
	if err := scratch.Checkpoint(filepath.Join(second, stateDirName)); err != nil {
		return nil, err
	}
	r.daysAfter = job.Days
	r.live()
	if r.err != nil {
		return nil, r.err
	}
	without, err := runWithout(ctx, *job, second, newNode)
	if err != nil {
		return nil, err
	}
	r.comparePurges(without)
	report, err := r.finish()
	if err == nil {
		report.Compare(without)
	}
	return report, err
}

// runWithout rehearses the job on the copy in dir, without its changes.
func runWithout(ctx context.Context, job Job, dir string, newNode NewNode) (_ *calendar.Report, err error) {
	job.Changes = nil
	job.Names = nil
	scratch, err := store.Open(dir)
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, scratch.Close()) }()
	r := newRun(ctx, &job, scratch, newNode)
	r.daysBefore = job.Days
	r.live()
	return r.finish()
}

// finish sorts the events and findings by date and returns the report, or the run's error.
func (r *run) finish() (*calendar.Report, error) {
	if r.err != nil {
		return nil, r.err
	}
	slices.SortStableFunc(r.report.Events, func(a, b calendar.Event) int { return strings.Compare(a.Date, b.Date) })
	slices.SortStableFunc(r.report.Findings, func(a, b calendar.Finding) int { return strings.Compare(a.Date, b.Date) })
	return r.report, nil
}

func (r *run) assumptions() []string {
	var signatures int64
	for _, z := range r.report.Zones {
		signatures += z.CountedSignatures
	}
	lines := []string{
		"Registrars do nothing: they register, renew, delete and pay nothing. What the registry does by itself happens, such as automatic renewals.",
		"Staff do nothing, except that they release a held zone at once and confirm the parent's DS records. A freeze stays. Changes need no second person.",
		"No bank statement arrives, so a direct customer's unpaid name waits for one as long as it may. " +
			"It is deleted up to two weeks late, and may stay in redemption until the end.",
		fmt.Sprintf("The parent of a signed zone changes its DS records %s after it should.", formatSpan(r.job.ParentDelay)),
		"All nodes run and have all private keys. Stand-in keys of the same kind sign, and publishing takes no time.",
		fmt.Sprintf("Routine re-signing is computed for the apex and a sample of each zone, which are validated against resolvers' caches. For the rest it is counted: about %d signatures. "+
			"Each rollover signs the whole zone.", signatures),
		"Nothing is sent, so deposits, mail and messages wait, and no name server of a domain is asked.",
		"Sizes count the past as it is archived and other data uncompressed, without the zones' journals. The log is what is written to it, without the ticks of an idle leader; nodes keep only its end.",
	}
	if r.job.RenewalPercent > 0 {
		lines[0] = fmt.Sprintf("In TLDs without auto_renew, registrars renew about %d%% of the names just before they expire, "+
			"for the shortest period and even without credit. They do nothing else.", r.job.RenewalPercent)
	}
	r.view(func(tx *store.ReadTx) {
		if tx.FeatureLevel() < registry.LevelDepartures {
			lines = append(lines, fmt.Sprintf("Below feature level %d, a zone that loses many names is only in the calendar.",
				registry.LevelDepartures))
		}
	})
	if len(r.job.Certificates) == 0 {
		lines = append(lines, "Of the certificates, only the cluster's CAs were looked at.")
	}
	return lines
}

func formatSpan(span time.Duration) string {
	if span%day == 0 {
		return counted(int64(span/day), "day")
	}
	return span.String()
}

// counted writes a number with a noun, such as "1 name" or "2 names".
func counted(n int64, noun string) string {
	if n == 1 {
		return "1 " + noun
	}
	return fmt.Sprintf("%d %ss", n, noun)
}
