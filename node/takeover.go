package node

import (
	"context"
	"crypto/rand"
	"crypto/sha256"
	"errors"
	"fmt"

	"cadastre/fsm"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
	"cadastre/store"
)

// ownTokenSeconds is the lifetime of the join token with which this node makes itself a member.
const ownTokenSeconds = 60

// standInNode is the id of a temporary member. It keeps the cluster from having no member while the
// only node is removed and joins again at other addresses.
const standInNode = "stand-in-of-a-restore"

// proposeFunc has a command applied and returns its result.
type proposeFunc func(context.Context, *fsmpb.Command) (*fsmpb.Result, error)

// Propose calls the function.
func (f proposeFunc) Propose(ctx context.Context, command *fsmpb.Command) (*fsmpb.Result, error) {
	return f(ctx, command)
}

// takeover is the series of commands by which one node becomes the only member in a state. A
// restore and a recovery send them through Raft; a rehearsal applies the same ones to a copy.
type takeover struct {
	store   *store.Store
	propose proposeFunc
	reason  string
	// self is the node's id with its present addresses.
	self registry.Node
	// fittingTrust returns the authorities from caFile that the state has to trust in place of the
	// given ones, or nil if the given ones will do.
	fittingTrust func(trusted [][]byte) [][]byte
	caFile       string
	// erasures lists the erasures to repeat if the state lacks them.
	erasures erasureLists
	// terms is zero in a recovery.
	terms restoreTerms
}

func (n *node) newTakeover(reason string, st *store.Store, propose proposeFunc) *takeover {
	return &takeover{
		store: st, propose: propose, reason: reason, fittingTrust: n.creds.FittingTrust, caFile: n.cfg.TLS.CA, erasures: n.erasures,
		self:  registry.Node{ID: n.cfg.NodeID, RaftAddress: n.cfg.advertisedRaft(), GRPCAddress: n.cfg.advertisedGRPC()},
		terms: n.restoreTerms,
	}
}

func (t *takeover) run(ctx context.Context) (report *RecoveryReport, err error) {
	// The jumps and the time are read before the first command, whose time would hide the age of the state.
	jumps, err := t.serialJumps()
	if err != nil {
		return nil, err
	}
	lostFrom, err := t.registryTime()
	if err != nil {
		return nil, err
	}
	if err := t.raiseLevel(ctx); err != nil {
		return nil, err
	}
	if err := t.raiseNumbers(ctx, lostFrom); err != nil {
		return nil, err
	}
	if err := t.holdLostTime(ctx); err != nil {
		return nil, err
	}
	if err := t.jumpSerials(ctx, jumps); err != nil {
		return nil, err
	}
	report = &RecoveryReport{}
	if report.Removed, err = t.reduceMembers(ctx); err != nil {
		return nil, err
	}
	if report.Trusted, err = t.fitFiles(ctx); err != nil {
		return nil, err
	}
	if err := t.repeatErasures(ctx, report); err != nil {
		return nil, err
	}
	return report, t.reportHolds(report)
}

// commit applies the command. Unless the command names an actor, it is sent as the offline actor,
// which stands for whoever has the data directory. Any result other than a command that has taken
// effect is an error.
func (t *takeover) commit(ctx context.Context, command *fsmpb.Command) error {
	if command.GetActor() == nil {
		command.Actor = &fsmpb.Actor{Kind: fsmpb.ActorKind_ACTOR_KIND_OFFLINE, Id: "offline"}
	}
	command.Reason = t.reason
	result, err := t.propose(ctx, command)
	if err != nil {
		return err
	}
	if err := fsm.ResultError(result); err != nil {
		return err
	}
	if registry.Code(result.GetCode()) != registry.CodeOK {
		return fmt.Errorf("the command has not taken effect: it waits as proposal %d", result.GetProposal())
	}
	return nil
}

// raiseLevel raises the state to this program's feature level, because earlier levels do not know
// the actor that sends the other commands of a takeover. The members that might not support the
// level are about to be removed.
func (t *takeover) raiseLevel(ctx context.Context) error {
	nodes, err := members(t.store)
	if err != nil {
		return err
	}
	raise := &fsmpb.FeatureLevelRaise{Level: registry.MaxFeatureLevel}
	for _, m := range nodes {
		raise.NodeIds = append(raise.NodeIds, m.ID)
	}
	if err := t.commit(ctx, &fsmpb.Command{Body: &fsmpb.Command_FeatureLevelRaise{FeatureLevelRaise: raise}}); err != nil {
		return fmt.Errorf("raise the feature level to %d: %w", raise.GetLevel(), err)
	}
	return nil
}

