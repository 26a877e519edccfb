package e2e

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"os/signal"
	"regexp"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/miekg/dns"

	"cadastre/cmd/cadastre/cli"
	"cadastre/cmd/cadastre/devcmd"
	"cadastre/cmd/cadastre/rootcmd"
	"cadastre/fsm/fsmpb"
	"cadastre/internal/devcluster"
	"cadastre/test/devtest"
)

// faultyProgram is this program with a defect: applying the create of faultyDomain panics.
const (
	faultyProgram = "cadastre-faulty"
	faultyDomain  = "panics.example"
)

func runFaulty() {
	a := &cli.App{Stdin: os.Stdin, Stdout: os.Stdout, Stderr: os.Stderr, BeforeCommand: func(c *fsmpb.Command) {
		if c.GetDomainCreate().GetName() == faultyDomain {
			panic("a planted fault")
		}
	}}
	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGTERM)
	code := rootcmd.Execute(ctx, a, os.Args[1:])
	stop()
	os.Exit(code)
}

// TestStorySkippedEntryEndsAnOutage has a majority halt at a command, and again at the next start.
// The verb that the last line names brings the nodes back, equal, also one whose program would
// apply the entry.
func TestStorySkippedEntryEndsAnOutage(t *testing.T) {
	t.Parallel()
	faulty, err := exec.LookPath(faultyProgram)
	if err != nil {
		t.Fatal(err)
	}
	c := devtest.Start(t, program(t))
	c.MustCLI("epp", "create", "host", "ns1.host.invalid")
	o := killAll(t, c)
	create := func(name string) error {
		if r := c.CLI("epp", "create", "domain", name, "--ns", "ns1.host.invalid"); r.Code != cli.ExitOK {
			return errors.New(r.Stdout + r.Stderr)
		}
		return nil
	}
	for _, id := range []string{"n1", "n2", "n3"} {
		o.startWith(faulty, id)
	}
	c.Eventually(30*time.Second, "a registration", func() error { return create("before.example") })
	ctx, giveUp := context.WithCancel(t.Context())
	isDone := make(chan bool, 1)
	binary := program(t)
	go func() {
		r, err := devcluster.Run(ctx, binary, "epp", "create", "domain", faultyDomain, "--ns", "ns1.host.invalid", "--dev", c.Dir)
		isDone <- err == nil && r.Code == cli.ExitOK
	}()
	o.awaitHalts(2)
	giveUp()
	if <-isDone {
		t.Error("the command was answered as done")
	}
	o.startWith(faulty, "n1") // without the verb it goes on like that
	o.startWith(faulty, "n2")
	last := o.awaitHalts(1)

	found := regexp.MustCompile("`cadastre (node skip-entry) --config FILE (--index [0-9]+) --digest ([0-9a-f]+)`").FindStringSubmatch(last)
	if found == nil {
		t.Fatalf("the last line names no way out: %s", last)
	}
	for _, id := range []string{"n3", "n1", "n2"} {
		args := append(strings.Fields(found[1]+" "+found[2]), "--config", o.node(id).Config)
		if shown := o.must(args...); !strings.Contains(shown, "domain_create") || !strings.Contains(shown, found[3]) {
			t.Errorf("%s shows of the entry: %s", id, shown)
		}
		o.must(append(args, "--digest", found[3])...)
	}
	o.startWith(faulty, "n1")
	o.start("n2") // a program without the defect
	o.startWith(faulty, "n3")
	c.Eventually(30*time.Second, "a change by another registrar", func() error {
		if r := c.CLI("epp", "create", "host", "ns2.host.invalid", "-r", "registrar-b"); r.Code != cli.ExitOK && !strings.Contains(r.Stdout+r.Stderr, "2302") {
			return errors.New(r.Stdout + r.Stderr)
		}
		return nil
	})
	if create("after.example") == nil || !strings.Contains(c.MustCLI("periods", "status"), "Stopped registrars: registrar-a.") {
		t.Error("the registrar that sent the command is not stopped")
	}
	reader := o.readerAt("n2")
	for _, command := range reader.remedy("EntrySkipped/cluster", "TEXT", "it has promised not to send that again") {
		reader.run(command)
	}
	reader.await("EntrySkipped/cluster", false)
	c.Eventually(30*time.Second, "a registration after the outage", func() error { return create("after.example") })
	requireSameState(t, c, 3)
	if r := c.CLI("epp", "info", "domain", faultyDomain); r.Code == cli.ExitOK {
		t.Errorf("the skipped command took effect: %s", r.Stdout)
	}
}

// awaitHalts waits until as many nodes have stopped applying the log at an entry, requires that all
// still answer DNS, stops them, and returns the last line of one that had halted.
func (o *offlineCluster) awaitHalts(count int) (last string) {
	o.t.Helper()
	var halted []string
	o.c.Eventually(30*time.Second, "nodes that halt at the entry and answer DNS", func() error {
		halted = nil
		for id := range o.servers {
			answer, err := devcmd.QueryDNS(o.t.Context(), o.node(id).DNS, "example", dns.TypeSOA)
			if err != nil || len(answer.Answer) == 0 {
				return errors.Join(err, fmt.Errorf("%s answers %v", id, answer))
			}
			if strings.Contains(fetch(o.t, o.node(id).Metrics), "\ncadastre_node_failed 1\n") {
				halted = append(halted, id)
			}
		}
		if len(halted) < count {
			return fmt.Errorf("only %v have halted", halted)
		}
		return nil
	})
	if status := o.c.CLI("status").Stdout; count > 1 && (!strings.Contains(status, "that is not a majority") || !strings.Contains(strings.Split(status, "\n")[1], "panicked")) {
		o.t.Errorf("status does not begin with the cause:\n%s", status)
	}
	for id, command := range o.servers {
		if err := command.Process.Signal(syscall.SIGTERM); err != nil {
			o.t.Error(err)
		}
		_ = command.Wait() // its log says why
		delete(o.servers, id)
	}
	for _, id := range halted {
		if last = devcmd.LastLogLine(o.node(id).Log); !strings.Contains(last, "panicked") {
			o.t.Errorf("%s ended with: %s", id, last)
		}
	}
	return last
}
