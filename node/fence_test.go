package node

import (
	"os"
	"strings"
	"testing"
)

// TestFencedNodeIsRefused: a node that was fenced does not start until its operator has taken the
// note away.
func TestFencedNodeIsRefused(t *testing.T) {
	cfg := &Config{NodeID: "n1", DataDir: t.TempDir()}
	if err := writeNote(cfg.fencedFile(), "another state\n"); err != nil {
		t.Fatal(err)
	}
	err := refuseFenced(cfg)
	if err == nil || !strings.Contains(err.Error(), "cadastre node rebuild") || !strings.Contains(err.Error(), cfg.DataDir) || !strings.Contains(err.Error(), "(another state)") {
		t.Errorf("the refusal: %v", err)
	}
	if err := os.Remove(cfg.fencedFile()); err != nil {
		t.Fatal(err)
	}
	if err := refuseFenced(cfg); err != nil {
		t.Errorf("refused though the operator has cleared it: %v", err)
	}
}
