package e2e

import (
	"context"
	"errors"
	"io/fs"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/miekg/dns"

	"cadastre/cmd/cadastre/nodecmd"
	"cadastre/internal/pause"
)

// What `make package-test` gives this test: a clean Debian, as a tar file, and in it the package or
// what `make install` installed. Both run in a network namespace that has the loopback interface
// alone.
const (
	packageRoot = "CADASTRE_PACKAGE_ROOT"
	packageFile = "CADASTRE_PACKAGE_FILE"
	installed   = "CADASTRE_PACKAGE_INSTALLED"
)

// firstCommandsTimeout bounds the manual's first commands together.
const firstCommandsTimeout = 2 * time.Minute

// TestPackage types the manual's first commands into a clean Debian that has the package in its
// directory, and then uses the registry. Nothing there is a service manager, so the test starts the
// unit as systemd does.
func TestPackage(t *testing.T) {
	d := newDebian(t, os.Getenv(packageFile), os.Getenv(packageRoot))
	d.run(t, "mkdir -p /root && cp /package/*.deb /root/")
	d.playFirstCommands(t, func(string) bool { return true })
	d.requireRegistry(t)
	d.run(t, "cd /usr/share/doc/cadastre && test -s docs/reference/commands.md && grep -q hashicorp/raft THIRD-PARTY-NOTICES")
	// An upgrade leaves the running node alone, a removal the data.
	pid := d.server.Process.Pid
	d.run(t, "cd /root && apt-get install -y --reinstall ./cadastre_*.deb")
	if err := syscall.Kill(pid, 0); err != nil {
		t.Errorf("the node does not run after an upgrade: %v", err)
	}
	d.stop(t)
	d.run(t, "apt-get purge -y cadastre && test -d /var/lib/cadastre/state && test -e /etc/cadastre/ca/ca.key")
}

// TestInstalled does the same after `make install`.
func TestInstalled(t *testing.T) {
	d := newDebian(t, os.Getenv(installed), os.Getenv(packageRoot))
	d.run(t, "cp -r /package/. / && sh /usr/local/share/cadastre/prepare.sh")
	d.playFirstCommands(t, func(command string) bool { return !strings.HasPrefix(command, "apt ") })
	d.requireRegistry(t)
	d.stop(t)
}

// debian is a clean Debian in a directory.
type debian struct {
	root   string
	server *exec.Cmd
	ended  chan error
}

func newDebian(t *testing.T, payload, tarball string) *debian {
	t.Helper()
	if payload == "" || tarball == "" {
		t.Skip("SKIPPED: installs into a clean Debian; run `make package-test`")
	}
	d := &debian{root: t.TempDir()}
	runTool(t, "tar", "-C", d.root, "-xf", tarball)
	if err := os.Mkdir(filepath.Join(d.root, "package"), 0o755); err != nil {
		t.Fatal(err)
	}
	runTool(t, "cp", "-r", payload, filepath.Join(d.root, "package"))
	return d
}

func (d *debian) command(ctx context.Context, script string) *exec.Cmd {
	command := exec.CommandContext(ctx, "chroot", d.root, "bash", "-ec", "cd /root; "+script)
	command.Env = []string{"PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin", "DEBIAN_FRONTEND=noninteractive", "HOME=/root"}
	return command
}

func (d *debian) run(t *testing.T, script string) string {
	t.Helper()
	out, err := d.command(t.Context(), script).CombinedOutput()
	if err != nil {
		t.Fatalf("%s: %v\n%s", script, err, out)
	}
	return string(out)
}

