package e2e

import (
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"cadastre/cmd/cadastre/cli"
	"cadastre/internal/devcluster"
	"cadastre/registry"
	"cadastre/test/await"
	"cadastre/test/clitest"
	"cadastre/test/devtest"
	"cadastre/test/smtptest"
)

const (
	// yearTimeout bounds each wait. It allows for a busy machine, and for the leases of a killed node.
	yearTimeout = 2 * time.Minute
	// yearStepDays is the longest move of the clock. It is below the policy's refresh_days.
	yearStepDays = 16
	// yearEvents matches the events that the script must expect. The webhook gets the others too.
	yearEvents = `^(domain|auction|invoice|payment|periods|contact\.deleted|contact\.erased)`
)

// yearStory plays testdata/year.txtar, which explains its own lines.
type yearStory struct {
	*featureSession
	o        *offlineCluster
	relay    *smtptest.Server
	files    map[string]string
	now      time.Time
	want     yearExpectation
	seen     yearObservations
	backedUp yearState
	// asked is the node that gets the commands, and dead the leader that was killed.
	asked, dead string
	// colleague has the flags with which the second person connects, except for the address.
	colleague []string
	// proposal is the latest that waited for the second person.
	proposal string
	// closed has the month of each closing, so one that a restore lost is there twice.
	closed []string
}

// TestStoryLiveThroughAYear runs a country-code registry for 400 days. It begins on the previous release, is upgraded,
// loses a leader, undoes a theft and is restored. On each day of the script, names, zones, accounts,
// invoices, mail and events must be exactly as the script says.
func TestStoryLiveThroughAYear(t *testing.T) {
	t.Parallel()
	requireTool(t, "ldns-verify-zone", "ldnsutils")
	script, files := readScript(t, "year.txtar"), map[string]string{}
	for _, file := range script.Files {
		files[file.Name] = string(file.Data)
	}
	start := time.Date(2027, 1, 11, 9, 0, 0, 0, time.UTC)
	y := startYear(t, start, files)
	for _, line := range scriptLines(string(script.Comment)) {
		y.playLine(line)
	}
	if !y.now.Equal(start.AddDate(0, 0, 400)) {
		t.Errorf("the story ends at %s, not after 400 days", y.now)
	}
	clear(y.seen.holders)
	y.requireExpected()
	if len(y.seen.signers) < 3 {
		t.Errorf("only the keys %v have signed the zone, although each is to last 60 days", y.seen.signers)
	}
	y.requireBooks()
	y.requireDailyBackups()
	for _, n := range y.info.Nodes {
		y.o.operate(n.ID, "check")
	}
	y.o.waitVoters(y.asked, 3) // compares the hashes
	if level := y.o.features(y.asked).Level; level != registry.MaxFeatureLevel {
		t.Errorf("the feature level is %d", level)
	}
}

// startYear starts three nodes of the previous release with a mail relay, a webhook and daily backups.
func startYear(t *testing.T, start time.Time, files map[string]string) *yearStory {
	before, relay := buildPreviousRelease(t), smtptest.Start(t)
	c := devtest.Start(t, before, "--clock", start.Format(time.RFC3339), "--tld-file", clitest.TempFile(t, "xa.toml", files["xa.toml"]))
	y := &yearStory{
		featureSession: &featureSession{session: newSession(t, before, c), info: c.Info()},
		relay:          relay, files: files, now: start, asked: "n1", want: newYearExpectation(), seen: newYearObservations(),
	}
	y.values["policy"], y.values["backups"] = files["xa.toml"], t.TempDir()
	y.colleague = operatorOf(t, c, "colleague", t.TempDir(), "n1")[2:]
	var err error
	y.receiver, err = startReceiver(t.Context(), c.Running(), y.info)
	noError(t, err)
	t.Cleanup(y.receiver.Close)
	noError(t, y.receiver.Add(t.Context(), "year"))
	y.seen.beforeWebhook = len(parseEvents(t, c.MustCLI("events", "--json")))
	y.o = killAll(t, c)
	for _, n := range y.info.Nodes {
		config, err := os.ReadFile(n.Config)
		noError(t, err)
		config = regexp.MustCompile(`(?m)^\[mail\]\n(([^\[\n].*)?\n)*`).ReplaceAll(config, nil)
		config = fmt.Appendf(config, "\n[mail]\nrelay = %q\nca_file = %q\nuser = %q\npassword_file = %q\nfrom = 'notices@nic.test'\ninterval = '100ms'\n",
			relay.Address, relay.CAFile, relay.User, relay.PasswordFile)
		if n.ID == "n1" {
			config = fmt.Appendf(withoutBackupTable(config), "[backup]\nfolder = %q\nincremental = true\n", y.values["backups"])
		}
		noError(t, os.WriteFile(n.Config, config, 0o600))
		y.o.startWith(before, n.ID)
	}
	y.o.waitVoters("n1", 3)
	y.setClock()
	y.values["anchor"] = y.write("anchor", y.must("key", "ds", "xa"))
	return y
}

