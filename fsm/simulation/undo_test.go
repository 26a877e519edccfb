package simulation_test

import (
	"encoding/binary"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	gocmp "github.com/google/go-cmp/cmp"
	"google.golang.org/protobuf/encoding/protojson"
	"google.golang.org/protobuf/proto"

	"cadastre/fsm"
	"cadastre/fsm/core"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
	"cadastre/test/keptlog"
	"cadastre/zone"
)

// attackedNames is how many names, contacts and hosts of each sort an attack finds.
const attackedNames = 8

// bystander is the first number of the contacts that random thefts do not reach.
const bystander = 100

// attack is a registry in which the login of tom is stolen, and its twin that gets only the honest commands.
type attack struct {
	*dice
	t            *testing.T
	robbed, twin *world
}

func (w *world) say(actor *fsmpb.Actor, verb, body string) *fsmpb.Result {
	c := &fsmpb.Command{}
	must(0, protojson.Unmarshal(fmt.Appendf(nil, "{%q: %s}", verb, body), c))
	return w.send(command(actor, bodyOf(c).Interface(), verb))
}

func personAtA(name string) *fsmpb.Actor {
	return &fsmpb.Actor{Kind: byRegistrar().kind, Id: "reg-a", Person: name}
}

func (a *attack) inBoth(actor *fsmpb.Actor, verb, format string, args ...any) {
	for _, w := range []*world{a.robbed, a.twin} {
		if result := w.say(actor, verb, fmt.Sprintf(format, args...)); !succeeded(result) {
			a.t.Fatalf("%s: %v", verb, result.GetErrors())
		}
	}
}

func (a *attack) wait(span time.Duration) {
	for _, w := range []*world{a.robbed, a.twin} {
		w.now = w.now.Add(span)
		w.settle()
		w.publish()
	}
}

const (
	contactBody = `{"id": "holder-%d", "roid": "C", "postal": [{"type": "int", "name": %q, "city": "C", "country_code": "CH"}], "email": "a@example.net"}`
	sumInJSON   = `"AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA="`
	dsBody      = `[{"key_tag": %d, "algorithm": 13, "digest_type": 2, "digest": ` + sumInJSON + `}]`
	codeBody    = `{"salt": "AAAAAAAAAAA=", "hash": ` + sumInJSON + `}`
)

func newAttack(t *testing.T, seed uint64) *attack {
	a := &attack{t: t, robbed: newWorld(), twin: newWorld()}
	a.dice = newDice(a.robbed, registry.MaxFeatureLevel, must(fsm.NewLevels()), seed, 0)
	a.robbed.isUnwatched, a.twin.isUnwatched = true, true
	a.robbed.machine.MaxBound = 3
	first := a.planned[0].GetClusterInit()
	first.ClockMode = uint32(registry.ClockSystem)
	a.inBoth(cluster(), "cluster_init", "%s", must(protojson.Marshal(first)))
	a.inBoth(operator(root), "tld_put", "%s", must(os.ReadFile("../testdata/tld_sacrificial.json")))
	for i, id := range registrarIDs()[:2] {
		a.inBoth(operator(root), "registrar_create", `{"id": %q, "roid": "R%d", "currency": "EUR", "tlds": ["example"], "opening_deposit_minor": 9000000}`, id, i)
	}
	for _, name := range []string{"tom", "una"} {
		a.inBoth(operator(root), "person_set", `{"name": %q, "registrar": "reg-a", "roles": [%d]}`, name, registry.TechnicalRole)
	}
	for i := range attackedNames { // what tom did before the theft stays too
		a.inBoth(personAtA("tom"), "contact_create", contactBody, i, "Holder")
		a.inBoth(personAtA("tom"), "domain_create", `{"name": "n%d.example", "roid": "D", "registrant": "holder-%[1]d", "ds": `+dsBody+`}`, i, i)
		a.inBoth(personAtA("tom"), "host_create", `{"name": "ns.n%d.example", "roid": "H", "addresses": ["wAAC%cg=="]}`, i, 'A'+i)
		a.inBoth(personAtA("tom"), "host_create", `{"name": "ns%d.host.net", "roid": "H"}`, i)
		a.inBoth(personAtA("tom"), "domain_update", `{"name": "n%d.example", "add_name_servers": ["ns.n%d.example", "ns%d.host.net"]}`, i, i/2, i)
	}
	a.inBoth(personAtA("tom"), "contact_create", contactBody, bystander, "Bystander")
	a.inBoth(personAtA("tom"), "contact_create", contactBody, bystander+1, "Former Customer")
	a.inBoth(personAtA("tom"), "domain_create", `{"name": "rescued.example", "roid": "D", "registrant": "holder-%d", "ds": `+dsBody+`}`, bystander, 1)
	a.wait(70 * day)
	return a
}

