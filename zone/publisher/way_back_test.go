package publisher_test

import (
	"context"
	"fmt"
	"log/slog"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/miekg/dns"

	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
	"cadastre/test/size"
	"cadastre/zone/dnssec"
	"cadastre/zone/publisher"
)

// trial is a zone in the middle of a rollover, its parent, and an operator who does what alarms
// say.
type trial struct {
	*rollingNode
	alarms, keyAlarms publisher.Alarms
	parent            []string // the ids of the keys in its DS set
	refuses           bool     // the parent takes no new DS record
	names             int
}

func newTrial(t *testing.T, layout registry.KeyLayout) *trial {
	w := &trial{rollingNode: newRollingNode(t, registry.SigningPolicy{Denial: registry.DenialNSEC3, OptOut: true, Layout: layout, ParentServer: "parent.test:53"})}
	w.operate(t, &fsmpb.Command{Reason: "test", Body: &fsmpb.Command_FeatureLevelRaise{FeatureLevelRaise: &fsmpb.FeatureLevelRaise{Level: registry.MaxFeatureLevel}}})
	w.lead(t)
	w.pass(t, 1)
	for _, k := range w.zoneKeys(t) {
		if k.Role.IsEntryPoint() {
			w.parent = []string{k.ID}
		}
	}
	w.pass(t, 1)
	return w
}

// lead begins a term: nothing is known but the state.
func (w *trial) lead(t *testing.T) {
	logger := slog.New(slog.DiscardHandler)
	w.pub = publisher.New(w.node, w.node, publisher.NewKeyring(w.store), logger)
	w.pub.ReportTo(&w.alarms)
	w.keeper = publisher.NewKeeper(publisher.KeeperConfig{
		Proposer: w.node, Viewer: w.node, Custody: w.store, Logger: logger, Alarms: &w.keyAlarms,
		Held: func(_ context.Context, id string) bool { return w.has(t, id) },
		ParentTags: func(context.Context, string, *registry.TLD, []registry.ZoneKey) ([]string, uint32, error) {
			return w.parent, 0, nil
		},
	})
}

func (w *trial) has(t *testing.T, id string) bool {
	k := w.key(t, func(k registry.ZoneKey) bool { return k.ID == id })
	return k != nil && w.store.Has(k)
}

func (w *trial) key(t *testing.T, is func(registry.ZoneKey) bool) *registry.ZoneKey {
	keys := w.zoneKeys(t)
	if at := slices.IndexFunc(keys, is); at >= 0 {
		return &keys[at]
	}
	return nil
}

