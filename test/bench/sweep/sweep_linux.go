package sweep

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"time"

	"golang.org/x/sys/unix"

	"cadastre/internal/devcluster"
	"cadastre/test/bench/load"
)

const (
	// insideVariable is set for the process that runs in the namespace.
	insideVariable = "CADASTRE_SWEEP_INSIDE"
	// basePort is always free in a new namespace.
	basePort = 7000
)

type options struct {
	bin, dir, commandList string
	sizes                 []int
	years                 int
	changed               float64
	only                  *regexp.Regexp
	worst                 int
	isFillOnly, isVerbose bool
}

// sweep fills and times the registry of one size.
type sweep struct {
	*options
	size int
	// folder has the running cluster in "dev", the kept one in "filled", and the files that commands
	// read and write in "files".
	folder  string
	cluster *devcluster.Cluster
	info    *devcluster.Info
	samples samples
	probe   *load.Session
	probes  int
	results
}

// Run is the subcommand "sweep"; args are its flags. It fails if a feature cannot be timed, and
// never because of a time.
func Run(ctx context.Context, args []string) (err error) {
	o, err := parseOptions(args)
	if err != nil {
		return err
	}
	if os.Getenv(insideVariable) == "" {
		return runInNamespace(ctx)
	}
	if err := startLoopback(); err != nil {
		return fmt.Errorf("set up the network namespace: %w", err)
	}
	top := o.dir
	if top == "" {
		if top, err = os.MkdirTemp("", "cadastre-sweep-"); err != nil {
			return err
		}
		defer func() { err = errors.Join(err, os.RemoveAll(top)) }()
	}
	var all []*results
	for _, size := range o.sizes {
		folder, err := filepath.Abs(filepath.Join(top, fmt.Sprintf("names-%d-years-%d-changed-%g", size, o.years, o.changed)))
		if err != nil {
			return err
		}
		s := &sweep{options: o, size: size, folder: folder, results: results{names: size}}
		if err := s.run(ctx); err != nil {
			return fmt.Errorf("at %d names: %w", size, err)
		}
		all = append(all, &s.results)
	}
	if o.isFillOnly {
		return nil
	}
	text, err := report(all, o.worst)
	fmt.Print(text)
	return err
}

func parseOptions(args []string) (*options, error) {
	o := &options{}
	flags := flag.NewFlagSet("sweep", flag.ExitOnError)
	bin := flags.String("bin", "bin/cadastre", "the program")
	sizes := flags.String("names", "10000,100000", "the size of the registry, or two sizes to compare")
	only := flags.String("only", "", "time only the features that match this regular expression, such as '^console /search|^command search'")
	flags.StringVar(&o.dir, "dir", "", "keep the filled registries in this folder, and take them from there")
	flags.IntVar(&o.years, "years", 1, "years of history; with 0, all but a few names were imported yesterday")
	flags.Float64Var(&o.changed, "changed", 0.05, "the share of the contacts that change in each year, or once with -years 0")
	flags.IntVar(&o.worst, "worst", 20, "how many of the slowest features to print beside the marked ones")
	flags.BoolVar(&o.isFillOnly, "fill-only", false, "stop after filling, for a later run with the same -dir")
	flags.BoolVar(&o.isVerbose, "v", false, "print each feature when it has been timed")
	flags.StringVar(&o.commandList, "commands", "cmd/cadastre/rootcmd/testdata/without_dry_run.txt", "the file that says which commands only read")
	if err := load.ParseFlags(flags, args); err != nil {
		return nil, err
	}
	for word := range strings.SplitSeq(*sizes, ",") {
		size, err := strconv.Atoi(word)
		if err != nil || size < fewestNames {
			return nil, fmt.Errorf("-names: %q is not a number from %d on", word, fewestNames)
		}
		o.sizes = append(o.sizes, size)
	}
	slices.Sort(o.sizes)
	switch {
	case len(o.sizes) > 2:
		return nil, errors.New("-names takes one size or two")
	case o.years < 0 || o.changed < 0 || o.changed > 1:
		return nil, errors.New("want -years from 0 on, and -changed between 0 and 1")
	case o.isFillOnly && o.dir == "":
		return nil, errors.New("-fill-only needs -dir")
	}
	var binErr, onlyErr error
	o.bin, binErr = filepath.Abs(*bin)
	o.only, onlyErr = regexp.Compile(*only)
	return o, errors.Join(binErr, onlyErr)
}

