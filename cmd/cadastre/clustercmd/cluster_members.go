package clustercmd

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"

	"github.com/spf13/cobra"

	"cadastre/cluster/clusterpb"
	"cadastre/cmd/cadastre/cli"
)

func newClusterMembersCommand(a *cli.App) *cobra.Command {
	var (
		flags cli.ConnFlags
		local bool
	)
	cmd := &cobra.Command{
		Use:   "members",
		Short: "List the nodes of the cluster",
		Long: `Lists the nodes, combining what the database, the Raft configuration, gossip and the nodes
themselves report. It works without a leader. With --local, the node that you connect to answers
without asking the others.

TO LEADER is the measured round trip between the node and the leader. TO MAJORITY is the round trip
from a voter to its nearest majority, which a change takes at least while that voter leads.`,
		Example: "  cadastre cluster members\n  cadastre cluster members --dev /tmp/cadastre --node n2 --local",
		Args:    cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			response, err := cli.Call(cmd, &flags, (*cli.Client).Members, &clusterpb.MembersRequest{Local: local})
			if err != nil {
				return err
			}
			rows := memberRows(response, local)
			return a.PrintList(membersDocument(response), rows, membersTable(response, rows))
		},
	}
	flags.AddFlags(cmd)
	cmd.Flags().BoolVar(&local, "local", false, "show only what this node knows, without asking the others")
	return cmd
}

// MemberDocument is a node as "cluster members --json" prints it.
type MemberDocument struct {
	ID           string `json:"id"`
	Role         string `json:"role"`
	Raft         string `json:"raft"`
	Admin        string `json:"admin"`
	EPP          string `json:"epp"`
	DNS          string `json:"dns"`
	InRaft       bool   `json:"in_raft"`
	Votes        bool   `json:"votes"`
	IsLeader     bool   `json:"is_leader"`
	Reachable    bool   `json:"reachable"`
	AppliedIndex uint64 `json:"applied_index"`
	StateHash    string `json:"state_hash"`
	Gossip       string `json:"gossip"`
	JoinedAt     string `json:"joined_at"`
	Problem      string `json:"problem,omitempty"`
	locationDocument
}

func membersDocument(r *clusterpb.MembersResponse) any {
	members := []MemberDocument{}
	for _, m := range r.GetMembers() {
		members = append(members, MemberDocument{
			ID: m.GetId(), Role: cli.FormatRole(m.GetRole()), Raft: m.GetRaftAddress(), Admin: m.GetGrpcAddress(),
			EPP: m.GetEppAddress(), DNS: m.GetDnsAddress(), InRaft: m.GetInRaft(), Votes: m.GetVotes(),
			IsLeader: m.GetIsLeader(), Reachable: m.GetReachable(), AppliedIndex: m.GetAppliedIndex(),
			StateHash: fmt.Sprintf("%x", m.GetStateHash()), Gossip: m.GetGossip(),
			JoinedAt: cli.FormatTime(m.GetJoinedAtMs()), Problem: m.GetProblem(), locationDocument: newLocationDocument(r, m),
		})
	}
	return map[string]any{
		"cluster_id": r.GetClusterId(), "answered_by": r.GetAnsweredBy(), "leader": r.GetLeaderId(), "members": members,
	}
}

// memberRows shows the members; with local, only the node that answered was asked.
func memberRows(r *clusterpb.MembersResponse, local bool) [][]string {
	rows := [][]string{{"NODE", "ROLE", "RAFT", "STATE", "APPLIED", "HASH", "GOSSIP", "ADMIN", "SITE", "TO LEADER", "TO MAJORITY", "PROBLEM"}}
	for _, m := range r.GetMembers() {
		raft := "-"
		switch {
		case m.GetIsLeader():
			raft = "leader"
		case m.GetVotes():
			raft = "voter"
		case m.GetInRaft():
			raft = "non-voter"
		}
		state, applied, hash := "unreachable", "-", "-"
		if local && m.GetId() != r.GetAnsweredBy() {
			state = "not asked"
		}
		if m.GetReachable() {
			state, applied = "up", strconv.FormatUint(m.GetAppliedIndex(), 10)
			hash = fmt.Sprintf("%.8x", m.GetStateHash())
		}
		row := []string{m.GetId(), cmp.Or(cli.FormatRole(m.GetRole()), "-"), raft, state, applied, hash, cmp.Or(m.GetGossip(), "-"), m.GetGrpcAddress()}
		rows = append(rows, slices.Concat(row, newLocationDocument(r, m).cells(), []string{m.GetProblem()}))
	}
	return rows
}

func membersTable(r *clusterpb.MembersResponse, rows [][]string) string {
	leader := cmp.Or(r.GetLeaderId(), "none known")
	return fmt.Sprintf("cluster %s, answered by %s, leader: %s\n%s", r.GetClusterId(), r.GetAnsweredBy(), leader, cli.FormatTable(rows))
}
