package e2e

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"
)

// productionTimeout bounds all commands of one test, of which one waits 30 seconds for votes.
const productionTimeout = 8 * time.Minute

// workstation is the number of that machine in testdata/production.
const workstation = "9"

// maxRegistryFileLines and maxSetupCommands are what the production page promises.
const maxRegistryFileLines, maxSetupCommands = 50, 6

// TestStoryProductionPage takes the page's file to a live registry, with a real ACME server and mail
// relay, and goes on with the page for a country code. A customer then registers a name and pays.
func TestStoryProductionPage(t *testing.T) {
	t.Parallel()
	requireTool(t, "openssl", "openssl")
	if _, err := os.Stat("/usr/lib/python3/dist-packages/aiosmtpd"); err != nil {
		t.Skip("SKIPPED: aiosmtpd is not installed (Debian: apt-get install python3-aiosmtpd)")
	}
	manual := readManual(t)
	setUp, _, _ := strings.Cut(manual[productionPage], "## Check it")
	commands := 1 // init
	for _, step := range productionSteps(t, setUp)[1:] {
		if lines := strings.Count(step.commands, "\n"); step.isFile && lines-2 > maxRegistryFileLines {
			t.Errorf("the file has %d lines", lines-2)
		} else if !step.isFile {
			commands += lines - 1
		}
	}
	if commands > maxSetupCommands {
		t.Errorf("the page needs %d commands", commands)
	}
	// Mail would otherwise wait for a minute, and the page's loop for a bucket.
	page := strings.NewReplacer("https://acme-v02.api.letsencrypt.org/directory", "https://acme.test/dir",
		"mail.user", "backup.destination_removed = true\nmail.interval = '1s'\nmail.user").Replace(manual[productionPage])
	page, again, _ := strings.Cut(page, "## Run setup again")
	runOnMachines(t, withPebble(t), slices.Concat(
		[]productionStep{scriptStep(t, "outside.sh", workstation), scriptStep(t, "names.sh", workstation, "1", "2", "3", "4")},
		productionSteps(t, page),
		[]productionStep{scriptStep(t, "unchanged.sh", workstation)},
		productionSteps(t, again+manual[countryCodePage]),
		[]productionStep{scriptStep(t, "results.sh", workstation), scriptStep(t, "customer.sh", workstation), scriptStep(t, "new_node.sh", workstation)},
	))
}

// withPebble returns a directory that has the program of the ACME server.
func withPebble(t *testing.T) string {
	t.Helper()
	dir := t.TempDir()
	if out, err := exec.CommandContext(t.Context(), "go", "build", "-o", dir, "github.com/letsencrypt/pebble/v2/cmd/pebble").CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	return dir
}

// scriptStep runs a script of testdata/production, which ends at its first failure.
func scriptStep(t *testing.T, name string, machines ...string) productionStep {
	t.Helper()
	script, err := os.ReadFile(filepath.Join("testdata", "production", name))
	if err != nil {
		t.Fatal(err)
	}
	return productionStep{machines: machines, commands: string(script)}
}

// TestStorySetupByFlags makes three nodes with a console and backups without a registry's file.
func TestStorySetupByFlags(t *testing.T) {
	t.Parallel()
	runOnMachines(t, t.TempDir(), []productionStep{scriptStep(t, "by_flags.sh", "1")})
}

func TestStorySetupAppliesTheFile(t *testing.T) {
	t.Parallel()
	runOnMachines(t, t.TempDir(), []productionStep{scriptStep(t, "apply.sh", workstation)})
}

// runOnMachines runs the steps on the machines. Each is a network and mount namespace with its own
// /etc, /var/lib and /root. testdata/production builds them and stands in for apt, systemctl, ssh and scp.
func runOnMachines(t *testing.T, dir string, steps []productionStep) {
	t.Helper()
	runOnMachinesWithin(t, productionTimeout, dir, steps)
}

func runOnMachinesWithin(t *testing.T, limit time.Duration, dir string, steps []productionStep) {
	t.Helper()
	if os.Geteuid() != 0 {
		t.Skip("SKIPPED: namespaces need root")
	}
	for tool, debian := range map[string]string{
		"unshare": "util-linux", "nsenter": "util-linux", "setpriv": "util-linux", "ip": "iproute2", "dig": "dnsutils", "curl": "curl", "useradd": "passwd",
	} {
		requireTool(t, tool, debian)
	}
	script := ""
	for i, step := range steps {
		if err := os.WriteFile(filepath.Join(dir, fmt.Sprint("step", i)), []byte(step.commands), 0o644); err != nil {
			t.Fatal(err)
		}
		for _, machine := range step.machines {
			script += fmt.Sprintf("step %s %d\n", machine, i)
		}
	}
	ctx, cancel := context.WithTimeout(t.Context(), limit)
	defer cancel()
	command := exec.CommandContext(ctx, "unshare", "--net", "--mount", "--pid", "--fork", "--mount-proc", "--kill-child",
		"bash", "testdata/production/machines.sh", program(t), dir, script)
	out, runErr := command.CombinedOutput()
	for i, step := range steps {
		for _, machine := range step.machines {
			printed, err := os.ReadFile(filepath.Join(dir, fmt.Sprintf("out%d.%s", i, machine)))
			if err != nil {
				t.Fatalf("n%s never ran\n%s\n%v\n%s", machine, step.commands, runErr, out)
			}
			t.Logf("n%s$ %s\n%s", machine, step.commands, printed)
			requireShown(t, step.shown, string(printed))
		}
	}
	if runErr != nil {
		t.Errorf("%v\n%s", runErr, out)
	}
}

// productionStep is a block of commands, and the lines of its output that the page shows.
type productionStep struct {
	machines        []string
	commands, shown string
	// isFile is set if the commands only write the registry's file.
	isFile bool
}

func productionSteps(t *testing.T, page string) (steps []productionStep) {
	t.Helper()
	// Like a reader, use addresses of one's own: doctor reports those that are for documentation.
	page = strings.NewReplacer("192.0.2.", "10.53.0.", "2001:db8::", "fd53::").Replace(keepAhead(page))
	for _, block := range regexp.MustCompile("(?s)```([\\w ]*)\n(.*?)```").FindAllStringSubmatch(page, -1) {
		first, _, _ := strings.Cut(block[2], "\n")
		switch machines := regexp.MustCompile(`[1-9]`).FindAllString(strings.Replace(first, "workstation", workstation, 1), -1); {
		case block[1] == "sh" && strings.HasPrefix(first, "# On ") && len(machines) > 0:
			steps = append(steps, productionStep{machines: machines, commands: block[2]})
		case block[1] == "toml registry":
			steps = append(steps, productionStep{machines: []string{workstation}, commands: "cat > registry.toml <<'END'\n" + block[2] + "END\n", isFile: true})
		case block[1] == "text" && len(steps) > 0:
			steps[len(steps)-1].shown += block[2]
		case block[1] == "bash": // as on other pages, for what a new registry cannot do yet, such as closing a month
		default:
			t.Fatalf("this block is neither commands for named machines nor their output:\n%s", block[0])
		}
	}
	return steps
}

// requireShown looks for each shown line in the output. An ellipsis stands for any text.
func requireShown(t *testing.T, shown, printed string) {
	t.Helper()
	for line := range strings.Lines(shown) {
		pattern := strings.NewReplacer("…", ".*", " ", `[ \t]+`).Replace(regexp.QuoteMeta(strings.TrimSpace(line)))
		if !regexp.MustCompile("(?m)^ *" + pattern + "$").MatchString(printed) {
			t.Errorf("the page shows %q, but the output is:\n%s", line, printed)
		}
	}
}
