package e2e

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// recoveryStep runs a script on the workstation, with the functions that these stories share.
func recoveryStep(t *testing.T, name string) productionStep {
	t.Helper()
	step := scriptStep(t, "recovery/"+name, workstation)
	step.commands = scriptStep(t, "recovery/functions.sh").commands + step.commands
	return step
}

// manualStep returns the first commands of a section, with the output that it shows. Questions get a yes.
func manualStep(t *testing.T, page, heading string) productionStep {
	t.Helper()
	_, section, _ := strings.Cut(readManual(t)[page], "\n## "+heading+"\n")
	section, _, _ = strings.Cut(section, "\n## ")
	steps := productionSteps(t, strings.ReplaceAll(section, "```bash\n# On the workstation", "```sh\n# On the workstation"))
	if len(steps) == 0 {
		t.Fatalf("%s has no commands for the workstation under %q", page, heading)
	}
	steps[0].commands = "{\n" + steps[0].commands + "} <<< y"
	return steps[0]
}

// TestStoryRecoveryOverSFTP loses a registry of one node with its workstation, and brings it back from
// OpenSSH's server at another address, as it was before a mistake.
func TestStoryRecoveryOverSFTP(t *testing.T) {
	t.Parallel()
	requireTool(t, "/usr/sbin/sshd", "openssh-server")
	requireTool(t, "delv", "bind9-dnsutils")
	runOnMachines(t, t.TempDir(), []productionStep{
		recoveryStep(t, "sftp_before.sh"),
		manualStep(t, "operators/backup.md", "Do a drill"),
		recoveryStep(t, "sftp_after.sh"),
	})
}

// TestStoryRecoveryOfSettings compares each voter's settings before and after a restore, and has NSD follow the restored zone.
func TestStoryRecoveryOfSettings(t *testing.T) {
	t.Parallel()
	requireTool(t, "/usr/sbin/sshd", "openssh-server")
	requireTool(t, "/usr/sbin/nsd", "nsd")
	requireTool(t, "/usr/bin/python3", "python3-venv")
	requireTool(t, "delv", "bind9-dnsutils")
	runOnMachines(t, t.TempDir(), []productionStep{recoveryStep(t, "settings.sh")})
}

// TestRecoveryFromS3 lets a recovery file grow old, destroys all machines under load, and follows the
// manual. The storage is SeaweedFS with Object Lock, on a loopback address behind nginx.
func TestRecoveryFromS3(t *testing.T) {
	server, err := filepath.Abs("../../bin/s3-server/bin/weed")
	if err == nil {
		_, err = os.Stat(server)
	}
	if err != nil {
		t.Skip("SKIPPED: SeaweedFS is not installed (make test-recovery)")
	}
	requireTool(t, "nginx", "nginx")
	requireTool(t, "delv", "bind9-dnsutils")
	dir := t.TempDir()
	if err := os.Link(server, filepath.Join(dir, "weed")); err != nil {
		// A machine has its own /root, so it may not see the checkout.
		if err := os.CopyFS(dir, os.DirFS(filepath.Dir(server))); err != nil {
			t.Fatal(err)
		}
	}
	runOnMachinesWithin(t, 3*productionTimeout, dir, []productionStep{
		{machines: []string{workstation}, commands: "ln -s " + filepath.Join(dir, "weed") + " /run/bin/weed"},
		recoveryStep(t, "s3_before.sh"),
		manualStep(t, "operators/restore.md", "Restore"),
		recoveryStep(t, "s3_after.sh"),
	})
}
