package storage

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// The stories of recovery in test/e2e use real servers for SFTP and S3.

func TestAMissingMountIsNotFilled(t *testing.T) {
	root := filepath.Join(t.TempDir(), "mount")
	if _, err := (Config{Destination: root}).Open(t.Context()); err == nil {
		t.Error("a missing directory opens")
	}
	gone := &tree{files: localFiles{}, root: root}
	if err := gone.Put(t.Context(), "cluster/chain/piece", nil); err == nil {
		t.Error("a missing directory takes an object")
	}
	if _, err := os.Stat(root); err == nil {
		t.Error("the directory was made")
	}
}

func TestS3NeedsAWholeLoginOfItsOwn(t *testing.T) {
	for login, isGood := range map[string]bool{
		"me:hunter2\n": true, "me\r\nhunter2\r\n": true, "": false, "hunter2": false, ":hunter2": false, "me = hunter2": false,
	} {
		err := Config{Destination: "https://127.0.0.1/bucket/prefix", Login: login}.Check()
		if (err == nil) != isGood || (err != nil && strings.Contains(err.Error(), "hunter2")) {
			t.Errorf("login %q: %v", login, err)
		}
	}
}
