package e2e

import (
	"crypto/x509"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"testing"
	"time"

	"cadastre/backup/offsite"
)

// keptRecovery is a directory of a release from feature level 9 on. It has a recovery file, and the
// storage to which the release has sent backups. The keys in both guard nothing else.
const keptRecovery = "recovery"

// runRecoveryScript runs a script on the workstation, after the assignments of its variables. A machine
// may not see the checkout, so the directory in $kept must be a temporary one.
func runRecoveryScript(t *testing.T, script, variables string) {
	t.Helper()
	requireTool(t, "/usr/sbin/sshd", "openssh-server")
	requireTool(t, "openssl", "openssl")
	requireTool(t, "xz", "xz-utils")
	step := recoveryStep(t, script)
	step.commands = variables + "\n" + step.commands
	runOnMachines(t, t.TempDir(), []productionStep{step})
}

// TestMakeUpgradeRecovery keeps a recovery file with its storage; `make upgrade-data` runs it.
func TestMakeUpgradeRecovery(t *testing.T) {
	out := filepath.Join(newReleaseDir(t), keptRecovery)
	written := t.TempDir()
	runRecoveryScript(t, "release_keep.sh", "kept="+written)
	noError(t, errors.Join(os.RemoveAll(out), os.CopyFS(out, os.DirFS(written))))
	keptFile(t, out, "storage"+archiveSuffix)
}

// TestStoryRecoveryFilesOfReleases drills and restores the recovery file of each release that has one.
func TestStoryRecoveryFilesOfReleases(t *testing.T) {
	t.Parallel()
	requireTool(t, "ldns-verify-zone", "ldnsutils")
	dirs, err := filepath.Glob(filepath.Join(upgradeDir, "*", keptRecovery))
	if err != nil || len(dirs) == 0 {
		t.Fatalf("no recovery files in %s: %v", upgradeDir, err)
	}
	for _, dir := range dirs {
		t.Run(filepath.Base(filepath.Dir(dir)), func(t *testing.T) {
			t.Parallel()
			copied := t.TempDir()
			noError(t, os.CopyFS(copied, os.DirFS(dir)))
			variables := fmt.Sprintf("kept=%s ca_has_ended=%t", copied, caHasEnded(t, copied))
			runRecoveryScript(t, "release_restore.sh", variables)
		})
	}
}

// caHasEnded reports whether the CA of the recovery file in the directory is too old to last through a test.
func caHasEnded(t *testing.T, dir string) bool {
	t.Helper()
	file, err := offsite.ReadRecoveryFile(filepath.Join(dir, offsite.RecoveryFileName))
	noError(t, err)
	ca, err := x509.ParseCertificate(file.Authorities[len(file.Authorities)-1].Certificate)
	noError(t, err)
	return time.Until(ca.NotAfter) < 24*time.Hour
}
