package rehearsal_test

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/netip"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"cadastre/admin/calendar"
	"cadastre/admin/rehearsal"
	"cadastre/cmd/cadastre/rootcmd"
	"cadastre/fsm"
	"cadastre/fsm/core"
	"cadastre/fsm/fsmpb"
	"cadastre/node"
	"cadastre/raftnode"
	"cadastre/registry"
	"cadastre/registry/policy/document"
	"cadastre/store"
)

const day = 24 * time.Hour

// A world's rehearsals begin on 1 March 2027 at noon. Its 20 names expire on 11 March from 06:00 on.
var (
	start      = time.Date(2027, 3, 1, 12, 0, 0, 0, time.UTC)
	registered = time.Date(2026, 3, 11, 6, 0, 0, 0, time.UTC)
)

type world struct {
	t   *testing.T
	dir string
	tld *registry.TLD
}

type setup struct {
	policy func(*registry.TLDPolicy)
	// names is their number, if not 20.
	names int64
	// apart is the time between two registrations.
	apart time.Duration
	// leftMinor is the registrar's balance after them.
	leftMinor int64
	// more are commands of staff, two days before the start.
	more []*fsmpb.Command
}

// newWorld makes a registry whose zone is signed, and whose parent points to its key.
func newWorld(t *testing.T, s setup) *world {
	t.Helper()
	const priceMinor = 1000
	names := cmp.Or(s.names, 20)
	w := &world{t: t, dir: t.TempDir()}
	w.tld = document.Default("example", []registry.ApexServer{{Name: "a.nic.example", Addresses: []netip.Addr{netip.MustParseAddr("192.0.2.1")}}})
	w.tld.Policy.MinNameServers, w.tld.Policy.AllowPrivateAddresses = 1, true
	if s.policy != nil {
		s.policy(&w.tld.Policy)
	}
	st, err := store.Open(w.dir)
	must(t, err)
	log, at := raftnode.NewRehearsal(st), registered
	do := func(kind fsmpb.ActorKind, id string, c *fsmpb.Command) {
		t.Helper()
		c.Actor = &fsmpb.Actor{Kind: kind, Id: id}
		result, err := log.Apply(c, at)
		must(t, err)
		must(t, fsm.ResultError(result))
	}
	const staff, registrar = fsmpb.ActorKind_ACTOR_KIND_OPERATOR, fsmpb.ActorKind_ACTOR_KIND_REGISTRAR
	do(staff, "op", &fsmpb.Command{Body: &fsmpb.Command_FeatureLevelRaise{FeatureLevelRaise: &fsmpb.FeatureLevelRaise{Level: registry.MaxFeatureLevel}}})
	do(staff, "op", &fsmpb.Command{Body: &fsmpb.Command_TldPut{TldPut: &fsmpb.TLDPut{Name: "example", Roid: "T1", Policy: core.PolicyToProto(&w.tld.Policy)}}})
	do(staff, "op", &fsmpb.Command{Body: &fsmpb.Command_RegistrarCreate{RegistrarCreate: &fsmpb.RegistrarCreate{Id: "acme", Roid: "R1", Name: "Acme", Currency: "EUR", Tlds: []string{"example"}}}})
	do(staff, "op", &fsmpb.Command{Body: &fsmpb.Command_RegistrarUpdate{RegistrarUpdate: &fsmpb.RegistrarUpdate{Id: "acme", DepositMinor: new(names*priceMinor + s.leftMinor)}}})
	do(registrar, "acme", &fsmpb.Command{Body: &fsmpb.Command_HostCreate{HostCreate: &fsmpb.HostCreate{Name: "ns.host.invalid", Roid: "H1"}}})
	for i := range names {
		create := &fsmpb.DomainCreate{Name: fmt.Sprintf("name-%02d.example", i), Roid: fmt.Sprint("D", i), PeriodYears: 1, NameServers: []string{"ns.host.invalid"}}
		if i%4 != 0 {
			create.Ds = []*fsmpb.DelegationSigner{{KeyTag: 1, Algorithm: 13, DigestType: 2, Digest: make([]byte, 32)}}
		}
		do(registrar, "acme", &fsmpb.Command{Body: &fsmpb.Command_DomainCreate{DomainCreate: create}})
		at = at.Add(s.apart)
	}
	at = start.Add(-2 * day)
	tick := &fsmpb.Command{Body: &fsmpb.Command_Tick{Tick: &fsmpb.Tick{}}}
	do(fsmpb.ActorKind_ACTOR_KIND_SYSTEM, "ticker", tick)
	for _, c := range s.more {
		do(staff, "op", c)
	}
	// A rehearsal needs no role in the registry, and no second person.
	for _, name := range []string{"op", "second"} {
		do(staff, "op", &fsmpb.Command{Body: &fsmpb.Command_PersonSet{PersonSet: &fsmpb.PersonSet{Name: name, Roles: []uint32{uint32(registry.KeeperRole), uint32(registry.PolicyRole)}}}})
	}
	do(staff, "op", &fsmpb.Command{Body: &fsmpb.Command_PersonSet{PersonSet: &fsmpb.PersonSet{Name: registry.Others, Roles: []uint32{uint32(registry.ViewerRole)}}}})
	do(staff, "op", &fsmpb.Command{Body: &fsmpb.Command_ApprovalRules{ApprovalRules: &fsmpb.ApprovalRules{Groups: []uint32{uint32(registry.ApproveKeys)}}}})
	must(t, st.Close())
	// The keys of these two days are the real ones of the rehearsals that follow, which do not have them.
	_, err = rehearsal.Run(t.Context(), &rehearsal.Job{Dir: w.dir, Days: 2}, node.NewStandIn)
	must(t, err)
	return w
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// rehearse runs the script, in which every policy file is the world's with the change.
func (w *world) rehearse(job rehearsal.Job, script string, change func(*registry.TLDPolicy)) *calendar.Report {
	w.t.Helper()
	var err error
	if script != "" {
		script = regexp.MustCompile(`\w+\.toml`).ReplaceAllStringFunc(script, func(name string) string {
			if change == nil {
				return name
			}
			change(&w.tld.Policy)
			text, err := document.TOML(w.tld)
			must(w.t, errors.Join(err, os.WriteFile(filepath.Join(w.dir, name), []byte(text), 0o600)))
			return strconv.Quote(filepath.Join(w.dir, name))
		})
		job.Commands = rootcmd.ScriptCommands("")
		job.Changes, err = rehearsal.ParseScript(w.t.Context(), "script", script, job.Commands)
		must(w.t, err)
	}
	job.Dir, job.ParentDelay = w.dir, 3*day
	report, err := rehearsal.Run(w.t.Context(), &job, node.NewStandIn)
	must(w.t, err)
	return report
}

func requireFindings(t *testing.T, report *calendar.Report, want ...string) {
	t.Helper()
	var got []string
	for _, f := range report.Findings {
		got = append(got, fmt.Sprint(f.Date, " ", f.Kind, " ", f.Object))
		if f.Fix == "" {
			t.Errorf("%+v does not say what to do", f)
		}
	}
	if got = slices.Compact(got); !slices.Equal(got, want) {
		t.Errorf("findings %q, want %q\n%+v\n%+v", got, want, report.Findings, report.Events)
	}
}

func requireEvents(t *testing.T, events []calendar.Event, want ...string) {
	t.Helper()
	for _, line := range want {
		date, text, _ := strings.Cut(line, " ")
		if !slices.ContainsFunc(events, func(e calendar.Event) bool { return e.Date == date && strings.Contains(e.Text, text) }) {
			t.Errorf("no event %q in %+v", line, events)
		}
	}
}

func TestHealthyRegistry(t *testing.T) {
	t.Parallel()
	w := newWorld(t, setup{leftMinor: 30000, policy: func(p *registry.TLDPolicy) {
		p.Signing.Layout, p.Signing.ZSKLifetimeDays = registry.LayoutSplit, 20
		p.PriceChanges = []registry.PriceChange{{From: start.Add(4 * day), CreatePriceMinor: 1200, RenewPriceMinor: 1200}}
	}})
	var names strings.Builder
	report := w.rehearse(rehearsal.Job{Days: 30, Names: &names, Certificates: []rehearsal.Certificate{{Object: "node n1", ExpiresAt: start.Add(20 * day), NoticeDays: 10}}}, "", nil)
	requireFindings(t, report)
	// The ZSK is from noon of 27 February. Each step waits for a TTL of a day, and an hour.
	requireEvents(t, report.Events, "2027-03-05 new prices: 12.00 EUR", "2027-03-11 automatic renewal of 20 names", "2027-03-21 the certificate expires",
		"2027-03-19 ZSK new 1 is published", "2027-03-20 ZSK new 1 becomes active")
	if got := report.Account("acme", "EUR").End().Minor(); got != 30000-20*1200 {
		t.Errorf("the balance at the end is %d", got)
	}
	if z := report.Zone("example"); z.NamesAtEnd() != 20 || z.Expired[10] != 20 || z.CountedSignatures == 0 || len(report.Dates) != 31 {
		t.Errorf("got %+v over %d dates", z, len(report.Dates))
	}
	if strings.Count(names.String(), "\n") != 41 || !strings.Contains(names.String(), "2027-03-11,renewed,name-07.example,acme\n") {
		t.Errorf("the names are\n%s", &names)
	}
	if first, last := report.Sizes[0], report.Sizes[len(report.Sizes)-1]; last.Bytes <= first.Bytes || last.Date != "2027-03-31" {
		t.Errorf("sizes %+v", report.Sizes)
	}
}

func TestDatesOfTheCalendar(t *testing.T) {
	t.Parallel()
	after := func(days time.Duration) time.Time { return start.Add(days * day) }
	token := func(sum byte, until time.Time) *fsmpb.Command {
		return &fsmpb.Command{Body: &fsmpb.Command_AllocationTokenCreate{AllocationTokenCreate: &fsmpb.AllocationTokenCreate{
			TokenSha256: slices.Repeat([]byte{sum}, 32), Tld: "example", ValidUntilMs: until.UnixMilli(),
		}}}
	}
	open := func(id, name string, review time.Time) *fsmpb.Command {
		return &fsmpb.Command{Reason: "an order", Body: &fsmpb.Command_CaseOpen{CaseOpen: &fsmpb.CaseOpen{Id: id, Type: "court", Names: []string{name}, ReviewAtMs: review.UnixMilli()}}}
	}
	w := newWorld(t, setup{more: []*fsmpb.Command{
		token(1, after(2)), token(2, after(2)), token(3, after(-1)), token(4, after(9)),
		open("soon", "name-00.example", after(3)), open("late", "name-01.example", after(9)),
		{Body: &fsmpb.Command_ApiTokenCreate{ApiTokenCreate: &fsmpb.APITokenCreate{Name: "op", TokenSha256: make([]byte, 32), Label: "reports", LifetimeSeconds: 6 * 86400}}},
	}})
	report := w.rehearse(rehearsal.Job{Days: 8}, "+0d tld apply -f p.toml", func(p *registry.TLDPolicy) {
		p.LaunchPhases = []registry.LaunchPhase{{Phase: registry.Phase{Type: registry.PhaseLandrush}, StartsAt: after(5), EndsAt: after(7), Applications: true}}
		p.Promotions = []registry.Promotion{{Name: "spring", From: after(6), Until: after(9), Operations: []registry.Operation{registry.OperationCreate}, DiscountPercent: 50}}
	})
	requireFindings(t, report)
	var got []string
	for _, e := range report.Events {
		got = append(got, fmt.Sprint(e.Date, " ", e.Kind, " ", e.Object, ": ", e.Text))
	}
	if want := []string{
		"2027-03-01 change example: tld apply -f " + strconv.Quote(filepath.Join(w.dir, "p.toml")),
		"2027-03-03 token example: end of 2 allocation tokens",
		"2027-03-04 case case soon: its review is due",
		`2027-03-05 token op: the API token "reports" expires`,
		"2027-03-06 launch example: the phase landrush begins",
		"2027-03-07 price example: the promotion spring begins",
		"2027-03-08 launch example: the phase landrush ends",
	}; !slices.Equal(got, want) {
		t.Errorf("the calendar is\n%s", strings.Join(got, "\n"))
	}
}

func TestStoryPlantedTroubles(t *testing.T) {
	t.Parallel()
	const enough = 20000
	noRenewal := func(p *registry.TLDPolicy) { p.AutoRenew, p.RedemptionDays, p.PendingDeleteDays = false, 2, 1 }
	guarded := func(p *registry.TLDPolicy) { p.AutoRenew, p.MaxRemovedDelegations = false, 8 }
	for name, c := range map[string]struct {
		setup  setup
		job    rehearsal.Job
		script string
		change func(*registry.TLDPolicy)
		want   []string
	}{
		"the parent drops the DS record before it has the next": {
			setup: setup{leftMinor: enough}, script: "2027-03-03 key roll example\n2027-03-05 parent drop example", want: []string{"2027-03-05 parent example"},
		},
		"the parent replaces the DS record while caches lack the new key": {
			setup: setup{leftMinor: enough}, script: "2027-03-03 key roll example\n2027-03-03T06:00:00Z parent switch example", want: []string{"2027-03-03 validation example"},
		},
		"the parent never acts": { // the key is ready a TTL of a day, and an hour, after it is published
			setup: setup{leftMinor: enough}, script: "+0d parent stop example\n2027-03-03 key roll example", want: []string{"2027-03-04 parent example"},
		},
		"signatures are valid for less than a TTL": {
			setup: setup{leftMinor: enough}, script: "2027-03-06 tld apply -f p.toml", want: []string{"2027-03-06 signatures example"},
			change: func(p *registry.TLDPolicy) {
				p.Signing.ValidityDays, p.Signing.RefreshDays, p.ApexTTLSeconds = 2, 1, 3*86400
			},
		},
		"a registrar lacks a cent for its renewals": {setup: setup{leftMinor: enough - 1}, want: []string{"2027-03-11 credit acme"}},
		"the house registrar needs no credit": {setup: setup{more: []*fsmpb.Command{
			{Body: &fsmpb.Command_RegistrarUpdate{RegistrarUpdate: &fsmpb.RegistrarUpdate{Id: "acme", House: new(true)}}},
		}}},
		"it pays in time": {setup: setup{}, script: "+9d registrar set acme --deposit 150 --credit-limit 50"},
		"a policy purges a tenth of the names": { // one a day from 14 March on
			setup: setup{leftMinor: enough, apart: day}, script: "+0d tld apply -f p.toml", change: noRenewal, want: []string{"2027-03-15 purge example"},
		},
		"names leave faster than the guard allows, across a full hour": {setup: setup{policy: guarded, apart: 6 * time.Minute}, want: []string{"2027-03-11 hold example"}},
		"as many leave within a day, but slowly":                       {setup: setup{policy: guarded, apart: 10 * time.Minute}},
		"a certificate expires": {
			setup: setup{leftMinor: enough}, want: []string{"2027-03-13 certificate node n1"},
			job: rehearsal.Job{Certificates: []rehearsal.Certificate{{Object: "node n1", ExpiresAt: start.Add(12 * day), NoticeDays: 90, Fix: "renew it"}}},
		},
		"the disk is full": {setup: setup{leftMinor: enough}, job: rehearsal.Job{Disks: []rehearsal.Disk{{Node: "n1", FreeBytes: 100}}}, want: []string{"2027-03-16 disk node n1"}},
		"an algorithm is unknown": {
			setup: setup{leftMinor: enough}, script: "+1d key roll example --algorithm 5", want: []string{"2027-03-02 change example"},
		},
		"a change is refused": {
			setup: setup{leftMinor: enough}, script: "+1d key roll example\n+2d key roll example", want: []string{"2027-03-03 change example"},
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			c.job.Days = 15
			requireFindings(t, newWorld(t, c.setup).rehearse(c.job, c.script, c.change), c.want...)
		})
	}
}

