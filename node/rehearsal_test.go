package node

import (
	"context"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
)

// TestStoryVerifyBackup tries the backups of all releases with room for everything, for the state alone,
// and for nothing.
func TestStoryVerifyBackup(t *testing.T) {
	backups, err := filepath.Glob(filepath.Join("..", "testdata", "upgrade", "*", "registry.backup"))
	if err != nil || len(backups) < 2 {
		t.Fatalf("backups: %v, %v", backups, err)
	}
	for _, path := range backups {
		dir := t.TempDir()
		verify := func(free uint64) (*VerifiedBackup, error) {
			return verifyBackup(t.Context(), path, dir, func(string) (uint64, error) { return free, nil })
		}
		if found, err := verify(1 << 30); err != nil || !found.RestoreTried {
			t.Errorf("%s with room: %+v, %v", path, found, err)
		}
		if found, err := verify(10 << 20); err != nil || found.RestoreTried || !strings.Contains(found.NotTriedBecause, "10 MiB left") {
			t.Errorf("%s with room for the state: %+v, %v", path, found, err)
		}
		if _, err := verify(1000); err == nil || !strings.Contains(err.Error(), "--temp-dir") {
			t.Errorf("%s without room: %v", path, err)
		}
		if left, err := os.ReadDir(dir); err != nil || len(left) > 0 {
			t.Errorf("left behind: %v, %v", left, err)
		}
	}
}

func TestProposalIsNotTakenForDone(t *testing.T) {
	waits := &takeover{propose: func(context.Context, *fsmpb.Command) (*fsmpb.Result, error) {
		return &fsmpb.Result{Code: uint32(registry.CodeOKPending), Proposal: 7}, nil
	}}
	if err := waits.removeMember(t.Context(), "n2"); err == nil || !strings.Contains(err.Error(), "proposal 7") {
		t.Errorf("a removal that waits: %v", err)
	}
}
