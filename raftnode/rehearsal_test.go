package raftnode

import (
	"testing"
	"time"

	"github.com/hashicorp/raft"
	"google.golang.org/protobuf/proto"

	"cadastre/fsm"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
)

// TestRehearsalCatchesUp has a log of which the state holds the first entry. The second raises the
// feature level, which counts unless the log is of another term than the state or the entry is
// skipped.
func TestRehearsalCatchesUp(t *testing.T) {
	raise := func(level uint32) []byte {
		data, err := proto.Marshal(&fsmpb.Envelope{FormatVersion: fsm.FormatVersion, LeaderTimeMs: time.Now().UnixMilli(), Commands: []*fsmpb.Command{{
			Actor: &fsmpb.Actor{Kind: fsmpb.ActorKind_ACTOR_KIND_OPERATOR, Id: "op"},
			Body:  &fsmpb.Command_FeatureLevelRaise{FeatureLevelRaise: &fsmpb.FeatureLevelRaise{Level: level}},
		}}})
		if err != nil {
			t.Fatal(err)
		}
		return data
	}
	first, second := raise(5), raise(registry.MaxFeatureLevel)
	for name, tt := range map[string]struct {
		stateTerm uint64
		isSkipped bool
		want      uint32
	}{
		"the same term": {stateTerm: 1, want: registry.MaxFeatureLevel},
		"overtaken":     {stateTerm: 2, want: 5},
		"skipped":       {stateTerm: 1, isSkipped: true, want: 5},
	} {
		t.Run(name, func(t *testing.T) {
			check := func(err error) {
				t.Helper()
				if err != nil {
					t.Fatal(err)
				}
			}
			dir := t.TempDir()
			log, err := openLogStore((&Config{Dir: dir}).logPath(), &watchdog{fatal: func(error) {}})
			check(err)
			check(log.StoreLogs([]*raft.Log{{Index: 1, Term: 1, Data: first}, {Index: 2, Term: 1, Data: second}}))
			check(log.Close())
			if tt.isSkipped {
				check(AddSkip(dir, Skip{Index: 2, Digest: fsm.EntryDigest(second)}))
			}
			st, err := store.Open(t.TempDir())
			check(err)
			defer st.Close()
			fsm.New(st).Apply([]fsm.Entry{{Index: 1, Term: tt.stateTerm, Data: first}})
			check(NewRehearsal(st).CatchUp(dir))
			check(st.View(func(tx *store.ReadTx) error {
				if level := tx.FeatureLevel(); level != tt.want {
					t.Errorf("feature level %d, want %d", level, tt.want)
				}
				return nil
			}))
		})
	}
}