// steal sends one command of the thief. Many are refused.
func (a *attack) steal() {
	i, other := a.IntN(attackedNames), a.IntN(attackedNames+2)
	name := fmt.Sprintf("n%d.example", i)
	host := func() string {
		return fmt.Sprintf(pick(a.dice, "ns.n%d.example", "ns.n%d.example", "ns%d.host.net", "ns%d.thief.net", "thief.n%d.example"), a.IntN(attackedNames))
	}
	say := func(verb, format string, args ...any) {
		a.robbed.say(personAtA("tom"), verb, fmt.Sprintf(format, args...))
	}
	switch a.IntN(14) {
	case 0, 1, 2:
		update := &fsmpb.DomainUpdate{Name: name, AddNameServers: pick(a.dice, nil, []string{host(), host()})}
		a.robbed.view(func(tx *store.ReadTx) {
			update.RemoveNameServers = texts(orNil(tx.Domain(registry.DomainName(name))).NameServers)
		})
		a.robbed.send(command(personAtA("tom"), update, "domain_update"))
	case 3:
		say("domain_update", `{"name": %q, "remove_all_ds": true, "add_ds": `+dsBody+`}`, name, other)
	case 4:
		say("domain_update", `{"name": %q, "registrant": "holder-%d", "add_contacts": [{"role": "tech", "id": "holder-%[2]d"}]}`, name, other)
	case 5:
		say("domain_update", `{"name": %q, "%s_statuses": ["client%s"]}`, name, pick(a.dice, "add", "remove"), pick(a.dice, "Hold", "UpdateProhibited", "DeleteProhibited"))
	case 6:
		if say("domain_update", `{"name": %q, "auth_info": %s}`, name, codeBody); a.oneIn(3) {
			a.robbed.say(&fsmpb.Actor{Kind: byRegistrar().kind, Id: "reg-b"}, "domain_transfer_request", fmt.Sprintf(`{"name": %q, "auth_proof": %s}`, name, codeBody))
		}
	case 7:
		say("host_delete", `{"name": "ns.%s"}`, name)
		say("domain_delete", `{"name": %q}`, name)
	case 8:
		say("host_update", `{"name": %q, "add_addresses": ["xjNk%cg=="]}`, host(), 'A'+other)
	case 9, 10:
		say("host_update", `{"name": %q, "new_name": %q}`, host(), host())
	case 11:
		say("host_delete", `{"name": %q}`, host())
		say("host_create", `{"name": %q, "roid": "H", "addresses": [%s]}`, host(), pick(a.dice, "", `"xjNkAQ=="`))
	case 12:
		say("contact_update", `{"id": "holder-%d", "email": "thief%d@example.net", "postal": [{"type": "int", "name": "Thief"}]}`, i, other)
	default:
		say("contact_delete", `{"id": "holder-%d"}`, i)
		say("contact_create", contactBody, other, "Thief")
	}
}

// work sends an honest command, and repeats it in the twin unless the attack was in its way.
func (a *attack) work() {
	a.number++
	change := pick(a.dice, `"add_statuses": ["clientRenewProhibited"]`, `"remove_statuses": ["clientRenewProhibited"]`,
		fmt.Sprintf(`"remove_all_ds": true, "add_ds": `+dsBody, 1000+a.number))
	body := fmt.Sprintf(`{"name": "n%d.example", %s}`, a.IntN(attackedNames), change)
	if succeeded(a.robbed.say(personAtA("una"), "domain_update", body)) {
		a.twin.say(personAtA("una"), "domain_update", body)
	}
}

// registerMeanwhile has the stolen login register a name honestly, which the thief then redirects.
func (a *attack) registerMeanwhile() {
	for _, host := range []string{"a", "b", "thief"} {
		a.inBoth(personAtA("tom"), "host_create", `{"name": "%s.fresh.net", "roid": "H"}`, host)
	}
	a.inBoth(personAtA("tom"), "domain_create", `{"name": "fresh.example", "roid": "D", "registrant": "holder-%d", "name_servers": ["a.fresh.net", "b.fresh.net"]}`, bystander)
	a.inRobbed(personAtA("tom"), "domain_update", `{"name": "fresh.example", "add_name_servers": ["thief.fresh.net"]}`)
}

