package node

import (
	"context"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/miekg/dns"
	"google.golang.org/protobuf/encoding/protojson"
	"google.golang.org/protobuf/proto"

	"cadastre/fsm"
	"cadastre/fsm/fsmpb"
	"cadastre/raftnode"
	"cadastre/registry"
	"cadastre/store"
	"cadastre/test/softhsm"
	"cadastre/zone"
	"cadastre/zone/caches"
	"cadastre/zone/dnssec"
	"cadastre/zone/keystore"
	"cadastre/zone/publisher"
)

// signer is a state with a signed zone, its keys directory, and the leader's loops.
type signer struct {
	t         *testing.T
	store     *store.Store
	rehearsal *raftnode.Rehearsal
	dir, seal string
	files     *keystore.Keys
	token     *keystore.Token
	now       time.Time
	log       []loggedCommand
	// caches, if set, are those of resolvers, which see each publication and each DS record of the parent.
	caches *caches.Model
	cached *caches.Zone
}

type loggedCommand struct {
	command *fsmpb.Command
	at      time.Time
}

func mustOK(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// openSigner replays a log, and copies the keys of a directory unless that is "".
func openSigner(t *testing.T, seal, keysFrom string, token *keystore.Token, log []loggedCommand) *signer {
	s := &signer{t: t, dir: filepath.Join(t.TempDir(), "keys"), seal: seal, token: token, now: time.Now().AddDate(0, -3, 0)}
	var err error
	s.store, err = store.Open(store.InMemory)
	mustOK(t, err)
	t.Cleanup(func() { _ = s.store.Close() })
	s.rehearsal = raftnode.NewRehearsal(s.store)
	if keysFrom != "" {
		mustOK(t, os.CopyFS(s.dir, os.DirFS(keysFrom)))
	}
	files, err := keystore.Open(s.dir, seal)
	mustOK(t, err)
	s.files = keystore.NewKeys(files, token)
	for _, entry := range log {
		s.now = entry.at
		_, err := s.Propose(t.Context(), proto.CloneOf(entry.command))
		mustOK(t, err)
	}
	return s
}

func newSigner(t *testing.T, policyFile string, token *keystore.Token) *signer {
	seal := filepath.Join(t.TempDir(), "seal")
	mustOK(t, keystore.NewSealKey(seal))
	s := openSigner(t, seal, "", token, nil)
	policy, err := os.ReadFile("../fsm/testdata/" + policyFile)
	mustOK(t, err)
	s.do(`"feature_level_raise": {"level": %d}`, registry.MaxFeatureLevel)
	s.do(`"tld_put": %s`, policy)
	for range 3 {
		s.passDay()
	}
	return s
}

func (s *signer) Propose(_ context.Context, command *fsmpb.Command) (*fsmpb.Result, error) {
	s.log = append(s.log, loggedCommand{proto.CloneOf(command), s.now})
	return s.rehearsal.Apply(command, s.now)
}

func (s *signer) do(format string, args ...any) {
	s.t.Helper()
	command := &fsmpb.Command{}
	mustOK(s.t, protojson.Unmarshal(fmt.Appendf(nil, "{"+format+"}", args...), command))
	command.Actor = &fsmpb.Actor{Kind: fsmpb.ActorKind_ACTOR_KIND_OPERATOR, Id: "ann"}
	if command.GetTick() != nil {
		command.Actor.Kind = fsmpb.ActorKind_ACTOR_KIND_SYSTEM
	}
	result, err := s.Propose(s.t.Context(), command)
	mustOK(s.t, err)
	mustOK(s.t, fsm.ResultError(result))
}

func (s *signer) keys() (keys []registry.ZoneKey) {
	mustOK(s.t, s.store.View(func(tx *store.ReadTx) error {
		keys = tx.ZoneKeys("example")
		return nil
	}))
	return keys
}

// passDay does what a leader, a prompt parent and the voter's key replicator do in a day.
func (s *signer) passDay() {
	s.now = s.now.Add(24 * time.Hour)
	s.do(`"tick": {}`)
	logger := slog.New(slog.DiscardHandler)
	keeper := publisher.NewKeeper(publisher.KeeperConfig{Proposer: s, Viewer: s.store, Custody: s.files, Logger: logger})
	for moved := true; moved; {
		err := publisher.New(s, s.store, publisher.NewKeyring(s.files), logger).Settle(s.t.Context())
		mustOK(s.t, err)
		s.look()
		moved, err = keeper.Step(s.t.Context())
		mustOK(s.t, err)
	}
	for _, k := range s.keys() {
		if s.caches == nil || k.State == registry.KeyReady { // a parent that resolvers follow has its first record already
			s.confirm(&k)
		}
		if k.State == registry.KeyRemoved {
			mustOK(s.t, s.files.Delete(&k))
		}
	}
}

// confirm has the parent point to a key that waits for that.
func (s *signer) confirm(k *registry.ZoneKey) {
	if k.Role.IsEntryPoint() && k.DSSeenAt.IsZero() && (k.State == registry.KeyReady || k.State == registry.KeyActive) && !registry.AwaitConfirmation(s.keys()) {
		s.point(k)
	}
}

func (s *signer) point(k *registry.ZoneKey) {
	if s.do(`"zone_key_ds_seen": {"tld": "example", "id": %q}`, k.ID); s.caches != nil {
		s.caches.PutDS([]dns.RR{dnssec.DelegationSigner(&registry.TLD{Name: "example"}, k)}, s.now, 0)
	}
}

// watch has resolvers follow the zone from now on, and fails the test when one cannot validate.
func (s *signer) watch() {
	s.cached = caches.NewZone("example.")
	s.caches = caches.New(s.cached, s.now.Add(-48*time.Hour), func(f caches.Fault) {
		// A restore publishes a new algorithm at once, and cannot add its signatures to what caches have from before.
		if !f.HasOtherWay || f.Set.From.After(s.now) || f.KeySet.From.Before(s.now) {
			s.t.Errorf("%s of %s does not validate with the DNSKEY set of %s: %+v", f.Set.Name, f.Set.From, f.KeySet.From, f)
		}
	})
	s.look()
	s.point(s.key(s.atParent()))
}

func (s *signer) look() {
	if s.caches == nil {
		return
	}
	mustOK(s.t, s.store.View(func(tx *store.ReadTx) error {
		for _, owner := range []registry.DomainName{"example", "a.nic.example"} {
			packed, _ := tx.Published("example", owner)
			mustOK(s.t, s.cached.Put(string(owner)+".", false, packed))
		}
		return nil
	}))
	s.caches.Look(s.now, 0)
}

func (s *signer) key(tag uint16) *registry.ZoneKey {
	keys := s.keys()
	return &keys[slices.IndexFunc(keys, func(k registry.ZoneKey) bool { return k.Tag == tag })]
}

func (s *signer) countKeys() int {
	return len(slices.DeleteFunc(s.keys(), func(k registry.ZoneKey) bool { return k.State == registry.KeyRemoved }))
}

// otherProblems returns those of a report that are about neither the parent's key nor a key that a rollover has ended.
func otherProblems(report *RecoveryReport) []string {
	return slices.DeleteFunc(slices.Clone(report.KeyProblems), func(p string) bool {
		return strings.Contains(p, "key ds-seen") || strings.Contains(p, "if a rollover has ended it")
	})
}

func (s *signer) roll(role registry.KeyRole, algorithm uint8) {
	keys := s.keys()
	old := keys[slices.IndexFunc(keys, func(k registry.ZoneKey) bool { return k.Role == role && k.State == registry.KeyActive })]
	k, err := s.files.Generate("example", role, algorithm)
	mustOK(s.t, err)
	add, err := protojson.Marshal(&fsmpb.ZoneKeyAdd{Tld: "example", Id: k.ID, Role: uint32(role), Algorithm: uint32(algorithm), PublicKey: k.PublicKey, Rolling: true, Replaces: old.ID})
	mustOK(s.t, err)
	s.do(`"zone_key_add": %s`, add)
}

// atParent returns the tag of the key that the parent was last seen to point to.
func (s *signer) atParent() uint16 {
	return slices.MaxFunc(s.keys(), func(a, b registry.ZoneKey) int { return a.DSSeenAt.Compare(b.DSSeenAt) }).Tag
}

// restore returns the state of a log with the present keys, as a restore leaves it.
func (s *signer) restore(backup []loggedCommand, keys string) (*signer, *RecoveryReport) {
	r := openSigner(s.t, s.seal, keys, s.token, backup)
	a := &keyAdopter{takeover: &takeover{store: r.store, propose: r.Propose}, keys: r.files, logger: slog.New(slog.DiscardHandler), stateAt: r.now, report: &RecoveryReport{}}
	r.now = s.now
	mustOK(s.t, a.run(s.t.Context()))
	return r, a.report
}

// requireValid checks the apex and a name below it as a resolver would that trusts the key.
func (s *signer) requireValid(what string, trusted uint16) {
	s.t.Helper()
	var records []dns.RR
	mustOK(s.t, s.store.View(func(tx *store.ReadTx) error {
		for _, owner := range []registry.DomainName{"example", "a.nic.example"} {
			packed, _ := tx.Published("example", owner)
			rrs, err := zone.Unpack(packed)
			mustOK(s.t, err)
			records = append(records, rrs...)
		}
		return nil
	}))
	set := func(rrtype uint16) []dns.RR {
		return slices.DeleteFunc(slices.Clone(records), func(rr dns.RR) bool { return rr.Header().Rrtype != rrtype })
	}
	for _, rrtype := range []uint16{dns.TypeDNSKEY, dns.TypeSOA, dns.TypeA} {
		isValid := false
		for _, rr := range set(dns.TypeDNSKEY) {
			key := rr.(*dns.DNSKEY)
			for _, sig := range set(dns.TypeRRSIG) {
				isValid = isValid || ((rrtype != dns.TypeDNSKEY || key.KeyTag() == trusted) && sig.(*dns.RRSIG).Verify(key, set(rrtype)) == nil)
			}
		}
		if !isValid {
			s.t.Errorf("%s: %s does not validate from key %d; the keys are %+v", what, dns.TypeToString[rrtype], trusted, s.keys())
		}
	}
}

// TestStoryKeysAreAdopted restores a backup from before a rollover, or from within it, on each later day. Resolvers keep
// what the lost registry gave them. They must validate all the time: while the operator says nothing, which
// removes no key, and after she has confirmed the parent's, which leaves only the keys that are needed.
func TestStoryKeysAreAdopted(t *testing.T) {
	for name, c := range map[string]struct {
		policy    string
		role      registry.KeyRole
		algorithm uint8
	}{
		"CSK": {"tld_limits.json", registry.KeyCSK, 13}, "CSK of another algorithm": {"tld_limits.json", registry.KeyCSK, 15},
		"KSK": {"tld_limits_split.json", registry.KeyKSK, 13}, "ZSK": {"tld_limits_split.json", registry.KeyZSK, 13},
		"both of another algorithm": {"tld_limits_split.json", registry.KeyZSK, 15},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			for day, isOver := 0, false; !isOver && !t.Failed(); day++ {
				for _, isWithin := range []bool{false, true} {
					s := newSigner(t, c.policy, nil)
					s.watch()
					backup, roles := slices.Clone(s.log), s.countKeys()
					s.roll(c.role, c.algorithm)
					if s.passDay(); isWithin {
						backup = slices.Clone(s.log)
					}
					for range day {
						s.passDay()
					}
					if isOver = s.countKeys() == roles; isOver && c.algorithm == 13 {
						s.roll(c.role, c.algorithm) // the newest key is then one that no resolver knows
					}
					s.restoreAndConfirm(fmt.Sprintf("day %d, from within: %t", day, isWithin), backup, roles)
				}
			}
		})
	}
}

