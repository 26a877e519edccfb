package e2e

import (
	"bufio"
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"
)

// setupCommand is `cadastre setup` in a network namespace of its own, where the usual ports are
// free.
func setupCommand(t *testing.T, args ...string) *exec.Cmd {
	t.Helper()
	command := exec.CommandContext(t.Context(), "unshare", append([]string{
		"--net", "sh", "-c", `ip link set lo up && exec "$@"`, "sh", program(t), "setup"}, args...)...)
	command.Dir = t.TempDir()
	return command
}

// TestStorySetup kills setup after each of its steps; the next run goes on. What is done is not done
// again.
func TestStorySetup(t *testing.T) {
	t.Parallel()
	if os.Geteuid() != 0 {
		t.Skip("SKIPPED: a network namespace needs root")
	}
	requireTool(t, "unshare", "util-linux")
	requireTool(t, "ip", "iproute2")
	dir := filepath.Join(t.TempDir(), "node")
	for _, step := range []string{"Created the CA", "Created the certificates", "Created cluster"} {
		command := setupCommand(t, "--tld", "example", "--dir", dir)
		progress, err := command.StderrPipe()
		if err != nil {
			t.Fatal(err)
		}
		if err := command.Start(); err != nil {
			t.Fatal(err)
		}
		reached := false
		for lines := bufio.NewScanner(progress); !reached && lines.Scan(); {
			reached = strings.HasPrefix(lines.Text(), step)
		}
		_ = command.Process.Kill() // it may have ended
		_ = command.Wait()         // killed
		if !reached {
			t.Fatalf("setup never said %q", step)
		}
	}
	if out, err := setupCommand(t, "--tld", "test", "--dir", dir).CombinedOutput(); err == nil || !strings.Contains(string(out), "an interrupted setup with other options") {
		t.Errorf("another TLD in the place of the first: %v, %s", err, out)
	}
	out, err := setupCommand(t, "--tld", "example", "--dir", dir).CombinedOutput()
	if err != nil || !strings.Contains(string(out), "Continuing the interrupted setup") || !strings.Contains(string(out), "is ready to serve example") {
		t.Fatalf("going on: %v, %s", err, out)
	}
	before := treeOf(t, dir)
	if out, err := setupCommand(t, "--tld", "example", "--dir", dir).CombinedOutput(); err == nil || !strings.Contains(string(out), "nothing was changed") {
		t.Errorf("a second setup: %v, %s", err, out)
	}
	if after := treeOf(t, dir); after != before {
		t.Errorf("a refused setup changed files:\n%s\n%s", before, after)
	}
}

// treeOf lists the files below a directory with what tells that one was changed.
func treeOf(t *testing.T, dir string) string {
	t.Helper()
	var list strings.Builder
	err := filepath.Walk(dir, func(path string, info os.FileInfo, err error) error {
		if err == nil {
			list.WriteString(path + " " + info.ModTime().Format(time.RFC3339Nano) + "\n")
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return list.String()
}

// TestStorySetupThreeNodes types what setup prints, to its last command, on three machines: each
// has the same directory, but sees its own files there, and an address of the loopback interface.
// Then the cluster can lose a node, and its third one answers for the TLD.
func TestStorySetupThreeNodes(t *testing.T) {
	t.Parallel()
	if os.Geteuid() != 0 {
		t.Skip("SKIPPED: namespaces need root")
	}
	requireTool(t, "unshare", "util-linux")
	requireTool(t, "ip", "iproute2")
	requireTool(t, "dig", "dnsutils")
	dir := t.TempDir()
	for _, directory := range []string{"bin", "machine", "files1", "files2", "files3", "home2", "home3"} {
		if err := os.Mkdir(filepath.Join(dir, directory), 0o755); err != nil {
			t.Fatal(err)
		}
	}
	if err := os.Symlink(program(t), filepath.Join(dir, "bin", "cadastre")); err != nil {
		t.Fatal(err)
	}
	play := func(script string) string {
		ctx, cancel := context.WithTimeout(t.Context(), 3*time.Minute)
		defer cancel()
		command := exec.CommandContext(ctx, "unshare", "--net", "--mount", "--pid", "--fork", "--mount-proc", "--kill-child", "sh", "-ec",
			"ip link set lo up; mount --bind files1 machine\n"+script)
		command.Dir = dir
		command.Env = append(os.Environ(), "PATH="+filepath.Join(dir, "bin")+":"+os.Getenv("PATH"), "USER=root")
		out, err := command.CombinedOutput()
		if err != nil {
			logs, _ := exec.Command("sh", "-c", "tail -n 5 "+dir+"/log*").CombinedOutput() // what there is
			t.Fatalf("%v\n%s\n%s\n%s", err, script, out, logs)
		}
		return string(out)
	}
	printed := play("cadastre setup --tld example --address 127.0.0.1 --dir " + filepath.Join(dir, "machine"))
	after := func(sentence string) string {
		_, rest, found := strings.Cut(printed, sentence+"\n\n")
		commands, _, ended := strings.Cut(rest, "\n\n")
		if !found || !ended {
			t.Fatalf("setup does not say %q:\n%s", sentence, printed)
		}
		return commands
	}
	start, look, _ := strings.Cut(after("Start it and check it:"), "\n")
	export, _, _ := strings.Cut(look, "\n")
	// One machine has each port once: the nodes listen at their addresses only.
	script := fmt.Sprintf("sed -i 's/listen = \":/listen = \"127.0.0.1:/' machine/node.toml\n%s 2> log1 &\n%s\nuntil cadastre cluster members; do sleep 0.1; done\n", start, export)
	for _, n := range []string{"2", "3"} {
		own := strings.NewReplacer("n2", "n"+n, "192.0.2.2", "127.0.0."+n)
		join, run, _ := strings.Cut(own.Replace(after("install Cadastre there, and run:")), "\n")
		script += fmt.Sprintf("%s\nmv n%s home%[2]s/\n", own.Replace(after("prepare a directory for it:")), n)
		script += fmt.Sprintf("unshare --mount sh -ec 'mount --bind files%[1]s machine; cd home%[1]s\n%[2]s\n"+
			"sed -i \"s/listen = .[0-9.]*:/listen = \\\"127.0.0.%[1]s:/\" ../machine/node.toml\n%[3]s' 2> log%[1]s &\n", n, join, run)
	}
	script += "until cadastre status > status; grep -q 'survives the loss of 1' status; do sleep 0.1; done\ncat status\n" +
		"dig +short @127.0.0.3 example SOA\ncadastre tld apply --dry-run -f machine/example.toml"
	out := play(script)
	for _, want := range []string{"3 of 3 voters are up", "none leaves the machines", "a.nic.example. hostmaster.nic.example.", "0 lines differ"} {
		if !strings.Contains(out, want) {
			t.Errorf("%q is missing:\n%s", want, out)
		}
	}
}