// TestStoryDelegationsAreWatched has only the signatures of DS records end too soon. Their day depends on
// how the signer spreads them.
func TestStoryDelegationsAreWatched(t *testing.T) {
	t.Parallel()
	w := newWorld(t, setup{leftMinor: 20000, policy: func(p *registry.TLDPolicy) { p.DelegationTTLSeconds = 3 * 86400 }})
	report := w.rehearse(rehearsal.Job{Days: 20}, "+1d tld apply -f p.toml", func(p *registry.TLDPolicy) { p.Signing.ValidityDays, p.Signing.RefreshDays = 4, 2 })
	if len(report.Findings) != 1 || report.Findings[0].Kind != calendar.KindSignatures {
		t.Errorf("findings %+v", report.Findings)
	}
	requireFindings(t, report.Without)
}

func TestStoryAlgorithmRolloverAndNewPrice(t *testing.T) {
	t.Parallel()
	for _, server := range []string{"", "192.0.2.53:53"} { // confirmed by staff, and asked by the keeper
		w := newWorld(t, setup{leftMinor: 50000, policy: func(p *registry.TLDPolicy) { p.Signing.ParentServer = server }})
		report := w.rehearse(rehearsal.Job{Days: 15}, "2027-03-02 key roll example --algorithm 15 # Ed25519\n+1d cadastre tld apply -f p.toml",
			func(p *registry.TLDPolicy) { p.RenewPriceMinor = 1500 })
		requireFindings(t, report)
		requireEvents(t, report.Difference.NewEvents, "2027-03-02 CSK new 1 begins to sign")
		at := slices.IndexFunc(report.Events, func(e calendar.Event) bool { return strings.Contains(e.Text, "the parent must act") })
		if at < 0 || !slices.ContainsFunc(report.Events, func(e calendar.Event) bool { return strings.HasSuffix(e.Text, "is removed") }) {
			t.Fatalf("the rollover does not end: %+v", report.Events)
		}
		asked, _ := time.Parse(time.DateOnly, report.Events[at].Date)
		requireEvents(t, report.Events, calendar.Date(asked.Add(3*day))+" the parent points to CSK new 1")
		if want := []calendar.Figure{{Object: "acme", What: "balance at the end, EUR", Without: "300.00", With: "200.00"}}; !slices.Equal(report.Difference.Figures, want) {
			t.Errorf("the difference is %+v", report.Difference.Figures)
		}
		report.Source = "<b>"
		if page, err := report.Page(); err != nil || strings.Contains(page, "on <b>") || !strings.Contains(page, `class="l2"`) || strings.Contains(page, "NaN") {
			t.Errorf("the page: %v\n%s", err, page)
		}
	}
}