func (s *signer) restoreAndConfirm(what string, backup []loggedCommand, roles int) {
	r, report := s.restore(backup, s.dir)
	r.caches, r.cached = s.caches, s.cached
	r.look()
	found := r.countKeys()
	for range 3 {
		r.passDay()
	}
	if len(otherProblems(report)) > 0 || r.countKeys() != found || (len(report.KeyProblems) == 0 && found > roles) {
		s.t.Fatalf("%s: %d keys became %d; %v", what, found, r.countKeys(), report.KeyProblems)
	}
	r.point(r.key(s.atParent()))
	for range 14 {
		r.passDay()
	}
	if r.requireValid(what, s.atParent()); r.countKeys() != roles || r.key(s.atParent()).State != registry.KeyActive {
		s.t.Errorf("%s: the keys are %+v", what, r.keys())
	}
}

// TestAStandbyKeyIsPublishedByARestore: the parent may point to it by now.
func TestAStandbyKeyIsPublishedByARestore(t *testing.T) {
	s := newSigner(t, "tld_limits.json", nil)
	k, err := s.files.Generate("example", registry.KeyCSK, 13)
	mustOK(t, err)
	add, err := protojson.Marshal(&fsmpb.ZoneKeyAdd{Tld: "example", Id: k.ID, Role: uint32(k.Role), Algorithm: 13, PublicKey: k.PublicKey})
	mustOK(t, err)
	s.do(`"zone_key_add": %s`, add)
	r, _ := s.restore(s.log, s.dir)
	r.requireValid("the standby key", k.Tag)
	r.requireValid("the active key", s.atParent())
}

