package console_test

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestStoryLongListWaitsWholeAtBothDoors(t *testing.T) {
	t.Parallel()
	s := newSite(t, 1)
	rules, labels := filepath.Join(t.TempDir(), "rules.toml"), filepath.Join(t.TempDir(), "labels")
	must(t, os.WriteFile(rules, []byte("second_person = ['lists']\nlist_rows = 400\n"), 0o600))
	must(t, os.WriteFile(labels, []byte(numberedLabels("z", 501)), 0o600))
	s.run(t, "approval", "rules", "-f", rules)
	s.as(t, "policy").get("/tlds/example/reserved/load").submit(showChanges, "lines", numberedLabels("z", 501)).submit("Put 501", "reason", "more").has("2 proposals wait")
	files := s.filesOf("policy")
	_, err := s.Run(t.Context(), "reserved", "load", "--tld", "example", "-f", labels, "--addr", s.info.Nodes[0].Admin, "--ca", s.info.CA, "--cert", files.Certificate, "--key", files.Key)
	holdsAll(t, fmt.Sprint(err), "cadastre approval approve 3 4")
	holdsAll(t, s.run(t, "audit", "--actor", "policy"), "reserved_load (proposal 4)")
	listed := func() int { return strings.Count(s.run(t, "reserved", "list", "--tld", "example"), "\nz") }
	before := listed()
	s.run(t, "approval", "approve", "3", "4")
	if after := listed(); before != 0 || after != 501 {
		t.Errorf("%d labels before the approval and %d after it, want 0 and 501", before, after)
	}
}
