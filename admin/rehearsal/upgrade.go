package rehearsal

import (
	"bytes"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"google.golang.org/protobuf/proto"

	"cadastre/admin/calendar"
	"cadastre/fsm"
	"cadastre/fsm/core"
	"cadastre/fsm/fsmpb"
	"cadastre/fsm/standin"
	"cadastre/raftnode"
	"cadastre/registry"
	"cadastre/store"
)

// maxSuspects bounds how many entries are remembered since the state hashes were last equal. A node
// does not know its hash for more entries than this.
const maxSuspects = 8192

// Upgrade gives access to the log of a node that runs another release, so that this program can
// replay the log.
type Upgrade struct {
	Log *raftnode.LogReader
	// Until is the index of an entry that the node has applied, and Hash is the node's state hash
	// after that entry.
	Until uint64
	Hash  []byte
	// HashAt asks the node for its state hash at an entry. It returns nil if the node no longer knows it.
	HashAt func(ctx context.Context, index uint64) ([]byte, error)
	// Before is fsm.Machine.Before.
	Before func(*fsmpb.Command)
	// Supported has the highest feature level of each node's program, for the nodes that have told it.
	Supported map[string]uint32
	// DSALogins are the node's settings that name a DSA key, and IsDSAHostKey judges the host key of
	// an escrow recipient.
	DSALogins    []string
	IsDSAHostKey func(hostKey string) bool
}

// suspect is an entry that was applied since the state hashes were last the same.
type suspect struct {
	index uint64
	at    time.Time
	verbs []string
	ticks int
}

// upgrade replays the log, raises the feature level, finishes the work that raising the level
// starts, and checks the state.
func (r *run) upgrade() {
	r.report.Upgrade = &calendar.Upgrade{LastIndex: r.report.Index}
	outcome := r.report.Upgrade
	r.progress("replaying the log", 0)
	r.replay(outcome)
	r.readClock()
	r.findDSAKeys()
	raise := &fsmpb.FeatureLevelRaise{Level: registry.MaxFeatureLevel}
	r.view(func(tx *store.ReadTx) {
		outcome.LevelBefore, outcome.LevelAfter = tx.FeatureLevel(), tx.FeatureLevel()
		for _, node := range tx.Nodes() {
			raise.NodeIds = append(raise.NodeIds, node.ID)
		}
	})
	chooseWay(outcome, raise.GetNodeIds(), r.job.Upgrade.Supported)
	if !outcome.IsSame {
		return
	}
	r.progress("raising the feature level", 0)
	if outcome.LevelBefore < raise.GetLevel() {
		r.must(&fsmpb.Command{
			Actor: &fsmpb.Actor{Kind: fsmpb.ActorKind_ACTOR_KIND_OFFLINE, Id: standin.Operator}, Body: &fsmpb.Command_FeatureLevelRaise{FeatureLevelRaise: raise},
		})
		outcome.LevelAfter = raise.GetLevel()
	}
	r.tick()
	r.progress("checking the state", 0)
	r.check()
}

// chooseWay decides whether the nodes can be upgraded one at a time. Every member supports the
// cluster's level, but a low level says nothing, since a release may run at the level of an older one.
func chooseWay(outcome *calendar.Upgrade, nodes []string, supported map[string]uint32) {
	for _, id := range nodes {
		level, hasTold := supported[id]
		switch {
		case max(level, outcome.LevelBefore) >= registry.PreviousReleaseLevel:
		case hasTold:
			outcome.OldNodes = append(outcome.OldNodes, id)
		default:
			outcome.UnknownNodes = append(outcome.UnknownNodes, id)
		}
	}
	switch {
	case len(outcome.OldNodes) > 0:
		outcome.Way = calendar.WayStopped
	case len(outcome.UnknownNodes) > 0:
		outcome.Way = calendar.WayUnknown
	default:
		outcome.Way = calendar.WayRolling
	}
}

// findDSAKeys reports the keys for SFTP that releases up to 0.6.0 could use, and later ones cannot.
func (r *run) findDSAKeys() {
	u := r.job.Upgrade
	objects := slices.Clone(u.DSALogins)
	r.view(func(tx *store.ReadTx) {
		for _, tld := range tx.TLDs() {
			for i, recipient := range tld.Policy.Escrow {
				if u.IsDSAHostKey(recipient.HostKey) {
					objects = append(objects, fmt.Sprintf("host_key of escrow recipient %d of %s", i+1, tld.Name))
				}
			}
		}
	})
	for _, object := range objects {
		r.find("", calendar.Date(r.now), calendar.KindUpgrade, object, "this is a DSA key, with which this program can send nothing",
			"replace it with an Ed25519, ECDSA or RSA key before you upgrade")
	}
}