// TestARestoreKeepsAKeyWhoseFileComesLater: the parent still points to it.
func TestARestoreKeepsAKeyWhoseFileComesLater(t *testing.T) {
	for _, algorithm := range []uint8{13, 15} {
		s := newSigner(t, "tld_limits.json", nil)
		backup, first := slices.Clone(s.log), s.keys()[0]
		s.roll(registry.KeyCSK, algorithm)
		file := filepath.Join("example", first.ID+".key")
		sealed, err := os.ReadFile(filepath.Join(s.dir, file))
		mustOK(t, err)
		mustOK(t, os.Remove(filepath.Join(s.dir, file)))
		r, _ := s.restore(backup, s.dir)
		r.passDay()
		mustOK(t, os.WriteFile(filepath.Join(r.dir, file), sealed, 0o600))
		r.passDay()
		r.requireValid(fmt.Sprint("beside algorithm ", algorithm), first.Tag)
	}
}

// TestKeysThatAreNotAdopted: what cannot be used is reported and changes nothing. A key of an earlier
// release, which has no note, is used if its role follows from the key that is gone.
func TestKeysThatAreNotAdopted(t *testing.T) {
	s := newSigner(t, "tld_limits_split.json", nil)
	backup := slices.Clone(s.log)
	s.roll(registry.KeyZSK, 13)
	notes, err := filepath.Glob(filepath.Join(s.dir, "example", "*.json"))
	mustOK(t, err)
	for _, note := range notes {
		mustOK(t, os.Remove(note))
	}
	require := func(problem string, adopted int) {
		t.Helper()
		r, report := s.restore(backup, s.dir)
		if got := strings.Join(otherProblems(report), "\n"); !strings.Contains(got, problem) || (problem == "" && got != "") || len(report.AdoptedKeys) != adopted {
			t.Errorf("%+v, want %q and %d changed keys", report, problem, adopted)
		}
		r.requireValid(problem, s.atParent())
	}
	require("may be a KSK or a ZSK", 0)
	for range 6 {
		s.passDay()
	}
	require("", 2)

	old, err := s.files.Generate("example", registry.KeyKSK, 13)
	mustOK(t, err)
	mustOK(t, os.WriteFile(filepath.Join(s.dir, "example", old.ID+".json"), []byte(`{"role": "KSK", "written_at": "2020-01-01T00:00:00Z"}`), 0o600))
	require("older than the restored data", 2)
	_, err = s.files.Generate("later", registry.KeyCSK, 13)
	mustOK(t, err)
	require("belongs to later", 2)
	mustOK(t, os.Rename(filepath.Join(s.dir, "example", old.ID+".key"), filepath.Join(s.dir, "example", strings.Repeat("0", 32)+".key")))
	require("the file was changed", 2)
}

