package node

import (
	"context"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"cadastre/backup"
)

func TestStatusShowsTroubleWithTheErasureList(t *testing.T) {
	b := &backups{cfg: BackupConfig{Folder: filepath.Join(t.TempDir(), "late")}, clusterID: "ours", now: time.Now}
	if err := b.saveErasures(nil); err == nil || !strings.Contains(b.state().GetProblem(), "list of erasures") {
		t.Errorf("without a directory: %v, %v", err, b.state())
	}
	if err := os.Mkdir(b.cfg.Folder, 0o700); err != nil {
		t.Fatal(err)
	}
	if err := b.saveErasures(nil); err != nil || b.state().GetProblem() != "" {
		t.Errorf("with it: %v, %v", err, b.state())
	}
	if info, err := os.Stat(backup.ErasureListPath(b.cfg.Folder, "ours")); err != nil || info.Mode().Perm() != 0o644 {
		t.Errorf("a node of another user cannot read the list: %v, %v", info, err)
	}
	if b.listBegan = time.Now().Add(-time.Minute); !strings.Contains(b.state().GetProblem(), "has not answered") {
		t.Errorf("while it hangs: %v", b.state())
	}
}

func TestStopAbandonsAPartThatHangs(t *testing.T) {
	s := newStage("test", nil)
	s.start(abandonAfter(time.Millisecond, slog.New(slog.DiscardHandler), func(context.Context) error {
		<-t.Context().Done()
		return nil
	}))
	if err := s.stop(); err != nil {
		t.Error(err)
	}
}
