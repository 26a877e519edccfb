package undo

import (
	"bufio"
	"context"
	"flag"
	"fmt"
	"io"
	"math/rand/v2"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"cadastre/epp/eppclient"
	"cadastre/epp/eppxml"
	"cadastre/internal/devcluster"
	"cadastre/test/bench/load"
	"cadastre/test/devtest"
)

var (
	firstSeed = flag.Uint64("seed", 1, "the first seed")
	seeds     = flag.Uint64("seeds", 1, "how many seeds to play")
)

const (
	// changesInTheft is how many changes are tried while the thief has the password.
	changesInTheft = 160
	// redirectedNames make the undo a plan of several steps, between which the leader can be killed.
	redirectedNames = 300
)

// story is one registry, in which first a plan and then a theft is undone.
type story struct {
	*devtest.Cluster
	*rand.Rand
	t        *testing.T
	program  string
	now      time.Time
	sessions map[string]*eppclient.Client
	objects  []*object
	// hosts has each host under every name that it has had, and givenUp the names that honest renames have freed.
	hosts    map[string]*object
	givenUp  []string
	isStolen map[string]bool
	serial   int
	counts   map[string]int
}

// TestStoryUndoAmongHonestChanges takes -seed and -seeds.
func TestStoryUndoAmongHonestChanges(t *testing.T) {
	program, err := devcluster.Build(context.Background(), t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	for seed := *firstSeed; seed < *firstSeed+*seeds; seed++ {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			s := &story{
				Rand: rand.New(rand.NewPCG(seed, 0)), t: t, program: program, now: time.Date(2027, 1, 4, 10, 0, 0, 0, time.UTC),
				sessions: map[string]*eppclient.Client{}, hosts: map[string]*object{}, isStolen: map[string]bool{}, counts: map[string]int{},
			}
			s.Cluster = devtest.Start(t, program, "--nodes", "3", "--clock", s.now.Format(time.RFC3339))
			s.fill()
			s.playMistakenPlan()
			s.playTheft()
			s.MustCLI("check")
			s.require(load.EqualHashes(t.Context(), s.Running(), 3))
			t.Log(s.counts)
		})
	}
}

func (s *story) require(err error) {
	s.t.Helper()
	if err != nil {
		s.t.Fatal(err)
	}
}

// pass advances the clock, and returns an instant within that span.
func (s *story) pass(span time.Duration) string {
	s.MustCLI("clock", "advance", span.String())
	s.now = s.now.Add(span)
	return s.now.Add(-span / 2).Format(time.RFC3339)
}

// fill registers names, and lets their grace periods and transfer locks end.
func (s *story) fill() {
	s.connect()
	for i, registrar := range []string{robbed, other} {
		a := actor{registrar: registrar}
		for range 8 {
			s.createContact(a, s.fresh(a, "person-%d"))
			s.createHost(a, s.fresh(a, "ns%d.provider.test"))
		}
		for n := range []int{36, 14}[i] {
			var ds [][]byte
			if s.IntN(2) == 0 {
				ds = append(ds, eppxml.AppendSecDNSCreate(nil, s.freshDS(a)))
			}
			d := s.createDomain(a, s.fresh(a, "name%d.example"), s.choose(contact, registrar).id, s.honestServers(2), ds...)
			if n%4 == 0 {
				s.createHost(a, "ns."+d.name, s.freshAddress(a))
			}
		}
	}
	s.pass(61 * 24 * time.Hour)
	s.connect()
}

// playMistakenPlan has a plan set and remove statuses of the wrong names. Staff decide about some of them
// afterwards, one gets a registry lock, and a case holds another.
func (s *story) playMistakenPlan() {
	var listed []*object
	list := ""
	for len(listed) < 10 {
		if d := s.choose(domain, ""); !slices.Contains(listed, d) {
			listed, list = append(listed, d), list+d.name+"\n"
		}
	}
	file := filepath.Join(s.t.TempDir(), "names.txt")
	s.require(os.WriteFile(file, []byte(list), 0o600))
	statuses := serverStatuses()
	s.Shuffle(len(statuses), func(i, j int) { statuses[i], statuses[j] = statuses[j], statuses[i] })
	for range 4 {
		s.byHand(pick(s, listed...), "status", "--add", pick(s, statuses[2:]...))
	}
	s.MustCLI("domain", "status", "--names", file, "--add", strings.Join(statuses[:3], ","), "--remove", strings.Join(statuses[3:], ","), "--reason", "wrong list", "--yes")
	for _, d := range listed {
		s.note(d, true, "plan")
	}
	for range 5 {
		s.toggleByHand(pick(s, listed[4:]...))
	}
	locked, held := listed[0], listed[1]
	s.MustCLI("domain", "lock", locked.name, "--reason", "the holder has asked")
	s.MustCLI("case", "open", "C-1", "--type", "court", "--name", held.name, "--reason", "an order")
	s.MustCLI("case", "act", "C-1", "hold", "--reason", "an order", "--yes")

	undo := []string{"undo", "--actor", "plan:1", "--reason", "wrong list", "--yes"}
	status := s.CLI(undo...).Code
	l := s.read(locked, locked.name)
	if l["serverUpdateProhibited"] == "" || l["serverDeleteProhibited"] == "" || l["serverTransferProhibited"] == "" || s.read(held, held.name)["serverHold"] == "" {
		s.t.Errorf("the undo has touched the registry lock of %s or the case's hold of %s", locked.name, held.name)
	}
	s.MustCLI("domain", "unlock", locked.name, "--reason", "the holder has asked")
	s.MustCLI("case", "close", "C-1", "--reason", "withdrawn")
	s.judge("2", status)
	if again := s.CLI(undo...); again.Code != 1 || !strings.Contains(again.Stderr, "nothing was taken back") {
		s.t.Errorf("the same undo again gives %+v", again)
	}
	for _, d := range listed {
		s.note(d, false, "undo")
		clear(d.steps)
	}
}

