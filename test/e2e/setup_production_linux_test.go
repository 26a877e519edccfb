package e2e

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"
)

// productionTimeout bounds all commands of the page, of which one waits 30 seconds for votes.
const productionTimeout = 5 * time.Minute

// TestStoryProductionPage runs docs/getting-started/production.md on three machines, and checks the
// output that the page shows. Each machine is a network and mount namespace with its own /etc,
// /var/lib and /root. testdata/production builds them and stands in for apt, systemctl and scp.
func TestStoryProductionPage(t *testing.T) {
	t.Parallel()
	if os.Geteuid() != 0 {
		t.Skip("SKIPPED: namespaces need root")
	}
	for tool, debian := range map[string]string{
		"unshare": "util-linux", "nsenter": "util-linux", "setpriv": "util-linux", "ip": "iproute2", "dig": "dnsutils", "curl": "curl", "useradd": "passwd",
	} {
		requireTool(t, tool, debian)
	}
	page, err := os.ReadFile("../../docs/getting-started/production.md")
	if err != nil {
		t.Fatal(err)
	}
	// Like a reader, use addresses of one's own: doctor reports those that are for documentation.
	steps := productionSteps(t, strings.ReplaceAll(string(page), "192.0.2.", "10.53.0."))
	steps = append(steps, productionStep{
		machines: []string{"1", "2", "3"},
		commands: `curl -sS --cacert /var/lib/cadastre/tls/ca.crt -o /dev/null -w 'console %{http_code}\n' --resolve console.registry.test:8443:127.0.0.1 https://console.registry.test:8443/login
until ls /var/lib/cadastre/backups/*.backup; do sleep 0.1; done`,
		shown: "console 200",
	}, productionStep{
		machines: []string{"1"},
		commands: `cd /etc/cadastre/operator
for i in 1 2 3; do
  curl -sS --cacert ca.crt --cert admin.crt --key admin.key --resolve console.registry.test:8444:10.53.0.$i \
    https://console.registry.test:8444/domains.json | grep first.example
done`,
	})
	dir, script := t.TempDir(), ""
	for i, step := range steps {
		if err := os.WriteFile(filepath.Join(dir, fmt.Sprint("step", i)), []byte(step.commands), 0o644); err != nil {
			t.Fatal(err)
		}
		for _, machine := range step.machines {
			script += fmt.Sprintf("step %s %d\n", machine, i)
		}
	}
	ctx, cancel := context.WithTimeout(t.Context(), productionTimeout)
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
}

func productionSteps(t *testing.T, page string) (steps []productionStep) {
	t.Helper()
	for _, block := range regexp.MustCompile("(?s)```(\\w*)\n(.*?)```").FindAllStringSubmatch(page, -1) {
		first, _, _ := strings.Cut(block[2], "\n")
		switch machines := regexp.MustCompile(`[1-3]`).FindAllString(first, -1); {
		case block[1] == "sh" && strings.HasPrefix(first, "# On n") && len(machines) > 0:
			steps = append(steps, productionStep{machines: machines, commands: block[2]})
		case block[1] == "text" && len(steps) > 0:
			steps[len(steps)-1].shown += block[2]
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
		if !regexp.MustCompile("(?m)^" + pattern + "$").MatchString(printed) {
			t.Errorf("the page shows %q, but the output is:\n%s", line, printed)
		}
	}
}
