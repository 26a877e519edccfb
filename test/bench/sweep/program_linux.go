package sweep

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"slices"
	"strings"
	"sync"
	"time"

	"golang.org/x/sys/unix"

	"cadastre/cmd/cadastre/cli"
)

// messageBytes is how much of a command's last output is kept to say why it failed.
const messageBytes = 400

// program returns a command that runs among the sweep's files.
func (s *sweep) program(ctx context.Context, args ...string) *exec.Cmd {
	command := exec.CommandContext(ctx, s.bin, args...)
	command.Dir = s.path("")
	return command
}

// hasDoneItsWork reports whether a command has succeeded, found problems or left a proposal.
func hasDoneItsWork(command *exec.Cmd) bool {
	return slices.Contains([]int{cli.ExitOK, cli.ExitAttention, cli.ExitUrgent}, command.ProcessState.ExitCode())
}

// output runs the program without timing it.
func (s *sweep) output(ctx context.Context, args ...string) (string, error) {
	command := s.program(ctx, args...)
	var messages bytes.Buffer
	command.Stderr = &messages
	out, err := command.Output()
	if !hasDoneItsWork(command) {
		return "", fmt.Errorf("cadastre %s: %w: %s%s", strings.Join(args, " "), err, out, &messages)
	}
	return string(out), nil
}

// ask is output for a command that talks to the node.
func (s *sweep) ask(ctx context.Context, args ...string) (string, error) {
	return s.output(ctx, append(args, "--dev", s.devDir())...)
}

// do runs command lines whose words have no blanks, up to the first that fails.
func (s *sweep) do(ctx context.Context, lines ...string) error {
	for _, line := range lines {
		if _, err := s.ask(ctx, strings.Fields(line)...); err != nil {
			return err
		}
	}
	return nil
}

// screen takes the messages of a command, and notes its longest pause.
type screen struct {
	mu      sync.Mutex
	last    time.Time
	silence time.Duration
	end     []byte
}

func (s *screen) Write(p []byte) (int, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.silence = max(s.silence, time.Since(s.last))
	s.last = time.Now()
	s.end = append(s.end, p...)
	s.end = s.end[max(0, len(s.end)-messageBytes):]
	return len(p), nil
}

// runAtTerminal runs the program with a terminal for its messages, where it shows its progress. Its
// output goes into a file, since a command in a pipeline leaves the terminal to the others.
func (s *sweep) runAtTerminal(ctx context.Context, f *figure, args []string) error {
	reader, terminal, err := openTerminal()
	if err != nil {
		return fmt.Errorf("open a terminal: %w", err)
	}
	defer func() { _ = reader.Close() }() // only read
	output, err := os.Create(s.path("output"))
	if err != nil {
		return errors.Join(err, terminal.Close())
	}
	shown := &screen{last: time.Now()}
	var reading sync.WaitGroup
	reading.Go(func() { _, _ = io.Copy(shown, reader) }) // a closed terminal ends with an error
	command := s.program(ctx, args...)
	command.Stdout = output
	command.Stderr = terminal
	runErr := command.Run()
	written, seekErr := output.Seek(0, io.SeekEnd)
	closeErr := errors.Join(seekErr, output.Close(), terminal.Close())
	reading.Wait()
	// ICANN's tests, which `escrow verify` follows, object to each name in its expiry grace period.
	hasFindings := bytes.Contains(shown.end, []byte("cadastre: findings: "))
	if !hasDoneItsWork(command) && !hasFindings {
		return fmt.Errorf("%w: %s", runErr, strings.Join(strings.Fields(string(shown.end)), " "))
	}
	f.command = command.ProcessState.UserTime() + command.ProcessState.SystemTime()
	f.silence = max(shown.silence, time.Since(shown.last))
	f.bytes = written
	return closeErr
}

// openTerminal returns both ends of a new pseudo-terminal.
func openTerminal() (reader, terminal *os.File, err error) {
	if reader, err = os.OpenFile("/dev/ptmx", os.O_RDWR|unix.O_NOCTTY, 0); err != nil {
		return nil, nil, err
	}
	number, err := unix.IoctlGetInt(int(reader.Fd()), unix.TIOCGPTN)
	if err = errors.Join(err, unix.IoctlSetPointerInt(int(reader.Fd()), unix.TIOCSPTLCK, 0)); err == nil {
		terminal, err = os.OpenFile(fmt.Sprint("/dev/pts/", number), os.O_RDWR|unix.O_NOCTTY, 0)
	}
	if err != nil {
		return nil, nil, errors.Join(err, reader.Close())
	}
	return reader, terminal, nil
}