func (a *attack) inRobbed(actor *fsmpb.Actor, verb, format string, args ...any) {
	must(0, fsm.ResultError(a.robbed.say(actor, verb, fmt.Sprintf(format, args...))))
}

// undoTooLittle lets the theft go on, and undoes only that last part.
func (a *attack) undoTooLittle() {
	a.wait(time.Hour)
	since := a.robbed.now
	a.inRobbed(personAtA("tom"), "domain_update", `{"name": "fresh.example", "remove_name_servers": ["a.fresh.net"]}`)
	for range a.IntN(30) {
		a.steal()
	}
	must(0, fsm.ResultError(a.robbed.send(must(a.robbed.storeDraft(root, must(a.robbed.preview(root, undoOf("tom", since.UnixMilli()))))))))
	a.wait(time.Minute)
}

// buildOnTheft has staff give a name whose DS the thief has removed a reused contact id, and hosts that
// the thief may have renamed. The function that it returns fails unless all that is as staff left it.
func (a *attack) buildOnTheft() func(seed uint64) {
	a.inRobbed(personAtA("tom"), "domain_update", `{"name": "rescued.example", "remove_all_ds": true}`)
	a.inRobbed(personAtA("tom"), "contact_delete", `{"id": "holder-%d"}`, bystander+1)
	a.inRobbed(personAtA("tom"), "contact_create", contactBody, bystander+1, "Next Customer")
	first := a.IntN(attackedNames)
	a.inRobbed(operator(root), "domain_server_set", `{"name": "rescued.example", "registrant": "holder-%d", "name_servers": {"names": ["ns%d.thief.net", "ns%d.thief.net"]}}`,
		bystander+1, first, first+1)
	read := func() (text string) {
		a.robbed.view(func(tx *store.ReadTx) {
			d := orNil(tx.Domain("rescued.example"))
			text = fmt.Sprint(d.NameServers, d.DS, orNil(tx.Contact(d.Registrant)).Postal)
		})
		return text
	}
	want := read()
	return func(seed uint64) {
		if got := read(); got != want {
			a.t.Errorf("seed %d: staff set %s, and the undo has made it %s", seed, want, got)
		}
	}
}

// answers returns what EPP and DNS say of the objects from before the attack, apart from identifiers and times of changes.
func (w *world) answers() (lines []string) {
	w.publish()
	w.view(func(tx *store.ReadTx) {
		for i := range attackedNames {
			d := orNil(tx.Domain(registry.DomainName(fmt.Sprintf("n%d.example", i))))
			lines = append(lines, fmt.Sprintln(d.Name, d.Sponsor, d.Registrant, d.Contacts, d.NameServers, d.DS[0].KeyTag, d.Statuses, d.Phase, d.ExpiresAt, d.AuthInfo.Hash))
			if c, found := tx.Contact(registry.ContactID(fmt.Sprint("holder-", i))); found {
				lines = append(lines, fmt.Sprintln(c.ID, c.Postal, c.Email))
			}
			for _, format := range []string{"ns.n%d.example", "ns%d.host.net"} {
				if h, found := tx.Host(registry.DomainName(fmt.Sprintf(format, i))); found {
					lines = append(lines, fmt.Sprintln(h.Name, h.Addresses))
				}
			}
		}
		tx.EachPublished("example", func(owner store.OwnerRecords) bool {
			for _, rr := range must(zone.Unpack(owner.RRs)) {
				if rr.Header().Name != "example." && rr.Header().Name != "rescued.example." {
					lines = append(lines, rr.String())
				}
			}
			return true
		})
	})
	return lines
}

// failOver continues on a node that has only the log, which it applies in other batches.
func (w *world) failOver(t *testing.T) {
	var want []byte
	w.view(func(tx *store.ReadTx) { want = tx.StateHash() })
	w.close()
	bound := w.machine.MaxBound
	w.store = must(store.Open(store.InMemory))
	w.machine = fsm.New(w.store)
	w.machine.MaxBound = bound
	w.machine.Apply(w.log)
	w.view(func(tx *store.ReadTx) {
		if !slices.Equal(want, tx.StateHash()) {
			t.Error("the new leader has another state")
		}
	})
}

