package sandbox

import (
	"encoding/json"
	"fmt"
	"io"
	"os/exec"
	"time"
)

const (
	// requestTimeout is the time after which a process that does not answer is killed. stopTimeout
	// is the time after which a process that was told to stop is killed.
	requestTimeout, stopTimeout = time.Minute, 5 * time.Second
	// maxStderrBytes limits how much of a process's standard error is kept for the log.
	maxStderrBytes = 2048
)

// child is the Supervisor's handle on the process of a test registry.
type child struct {
	cmd      *exec.Cmd
	requests io.WriteCloser
	replies  *json.Decoder
	stderr   stderrBuffer
}

// stderrBuffer keeps the beginning of what is written to it.
type stderrBuffer []byte

func (c *stderrBuffer) Write(p []byte) (int, error) {
	*c = append(*c, p[:min(len(p), maxStderrBytes-len(*c))]...)
	return len(p), nil
}

func startChild(cmd *exec.Cmd) (c *child, err error) {
	c = &child{cmd: cmd}
	if c.requests, err = cmd.StdinPipe(); err != nil {
		return nil, err
	}
	out, err := cmd.StdoutPipe()
	if err != nil {
		return nil, err
	}
	c.replies = json.NewDecoder(out)
	cmd.Stderr = &c.stderr
	if err := cmd.Start(); err != nil {
		return nil, fmt.Errorf("start a test registry: %w", err)
	}
	return c, nil
}

func (c *child) ask(req *request) (*reply, error) {
	defer time.AfterFunc(requestTimeout, c.kill).Stop()
	if err := json.NewEncoder(c.requests).Encode(req); err != nil {
		return nil, err
	}
	answer := &reply{}
	return answer, c.replies.Decode(answer)
}

func (c *child) kill() { _ = c.cmd.Process.Kill() } // it may have ended just now

func (c *child) stop() error {
	defer time.AfterFunc(stopTimeout, c.kill).Stop()
	_ = c.requests.Close() // Wait says how it ended
	if err := c.cmd.Wait(); err != nil {
		return fmt.Errorf("%w: %s", err, c.stderr)
	}
	return nil
}
