package faults

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"runtime"
	"syscall"
	"testing"

	"cadastre/internal/devcluster"
)

// insideVariable is set for the run of the tests in their own network namespace.
const insideVariable = "CADASTRE_FAULTS_INSIDE"

// TestMain runs the tests in a network namespace of their own. Their bridges would otherwise be news
// to the whole machine, and a browser of another package drops its connections when an address comes or goes.
func TestMain(m *testing.M) {
	var err error
	switch {
	case os.Getenv(insideVariable) != "":
		if err = tool("ip", "link", "set", "lo", "up"); err == nil {
			m.Run()
		}
	case requireTools("ip") != nil || exec.Command("unshare", "--net", "true").Run() != nil:
		m.Run() // those that need a network say so
	default:
		err = runInside()
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, "in a network namespace:", err)
		os.Exit(1)
	}
}

func runInside() error {
	dir, err := os.MkdirTemp("", "faults")
	if err != nil {
		return err
	}
	defer func() { _ = os.RemoveAll(dir) }()                    // a temporary directory
	program, err := devcluster.Build(context.Background(), dir) // here, where modules can be fetched
	if err != nil {
		return err
	}
	runtime.LockOSThread() // the signal below comes when this thread ends
	inside := exec.Command(os.Args[0], os.Args[1:]...)
	inside.Stdout, inside.Stderr = os.Stdout, os.Stderr
	inside.Env = append(os.Environ(), insideVariable+"=1", "CADASTRE_TEST_BINARY="+program)
	inside.SysProcAttr = &syscall.SysProcAttr{Cloneflags: syscall.CLONE_NEWNET, Pdeathsig: syscall.SIGKILL}
	return inside.Run()
}