func (w *world) storeDraft(by string, draft *core.Draft) (start *fsmpb.Command, err error) {
	_, start, err = draft.Store(usualReason, func(c *fsmpb.Command) (*fsmpb.Result, error) {
		c.Actor = operator(by)
		result := w.send(c)
		return result, fsm.ResultError(result)
	})
	if err == nil {
		start.Actor = operator(by)
	}
	return start, err
}

func TestRandomAttacksAreUndone(t *testing.T) {
	for number := range uint64(sized(12*flagOf[int]("commands")/usualCommands, 1)) {
		seed := flagOf[uint64]("seed") + number
		a := newAttack(t, seed)
		since := a.robbed.now
		a.registerMeanwhile()
		for range 20 + a.IntN(150) {
			if a.steal(); a.oneIn(4) {
				a.work()
			}
		}
		if a.oneIn(2) {
			a.undoTooLittle()
		}
		requireKept := a.buildOnTheft()
		last, pause := a.robbed.index, pick(a.dice, time.Minute, 2*day)
		if a.wait(pause); pause > day {
			a.robbed.requireCompressed(t, last)
		}
		draft := must(a.robbed.preview(root, undoOf("tom", since.UnixMilli())))
		must(0, fsm.ResultError(a.robbed.send(must(a.robbed.storeDraft(root, draft)))))
		for step := 0; a.robbed.latestPlan().State == registry.PlanRunning; step++ {
			a.work()
			if a.robbed.send(command(cluster(), &fsmpb.Tick{}, "tick")); step == 1 || step == 4 {
				a.robbed.failOver(t)
			}
		}
		a.wait(time.Minute)
		requireKept(seed)
		a.robbed.runCheck()
		if difference := gocmp.Diff(a.twin.answers(), a.robbed.answers()); difference != "" || len(a.robbed.books.breaches) > 0 {
			t.Errorf("seed %d: %v; without the attack (-), and after its undo (+):\n%s%s", seed, a.robbed.books.breaches, difference, a.robbed.remarks())
		}
		a.robbed.close()
		a.twin.close()
	}
}

// requireCompressed fails unless the history up to an entry is in blocks, and nowhere else.
func (w *world) requireCompressed(t *testing.T, last uint64) {
	t.Helper()
	const historyTable, placeBytes = 0x40, 12
	blocks, loose := 0, 0
	w.view(func(tx *store.ReadTx) {
		tx.EachStoredRow(func(key, _ []byte) bool {
			if key[0] == archiveTable && key[1] == historyTable {
				blocks++
			} else if key[0] == historyTable && binary.BigEndian.Uint64(key[len(key)-placeBytes:]) <= last {
				loose++
			}
			return true
		})
	})
	if blocks == 0 || loose > 0 {
		t.Errorf("the history has %d blocks, and %d versions outside them", blocks, loose)
	}
}

func (w *world) remarks() string {
	var text strings.Builder
	number := w.latestPlan().Number
	w.view(func(tx *store.ReadTx) {
		core.EachPlanItem(tx, number, 0, func(_ uint64, item *fsmpb.PlanItem) bool {
			if len(item.GetRemarks()) > 0 {
				fmt.Fprintln(&text, item.GetName(), item.GetRemarks())
			}
			return true
		})
	})
	return text.String()
}

// undoEverybody undoes what each actor did since random times, and returns how many objects that changed. The state
// has to stay as sound as it was, and the name servers that go back have to be those of the history.
func (w *world) undoEverybody(t *testing.T, name string, random *rand.Rand) (changed uint64) {
	w.isUnwatched, w.books = true, newBooks()
	w.settle()
	w.runCheck()
	known := len(w.books.breaches)
	var causes []store.Cause
	w.view(func(tx *store.ReadTx) {
		tx.ChangesBack(w.index+1, func(c *store.Change) bool {
			tx.ReadChange(c)
			if !c.IsFirst && c.Kind != 0 && c.Kind <= registry.KindContact && c.Actor != "" {
				causes = append(causes, c.Cause)
			}
			return len(causes) < 200
		})
	})
	for range min(len(causes), 6) {
		cause := causes[random.IntN(len(causes))]
		draft, _ := w.preview(root, undoOf(cause.Actor, cause.At.UnixMilli()))
		if draft == nil || draft.Counts().Waiting == 0 {
			continue
		}
		w.insist(operator(root), must(w.storeDraft(root, draft)).GetUndo(), "undo")
		p := w.latestPlan()
		changed += p.Counts.Changed + p.Counts.Partly
		w.view(func(tx *store.ReadTx) { requireFormerServers(t, tx, p) })
		w.runCheck()
	}
	for _, b := range w.books.breaches[known:] {
		t.Errorf("%s: %v", name, b)
	}
	return changed
}

