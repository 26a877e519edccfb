package e2e

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"cadastre/internal/devcluster"
	"cadastre/test/devtest"
)

// TestStoryClonedNode runs a copy of a node, as a copied virtual machine would be, beside the
// original.
func TestStoryClonedNode(t *testing.T) {
	t.Parallel()
	c := devtest.Start(t, program(t))
	o := killAll(t, c)
	original := o.node("n3")
	dir := filepath.Join(t.TempDir(), "copy")
	if err := exec.Command("cp", "-a", filepath.Dir(original.Config), dir).Run(); err != nil { // os.CopyFS drops the modes
		t.Fatal(err)
	}
	text, err := os.ReadFile(original.Config)
	if err != nil {
		t.Fatal(err)
	}
	config, copyAt := string(text), devcluster.Address(c.BasePort, 8, devcluster.PortAdmin)
	for service := devcluster.PortEPP; service < devcluster.PortsUsed; service++ {
		config = strings.ReplaceAll(config, devcluster.Address(c.BasePort, 3, service), devcluster.Address(c.BasePort, 8, service))
	}
	testPort := func(node int) string {
		return fmt.Sprint("test_port = ", c.BasePort+node*devcluster.PortsPerNode+devcluster.PortTest)
	}
	config = strings.Replace(config, testPort(3), testPort(8), 1)
	path := filepath.Join(dir, "node.toml")
	if err := os.WriteFile(path, []byte(config), 0o600); err != nil {
		t.Fatal(err)
	}
	for _, id := range []string{"n1", "n2", "n3"} {
		o.start(id)
	}
	o.waitVoters("n1", 3)

	log, err := os.Create(filepath.Join(dir, "copy.log"))
	if err != nil {
		t.Fatal(err)
	}
	defer log.Close()
	clone := exec.Command(program(t), "server", "--config", path)
	clone.Stderr = log
	if err := clone.Start(); err != nil {
		t.Fatal(err)
	}
	defer func() {
		_ = clone.Process.Signal(syscall.SIGTERM) // it may have ended
		_ = clone.Wait()
	}()
	c.Eventually(30*time.Second, "the copy is told that it is one", func() error {
		said, err := os.ReadFile(log.Name())
		if err == nil && !strings.Contains(string(said), "this is a copy of it") {
			err = errors.New("it is not: " + string(said[max(0, len(said)-1000):]))
		}
		return err
	})
	// Only the leader that refused the copy knows of it. A new one does once the copy has asked again.
	c.Eventually(30*time.Second, "the members show the copy", func() error {
		if out := o.operate("n1", "cluster", "members"); !strings.Contains(out, "a copy of it at "+copyAt) {
			return errors.New(out)
		}
		return nil
	})
	if said, err := os.ReadFile(original.Log); err != nil || !strings.Contains(string(said), "there is a copy of this node") || !strings.Contains(string(said), "copy="+copyAt) {
		t.Errorf("the original's log says nothing of its copy: %v", err)
	}
	answer, err := o.members("n1")
	if err != nil {
		t.Fatal(err)
	}
	for _, m := range answer.Members {
		if m.ID == "n3" && !m.Votes {
			t.Error("the original has lost its vote")
		}
	}
	if at := o.operate("n1", "cluster", "members", "--json"); !strings.Contains(at, original.Admin) || strings.Contains(at, `"`+copyAt+`"`) {
		t.Errorf("the copy has the original's address: %s", at)
	}
	o.waitVoters("n1", 3)
}
