package node

import (
	"cmp"
	"context"
	"fmt"
	"math"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"time"

	"cadastre/console"
	"cadastre/epp/sandbox"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
)

// TestRegistryFlag is the flag that makes "cadastre server" run as the process of a test registry.
const TestRegistryFlag = "test-registry"

// maxTestRegistries is as many as a large machine has memory for.
const maxTestRegistries = 100

// passedTestTimeout is how long a test registry's answer waits for the real registry's log.
const passedTestTimeout = 5 * time.Second

func (c *ConsoleConfig) validateTests() error {
	switch {
	case c.TestRegistries < 0 || c.TestRegistries > maxTestRegistries:
		return fmt.Errorf(`key "console.test_registries": want 0 to %d`, maxTestRegistries)
	case c.TestRegistries > 0 && (c.TestPort < 1 || c.TestPort > math.MaxUint16+1-c.TestRegistries):
		return fmt.Errorf(`key "console.test_port": give the first of the %d EPP ports of the test registries`, c.TestRegistries)
	}
	return nil
}

// openTestRegistries returns nil if the node runs none.
func (n *node) openTestRegistries() (console.TestRegistries, error) {
	c := &n.cfg.Console
	if c.TestRegistries == 0 {
		return nil, nil
	}
	program, err := os.Executable()
	if err != nil {
		return nil, fmt.Errorf("find the program for test registries: %w", err)
	}
	host, _, _ := net.SplitHostPort(c.Listen) // it was checked
	n.tests = sandbox.NewSupervisor(sandbox.Config{
		Dir: filepath.Join(n.cfg.DataDir, "test"), MaxRunning: c.TestRegistries, Host: host, FirstPort: c.TestPort,
		TLS: cmp.Or(n.eppTLS, n.registrarTLS(nil)), Identify: n.identifyEPPClient, Handshakes: n.cfg.DerivePortLimits().Tests,
		Passed: n.recordPassedTest, State: n.store, Logger: n.logger.With("part", "test registries"),
		Command: func(dir string) *exec.Cmd { // The process ends when its standard input is closed.
			return exec.CommandContext(context.Background(), program, "server", "--"+TestRegistryFlag, dir)
		},
	})
	return consoleTests{n.tests}, nil
}

// listenTestRegistries opens the EPP ports of the test registries, on the host of the console's
// address.
func (n *node) listenTestRegistries() error {
	if n.tests == nil {
		return nil
	}
	c := &n.cfg.Console
	host, _, _ := net.SplitHostPort(c.Listen) // it was checked
	ports := fmt.Sprintf("%s, one of the ports %d to %d", host, c.TestPort, c.TestPort+c.TestRegistries-1)
	return portError("console", "console.test_port", ports, n.tests.Listen(context.Background()))
}

// recordPassedTest records that a registrar in the state "testing" has passed an operation of its
// technical test. If recording fails, it is tried again the next time that the operation succeeds.
func (n *node) recordPassedTest(ctx context.Context, id registry.RegistrarID, operation registry.TestOperation) {
	isNews := false
	err := n.store.View(func(tx *store.ReadTx) error {
		if r, found := tx.Registrar(id); found && r.State == registry.RegistrarTesting {
			_, isPassed := r.PassedAt(operation)
			isNews = !isPassed
		}
		return nil
	})
	if isNews {
		ctx, cancel := context.WithTimeout(ctx, passedTestTimeout)
		defer cancel()
		_, err = n.forwarder.Propose(ctx, &fsmpb.Command{
			Actor: &fsmpb.Actor{Kind: fsmpb.ActorKind_ACTOR_KIND_SYSTEM, Id: "test registry"},
			Body:  &fsmpb.Command_RegistrarTestPass{RegistrarTestPass: &fsmpb.RegistrarTestPass{Id: string(id), Operation: string(operation)}},
		})
	}
	if err != nil {
		n.logger.Warn("an operation of a technical test was not recorded", "registrar", id, "operation", operation, "error", err)
	}
}

// consoleTests are the test registries as the console sees them.
type consoleTests struct{ *sandbox.Supervisor }

func (t consoleTests) Overview(ctx context.Context, id registry.RegistrarID) (*console.TestRegistry, error) {
	overview, err := t.Supervisor.Status(ctx, id)
	return (*console.TestRegistry)(overview), err
}
