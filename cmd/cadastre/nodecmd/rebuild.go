package nodecmd

import (
	"context"
	"errors"
	"fmt"
	"time"

	"cadastre/cluster/clusterpb"
	"cadastre/cluster/seed"
	"cadastre/cmd/cadastre/cli"
	"cadastre/internal/pause"
	"cadastre/node"
	"cadastre/registry"
)

const (
	// rebuildTokenLifetime is long enough to come back to a rebuild that failed for want of
	// something; the token is used within seconds otherwise.
	rebuildTokenLifetime = 24 * time.Hour
	// rebuildLeaderWait bounds waiting for the election after the broken node led.
	rebuildLeaderWait = 20 * time.Second
	// rebuildPoll is how often the members are asked meanwhile.
	rebuildPoll = 200 * time.Millisecond
)

// rebuild replaces the data of a node that does not run by what its peers have.
type rebuild struct {
	cfg    *node.Config
	node   *node.Stopped
	client *cli.Client
	peer   string // where client is connected to
	reason string
	// progress shows how much has arrived; nil shows nothing.
	progress func(seed.Progress)
	Journal  *node.RebuildJournal
	// After is called behind each step, with the journal written; an error ends the run there.
	After func(node.RebuildStep) error
}

// rebuildFindings is what the cluster says of a node that is to be rebuilt.
type rebuildFindings struct {
	leader  string
	member  bool
	votes   bool
	role    string
	voters  int // others that vote
	answer  int // of these
	sources []string
}

// look asks the cluster. It waits for a leader other than the node itself.
func (r *rebuild) look(ctx context.Context) (*rebuildFindings, error) {
	deadline := time.Now().Add(rebuildLeaderWait)
	for {
		resp, err := r.client.Members(ctx, &clusterpb.MembersRequest{})
		if err != nil {
			return nil, cli.UserError(err)
		}
		found := &rebuildFindings{leader: resp.GetLeaderId()}
		for _, m := range resp.GetMembers() {
			found.add(r.cfg.NodeID, m)
		}
		elected := found.leader != "" && found.leader != r.cfg.NodeID
		if elected || (found.votes && found.voters == 0) || time.Now().After(deadline) {
			return found, nil
		}
		if err := pause.For(ctx, rebuildPoll); err != nil {
			return nil, err
		}
	}
}

func (f *rebuildFindings) add(self string, m *clusterpb.Member) {
	if m.GetId() == self {
		f.member, f.votes, f.role = m.GetRole() != 0 || m.GetInRaft(), m.GetVotes(), cli.FormatRole(m.GetRole())
		return
	}
	if m.GetVotes() {
		f.voters++
		if m.GetReachable() && !m.GetRaftSilent() {
			f.answer++
		}
	}
	if m.GetReachable() {
		f.sources = append(f.sources, m.GetId())
	}
}

// refuse says why the node must not be rebuilt now, nil if it may.
func (f *rebuildFindings) refuse(id string) error {
	needed := f.voters/2 + 1
	switch {
	case f.votes && f.voters == 0:
		return fmt.Errorf("node %s is the only voter: no other node may hold what it has acknowledged. Recover its data, or restore a backup (docs/operators/restore.md, \"Restore\")", id)
	case f.votes && f.answer < needed:
		return fmt.Errorf("node %s must not be rebuilt now: of the %d other voters only %d answer, and %d are needed to go on without it. Bring the others back first, or recover a lost quorum (docs/operators/emergencies.md, \"Lost quorum\")",
			id, f.voters, f.answer, needed)
	case f.leader == "" || f.leader == id:
		return fmt.Errorf("node %s must not be rebuilt now: the cluster has no leader. Bring the other voters back first, or recover a lost quorum (docs/operators/emergencies.md, \"Lost quorum\")", id)
	case len(f.sources) == 0:
		return fmt.Errorf("no other node answers that could give its state to node %s", id)
	}
	return nil
}