// runInNamespace runs this program again in a new network namespace, because some commands and the
// node's own jobs would ask other hosts.
func runInNamespace(ctx context.Context) error {
	runtime.LockOSThread() // the signal below comes when this thread ends
	defer runtime.UnlockOSThread()
	inside := exec.CommandContext(ctx, "/proc/self/exe", os.Args[1:]...)
	inside.Cancel = func() error { return inside.Process.Signal(os.Interrupt) }
	inside.Stdout = os.Stdout
	inside.Stderr = os.Stderr
	inside.Env = append(os.Environ(), insideVariable+"=1")
	inside.SysProcAttr = &syscall.SysProcAttr{Cloneflags: syscall.CLONE_NEWNET, Pdeathsig: syscall.SIGINT}
	if os.Geteuid() != 0 {
		inside.SysProcAttr.Cloneflags |= syscall.CLONE_NEWUSER
		inside.SysProcAttr.UidMappings = []syscall.SysProcIDMap{{HostID: os.Geteuid(), Size: 1}}
		inside.SysProcAttr.GidMappings = []syscall.SysProcIDMap{{HostID: os.Getegid(), Size: 1}}
	}
	if err := inside.Start(); err != nil {
		return fmt.Errorf("make a network namespace, which may need root: %w", err)
	}
	return inside.Wait()
}

// startLoopback brings up the loopback interface. It refuses a network that is in use.
func startLoopback() (err error) {
	interfaces, err := net.Interfaces()
	if err != nil {
		return err
	}
	if slices.ContainsFunc(interfaces, func(i net.Interface) bool { return i.Flags&net.FlagUp != 0 }) {
		return errors.New("it is not a new one: unset " + insideVariable)
	}
	socket, err := unix.Socket(unix.AF_INET, unix.SOCK_DGRAM, 0)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, unix.Close(socket)) }()
	request, err := unix.NewIfreq("lo")
	if err != nil {
		return err
	}
	request.SetUint16(unix.IFF_UP | unix.IFF_LOOPBACK)
	return unix.IoctlIfreq(socket, unix.SIOCSIFFLAGS, request)
}

func (s *sweep) run(ctx context.Context) (err error) {
	if err := errors.Join(os.RemoveAll(s.devDir()), os.RemoveAll(s.path("")), os.MkdirAll(s.path(""), 0o700)); err != nil {
		return err
	}
	defer func() { err = errors.Join(err, s.stop(), os.RemoveAll(s.devDir()), os.RemoveAll(s.path(""))) }()
	filled := filepath.Join(s.folder, "filled")
	if _, err := os.Stat(filled); err != nil {
		if err := s.fill(ctx); err != nil {
			return fmt.Errorf("fill: %w", err)
		}
		if err := os.Rename(s.devDir(), filled); err != nil {
			return err
		}
	}
	if s.isFillOnly {
		return nil
	}
	// The cluster's files name its folder, so the copy runs where the original was made.
	if out, err := exec.CommandContext(ctx, "cp", "-a", "--reflink=auto", filled, s.devDir()).CombinedOutput(); err != nil {
		return fmt.Errorf("copy the filled registry: %w: %s", err, out)
	}
	if err := s.start(ctx); err != nil {
		return err
	}
	s.probe = load.NewSession(s.info, s.info.Registrars[1], s.info.Nodes[0].EPP)
	defer s.probe.Close()
	if err := s.probe.Connect(ctx); err != nil { // now, since a login costs the node the hash of a password
		return err
	}
	for _, step := range []struct {
		name string
		run  func(context.Context) error
	}{
		{"sample objects", s.makeSamples}, {"site", s.timeSite}, {"API", s.timeAPI}, {"console", s.timeConsole},
		{"reading commands", s.timeReadingCommands}, {"large changes", s.timeChanges},
	} {
		s.log(step.name)
		if err := errors.Join(s.settle(ctx), step.run(ctx), ctx.Err()); err != nil {
			return fmt.Errorf("%s: %w", step.name, err)
		}
	}
	return nil
}

func (s *sweep) log(text string) {
	fmt.Fprintf(os.Stderr, "%s %d names: %s\n", time.Now().Format(time.TimeOnly), s.size, text)
}

func (s *sweep) devDir() string { return filepath.Join(s.folder, "dev") }

// path returns that of a file that commands read or write.
func (s *sweep) path(name string) string { return filepath.Join(s.folder, "files", name) }

func (s *sweep) write(name, content string) error {
	return os.WriteFile(s.path(name), []byte(content), 0o600)
}

func (s *sweep) start(ctx context.Context, flags ...string) (err error) {
	s.cluster, err = devcluster.Start(ctx, devcluster.Config{Binary: s.bin, Dir: s.devDir(), BasePort: basePort, Args: append(flags, "--nodes", "1")})
	if err != nil {
		return err
	}
	s.info, err = s.cluster.Info()
	return err
}

func (s *sweep) stop() error {
	running := s.cluster
	if running == nil {
		return nil
	}
	s.cluster = nil
	return running.Stop()
}