// playFirstCommands runs the first commands of the manual.
func (d *debian) playFirstCommands(t *testing.T, wanted func(command string) bool) {
	t.Helper()
	page, err := os.ReadFile("../../docs/getting-started/install.md")
	if err != nil {
		t.Fatal(err)
	}
	first := regexp.MustCompile("(?s)```(\\w+)\n(apt install .*?)```").FindSubmatch(page)
	if first == nil {
		t.Fatal("the manual does not say how to install the package")
	}
	commands := strings.Split(strings.TrimSpace(string(first[2])), "\n")
	if string(first[1]) != "bash" || len(commands) > 5 {
		t.Fatalf("the manual does not begin with at most five commands: %q", commands)
	}
	start := time.Now()
	ctx, cancel := context.WithTimeout(t.Context(), firstCommandsTimeout)
	defer cancel()
	for _, command := range commands {
		switch {
		case !wanted(command):
		case command == "systemctl enable --now cadastre":
			d.startUnit(t)
		default:
			out, err := d.command(ctx, strings.Replace(command, "apt install", "apt install -y", 1)).CombinedOutput()
			if err != nil {
				t.Fatalf("%s: %v\n%s", command, err, out)
			}
			t.Logf("$ %s\n%s", command, out)
		}
	}
	t.Logf("%d commands took %s", len(commands), time.Since(start).Round(time.Millisecond))
}

// unit returns the text of the unit and its settings, the last of each.
func (d *debian) unit(t *testing.T) (text string, settings map[string]string) {
	t.Helper()
	for _, dir := range nodecmd.UnitDirs() {
		content, err := os.ReadFile(filepath.Join(d.root, dir, "cadastre.service"))
		if errors.Is(err, fs.ErrNotExist) {
			continue
		}
		if err != nil {
			t.Fatal(err)
		}
		settings = map[string]string{}
		for _, setting := range regexp.MustCompile(`(?m)^(\w+)=(.*)$`).FindAllStringSubmatch(string(content), -1) {
			settings[setting[1]] = setting[2]
		}
		return string(content), settings
	}
	t.Fatal("no unit is installed")
	return "", nil
}

// capNetBindService is the number of the only capability that the unit has (linux/capability.h).
const capNetBindService = 10

// startUnit runs what the unit says, as its user, with its capabilities and its credential, until
// it says that it is ready.
func (d *debian) startUnit(t *testing.T) {
	t.Helper()
	text, unit := d.unit(t)
	line := strings.Fields(unit["ExecStart"])
	here := filepath.Join(t.TempDir(), "cadastre.service") // beside the units of this machine: a clean Debian has none
	if err := os.WriteFile(here, []byte(strings.ReplaceAll(text, line[0], d.root+line[0])), 0o600); err != nil {
		t.Fatal(err)
	}
	if out, err := exec.Command("systemd-analyze", "verify", "--man=no", here).CombinedOutput(); err != nil || len(out) > 0 {
		t.Errorf("systemd-analyze verify: %v\n%s", err, out)
	}
	if unit["AmbientCapabilities"] != "CAP_NET_BIND_SERVICE" || unit["User"] != "cadastre" {
		t.Fatalf("this test does not know how to start %v", unit)
	}
	id, source, _ := strings.Cut(unit["LoadCredential"], ":")
	uid, gid := d.ids(t, unit["User"])
	credentials := filepath.Join(d.root, "run", "credentials")
	seal, err := os.ReadFile(filepath.Join(d.root, source))
	if err == nil {
		err = errors.Join(os.MkdirAll(credentials, 0o755), os.WriteFile(filepath.Join(credentials, id), seal, 0o400), os.Chown(filepath.Join(credentials, id), uid, gid))
	}
	if err != nil {
		t.Fatal(err)
	}
	socket := filepath.Join(d.root, "run", "notify")
	manager, err := net.ListenUnixgram("unixgram", &net.UnixAddr{Name: socket, Net: "unixgram"})
	if err == nil {
		err = os.Chmod(socket, 0o777)
	}
	if err != nil {
		t.Fatal(err)
	}
	defer manager.Close()
	log, err := os.Create(filepath.Join(d.root, "run", "log"))
	if err != nil {
		t.Fatal(err)
	}
	defer log.Close()
	d.server = &exec.Cmd{Path: line[0], Args: line, Dir: "/", Stdout: log, Stderr: log,
		Env: []string{"NOTIFY_SOCKET=/run/notify", "CREDENTIALS_DIRECTORY=/run/credentials"},
		SysProcAttr: &syscall.SysProcAttr{Chroot: d.root, AmbientCaps: []uintptr{capNetBindService}, Pdeathsig: syscall.SIGKILL,
			Credential: &syscall.Credential{Uid: uint32(uid), Gid: uint32(gid)}},
	}
	if err := d.server.Start(); err != nil {
		t.Fatal(err)
	}
	d.ended = make(chan error, 1)
	go func() { d.ended <- d.server.Wait() }()
	t.Cleanup(func() { _ = d.server.Process.Kill() }) // it may have been stopped
	_ = manager.SetReadDeadline(time.Now().Add(time.Minute))
	said := make([]byte, 64)
	if n, err := manager.Read(said); err != nil || string(said[:n]) != "READY=1" {
		out, _ := os.ReadFile(log.Name()) // what there is
		t.Fatalf("the node said %q, %v\n%s", said[:n], err, out)
	}
}