func TestInterruption(t *testing.T) {
	t.Parallel()
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	last := 0
	_, err := rehearsal.Run(ctx, &rehearsal.Job{Dir: newWorld(t, setup{}).dir, Days: 400, Progress: func(p rehearsal.Progress) {
		if last = p.Done; last == 3 {
			cancel()
		}
	}}, node.NewStandIn)
	if !errors.Is(err, context.Canceled) || last != 3 {
		t.Errorf("after day %d: %v", last, err)
	}
}

func TestWrongScripts(t *testing.T) {
	t.Parallel()
	for script, want := range map[string]string{
		"# nothing":                              "has no command",
		"\nsoon key roll example":                `line 2: "soon" is not a time`,
		"+1d":                                    "is not a command",
		"+1d domain vanish a.example":            `unknown command "vanish"`,
		"+1d vanish":                             "is not a command",
		"+1d key roll":                           "received 0",
		"+1d key roll example --role x":          "ksk",
		"+1d key roll example --now":             "unknown flag",
		"+1d key roll example --dev nowhere":     "leave out the connection flags",
		"+1d parent drop example --now":          "only a TLD",
		"+1d registrar set acme --deposit 1O0":   "deposit",
		"+1d tld apply":                          "-f FILE",
		"+1d tld apply -f p.toml":                "p.toml",
		"+1d note add a.example 'text":           "not closed",
		"+1d clock advance 1d":                   "cannot be rehearsed",
		"+1d tld tables":                         "cannot be rehearsed",
		"+1d epp hello --dev nowhere":            "cannot be rehearsed",
		"+1d domain why a.example --dev nowhere": "sends nothing",
		"+1d contact erasures --save nowhere":    "writes no files",
		"+1d import zone z --report kept":        "writes no files",
		"+1d freeze on --reason case#12 --bogus": "unknown flag",
		"+1d periods resume --in-hours 0":        "at least 1",
		"+1d events --follow":                    "waits for nothing",
	} {
		_, err := rehearsal.ParseScript(t.Context(), "script", script, rootcmd.ScriptCommands(""))
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: %v, want %q", script, err, want)
		}
	}
	changes, err := rehearsal.ParseScript(t.Context(), "script", "+16d parent stop example", nil)
	must(t, err)
	_, err = rehearsal.Run(t.Context(), &rehearsal.Job{Dir: newWorld(t, setup{}).dir, Days: 15, Changes: changes}, node.NewStandIn)
	if err == nil || !strings.Contains(err.Error(), "2027-03-17") {
		t.Errorf("a change after the last day: %v", err)
	}
}

