package node

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"runtime/debug"
	"slices"
	"strings"
	"sync"
	"time"

	"cadastre/cluster/clusterpb"
	"cadastre/cluster/health"
	"cadastre/internal/pause"
)

const (
	// The exits file has one line for each of the latest maxExits exits, and is padded to
	// exitsBytes. It is overwritten in place, which works on a full disk. The Go runtime writes the
	// report of a crash after the padding.
	maxExits        = 8
	maxExitBytes    = 1024
	exitsBytes      = maxExits * maxExitBytes
	maxReasonBytes  = maxExitBytes - len(time.RFC3339) - len(" \n")
	exitSaveTimeout = 2 * time.Second // the disk may hang
	// exitsShownFor lets an operator find on Monday what happened on Friday night.
	exitsShownFor = 3 * 24 * time.Hour

	// reasonRunning is the reason that is stored for the present run until the run ends.
	reasonRunning = "running"
	reasonStopped = "it was told to stop"
	reasonKilled  = "it was killed, ran out of memory or lost power"
)

// exit is the end of one run of the node. If a run could not record its own end, at is the time of
// the next start.
type exit struct {
	at     time.Time
	reason string
}

// exitLog keeps the reasons for the node's exits in its data directory. The zero value keeps nothing.
type exitLog struct {
	earlier []exit // oldest first

	mu   sync.Mutex
	file *os.File
}

func (c *Config) exitsFile() string { return filepath.Join(c.DataDir, "EXITS") }

// open reads the earlier exits, and notes that the node runs.
func (l *exitLog) open(path string, now time.Time) (err error) {
	if l.file, err = os.OpenFile(path, os.O_RDWR|os.O_CREATE, 0o600); err != nil {
		return err
	}
	content, err := io.ReadAll(io.LimitReader(l.file, exitsBytes+maxExitBytes))
	if err != nil {
		return err
	}
	l.earlier = parseExits(content, now)
	_, err = l.file.Seek(exitsBytes, io.SeekStart)
	return errors.Join(err, l.file.Truncate(exitsBytes), l.write(exit{now, reasonRunning}), debug.SetCrashOutput(l.file, debug.CrashOptions{}))
}

// parseExits parses the exits file. Of several exits with the same reason it keeps only the last,
// so that a node that fails at each start does not push the original cause out of the file.
func parseExits(content []byte, now time.Time) (exits []exit) {
	lines := content[:min(len(content), exitsBytes)]
	crash := content[min(len(content), exitsBytes):]
	for line := range strings.Lines(string(lines)) {
		stamp, reason, _ := strings.Cut(strings.TrimSpace(line), " ")
		at, err := time.Parse(time.RFC3339, stamp)
		if err != nil {
			continue // the padding
		}
		if reason == reasonRunning {
			at = now
			reason = reasonKilled
			if first, _, _ := bytes.Cut(bytes.TrimSpace(crash), []byte("\n")); len(first) > 0 {
				reason = "it crashed: " + string(first)
			}
		}
		reason = exitReason(reason)
		exits = append(slices.DeleteFunc(exits, func(e exit) bool { return e.reason == reason }), exit{at, reason})
	}
	return exits[max(0, len(exits)-(maxExits-1)):]
}

// exitReason makes a text fit one line of the file.
func exitReason(text string) string {
	text = strings.Join(strings.Fields(text), " ")
	return strings.ToValidUTF8(text[:min(len(text), maxReasonBytes)], "")
}

func (l *exitLog) write(present exit) error {
	l.mu.Lock()
	defer l.mu.Unlock()
	var content []byte
	for _, e := range append(slices.Clone(l.earlier), present) {
		content = fmt.Appendf(content, "%s %s\n", e.at.UTC().Format(time.RFC3339), e.reason)
	}
	content = append(content, strings.Repeat(" ", exitsBytes-len(content)-1)+"\n"...)
	_, err := l.file.WriteAt(content, 0)
	return err
}

// record notes why the present run ends; cause is nil after a stop in good order.
func (l *exitLog) record(cause error) {
	if l.file == nil {
		return
	}
	reason := reasonStopped
	if cause != nil {
		reason = exitReason(cause.Error())
	}
	done := make(chan error, 1)
	go func() { done <- errors.Join(l.write(exit{time.Now(), reason}), l.file.Sync()) }()
	select {
	case _ = <-done: // if the disk takes nothing, the reason is in the node's log only
	case <-time.After(exitSaveTimeout):
	}
}

// findings returns a finding for each recent exit that nobody had asked for.
func (l *exitLog) findings(now time.Time) (findings []*clusterpb.NodeFinding) {
	for _, e := range l.earlier {
		if e.reason != reasonStopped && now.Sub(e.at).Abs() < exitsShownFor {
			findings = append(findings, &clusterpb.NodeFinding{
				Kind: health.KindExit, Detail: []string{e.at.UTC().Format(time.RFC3339)},
				Urgency: health.Note, Text: fmt.Sprintf("was down at %s: %s", e.at.UTC().Format(time.RFC3339), e.reason),
				Command: `see docs/operators/emergencies.md, "A node stops or does not start"`,
			})
		}
	}
	return findings
}

// openExits opens the exits file. It does nothing in a data directory without a state, because a
// restore or a join needs that directory empty.
func (n *node) openExits() {
	if _, err := os.Stat(n.cfg.storeDir()); err != nil {
		return
	}
	if err := n.exits.open(n.cfg.exitsFile(), time.Now()); err != nil {
		n.logger.Warn("the reason for the next exit may not be kept", "error", err)
	}
}

// showExits keeps recent exits among the node's findings until ctx ends.
func (n *node) showExits(ctx context.Context) error {
	for wait := time.Duration(0); pause.For(ctx, wait) == nil; wait = time.Hour {
		n.watch.SetExits(n.exits.findings(time.Now()))
	}
	return nil
}
