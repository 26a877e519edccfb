package courier

import (
	"os"
	"path/filepath"
	"testing"
	"time"

	"cadastre/escrow/sealed"
	"cadastre/registry"
)

// TestSentBeforeInEitherType: a full and a differential deposit of one day have the same id.
func TestSentBeforeInEitherType(t *testing.T) {
	key := registry.DepositKey{TLD: "example", Day: time.Date(2030, 3, 7, 0, 0, 0, 0, time.UTC)}
	for there, want := range map[string]bool{
		"example_2030-03-07_full_S1_R0.ryde": true, "example_2030-03-07_diff_S1_R0.ryde": true, "example_2030-03-07_diff_S1_R0.sig": true,
		"example_2030-03-07_diff_S1_R1.ryde": false, "example_2030-03-06_diff_S1_R0.ryde": false, "example_2030-03-07_thin_S1_R0.ryde": false,
	} {
		dir := t.TempDir()
		if err := os.WriteFile(filepath.Join(dir, there), nil, 0o600); err != nil {
			t.Fatal(err)
		}
		u := &uploader{attempt: &attempt{key: key, deposit: &registry.Deposit{DepositKey: key, Type: registry.DepositFull}}, dest: localDir(dir)}
		if got := u.wasSentBefore(sealed.File{Name: "example_2030-03-07_full_S1_R0.ryde"}); got != want {
			t.Errorf("with %s at the recipient: %v, want %v", there, got, want)
		}
	}
}
