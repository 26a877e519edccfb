package systemd

import (
	"os"
	"os/exec"
	"testing"

	"cadastre/internal/devcluster"
)

// previousRelease is the commit of 0.9.0.
const previousRelease = "b51e3dd4"

func TestUnderSystemd(t *testing.T) {
	if os.Getenv("CADASTRE_TEST_DEBIAN") == "" || os.Geteuid() != 0 {
		t.Skip("SKIPPED: run `make test-systemd` as root")
	}
	program, err := devcluster.Build(t.Context(), t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	t.Run("operate", func(t *testing.T) {
		runOnMachines(t, "operate.sh", "PROGRAM="+program)
	})
	t.Run("upgrade", func(t *testing.T) {
		runOnMachines(t, "upgrade.sh", "PROGRAM="+program, "OLD_PROGRAM="+buildPreviousRelease(t), "OLD_COMMIT="+previousRelease)
	})
}

func buildPreviousRelease(t *testing.T) string {
	if exec.Command("git", "cat-file", "-e", previousRelease).Run() != nil {
		t.Skipf("SKIPPED: this checkout lacks the commit %s to upgrade from (a shallow clone, or no clone)", previousRelease)
	}
	if built := os.Getenv("CADASTRE_TEST_LAST_RELEASE"); built != "" {
		return built
	}
	program, err := devcluster.BuildCommit(t.Context(), t.TempDir(), previousRelease)
	if err != nil {
		t.Fatal(err)
	}
	return program
}

// runOnMachines runs a script of testdata, which ends at its first failure.
func runOnMachines(t *testing.T, script string, variables ...string) {
	command := exec.Command("bash", "testdata/isolate.sh", script)
	command.Env = append(command.Environ(), variables...)
	command.Stdout = t.Output()
	command.Stderr = command.Stdout
	if err := command.Run(); err != nil {
		t.Fatal(err)
	}
}