// TestKeysInAnHSMAreAdopted restores a backup from before a rollover to each algorithm, while another
// cluster keeps keys for the same TLD in the token.
func TestKeysInAnHSMAreAdopted(t *testing.T) {
	if !keystore.HasTokens {
		t.Skip("SKIPPED: built without cgo")
	}
	hsm := softhsm.New(t)
	open := func(cluster string) *keystore.Token {
		token, err := keystore.OpenToken(keystore.TokenConfig{Module: hsm.Module, Label: hsm.Label, PINFile: hsm.PINFile, ClusterID: cluster})
		mustOK(t, err)
		t.Cleanup(func() { _ = token.Close() })
		return token
	}
	s := newSigner(t, "tld_limits.json", open("ours"))
	_, err := open("theirs").Generate("example", registry.KeyCSK, 13)
	mustOK(t, err)
	backup := slices.Clone(s.log)
	for _, algorithm := range []uint8{13, 15, 8} {
		s.roll(registry.KeyCSK, algorithm)
		for range 14 {
			s.passDay()
		}
		r, report := s.restore(backup, "")
		if len(otherProblems(report))+len(report.MissingKeys) > 0 || len(report.AdoptedKeys) != 2 {
			t.Errorf("algorithm %d: %+v, want one key restored and one active", algorithm, report)
		}
		r.requireValid(fmt.Sprint("algorithm ", algorithm), s.atParent())
	}
	keys := s.keys()
	lost := keys[slices.IndexFunc(keys, func(k registry.ZoneKey) bool { return k.State == registry.KeyActive })]
	mustOK(t, s.files.Delete(&lost))
	if _, report := s.restore(s.log, ""); !slices.Equal(report.MissingKeys, []string{fmt.Sprint("example ", lost.Tag)}) {
		t.Errorf("the HSM has lost key %d: %+v", lost.Tag, report)
	}
	mustOK(t, s.token.Close())
	if _, report := s.restore(backup, ""); len(report.AdoptedKeys)+len(report.MissingKeys) > 0 || !strings.Contains(strings.Join(report.KeyProblems, ""), "not compared") {
		t.Errorf("with the HSM out of reach: %+v", report)
	}
}