// Run does what is not done yet.
func (r *rebuild) Run(ctx context.Context) error {
	for _, step := range []struct {
		name node.RebuildStep
		do   func(context.Context) error
	}{
		{node.RebuildRemoved, r.removeMember},
		{node.RebuildInvited, r.invite},
		{node.RebuildAside, func(context.Context) error { return r.Journal.SetAside(r.cfg) }},
		{node.RebuildFetched, r.fetch},
		{node.RebuildVerified, func(context.Context) error { return r.node.Verify() }},
	} {
		if rebuildIsDone(r.Journal.Step, step.name) {
			continue
		}
		if err := step.do(ctx); err != nil {
			if step.name == node.RebuildVerified { // what was fetched is worth nothing: fetch it once more
				r.Journal.Step = node.RebuildAside
				err = errors.Join(err, r.Journal.Write(r.cfg))
			}
			return err
		}
		r.Journal.Step = step.name
		if err := r.Journal.Write(r.cfg); err != nil {
			return err
		}
		r.node.Log.Info("rebuild", "step", string(step.name))
		if r.After != nil {
			if err := r.After(step.name); err != nil {
				return err
			}
		}
	}
	return nil
}

// rebuildIsDone says whether a rebuild that is at one step is past the other.
func rebuildIsDone(at, step node.RebuildStep) bool {
	place := func(s node.RebuildStep) int {
		for i, name := range []node.RebuildStep{node.RebuildPlanned, node.RebuildRemoved, node.RebuildInvited, node.RebuildAside, node.RebuildFetched, node.RebuildVerified} {
			if s == name {
				return i
			}
		}
		return 0 // an unknown word: begin with what may be repeated
	}
	return place(at) >= place(step)
}

// removeMember ends the membership under which the damaged data may have promised things:
// a vote in a term, entries on its disk. The leader refuses if a majority would be lost.
func (r *rebuild) removeMember(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, cli.AdminTimeout)
	defer cancel()
	found, err := r.look(ctx)
	if err != nil {
		return err
	}
	if !found.member { // a second person's approval has removed it, and asking again would be another proposal
		return nil
	}
	_, err = r.client.Remove(ctx, &clusterpb.RemoveRequest{NodeId: r.cfg.NodeID, Reason: r.reason, KeepCertificate: true})
	if err == nil {
		return nil
	}
	switch err := cli.UserError(err); {
	case errors.Is(err, registry.CodeObjectDoesNotExist):
		return nil // by an earlier attempt, perhaps
	case errors.Is(err, registry.CodeStatusProhibits), errors.Is(err, registry.CodeAssociationForbids), errors.Is(err, registry.CodeAuthorization):
		// Nothing was done, so nothing is under way.
		return errors.Join(fmt.Errorf("remove node %s, which is to join again: %w", r.cfg.NodeID, err), r.Journal.Drop(r.cfg))
	case errors.Is(err, registry.CodeSecondPerson):
		return fmt.Errorf("remove node %s, which is to join again: %w; after the approval, run this again", r.cfg.NodeID, err)
	default:
		return fmt.Errorf("remove node %s, which is to join again: %w; run this again", r.cfg.NodeID, err)
	}
}

// invite makes the token with which the node joins again.
func (r *rebuild) invite(ctx context.Context) error {
	role, err := cli.ParseRole(r.Journal.Role)
	if err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, cli.AdminTimeout)
	defer cancel()
	response, err := r.client.CreateToken(ctx, &clusterpb.CreateTokenRequest{
		Role: uint32(role), LifetimeSeconds: int64(rebuildTokenLifetime / time.Second), Reason: r.reason,
	})
	if err != nil {
		return fmt.Errorf("make a token for node %s: %w; run this again", r.cfg.NodeID, cli.UserError(err))
	}
	r.Journal.Token = response.GetToken()
	return nil
}

// fetch joins with the token and fetches the state. What an attempt before has put in
// place is kept if it is sound.
func (r *rebuild) fetch(ctx context.Context) error {
	if r.node.Verify() == nil {
		return nil
	}
	if err := r.node.Rejoin(ctx, r.peer, r.Journal.Token, r.progress); err != nil {
		if !errors.Is(err, registry.CodeAuthorization) {
			return fmt.Errorf("%w; what was there is kept in %s; run this again", err, r.Journal.Aside)
		}
		// The token has expired, or the node was removed once more: a new one is needed.
		if err := r.invite(ctx); err != nil {
			return err
		}
		if err := r.Journal.Write(r.cfg); err != nil {
			return err
		}
		if err := r.node.Rejoin(ctx, r.peer, r.Journal.Token, r.progress); err != nil {
			return fmt.Errorf("%w; what was there is kept in %s; run this again", err, r.Journal.Aside)
		}
	}
	return nil
}