// TestZonesThatChange has the keys of a zone take ways that must give no finding. Each rehearsal goes
// on from the copy that the one before it left, and so with other stand-ins.
func TestZonesThatChange(t *testing.T) {
	t.Parallel()
	t.Run("a rollover is under way at the start", func(t *testing.T) {
		t.Parallel()
		w := newWorld(t, setup{leftMinor: 50000})
		requireFindings(t, w.rehearse(rehearsal.Job{Days: 2}, "+0d key roll example", nil))
		report := w.rehearse(rehearsal.Job{Days: 8}, "", nil)
		requireFindings(t, report)
		requireEvents(t, report.Events, "2027-03-03 the parent must act", "2027-03-06 the parent points to CSK", "2027-03-07 becomes active")
	})
	t.Run("the parent is served here", func(t *testing.T) {
		t.Parallel()
		w := newWorld(t, setup{leftMinor: 50000})
		w.tld.Name = "co.example"
		requireFindings(t, w.rehearse(rehearsal.Job{Days: 3}, "+1d tld apply -f p.toml", func(p *registry.TLDPolicy) { p.ROIDSuffix = "CO" }))
		report := w.rehearse(rehearsal.Job{Days: 8}, "+1d key roll co.example", nil)
		requireFindings(t, report)
		if !slices.ContainsFunc(report.Events, func(e calendar.Event) bool { return e.Object == "co.example" && e.Text == "CSK new 1 becomes active" }) {
			t.Errorf("the rollover does not end: %+v", report.Events)
		}
	})
	t.Run("signing stops and begins again", func(t *testing.T) {
		t.Parallel()
		w := newWorld(t, setup{leftMinor: 50000})
		signing := []registry.SigningPolicy{{}, {Denial: registry.DenialNSEC}}
		report := w.rehearse(rehearsal.Job{Days: 20}, "+1d key ds-gone example\n+4d tld apply -f off.toml\n+8d tld apply -f on.toml", func(p *registry.TLDPolicy) {
			p.Signing, signing = signing[0], signing[1:]
		})
		requireFindings(t, report)
		if !slices.ContainsFunc(report.Events, func(e calendar.Event) bool { return e.Text == "the parent points to CSK new 1" }) {
			t.Errorf("the zone is not secure again: %+v", report.Events)
		}
	})
}
