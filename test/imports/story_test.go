package imports

import (
	"context"
	"flag"
	"fmt"
	"io"
	"maps"
	"math/rand/v2"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"cadastre/internal/devcluster"
	"cadastre/test/await"
	"cadastre/test/devtest"
)

var (
	firstSeed  = flag.Uint64("seed", 1, "the first seed; seeds take the ways in one after another")
	onlyInTurn = flag.Bool("in-turn", false, "take only the ways in which zone files and tables come in turn")
	seeds      = flag.Uint64("seeds", 3, "how many seeds to play")
)

// The forms of a source.
const tables, deposits, zoneFile, sheet = "tables", "deposits", "a zone file", "a zone file and a sheet"

// inTurn stands for zone files on some days, and tables on the others.
const inTurn = "zone files and tables in turn"

// firstDay is that of the first import.
var firstDay = time.Date(2027, 3, 1, 2, 0, 0, 0, time.UTC)

// way is one way into the registry.
type way struct {
	form                                string
	isFollowed, hasAttributes, hasROIDs bool
	// These are for a sheet.
	hasSecondLevels, isWorkbook bool
}

func ways() []way {
	mixed := []way{
		{form: inTurn, isFollowed: true, hasROIDs: true},
		{form: inTurn, isFollowed: true, hasAttributes: true},
	}
	if *onlyInTurn {
		return mixed
	}
	return append([]way{
		{form: tables, isFollowed: true, hasROIDs: true},
		{form: deposits, isFollowed: true, hasROIDs: true},
		{form: sheet, isFollowed: true},
		{form: sheet, isFollowed: true, hasSecondLevels: true, isWorkbook: true},
		{form: tables, isFollowed: true},
		{form: tables, isFollowed: true, hasAttributes: true, hasROIDs: true},
		{form: deposits, isFollowed: true, hasAttributes: true, hasROIDs: true},
		{form: tables, hasROIDs: true},
		{form: tables},
		{form: zoneFile},
		{form: zoneFile, hasAttributes: true},
		{form: sheet, hasSecondLevels: true, isWorkbook: true},
		{form: sheet, isFollowed: true, hasAttributes: true, hasSecondLevels: true},
	}, mixed...)
}

// story is one migration. Of three rounds through the ways, one has messy files, and one has three nodes and interruptions.
type story struct {
	*devtest.Cluster
	way
	t                      *testing.T
	program, dir           string
	isMessy, isInterrupted bool
	old                    *old
	counts                 map[string]int
	// takesTurns is set if form changes from day to day. ofTables is what was stored after the last tables.
	takesTurns bool
	ofTables   state
}

// TestStoryMoveARegistry takes -seed and -seeds.
func TestStoryMoveARegistry(t *testing.T) {
	program, err := devcluster.Build(context.Background(), t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	for seed := *firstSeed; seed < *firstSeed+*seeds; seed++ {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			t.Parallel()
			newStory(t, program, seed).play()
		})
	}
}

func newStory(t *testing.T, program string, seed uint64) *story {
	n := uint64(len(ways()))
	s := &story{way: ways()[seed%n], t: t, program: program, dir: t.TempDir(), isMessy: seed/n%3 == 1, isInterrupted: seed/n%3 == 2, counts: map[string]int{}}
	s.takesTurns = s.form == inTurn
	nodes, levels := "1", allLevels[:1]
	if s.isInterrupted {
		nodes = "3"
	}
	if s.hasSecondLevels {
		levels = allLevels
	}
	s.old = newOld(rand.New(rand.NewPCG(seed, 0)), s.hasAttributes, levels, 200, firstDay)
	s.Cluster = devtest.Start(t, program, "--nodes", nodes, "--clock", stamp(firstDay.Add(10*time.Minute)), "--tld-file", s.writePolicy("xx"))
	for _, level := range levels[1:] {
		s.MustCLI("tld", "apply", "-f", s.writePolicy(level), "--yes")
	}
	return s
}

