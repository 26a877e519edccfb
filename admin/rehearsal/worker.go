package rehearsal

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os/exec"
	"strings"
	"syscall"

	"cadastre/admin/calendar"
)

// workerNiceness lets a rehearsal have only the processor time that its node leaves.
const workerNiceness = 19

// message is a line that a worker writes.
type message struct {
	Progress *Progress        `json:",omitempty"`
	Report   *calendar.Report `json:",omitempty"`
}

// Work is the process in which a node has a rehearsal run. It reads the job from in, and writes its
// progress and then the report to out. It ends when in is closed, as it is when the node ends.
func Work(ctx context.Context, in io.Reader, out io.Writer, newNode NewNode) error {
	var job Job
	if err := json.NewDecoder(in).Decode(&job); err != nil {
		return fmt.Errorf("read the job: %w", err)
	}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	go func() {
		_, _ = io.Copy(io.Discard, in) // whatever ends it, nobody waits any more
		cancel()
	}()
	lines := json.NewEncoder(out)
	job.Progress = func(p Progress) { _ = lines.Encode(message{Progress: &p}) } // the report's line has the error too
	report, err := Run(ctx, &job, newNode)
	if err != nil {
		return err
	}
	return lines.Encode(message{Report: report})
}

// RunInProcess is Run in another process, of a command line that calls Work. Whatever goes wrong
// there, such as a lack of memory, does not end the caller.
func RunInProcess(ctx context.Context, job *Job, program string, args ...string) (*calendar.Report, error) {
	worker := exec.CommandContext(ctx, program, args...)
	var stderr bytes.Buffer
	worker.Stderr = &stderr
	worker.Env = []string{}
	worker.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	in, inErr := worker.StdinPipe()
	out, outErr := worker.StdoutPipe()
	if err := errors.Join(inErr, outErr); err != nil {
		return nil, err
	}
	if err := worker.Start(); err != nil {
		return nil, fmt.Errorf("start the rehearsal's process: %w", err)
	}
	// For the group, because Linux has a priority for each thread. If it is refused, the usual one does too.
	_ = syscall.Setpriority(syscall.PRIO_PGRP, worker.Process.Pid, workerNiceness)
	err := json.NewEncoder(in).Encode(job)
	var report *calendar.Report
	for lines := json.NewDecoder(out); err == nil && report == nil; {
		var line message
		err = lines.Decode(&line)
		if line.Progress != nil && job.Progress != nil {
			job.Progress(*line.Progress)
		}
		report = line.Report
	}
	_ = in.Close() // which ends a worker that still runs
	if ended := worker.Wait(); ended != nil {
		reason, _, _ := strings.Cut(strings.TrimPrefix(stderr.String(), "cadastre: "), "\n")
		err = fmt.Errorf("%s (%w)", reason, ended)
	}
	if ctx.Err() != nil {
		return nil, context.Cause(ctx)
	}
	return report, err
}