// pass lets hours go by, in which the leader does what it can and the parent follows.
func (w *trial) pass(t *testing.T, hours int) {
	t.Helper()
	w.at = w.at.Add(time.Duration(hours) * time.Hour)
	w.mustPropose(t, &fsmpb.Command{Actor: &fsmpb.Actor{Kind: fsmpb.ActorKind_ACTOR_KIND_SYSTEM, Id: "ticker"}, Body: &fsmpb.Command_Tick{Tick: &fsmpb.Tick{}}})
	for range 30 {
		moved, err := w.keeper.Step(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		settled := w.pub.Settle(t.Context()) == nil // else an alarm says why
		if (!moved && settled) || (!moved && len(w.alarms.List()) > 0) {
			break
		}
	}
	if ready := w.key(t, func(k registry.ZoneKey) bool { return k.State == registry.KeyReady && w.store.Has(&k) }); ready != nil && !w.refuses {
		w.parent = []string{ready.ID}
	}
}

// replace begins a rollover as the command does.
func (w *trial) replace(t *testing.T, role registry.KeyRole, algorithm uint8, emergency bool) {
	t.Helper()
	var input dnssec.RolloverInput
	err := w.View(func(tx *store.ReadTx) (err error) {
		tld, _ := tx.TLD("example")
		input, err = dnssec.ReadRolloverInput(tx, tld)
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	input.Lost = func(id string) bool { return !w.has(t, id) }
	successions, err := dnssec.BeginRollover(&input, role, algorithm, emergency)
	if err != nil {
		t.Fatal(err)
	}
	for _, next := range successions {
		k := next.Takes
		for k == nil {
			if k, err = w.store.Generate("example", next.Old.Role, next.Algorithm); err != nil {
				t.Fatal(err)
			}
			// Apply refuses a key with the tag of another, and the program then makes a further one.
			if w.key(t, func(other registry.ZoneKey) bool { return other.Tag == k.Tag }) != nil {
				k = nil
			}
		}
		w.operate(t, &fsmpb.Command{Body: &fsmpb.Command_ZoneKeyAdd{ZoneKeyAdd: &fsmpb.ZoneKeyAdd{
			Tld: "example", Id: k.ID, Role: uint32(k.Role), Algorithm: uint32(k.Algorithm), PublicKey: k.PublicKey, Rolling: true, Replaces: next.Old.ID, Emergency: emergency,
		}}})
	}
}

// goesOn reports whether a new name comes into the zone, and the zone is signed.
func (w *trial) goesOn(t *testing.T) bool {
	t.Helper()
	w.names++
	label := fmt.Sprintf("n%d", w.names)
	w.addDelegation(t, label)
	w.pass(t, 1)
	text, _, _ := w.published(t, registry.DomainName(label+".example"))
	return text != "" && strings.HasPrefix(w.signedAs(t), "nsec3")
}

// obey does what the alarms say until the zone has other keys or the parent another DS set, and returns
// the last command. The steps that prepare the replacement of a lost key count as part of that.
func (w *trial) obey(t *testing.T) string {
	t.Helper()
	for range 10 {
		isLost := w.key(t, func(k registry.ZoneKey) bool {
			return k.State == registry.KeyActive && k.Role.IsEntryPoint() && !w.store.Has(&k)
		}) != nil
		command := w.takeStep(t)
		if !isLost || strings.HasSuffix(command, "--emergency") {
			return command
		}
		w.pass(t, 1)
		if len(w.keyAlarms.List()) == 0 { // a rollover that was under way has replaced it
			return command
		}
	}
	t.Fatalf("the steps do not end: %v", w.keyAlarms.List())
	return ""
}

// takeStep does the first thing that the alarms say, and returns it.
func (w *trial) takeStep(t *testing.T) string {
	t.Helper()
	said := ""
	for _, alarm := range append(w.keyAlarms.List(), w.alarms.List()...) {
		said += alarm.Reason + "\n"
	}
	command := regexp.MustCompile(`wait until|cadastre key (roll example --emergency|ds example|generate example|` +
		`(retire|ds-seen|ds-removed) example \d+)`).FindString(said)
	words := strings.Fields(command)
	isNamed := func(k registry.ZoneKey) bool { return fmt.Sprint(k.Tag) == words[4] }
	switch {
	case command == "":
		t.Fatalf("the alarms name no command:\n%s\nkeys: %s", said, w.states(t))
	case command == "wait until":
		w.pass(t, 25)
	case words[2] == "generate":
		old := w.key(t, func(k registry.ZoneKey) bool { return k.State == registry.KeyActive && k.Role.IsEntryPoint() })
		k, err := w.store.Generate("example", old.Role, old.Algorithm)
		if err != nil {
			t.Fatal(err)
		}
		w.operate(t, &fsmpb.Command{Body: &fsmpb.Command_ZoneKeyAdd{ZoneKeyAdd: &fsmpb.ZoneKeyAdd{
			Tld: "example", Id: k.ID, Role: uint32(k.Role), Algorithm: uint32(k.Algorithm), PublicKey: k.PublicKey,
		}}})
	case words[2] == "ds-seen":
		seen := &fsmpb.ZoneKeyDSSeen{Tld: "example", Id: w.key(t, isNamed).ID}
		w.parent = append(w.parent, seen.GetId())
		w.operate(t, &fsmpb.Command{Body: &fsmpb.Command_ZoneKeyDsSeen{ZoneKeyDsSeen: seen}})
	case words[2] == "ds-removed": // the leader sees that by itself
		w.parent = slices.DeleteFunc(slices.Clone(w.parent), func(id string) bool { return id == w.key(t, isNamed).ID })
	case words[2] == "roll":
		w.replace(t, 0, 0, true)
	case words[2] == "retire":
		if w.key(t, func(k registry.ZoneKey) bool { return k.IsSuccessor() && !k.DSLeftAt.IsZero() }) != nil {
			w.pass(t, 25) // until its DS record has left caches
		}
		k := w.key(t, isNamed)
		w.operate(t, &fsmpb.Command{Body: &fsmpb.Command_ZoneKeyRetire{ZoneKeyRetire: &fsmpb.ZoneKeyRetire{Tld: "example", Id: k.ID}}})
	default:
		wanted := w.key(t, func(k registry.ZoneKey) bool { return k.State == registry.KeyReady && w.store.Has(&k) })
		if wanted == nil {
			wanted = w.key(t, func(k registry.ZoneKey) bool { return k.State == registry.KeyActive && k.Role.IsEntryPoint() })
		}
		w.parent = []string{wanted.ID}
	}
	return command
}

// isTrusted reports whether a resolver finds the way from the parent's DS set to the DNSKEY set.
func (w *trial) isTrusted(t *testing.T) bool {
	t.Helper()
	var keys []*dns.DNSKEY
	signers := map[uint16]bool{}
	for _, rr := range w.zoneRecords(t) {
		switch r := rr.(type) {
		case *dns.DNSKEY:
			keys = append(keys, r)
		case *dns.RRSIG:
			if r.TypeCovered == dns.TypeDNSKEY && time.Unix(int64(r.Expiration), 0).After(w.at) {
				signers[r.KeyTag] = true
			}
		}
	}
	return slices.ContainsFunc(w.parent, func(id string) bool {
		k := w.key(t, func(k registry.ZoneKey) bool { return k.ID == id })
		return signers[k.Tag] && slices.ContainsFunc(keys, func(r *dns.DNSKEY) bool { return r.KeyTag() == k.Tag })
	})
}

// stage is how far a rollover is.
type stage struct {
	name string
	is   func(k *registry.ZoneKey) bool
	// stays keeps the parent from going on.
	stays bool
}

func at(state registry.KeyState) stage {
	return stage{name: state.String(), stays: true, is: func(k *registry.ZoneKey) bool {
		return k.State == state && (k.Replaces != "") == (state < registry.KeyActive)
	}}
}

// known is when the parent points to the successor, which waits for caches.
func known() stage {
	return stage{name: "ready, with a DS record", is: func(k *registry.ZoneKey) bool { return k.State == registry.KeyReady && !k.DSSeenAt.IsZero() }}
}

// mishap is what befalls a rollover.
type mishap struct {
	name string
	// strikes does it; isOld and isNew say of a key whether it is to be replaced, or was, and
	// whether it replaces.
	strikes func(t *testing.T, w *trial, isOld, isNew func(*registry.ZoneKey) bool)
}

func (w *trial) lose(t *testing.T, which func(*registry.ZoneKey) bool) {
	t.Helper()
	for _, k := range w.zoneKeys(t) {
		if which(&k) {
			if err := w.store.Delete(&k); err != nil {
				t.Fatal(err)
			}
		}
	}
}

func mishaps() []mishap {
	return []mishap{
		{"the new keys are gone", func(t *testing.T, w *trial, _, isNew func(*registry.ZoneKey) bool) { w.lose(t, isNew) }},
		{"the old keys are gone", func(t *testing.T, w *trial, isOld, _ func(*registry.ZoneKey) bool) { w.lose(t, isOld) }},
		{"all keys are gone", func(t *testing.T, w *trial, _, _ func(*registry.ZoneKey) bool) {
			w.lose(t, func(*registry.ZoneKey) bool { return true })
		}},
		{"the parent says no", func(t *testing.T, w *trial, _, _ func(*registry.ZoneKey) bool) {
			w.refuses = true
			if w.key(t, func(k registry.ZoneKey) bool { return known().is(&k) }) != nil {
				return // it has said yes, also to the ZSK of a new algorithm
			}
			if k := w.key(t, func(k registry.ZoneKey) bool { return k.IsSuccessor() && k.DSSeenAt.IsZero() }); k != nil {
				w.operate(t, &fsmpb.Command{Body: &fsmpb.Command_ZoneKeyRetire{ZoneKeyRetire: &fsmpb.ZoneKeyRetire{Tld: "example", Id: k.ID}}})
			}
		}},
		{"the parent goes back", func(t *testing.T, w *trial, isOld, _ func(*registry.ZoneKey) bool) {
			if k := w.key(t, func(k registry.ZoneKey) bool { return isOld(&k) && k.Role.IsEntryPoint() }); k != nil {
				w.parent, w.refuses = []string{k.ID}, true
				w.pass(t, 30)
				w.refuses = false
			}
		}},
		{"the leader changes", func(t *testing.T, w *trial, _, _ func(*registry.ZoneKey) bool) { w.lead(t) }},
	}
}

// TestEveryStateHasAWayBack has everything befall rollovers of all kinds in each of their states.
// The zone goes on at once, or after the one remedy that the alarm names, and ends with one good
// key of each role.
func TestEveryStateHasAWayBack(t *testing.T) {
	rollovers := []struct {
		name      string
		layout    registry.KeyLayout
		role      registry.KeyRole
		algorithm uint8
		stages    []stage
	}{
		{"CSK", registry.LayoutCSK, 0, 0, []stage{at(registry.KeyPublished), at(registry.KeyReady), known(), at(registry.KeyRetiring)}},
		{"CSK of another algorithm", registry.LayoutCSK, 0, 15, []stage{at(registry.KeySigning), at(registry.KeyPublished), at(registry.KeyReady), known(), at(registry.KeyWithdrawn)}},
		{"KSK", registry.LayoutSplit, registry.KeyKSK, 0, []stage{at(registry.KeyPublished), at(registry.KeyReady), known()}},
		{"ZSK", registry.LayoutSplit, registry.KeyZSK, 0, []stage{at(registry.KeyPublished), at(registry.KeyRetiring)}},
		{"KSK and ZSK of another algorithm", registry.LayoutSplit, 0, 15, []stage{at(registry.KeySigning), at(registry.KeyPublished), at(registry.KeyReady), known(), at(registry.KeyWithdrawn)}},
	}
	for _, r := range size.Of(rollovers[:1], rollovers) {
		for _, s := range r.stages {
			for _, m := range mishaps() {
				t.Run(r.name+"/"+s.name+"/"+m.name, func(t *testing.T) {
					t.Parallel()
					w := newTrial(t, r.layout)
					old := w.zoneKeys(t)
					isNew := func(k *registry.ZoneKey) bool {
						return !slices.ContainsFunc(old, func(o registry.ZoneKey) bool { return o.ID == k.ID })
					}
					isOld := func(k *registry.ZoneKey) bool { return !isNew(k) && (r.role == 0 || k.Role == r.role) }
					w.refuses = s.stays && s.name != registry.KeyRetiring.String() && s.name != registry.KeyWithdrawn.String()
					w.replace(t, r.role, r.algorithm, false)
					for hours := 0; w.key(t, func(k registry.ZoneKey) bool { return s.is(&k) }) == nil; hours++ {
						if hours > 200 {
							t.Fatalf("the rollover does not get there: %s", w.states(t))
						}
						w.pass(t, 1)
					}
					w.refuses = false
					m.strikes(t, w, isOld, isNew)
					w.recover(t)
				})
			}
		}
	}
}

// recover has the zone go on, by at most one remedy for its keys, and come to an end that is good.
func (w *trial) recover(t *testing.T) {
	t.Helper()
	costs := w.key(t, func(k registry.ZoneKey) bool { // until the parent has followed
		return slices.Contains(w.parent, k.ID) && k.State >= registry.KeyWithdrawn // it went back to a key that is given up
	}) != nil
	commands := 0
	if !w.goesOn(t) {
		t.Log(w.states(t), "->", w.obey(t))
		commands++
		if !w.goesOn(t) {
			t.Fatalf("the zone does not go on: %s: %v %v", w.states(t), w.alarms.List(), w.keyAlarms.List())
		}
	}
	for range 25 {
		if !costs && !w.isTrusted(t) {
			t.Fatalf("the parent points to no key that the zone has: %s", w.states(t))
		}
		if len(w.keyAlarms.List()) > 0 {
			did := w.obey(t)
			t.Log(w.states(t), "->", did)
			if strings.Contains(did, "key roll") || strings.Contains(did, "key retire") {
				commands++
			}
		}
		w.pass(t, 12)
	}
	if commands > 1 {
		t.Errorf("it took %d commands", commands)
	}
	roles := map[registry.KeyRole]int{}
	for _, k := range w.zoneKeys(t) {
		if k.State != registry.KeyRemoved {
			roles[k.Role]++
		}
		if k.State < registry.KeyRemoved && k.State != registry.KeyActive {
			t.Errorf("a %s is left %s", k.Role, k.State)
		}
	}
	for role, count := range roles {
		if count != 1 {
			t.Errorf("there are %d keys of the role %s", count, role)
		}
	}
	if !w.goesOn(t) || !w.isTrusted(t) || len(w.alarms.List())+len(w.keyAlarms.List()) > 0 {
		t.Errorf("at the end: %s, trusted %v, %v %v", w.states(t), w.isTrusted(t), w.alarms.List(), w.keyAlarms.List())
	}
	w.validate(t)
}