func (r *run) replay(outcome *calendar.Upgrade) {
	u := r.job.Upgrade
	machine := fsm.New(r.store)
	machine.Before = u.Before
	var suspects []suspect
	for index := r.report.Index + 1; index <= u.Until && r.goesOn(); index++ {
		entry, isApplied, err := u.Log.Entry(index)
		r.fail(err)
		if !isApplied {
			continue
		}
		s := describeEntry(&entry)
		suspects = append(suspects[max(0, len(suspects)+1-maxSuspects):], s)
		effects, halt := applyEntry(machine, entry)
		switch {
		case halt != nil && halt.Diverged:
			r.findDifference(suspects[:len(suspects)-1])
			return
		case halt != nil:
			r.find("", calendar.Date(s.at), calendar.KindUpgrade, fmt.Sprint("entry ", index), "this program cannot apply it: "+halt.Reason, fixUpgrade)
			return
		case effects.HashComparedIndex > r.report.Index:
			// A tick carried the state hash of the leader, which ran the other release.
			outcome.Comparisons++
			suspects = slices.DeleteFunc(suspects, func(s suspect) bool { return s.index <= effects.HashComparedIndex })
		}
		outcome.Entries = outcome.Entries + 1
		outcome.Commands = outcome.Commands + len(s.verbs) - s.ticks
		outcome.LastIndex = index
	}
	r.view(func(tx *store.ReadTx) { outcome.IsSame = bytes.Equal(tx.StateHash(), u.Hash) })
	if outcome.IsSame {
		outcome.Comparisons++
		return
	}
	r.findDifference(suspects)
}

func describeEntry(entry *fsm.Entry) suspect {
	var envelope fsmpb.Envelope
	_ = proto.Unmarshal(entry.Data, &envelope) // applying it reports what is wrong
	s := suspect{index: entry.Index, at: time.UnixMilli(envelope.GetLeaderTimeMs())}
	for _, c := range envelope.GetCommands() {
		s.verbs = append(s.verbs, core.Verb(c))
		if c.GetTick() != nil {
			s.ticks++
		}
	}
	return s
}

func applyEntry(machine *fsm.Machine, entry fsm.Entry) (effects core.Effects, halt *core.Halt) {
	defer func() {
		switch reason := recover().(type) {
		case nil:
		case *core.Halt:
			halt = reason
		default:
			halt = &core.Halt{Reason: fmt.Sprint(reason)}
		}
	}()
	_, effects = machine.Apply([]fsm.Entry{entry})
	return effects, nil
}

const fixUpgrade = "do not upgrade to this program: a node that runs it would stop. Keep a backup, and report this as a bug"

// findDifference reports that the states differ. It narrows the suspects down to the first entry
// after which they differ, as far as the node still knows its hashes.
func (r *run) findDifference(suspects []suspect) {
	for i := 0; i < len(suspects) && r.err == nil; i++ {
		theirs, err := r.job.Upgrade.HashAt(r.ctx, suspects[i].index)
		var ours []byte
		r.fail(err)
		r.view(func(tx *store.ReadTx) { ours, _ = tx.StateHashAt(suspects[i].index) })
		switch {
		case theirs == nil || ours == nil:
		case bytes.Equal(ours, theirs):
			suspects = suspects[i+1:]
			i = -1
		default:
			suspects = suspects[:i+1]
		}
	}
	object := "state"
	date := calendar.Date(r.now)
	var verbs []string
	for i, s := range suspects {
		verbs = append(verbs, s.verbs...)
		object = fmt.Sprint("entry ", s.index)
		if i > 0 {
			object = fmt.Sprintf("entries %d to %d", suspects[0].index, s.index)
		}
		if len(s.verbs) > 0 {
			date = calendar.Date(s.at)
		}
	}
	slices.Sort(verbs)
	r.find("", date, calendar.KindUpgrade, object,
		fmt.Sprintf("this program comes to another state than the running release (commands: %s)", strings.Join(slices.Compact(verbs), ", ")), fixUpgrade)
}