// ids reads the ids of a user that only the Debian knows.
func (d *debian) ids(t *testing.T, name string) (uid, gid int) {
	t.Helper()
	fields := strings.Fields(d.run(t, "id -u "+name+"; id -g "+name))
	uid, uidErr := strconv.Atoi(fields[0])
	gid, gidErr := strconv.Atoi(fields[1])
	if err := errors.Join(uidErr, gidErr); err != nil {
		t.Fatal(err)
	}
	return uid, gid
}

func (d *debian) stop(t *testing.T) {
	t.Helper()
	if err := errors.Join(d.server.Process.Signal(syscall.SIGTERM), <-d.ended); err != nil {
		t.Errorf("the node ended with %v", err)
	}
}

// requireRegistry has a registrar register a name, and asks for it.
func (d *debian) requireRegistry(t *testing.T) {
	t.Helper()
	const operator = "--addr 127.0.0.1:7947 --ca /etc/cadastre/operator/ca.crt --cert /etc/cadastre/operator/admin.crt --key /etc/cadastre/operator/admin.key"
	const registrar = "--addr 127.0.0.1:700 --ca acme/ca.crt --cert acme/acme.crt --key acme/acme.key --id acme --password-file password"
	d.run(t, "cadastre server --check --config /etc/cadastre/node.toml")
	d.run(t, "cadastre ca registrar acme --dir /etc/cadastre/ca --out acme; echo correct-horse > password")
	d.run(t, "cadastre registrar create acme --name Acme --email epp@acme.test --epp-cert acme/acme.crt --password-file password --tld example --deposit 500.00 "+operator)
	d.run(t, "cadastre epp create host ns1.acme.test "+registrar)
	d.run(t, "cadastre epp create host ns2.acme.test "+registrar)
	d.run(t, "cadastre epp create domain first.example --ns ns1.acme.test,ns2.acme.test "+registrar)
	keys := askSigned(t, "example.", dns.TypeDNSKEY)
	soa := askSigned(t, "example.", dns.TypeSOA)
	if !isSignedBy(soa.Answer, keys.Answer) {
		t.Errorf("the answer is not signed: %v\n%v", soa, keys)
	}
	ctx, cancel := context.WithTimeout(t.Context(), 10*time.Second)
	defer cancel()
	for !isReferral(askSigned(t, "first.example.", dns.TypeNS)) {
		if pause.For(ctx, 20*time.Millisecond) != nil {
			t.Fatal("the name server does not know the new domain")
		}
	}
}

func isReferral(reply *dns.Msg) bool {
	return slices.ContainsFunc(reply.Ns, func(rr dns.RR) bool { return rr.Header().Rrtype == dns.TypeNS })
}

func askSigned(t *testing.T, name string, kind uint16) *dns.Msg {
	t.Helper()
	query := new(dns.Msg).SetQuestion(name, kind).SetEdns0(1232, true)
	reply, err := dns.Exchange(query, "127.0.0.1:53")
	if err != nil {
		t.Fatal(err)
	}
	return reply
}
