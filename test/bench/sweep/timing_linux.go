package sweep

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"regexp"
	"slices"
	"strconv"
	"time"

	"golang.org/x/sys/unix"

	"cadastre/epp/eppxml"
	"cadastre/internal/pause"
	"cadastre/test/bench/load"
)

const (
	// A feature runs up to mostRuns times, unless the first run is plainly fast, or the runs have
	// taken repeatBudget of processor time.
	mostRuns     = 3
	plainlyFast  = 10 * time.Millisecond
	repeatBudget = 3 * time.Second
	// probeInterval is the pause before each change that a registrar sends beside a feature.
	probeInterval = 100 * time.Millisecond
	// A node is calm if it uses less than calmTime of the processor in calmSpan. That leaves room for
	// its timers and for the registrar's changes.
	calmSpan, calmTime = 500 * time.Millisecond, 30 * time.Millisecond
	// maxWait bounds one feature, and the wait for a calm node, in a registry of millions of names.
	maxWait = time.Hour
)

// figure is what one run of a feature cost.
type figure struct {
	name string
	// node and command are processor times. first is their sum in the first of several runs.
	node, command, first time.Duration
	// heldUp is the most processor time that the node spent while one change over EPP waited.
	heldUp time.Duration
	// silence is the longest time for which a command printed nothing.
	silence time.Duration
	bytes   int64
	addedMB int64
	// isJob is set for downloads and long commands, for which nobody expects an answer at once.
	isJob bool
	// refusal is set if the answer was that the feature cannot be used in the present state.
	refusal string
	err     error
}

func (f *figure) total() time.Duration { return f.node + f.command }

// results are those of one size.
type results struct {
	names   int
	figures []figure
	// leftOut says what was found and is not timed on purpose, or for want of a filter's value.
	leftOut []string
}

func (s *sweep) wants(feature string) bool { return s.only.MatchString(feature) }

func (s *sweep) record(f figure) {
	s.figures = append(s.figures, f)
	if s.isVerbose {
		s.log(fmt.Sprintf("%9.1f ms  %s", milliseconds(f.total()), f.name))
	}
}

// fail records a feature that was found and could not be timed.
func (s *sweep) fail(feature string, err error) {
	if s.wants(feature) {
		s.record(figure{name: feature, err: err})
	}
}

func (s *sweep) leaveOut(feature, reason string) {
	if text := feature + ": " + reason; s.wants(feature) && !slices.Contains(s.leftOut, text) {
		s.leftOut = append(s.leftOut, text)
	}
}

// action uses a feature once. It fills in what only it can know of the figure.
type action func(context.Context, *figure) error

// measure returns the median of a few runs of the action.
func (s *sweep) measure(ctx context.Context, feature string, act action) figure {
	var runs []figure
	var spent time.Duration
	var addedMB int64
	for len(runs) < mostRuns && spent < repeatBudget {
		f := figure{name: feature}
		f.err = s.runOnce(ctx, &f, act)
		isFast := f.node < plainlyFast && f.total() < slowTime
		if f.err != nil || f.isJob || (isFast && len(runs) == 0) {
			return f
		}
		runs = append(runs, f)
		spent += f.total()
		addedMB = max(addedMB, f.addedMB)
	}
	first := runs[0].total()
	slices.SortFunc(runs, func(a, b figure) int { return cmp.Compare(a.total(), b.total()) })
	median := runs[(len(runs)-1)/2]
	median.first = first
	median.addedMB = addedMB
	return median
}

func (s *sweep) runOnce(ctx context.Context, f *figure, act action) error {
	ctx, cancel := context.WithTimeout(ctx, maxWait)
	defer cancel()
	pid := s.info.Nodes[0].PID
	const resetPeakMemory = "5"
	resetErr := os.WriteFile(fmt.Sprintf("/proc/%d/clear_refs", pid), []byte(resetPeakMemory), 0)
	beforeKB, memoryErr := load.MemoryKB(pid)
	before, clockErr := s.nodeTime()
	if err := errors.Join(resetErr, memoryErr, clockErr); err != nil {
		return err
	}
	ended := make(chan struct{})
	probed := make(chan error, 1)
	go func() { probed <- s.probeUntil(ctx, ended, &f.heldUp) }()
	actErr := act(ctx, f)
	after, clockErr := s.nodeTime()
	close(ended)
	peakKB, memoryErr := peakMemoryKB(pid)
	f.node = after - before
	f.addedMB = (peakKB - beforeKB) >> 10
	return errors.Join(actErr, <-probed, clockErr, memoryErr)
}

// probeUntil has a registrar change a contact again and again. A feature that ends within
// probeInterval meets no such change.
func (s *sweep) probeUntil(ctx context.Context, ended <-chan struct{}, heldUp *time.Duration) error {
	for {
		select {
		case <-ended:
			return nil
		case <-time.After(probeInterval):
		}
		s.probes++
		change := &eppxml.ContactUpdate{ID: probeContact, Chg: &eppxml.ContactChg{Voice: &eppxml.Phone{Number: fmt.Sprintf("+31.26%07d", s.probes)}}}
		began := time.Now()
		before, beforeErr := s.nodeTime()
		response, err := s.probe.Do(ctx, change)
		if err != nil { // the node closes a session that was idle for long
			response, err = s.probe.Do(ctx, change)
		}
		after, afterErr := s.nodeTime()
		if err := errors.Join(err, beforeErr, afterErr); err != nil {
			return fmt.Errorf("change a contact over EPP: %w", err)
		}
		if !response.OK() {
			return fmt.Errorf("change a contact over EPP: result %d", response.Code())
		}
		*heldUp = max(*heldUp, min(after-before, time.Since(began)))
	}
}

// nodeTime returns the node's processor time. load.CPUTime counts in steps of 10 ms, which is more
// than most pages take.
func (s *sweep) nodeTime() (time.Duration, error) {
	const scheduledTime = 2 // as in clock_getcpuclockid(3)
	var t unix.Timespec
	if err := unix.ClockGettime(int32(^s.info.Nodes[0].PID<<3|scheduledTime), &t); err != nil {
		return 0, fmt.Errorf("read the node's processor time: %w", err)
	}
	return time.Duration(t.Nano()), nil
}

func peakMemoryKB(pid int) (int64, error) {
	status, err := os.ReadFile(fmt.Sprintf("/proc/%d/status", pid))
	if err != nil {
		return 0, err
	}
	found := regexp.MustCompile(`VmHWM:\s*(\d+)`).FindSubmatch(status)
	if found == nil {
		return 0, errors.New("the node has ended")
	}
	return strconv.ParseInt(string(found[1]), 10, 64)
}

// settle waits until the node does next to nothing by itself.
func (s *sweep) settle(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, maxWait)
	defer cancel()
	for {
		before, beforeErr := s.nodeTime()
		waitErr := pause.For(ctx, calmSpan)
		after, afterErr := s.nodeTime()
		if err := errors.Join(beforeErr, waitErr, afterErr); err != nil {
			return fmt.Errorf("wait for a calm node: %w", err)
		}
		if after-before < calmTime {
			return nil
		}
	}
}