func (s *story) writePolicy(level string) string {
	return s.write(level+".toml", fmt.Sprintf(`name = %q
roid_suffix = %q
auto_renew = false
currency = "EUR"
create_price = "0"
renew_price = "0"
transfer_price = "0"
restore_price = "0"
min_period_years = 1
max_period_years = 10
redemption_days = 30
pending_delete_days = 5
contacts_at_transfer = "stay"
max_name_servers = 13
host_attributes = %t
apex_ttl_seconds = 3600
delegation_ttl_seconds = 3600
soa = {mname = "a.nic.test", rname = "h.nic.test", refresh_seconds = 1800, retry_seconds = 900, expire_seconds = 604800, minimum_seconds = 300}
apex_servers = [{name = "a.nic.test"}]
`, level, strings.ToUpper(strings.ReplaceAll(level, ".", "")), s.hasAttributes))
}

func (s *story) require(err error) {
	s.t.Helper()
	if err != nil {
		s.t.Fatal(err)
	}
}

func (s *story) play() {
	days := 2
	if s.isFollowed {
		for _, level := range s.old.levels {
			s.MustCLI("import", "follow", "--tld", level)
		}
		days = 4
	}
	var before *old
	for today := 0; today <= days; today++ {
		if today > 0 {
			before = s.old.copy()
			s.old.passDay()
			s.MustCLI("clock", "advance", "24h")
		}
		if s.takesTurns {
			s.chooseForm(today)
		}
		if s.form == tables && s.isFollowed && today == 2 {
			s.importBadExport(before)
		}
		args := s.writeSource(before, today)
		if s.isInterrupted && today < 2 {
			s.interrupt(args, today == 0)
		}
		status, report := s.runAsForecast(today, args)
		stored := s.judge(today, status, report)
		if again, _ := s.run(args); again != status {
			s.t.Errorf("day %d: the same files give the exit status %d, and then %d", today, status, again)
		}
		s.requireUnchanged(stored, "the same files")
	}
	if s.isFollowed {
		stored := s.stored()
		for _, level := range s.old.levels {
			s.MustCLI("import", "finish", "--tld", level, "--yes")
		}
		s.MustCLI("clock", "advance", "1m")
		s.requireUnchanged(stored, "going live")
	}
	s.MustCLI("check")
	s.t.Logf("%+v %v", s.way, s.counts)
}

func (s *story) writeSource(before *old, today int) []string {
	zones := s.writeZones()
	zone := zones[0]
	switch s.form {
	case tables:
		return append(s.writeTables(s.old), "--compare-zone", zone)
	case deposits:
		return []string{"escrow", s.writeDeposit(before, today+1), "--compare-zone", zone}
	case sheet:
		write := s.writeSheet
		if s.isWorkbook {
			write = s.writeWorkbook
		}
		args := []string{"csv", "--as-of", stamp(s.old.now), "--domains", write()}
		for _, file := range zones {
			args = append(args, "--zone", file)
		}
		return args
	default:
		return []string{"zone", zone, "--registrar", "registrar-a"}
	}
}

// importBadExport imports yesterday's data with rows missing, which the next run must undo.
func (s *story) importBadExport(before *old) {
	bad := before.copy()
	for range 8 {
		delete(bad.domains, pick(bad, keys(bad.domains)...))
		delete(bad.hosts, pick(bad, keys(bad.hosts)...))
	}
	s.run(s.writeTables(bad))
}

func (s *story) commandLine(args []string) []string {
	return slices.Concat([]string{"import"}, args, []string{"--yes", "--accept", "policy", "--report", filepath.Join(s.dir, "report")})
}

func (s *story) run(args []string) (status int, report string) {
	r := s.CLI(s.commandLine(args)...)
	text, err := os.ReadFile(filepath.Join(s.dir, "report"))
	if s.counts["runs"]++; err != nil || r.Stdout == "" {
		s.t.Fatalf("no import: exit status %d: %s, %v", r.Code, r.Stderr, err)
	}
	return r.Code, string(text)
}

func (s *story) appliedIndex() string {
	response, err := http.Get(s.Node("n1").Metrics)
	s.require(err)
	defer response.Body.Close()
	text, err := io.ReadAll(response.Body)
	s.require(err)
	return regexp.MustCompile(`(?m)^cadastre_applied_index .*`).FindString(string(text))
}

// interrupt kills an import once it has begun to write, and perhaps the first node with it.
func (s *story) interrupt(args []string, killsNode bool) {
	command, before := exec.Command(s.program, append(s.commandLine(args), "--dev", s.Dir)...), s.appliedIndex()
	s.require(command.Start())
	await.True(s.t, time.Minute, "the import writes", func() bool { return s.appliedIndex() != before })
	if killsNode {
		s.KillNode("n1")
	}
	_ = command.Process.Kill() // it may have ended
	if _ = command.Wait(); !command.ProcessState.Exited() {
		s.counts["interruptions"]++
	}
	if killsNode {
		if r := devtest.Run(s.t, s.program, "dev", "--dir", s.Dir, "--start", "n1"); r.Code != 0 {
			s.t.Fatal(r.Stderr)
		}
	}
}