func (y *yearStory) playLine(line string) {
	for name, content := range y.files {
		if strings.Contains(line, "$dir/"+name) {
			y.write(name, y.expand(content))
		}
	}
	args, outcome := splitLine(y.t, y.expand(line))
	switch {
	case args[0] == ">":
		y.want.add(y.t, args[1], args[2:])
	case args[0][0] == '@':
		y.step(args[0], args[1:])
	default:
		y.command(args, outcome)
	}
}

func (y *yearStory) step(name string, args []string) {
	switch name {
	case "@day":
		y.passTo(args[0])
	case "@compare":
		y.requireExpected()
	case "@approve":
		y.approve()
	case "@close":
		y.closeMonth()
	case "@upgrade":
		y.upgrade()
	case "@kill-leader":
		y.killLeader()
	case "@revive":
		y.o.start(y.dead)
		y.o.waitVoters(y.asked, 3)
	case "@backup":
		y.requireExpected()
		y.must("backup", "--out", y.expand("$dir/year.backup"))
		y.backedUp = y.want.clone()
	case "@restore":
		y.restore()
	case "@read":
		y.values[args[2]] = y.readMail(args[0], args[1])
	case "@post":
		y.post(args[0], strings.Join(args[1:], "&"))
	case "@drops":
		for _, row := range args {
			await.True(y.t, yearTimeout, "the drop list has "+row, func() bool {
				return strings.Contains(browse(y.t, y.c, y.o.node(y.asked).RDAP+"drops/xa.csv", nil), row)
			})
		}
	default:
		y.t.Fatalf("there is no step %s", name)
	}
}

// send runs a command, and waits for the end of an election, which a busy machine can cause at any time.
func (y *yearStory) send(args ...string) (r devcluster.Result) {
	await.True(y.t, yearTimeout, "a leader", func() bool {
		r = devtest.Run(y.t, y.binary, args...)
		return !strings.Contains(r.Stderr, "no leader could be reached; nothing was done")
	})
	return r
}

func (y *yearStory) try(args ...string) devcluster.Result {
	return y.send(slices.Concat(args, []string{"--dev", y.c.Dir, "--node", y.asked})...)
}

func (y *yearStory) must(args ...string) string {
	y.t.Helper()
	return y.requireExit(cli.ExitOK, args, y.try(args...)).Stdout
}

func (y *yearStory) requireExit(code int, args []string, r devcluster.Result) devcluster.Result {
	y.t.Helper()
	if r.Code != code {
		y.t.Fatalf("%s: %q: exit status %d, want %d\n%s%s\n%s", y.today(), args, r.Code, code, r.Stdout, r.Stderr, y.c.Logs())
	}
	return r
}

func (y *yearStory) today() string { return y.now.Format(time.DateOnly) }

func (y *yearStory) command(args []string, outcome string) {
	switch word, rest, _ := strings.Cut(outcome, " "); word {
	case "":
		if id := regexp.MustCompile(`svTRID: \S+`).FindString(y.must(args...)); id != "" {
			y.requireNew(id)
		}
	case "waits":
		y.propose(args...)
	case "approved":
		y.propose(args...)
		y.approve()
	case "queued":
		r := y.requireExit(cli.ExitPending, args, y.try(args...))
		y.values[rest] = strings.TrimPrefix(regexp.MustCompile(`number \d+`).FindString(r.Stdout), "number ")
	case "fails":
		r := y.requireExit(cli.ExitError, args, y.try(args...))
		requireLines(y.t, fmt.Sprint(args), r.Stdout+r.Stderr, rest)
	case "until", "lacks":
		y.c.Eventually(yearTimeout, fmt.Sprintf("%s: %q => %s", y.today(), args, outcome), func() error {
			if r := y.try(args...); r.Code != cli.ExitOK || strings.Contains(r.Stdout, rest) != (word == "until") {
				return errors.New(r.Stdout + r.Stderr)
			}
			return nil
		})
	default:
		documents, err := decodeDocuments(y.must(append(args, "--json")...))
		noError(y.t, err)
		y.values[word] = valueAt(y.t, documents[0], rest)
	}
}