// playTheft has the thief redirect many names, and make random changes among those of others. The owners of
// two hosts that the thief has taken out of use rename them afterwards.
func (s *story) playTheft() {
	owner := actor{registrar: robbed}
	holder, common := s.createContact(owner, "bystander"), s.createHost(owner, "ns.common.test")
	retired := []*object{s.createHost(owner, "ns.own.test"), s.createHost(actor{registrar: other}, "ns.foreign.test")}
	var redirected []*object
	for i := range redirectedNames {
		server := append(retired, common)[min(i, len(retired))]
		redirected = append(redirected, s.createDomain(owner, fmt.Sprintf("wide%03d.example", i), holder.id, []string{server.name}))
	}
	for _, o := range slices.Concat(redirected, retired, []*object{holder, common}) {
		o.mustReturn = true
	}
	s.work(changesInTheft / 3)

	since := s.pass(time.Hour)
	trap := s.createHost(thief(), s.fresh(thief(), "ns%d.thief.test"))
	for _, d := range redirected {
		if !s.setServers(thief(), d, trap.name) {
			s.t.Fatalf("%s cannot be redirected", d.name)
		}
	}
	for range changesInTheft {
		switch n := s.IntN(20); {
		case n < 13:
			s.change(thief())
		case n < 19:
			s.change(actor{registrar: other})
		default:
			s.changeByHand()
		}
	}
	until := s.pass(time.Hour)

	for _, h := range retired {
		if s.rename(actor{registrar: h.registrar}, h); h.name == h.id {
			s.t.Fatalf("%s cannot be renamed", h.name)
		}
	}
	s.work(changesInTheft / 8)
	redirected[1].mustReturn = false // its registrar has not chosen the new name
	s.judge(s.undoAndKillLeader(since, until, redirected[len(redirected)-1]))
}

// work makes honest changes.
func (s *story) work(count int) {
	for range count {
		if s.IntN(10) == 0 {
			s.changeByHand()
		} else {
			s.change(actor{registrar: pick(s, robbed, robbed, other)})
		}
	}
}

// undoAndKillLeader returns the number of the undo's plan and the exit status, when all nodes run again.
func (s *story) undoAndKillLeader(since, until string, last *object) (number string, status int) {
	leader, err := load.Leader(s.t.Context(), s.Running())
	s.require(err)
	via := s.Node(map[string]string{"n1": "n2", "n2": "n3", "n3": "n1"}[leader])
	ctx, cancel := context.WithTimeout(s.t.Context(), 2*time.Minute)
	defer cancel()
	undo := exec.CommandContext(ctx, s.program, "undo", "--actor", robbed, "--since", since, "--until", until,
		"--reason", "password stolen", "--yes", "--dev", s.Dir, "--node", via.ID)
	messages, err := undo.StderrPipe()
	s.require(err)
	s.require(undo.Start())
	said, started := "", regexp.MustCompile(`Plan (\d+) has started`)
	for lines := bufio.NewScanner(messages); lines.Scan(); {
		said += lines.Text() + "\n"
		if match := started.FindStringSubmatch(lines.Text()); match != nil {
			number = match[1]
			s.KillNode(leader)
			if !strings.Contains(s.whois(via, last.name), "ns.common.test") {
				s.counts["killed before the end"]++
			}
		}
	}
	if _ = undo.Wait(); number == "" || strings.Contains(said, "goes on without this command") { // judge looks at the exit status
		s.t.Fatalf("the undo says: %s", said)
	}
	if r := devtest.Run(s.t, s.program, "dev", "--dir", s.Dir, "--start", leader); r.Code != 0 {
		s.t.Fatal(r.Stderr)
	}
	s.require(load.EqualHashes(s.t.Context(), s.Running(), 3))
	s.connect()
	return number, undo.ProcessState.ExitCode()
}

// whois returns what one node has of a name, which needs no leader.
func (s *story) whois(node devcluster.Node, name string) string {
	conn, err := net.DialTimeout("tcp", node.WHOIS, time.Minute)
	s.require(err)
	defer conn.Close()
	s.require(conn.SetDeadline(time.Now().Add(time.Minute)))
	_, err = fmt.Fprintf(conn, "%s\r\n", name)
	s.require(err)
	answer, err := io.ReadAll(conn)
	s.require(err)
	return strings.ToLower(string(answer))
}
