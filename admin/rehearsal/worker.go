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

// workerNiceness lets a rehearsal use only the processor time that its node does not need.
const workerNiceness = 19

// message is a line that a worker writes.
type message struct {
	Progress *Progress        `json:",omitempty"`
	Report   *calendar.Report `json:",omitempty"`
}

// Work is the main function of the worker process that runs a rehearsal for a node. It reads the
// job from in, and writes its progress and then the report to out. It ends when in is closed, which
// happens when the node ends.
func Work(ctx context.Context, in io.Reader, out io.Writer, newNode NewNode) error {
	var job Job
	if err := json.NewDecoder(in).Decode(&job); err != nil {
		return fmt.Errorf("read the job: %w", err)
	}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	go func() {
		// Whether the input ends with an error or not, nobody waits for the report any more.
		_, _ = io.Copy(io.Discard, in)
		cancel()
	}()
	lines := json.NewEncoder(out)
	// A write error shows again when the report is written.
	job.Progress = func(p Progress) { _ = lines.Encode(message{Progress: &p}) }
	report, err := Run(ctx, &job, newNode)
	if err != nil {
		return err
	}
	return lines.Encode(message{Report: report})
}

// RunInProcess is like Run, but runs the rehearsal in another process. program and args must be a
// command line that calls Work. Whatever goes wrong in that process, such as a lack of memory, does
// not end the caller.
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
	// The priority is set for the process group, because Linux keeps a priority for each thread. If
	// that is refused, the usual priority will do.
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
	_ = in.Close() // Closing its input ends a worker that still runs.
	if ended := worker.Wait(); ended != nil {
		reason, _, _ := strings.Cut(strings.TrimPrefix(stderr.String(), "cadastre: "), "\n")
		err = fmt.Errorf("%s (%w)", reason, ended)
	}
	if ctx.Err() != nil {
		return nil, context.Cause(ctx)
	}
	return report, err
}