// propose runs a command that needs a second person, and waits until that person has the mail about it.
func (y *yearStory) propose(args ...string) {
	r := y.requireExit(cli.ExitPending, args, y.try(args...))
	found := regexp.MustCompile(`approval approve (\d+)`).FindStringSubmatch(r.Stdout + r.Stderr)
	if found == nil {
		y.t.Fatalf("%q names no proposal: %+v", args, r)
	}
	y.proposal = found[1]
	y.requireNew("proposal " + y.proposal)
	subject := "Proposal " + y.proposal + " waits for your decision"
	y.want.addMail("colleague", subject)
	y.readMail("colleague", subject)
}

func (y *yearStory) approve() {
	args := append([]string{"approval", "approve", y.proposal, "--addr", y.o.node(y.asked).Admin}, y.colleague...)
	y.requireExit(cli.ExitOK, args, y.send(args...))
}

// passTo ends the present day with a comparison, and moves the clock to the date.
func (y *yearStory) passTo(date string) {
	y.requireExpected()
	for days := 1; y.today() < date; days++ {
		if y.now = y.now.AddDate(0, 0, 1); days%yearStepDays == 0 || y.today() == date {
			y.setClock()
		}
	}
}

func (y *yearStory) setClock() { y.must("clock", "set", y.now.Format(time.RFC3339)) }

// closeMonth closes the month before the present one.
func (y *yearStory) closeMonth() {
	month := y.now.AddDate(0, 0, -y.now.Day()).Format("2006-01")
	y.closed = append(y.closed, month)
	y.command([]string{"billing", "close", "--month", month}, "approved")
	y.command([]string{"billing", "status"}, "until "+y.now.Format("2006-01")+" can be closed")
	y.want.closeMonth("Example Registry") // the site's name
}

// upgrade stops all nodes, and starts them with the present program. Staff use that program from now on.
func (y *yearStory) upgrade() {
	y.requireExpected()
	for _, n := range y.info.Nodes {
		y.o.stop(n.ID)
	}
	for _, n := range y.info.Nodes {
		y.o.start(n.ID)
	}
	y.o.waitVoters("n1", 3)
	y.binary = program(y.t)
}

func (y *yearStory) killLeader() {
	y.dead = y.awaitLeader("")
	server := y.o.servers[y.dead]
	delete(y.o.servers, y.dead)
	noError(y.t, server.Process.Kill())
	_ = server.Wait() // it reports the signal
	if y.dead == y.asked {
		y.asked = "n2"
	}
	y.awaitLeader(y.dead)
}

func (y *yearStory) awaitLeader(other string) (leader string) {
	await.True(y.t, yearTimeout, "a leader", func() bool {
		answer, err := y.o.members(y.asked)
		leader = answer.Leader
		return err == nil && leader != "" && leader != other
	})
	return leader
}

// restore loses the data of all nodes, and takes the four steps of docs/reference/restore-by-hand.md.
func (y *yearStory) restore() {
	y.requireExpected()
	for _, n := range y.info.Nodes {
		y.o.stop(n.ID)
	}
	y.o.loseData("n2", "n3")
	requireLines(y.t, "restore", takeOver(y.t, y.o.node("n1"), "restore", y.expand("$dir/year.backup")), "No longer members: n2, n3")
	y.o.renewLogin()
	y.values["last_invoice"] = strings.Fields(y.want.invoices[len(y.want.invoices)-1])[0]
	y.asked, y.want.yearState = "n1", y.backedUp
	y.o.start("n1")
	y.o.waitVoters("n1", 1)
	y.o.rejoin("n2", "n1")
	y.o.rejoin("n3", "n1")
	y.o.waitVoters("n1", 3)
	y.setClock()
}

// post sends a form to a link, or to a path of the site for registrants.
func (y *yearStory) post(address, form string) {
	if !strings.HasPrefix(address, "https://") {
		address = y.o.node(y.asked).Portal + address
	}
	values, err := url.ParseQuery(form)
	noError(y.t, err)
	if status := y.newBrowser()(address, values); status != http.StatusOK {
		y.t.Fatalf("%s: %s with %q: status %d", y.today(), address, form, status)
	}
}
