package nodecmd

import (
	"strings"

	"github.com/spf13/cobra"

	"cadastre/cluster/clusterpb"
	"cadastre/cmd/cadastre/cli"
)

// findPeers tells a running node the addresses of other nodes.
func findPeers(a *cli.App, cmd *cobra.Command, flags *cli.ConnFlags, peers []string) error {
	req := &clusterpb.FindPeersRequest{}
	for _, peer := range peers {
		id, address, ok := strings.Cut(peer, "=")
		if !ok || id == "" || address == "" {
			return &cli.UsageError{Reason: "--peer " + peer + ": want NODE=ADDR, such as n2=192.0.2.12:7947"}
		}
		req.Peers = append(req.Peers, &clusterpb.NodeAddress{NodeId: id, GrpcAddress: address})
	}
	response, err := cli.Call(cmd, flags, (*cli.Client).FindPeers, req)
	if err != nil {
		return err
	}
	type document struct {
		Node  string `json:"node"`
		Admin string `json:"admin"`
		Raft  string `json:"raft"`
	}
	found := []document{}
	rows := [][]string{{"NODE", "ADMIN", "RAFT"}}
	for _, n := range response.GetFound() {
		found = append(found, document{n.GetNodeId(), n.GetGrpcAddress(), n.GetRaftAddress()})
		rows = append(rows, []string{n.GetNodeId(), n.GetGrpcAddress(), n.GetRaftAddress()})
	}
	return a.PrintResult(map[string]any{"found": found}, cli.FormatTable(rows)+
		"\nThe nodes know each other's addresses now and elect a leader automatically. Nothing was written. See: cadastre cluster members")
}