func (s *story) requireUnchanged(before state, by string) {
	if changed := before.differences(s.stored()); len(changed) > 0 {
		s.t.Errorf("%s changed %q", by, changed)
	}
}

// judge holds a run to the rules: every difference is a finding that counts, and a clean source that is followed,
// or imported for the first time, gives none.
func (s *story) judge(today, status int, report string) (stored state) {
	var misfits strings.Builder
	for line := range strings.Lines(report) {
		if !strings.HasPrefix(line, "note\t") && !strings.HasPrefix(line, "accepted\t") {
			misfits.WriteString(line)
		}
	}
	isClean := !s.isMessy || s.form != tables
	if s.takesTurns && s.form == zoneFile {
		isClean = !s.hasRestoredName()
	}
	if (status == 0) != (misfits.Len() == 0) || (status != 0 && isClean && (s.isFollowed || today == 0)) {
		s.t.Errorf("day %d: exit status %d with the findings:\n%s", today, status, &misfits)
	}
	if stored = s.stored(); s.form != zoneFile {
		s.judgeObjects(today, stored, misfits.String())
	}
	if s.takesTurns {
		s.judgeTurn(today, stored)
	}
	s.judgeZone(today, report)
	s.counts[fmt.Sprint("exit status ", status)]++
	return stored
}

func (s *story) judgeObjects(today int, stored state, misfits string) {
	wanted := s.wanted()
	s.counts["values"] += len(wanted)
	for _, at := range wanted.differences(stored) {
		part := strings.Fields(at)
		kind, key := part[0], part[1]
		isFurther := len(wanted[kind+" "+key+" registrar"]) == 0 && !s.hasAttributes
		isLeftOut := s.isMessy && s.form == tables && kind != "domain" && len(s.old.users(key)) == 0 && !strings.Contains(s.lastTable(kind), key+",")
		isNamed := regexp.MustCompile(`\b` + regexp.QuoteMeta(key) + `\b`).MatchString(misfits)
		if part[2] == "holder" {
			isNamed = isNamed || strings.Contains(misfits, "contact "+s.old.domains[key].registrant+"\t")
		}
		if s.counts["differences"]++; !isNamed && !isLeftOut && (s.isFollowed || !isFurther) {
			s.t.Errorf("day %d: %s is %q here and %q in the source, and no finding says so", today, at, stored[at], wanted[at])
		}
	}
}

func (s *story) lastTable(kind string) string {
	text, err := os.ReadFile(filepath.Join(s.dir, kind+"s.csv"))
	s.require(err)
	return strings.ToLower(string(text))
}

// judgeZone requires the report to list exactly the records that differ. A zone file that is not followed says
// nothing about other owners than its own.
func (s *story) judgeZone(today int, report string) {
	var listed []string
	for _, match := range regexp.MustCompile(`(?m)^(?:zone|note)\t-\t-\t(\S+\.xx [A-Z]+ .*?) is (?:in the zone file|published)`).FindAllStringSubmatch(report, -1) {
		if !slices.Contains(allLevels, strings.Fields(match[1])[0]) {
			listed = append(listed, match[1])
		}
	}
	slices.Sort(listed)
	wanted, owners := s.old.zone(), map[string]bool{}
	for record := range wanted {
		owners[strings.Fields(record)[0]] = true
	}
	s.counts["records"] += len(wanted)
	s.Eventually(20*time.Second, fmt.Sprint("day ", today), func() error { // the name server is a moment behind the publication
		served, all := s.served(), maps.Clone(wanted)
		maps.Copy(all, served)
		differing := slices.DeleteFunc(keys(all), func(r string) bool {
			return wanted[r] == served[r] || ((s.form == zoneFile || s.form == sheet) && !s.isFollowed && !owners[strings.Fields(r)[0]])
		})
		if !slices.Equal(listed, differing) {
			return fmt.Errorf("the report lists %q, and the zones differ in %q", listed, differing)
		}
		return nil
	})
}