// isAsConfigured reports whether the state has this node with its present addresses.
func (t *takeover) isAsConfigured(m registry.Node) bool {
	return m.ID == t.self.ID && m.RaftAddress == t.self.RaftAddress && m.GRPCAddress == t.self.GRPCAddress
}

// keeper chooses the node that stays a member until this node has joined, because the state must
// always have a member. It chooses this node itself if the state has it with its present addresses.
// It reports false if no node is suitable.
func (t *takeover) keeper(nodes []registry.Node) (registry.Node, bool) {
	var found registry.Node
	for _, m := range nodes {
		if t.isAsConfigured(m) {
			return m, true
		}
		if m.ID != t.self.ID && m.RaftAddress != t.self.RaftAddress {
			found = m
		}
	}
	return found, found.ID != ""
}

// reduceMembers makes this node a member under its present addresses and removes all others.
func (t *takeover) reduceMembers(ctx context.Context) (removed []string, err error) {
	nodes, err := members(t.store)
	if err != nil {
		return nil, err
	}
	if len(nodes) == 0 {
		return nil, errors.New("the state has no members: `cadastre cluster init` has not finished on it")
	}
	keeper, ok := t.keeper(nodes)
	// A restore works on a copy, so no interruption can leave the stand-in behind.
	if !ok && t.reason == restoreReason {
		keeper = registry.Node{ID: standInNode, RaftAddress: "restored.invalid:1", GRPCAddress: "restored.invalid:2"}
		if err := t.join(ctx, keeper); err != nil {
			return nil, err
		}
	} else if !ok {
		m := nodes[0]
		return nil, fmt.Errorf("the state has node %s with the addresses %s (raft) and %s (grpc) as its only member: keep these addresses, or use another node id with another Raft address",
			m.ID, m.RaftAddress, m.GRPCAddress)
	}
	for _, m := range nodes {
		if m.ID == keeper.ID {
			continue
		}
		if err := t.removeMember(ctx, m.ID); err != nil {
			return nil, err
		}
		if m.ID != t.self.ID {
			removed = append(removed, m.ID)
		}
	}
	if keeper.ID == t.self.ID {
		return removed, nil
	}
	if err := t.join(ctx, t.self); err != nil {
		return nil, err
	}
	if ok {
		removed = append(removed, keeper.ID)
	}
	return removed, t.removeMember(ctx, keeper.ID)
}

func (t *takeover) removeMember(ctx context.Context, id string) error {
	err := t.commit(ctx, &fsmpb.Command{
		Body: &fsmpb.Command_NodeRemove{NodeRemove: &fsmpb.NodeRemove{NodeId: id}},
	})
	if err != nil {
		return fmt.Errorf("remove node %s from the state: %w", id, err)
	}
	return nil
}

// join makes a node a member in the usual way, with a join token.
func (t *takeover) join(ctx context.Context, member registry.Node) error {
	secret := make([]byte, sha256.Size)
	_, _ = rand.Read(secret) // never fails: crypto/rand ends the process instead
	sum := sha256.Sum256(secret)
	err := t.commit(ctx, &fsmpb.Command{
		Body: &fsmpb.Command_JoinTokenCreate{JoinTokenCreate: &fsmpb.JoinTokenCreate{
			TokenSha256: sum[:], Role: uint32(registry.RoleVoter), LifetimeSeconds: ownTokenSeconds,
		}},
	})
	if err == nil {
		err = t.commit(ctx, &fsmpb.Command{
			Actor: &fsmpb.Actor{Kind: fsmpb.ActorKind_ACTOR_KIND_SYSTEM, Id: member.ID},
			Body: &fsmpb.Command_NodeJoin{NodeJoin: &fsmpb.NodeJoin{
				TokenSha256: sum[:],
				Node:        &fsmpb.Node{Id: member.ID, RaftAddress: member.RaftAddress, GrpcAddress: member.GRPCAddress, MaxFeatureLevel: registry.MaxFeatureLevel},
			}},
		})
	}
	if err != nil {
		return fmt.Errorf("make node %s a member: %w", member.ID, err)
	}
	return nil
}