func requireFormerServers(t *testing.T, tx *store.ReadTx, p *store.Plan) {
	core.EachPlanItem(tx, p.Number, 0, func(_ uint64, item *fsmpb.PlanItem) bool {
		followsRename := slices.ContainsFunc(item.GetParts(), func(part *fsmpb.UndoPart) bool { return part.GetPart() == core.PartRenamedHost })
		for _, part := range item.GetParts() {
			if d, found := tx.Domain(registry.DomainName(item.GetName())); found && part.GetPart() == "name_servers" && item.GetOutcome() != registry.ItemWaiting {
				before, _ := tx.VersionAt(d.ROID, part.GetFirst().GetIndex(), part.GetFirst().GetInEntry())
				if want := before.Domain().NameServerNames(); !followsRename && !slices.Equal(d.NameServerNames(), want) {
					t.Errorf("%s has the servers %v, want %v", d.Name, d.NameServerNames(), want)
				}
			}
		}
		return true
	})
}

func TestUndoKeepsRandomWorldsSound(t *testing.T) {
	var changed uint64
	worlds := uint64(sized(4*flagOf[int]("commands")/usualCommands, 1))
	for number := uint64(0); number < worlds || (changed == 0 && number < mostEmptyWorlds); number++ {
		w := newWorld()
		g := newDice(w, registry.MaxFeatureLevel, must(fsm.NewLevels()), flagOf[uint64]("seed"), number)
		for g.number = 0; g.number < sized(stepsOfWorld/2, checkEvery); g.number++ {
			s := &step{number: g.number, at: g.nextTime()}
			w.prepare(s)
			s.command = g.nextCommand()
			w.play(s)
		}
		changed += w.undoEverybody(t, fmt.Sprint("world ", number), g.Rand)
		w.close()
	}
	if t.Logf("%d objects were changed back", changed); changed == 0 && flagOf[int]("commands") >= usualCommands {
		t.Error("nothing was undone")
	}
}

// TestStoryUndoAfterUpgrades undoes changes in the logs that each release has written, after they are compressed.
func TestStoryUndoAfterUpgrades(t *testing.T) {
	for _, release := range must(filepath.Glob("../../testdata/upgrade/*/manifest.json")) {
		var changed uint64
		for _, file := range must(filepath.Glob(filepath.Join(filepath.Dir(release), keptlog.Pattern))) {
			left := sized(2, 1)
			must(0, keptlog.Each(file, func(h *keptlog.History) {
				if left == 0 || len(h.Entries) > 3000 || !slices.ContainsFunc(h.Entries, removesServers) {
					return
				}
				left--
				w := newWorld()
				defer w.close()
				for _, e := range h.Entries {
					w.log, w.index = append(w.log, fsm.Entry{Index: e.Index, Term: 1, Data: e.Data}), e.Index
				}
				w.replay(w.log)
				raise := &fsmpb.FeatureLevelRaise{Level: registry.MaxFeatureLevel}
				w.view(func(tx *store.ReadTx) {
					w.now, w.isUnwatched = tx.LeaderNow(), true
					for _, node := range tx.Nodes() {
						raise.NodeIds = append(raise.NodeIds, node.ID)
					}
				})
				must(0, fsm.ResultError(w.send(command(&fsmpb.Actor{Kind: byOffline().kind, Id: "offline"}, raise, "feature_level_raise"))))
				w.settle()
				w.now = w.now.Add(day)
				w.settle()
				w.requireCompressed(t, h.Entries[len(h.Entries)-1].Index)
				changed += w.undoEverybody(t, file+": "+h.Name, rand.New(rand.NewPCG(1, w.index)))
			}))
		}
		if t.Logf("%s: %d objects were changed back", release, changed); changed == 0 {
			t.Errorf("%s: nothing was undone", release)
		}
	}
}

func removesServers(e keptlog.Entry) bool {
	envelope := &fsmpb.Envelope{}
	must(0, proto.Unmarshal(e.Data, envelope))
	return slices.ContainsFunc(envelope.GetCommands(), func(c *fsmpb.Command) bool { return len(c.GetDomainUpdate().GetRemoveNameServers()) > 0 })
}