// unsignedBackup returns the log of the same TLD with a policy that has no [signing].
func (s *signer) unsignedBackup() []loggedCommand {
	unsigned := proto.CloneOf(s.log[1].command)
	unsigned.GetTldPut().GetPolicy().Signing = nil
	backup := openSigner(s.t, s.seal, "", nil, []loggedCommand{s.log[0], {unsigned, s.log[1].at}})
	backup.passDay()
	return backup.log
}

// TestSigningBeganAfterTheBackup restores an unsigned zone with the keys of each day of a later
// rollover. The zone must validate at once from the key that the parent points to on that day.
func TestSigningBeganAfterTheBackup(t *testing.T) {
	for name, c := range map[string]struct {
		policy    string
		role      registry.KeyRole
		algorithm uint8
	}{
		"CSK": {"tld_limits.json", registry.KeyCSK, 13}, "KSK": {"tld_limits_split.json", registry.KeyKSK, 13},
		"both of another algorithm": {"tld_limits_split.json", registry.KeyZSK, 15},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s := newSigner(t, c.policy, nil)
			backup := s.unsignedBackup()
			policy, err := protojson.Marshal(s.log[1].command.GetTldPut())
			mustOK(t, err)
			for day := range 12 {
				r, report := s.restore(backup, s.dir)
				if len(otherProblems(report))+len(report.MissingKeys) > 0 || !slices.Equal(report.SignedZones, []string{"example"}) {
					t.Fatalf("day %d: %+v", day, report)
				}
				r.requireValid(fmt.Sprint("day ", day), s.atParent())
				if day == 0 {
					r.do(`"tld_put": %s`, policy)
					r.passDay()
					r.requireValid("under the lost policy", s.atParent())
					s.roll(c.role, c.algorithm)
				}
				s.passDay()
			}
		})
	}
}

// TestSigningBeganAndTheZSKIsLost: the leader makes another, and signs with the KSK that the parent knows.
func TestSigningBeganAndTheZSKIsLost(t *testing.T) {
	s := newSigner(t, "tld_limits_split.json", nil)
	keys := s.keys()
	mustOK(t, s.files.Delete(&keys[slices.IndexFunc(keys, func(k registry.ZoneKey) bool { return k.Role == registry.KeyZSK })]))
	r, report := s.restore(s.unsignedBackup(), s.dir)
	r.passDay()
	r.requireValid("signed again", s.atParent())
	if len(report.SignedZones) != 1 || len(r.keys()) != 2 {
		t.Errorf("%+v with the keys %+v", report, r.keys())
	}
}
