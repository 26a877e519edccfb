package devtest

import (
	"context"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"cadastre/cmd/cadastre/rootcmd"
	"cadastre/internal/devcluster"
)

// commandTimeout bounds one command line.
const commandTimeout = 60 * time.Second

// processesVariable gives every command a process of its own if it is set. That is needed when
// devcluster.BinaryVariable names the program of another commit.
const processesVariable = "CADASTRE_TEST_PROCESSES"

// processCommands always get a process of their own. They start the program again, or they change
// the whole process: its signals, umask, working directory or garbage collector.
var processCommands = []string{"dev", "demo", "server", "setup", "rehearse", "billing invoices"}

// Run runs a command line of the program, and fails the test if it does not come to its end.
func Run(t testing.TB, binary string, args ...string) devcluster.Result {
	t.Helper()
	ctx, cancel := context.WithTimeout(context.Background(), commandTimeout)
	defer cancel()
	r, err := Call(ctx, binary, args...)
	if err != nil {
		t.Fatal(err)
	}
	return r
}

// Call runs a command line of the program. An error means that it did not run to its end.
//
// Starting the program costs more than most commands do, so those of the present program run in the
// test's own process. They still reach the nodes over TLS. A test that needs a process, to send it a
// signal or to give it an environment, uses package exec.
func Call(ctx context.Context, binary string, args ...string) (devcluster.Result, error) {
	if needsProcess(binary, args) {
		return devcluster.Run(ctx, binary, args...)
	}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel() // ends whatever the end of a process would
	var stdout, stderr devcluster.LockedBuffer
	code := rootcmd.Run(ctx, args, strings.NewReader(""), &stdout, &stderr)
	if ctx.Err() != nil {
		return devcluster.Result{}, fmt.Errorf("run cadastre %q: %w: %s", args, ctx.Err(), stderr.String())
	}
	return devcluster.Result{Stdout: stdout.String(), Stderr: stderr.String(), Code: code}, nil
}

// Output is Call for a command that must end with status 0. It returns standard output.
func Output(ctx context.Context, binary string, args ...string) (string, error) {
	r, err := Call(ctx, binary, args...)
	if err == nil && r.Code != 0 {
		err = fmt.Errorf("cadastre %q: exit status %d: %s%s", args, r.Code, r.Stdout, r.Stderr)
	}
	return r.Stdout, err
}

func needsProcess(binary string, args []string) bool {
	if binary != os.Getenv(devcluster.BinaryVariable) || os.Getenv(processesVariable) != "" {
		return true
	}
	return slices.ContainsFunc(processCommands, func(command string) bool {
		return strings.HasPrefix(strings.Join(args, " ")+" ", command+" ")
	})
}
