package testregistry

import (
	"encoding/json"
	"fmt"
	"io"
	"os/exec"
	"time"
)

const (
	// requestTimeout is when a process that does not answer is killed, and stopTimeout one that does not end.
	requestTimeout, stopTimeout = time.Minute, 5 * time.Second
	// maxComplaintBytes is how much of what a process says at its end goes into the log.
	maxComplaintBytes = 2048
)

// child is the process of a test registry from without.
type child struct {
	cmd       *exec.Cmd
	requests  io.WriteCloser
	replies   *json.Decoder
	complaint complaint
}

// complaint keeps the beginning of what is written to it.
type complaint []byte

func (c *complaint) Write(p []byte) (int, error) {
	*c = append(*c, p[:min(len(p), maxComplaintBytes-len(*c))]...)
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
	c.replies, cmd.Stderr = json.NewDecoder(out), &c.complaint
	if err := cmd.Start(); err != nil {
		return nil, fmt.Errorf("start a test registry: %w", err)
	}
	return c, nil
}

func (c *child) ask(asked *request) (*reply, error) {
	defer time.AfterFunc(requestTimeout, c.kill).Stop()
	if err := json.NewEncoder(c.requests).Encode(asked); err != nil {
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
		return fmt.Errorf("%w: %s", err, c.complaint)
	}
	return nil
}
