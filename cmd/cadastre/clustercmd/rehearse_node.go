package clustercmd

import (
	"context"
	"errors"
	"fmt"
	"os"

	"cadastre/admin/rehearsal"
	"cadastre/cluster/clusterpb"
	"cadastre/cmd/cadastre/cli"
	"cadastre/node"
)

// runningNode is the node on this machine, whose upgrade is rehearsed.
type runningNode struct {
	members *clusterpb.MembersResponse
	// supported is rehearsal.Upgrade.Supported.
	supported map[string]uint32
	copyState func(ctx context.Context, job *rehearsal.Job) error
	// stateHash returns the state hash at a log index. Index 0 asks for the newest hash.
	stateHash func(ctx context.Context, index uint64) (*clusterpb.StateHashResponse, error)
	close     func()
}

// dialRunningNode connects as staff if the machine has such a login, and otherwise as the node itself.
func (f *rehearseFlags) dialRunningNode(ctx context.Context) (*runningNode, error) {
	client, err := f.conn.Dial(ctx)
	_, lacksLogin := errors.AsType[*cli.UsageError](err)
	if lacksLogin && f.conn == (cli.ConnFlags{Addr: f.conn.Addr}) {
		return f.dialAsNode(ctx)
	}
	if err != nil {
		return nil, err
	}
	members, err := askMembers(ctx, client)
	if err != nil {
		client.Close()
		return nil, err
	}
	supported, err := askSupportedLevels(ctx, client)
	if err != nil {
		client.Close()
		return nil, err
	}
	return &runningNode{
		members:   members,
		supported: supported,
		copyState: func(ctx context.Context, job *rehearsal.Job) error { return CopyNode(ctx, client, job) },
		stateHash: func(ctx context.Context, index uint64) (*clusterpb.StateHashResponse, error) {
			return client.StateHash(ctx, &clusterpb.StateHashRequest{Index: index})
		},
		close: client.Close,
	}, nil
}

// askSupportedLevels returns the highest feature level of each node that answers.
func askSupportedLevels(ctx context.Context, client *cli.Client) (map[string]uint32, error) {
	ctx, cancel := context.WithTimeout(ctx, cli.AdminTimeout)
	defer cancel()
	features, err := client.Features(ctx, &clusterpb.FeaturesRequest{})
	if err != nil {
		return nil, cli.UserError(err)
	}
	supported := map[string]uint32{}
	for _, m := range features.GetMembers() {
		if m.GetReachable() {
			supported[m.GetNodeId()] = m.GetMaxLevel()
		}
	}
	return supported, nil
}

func (f *rehearseFlags) dialAsNode(ctx context.Context) (*runningNode, error) {
	cfg, err := node.LoadConfig(f.config)
	if err != nil {
		return nil, err
	}
	self, err := node.DialSelf(cfg)
	if err != nil {
		return nil, fmt.Errorf("%w; run this as root or as the node's user", err)
	}
	status, err := self.Status(ctx)
	if err != nil {
		self.Close()
		return nil, fmt.Errorf("ask node %s, which must be running: %w", cfg.NodeID, cli.UserError(err))
	}
	members := &clusterpb.MembersResponse{ClusterId: self.ClusterID, AnsweredBy: cfg.NodeID}
	members.Members = []*clusterpb.Member{{
		Id: cfg.NodeID, Certificates: status.GetCertificates(), DiskFreeBytes: status.GetDiskFreeBytes(),
		DiskLowWaterBytes: status.GetDiskLowWaterBytes(), LogRoomBytes: status.GetLogRoomBytes(),
	}}
	copyState := func(ctx context.Context, job *rehearsal.Job) error {
		job.Source = "a copy of node " + cfg.NodeID
		describeMembers(members, job)
		if err := os.Mkdir(job.Dir, 0o700); err != nil {
			return err
		}
		return self.CopyState(ctx, job.Dir, status.GetAppliedIndex())
	}
	supported := map[string]uint32{cfg.NodeID: status.GetMaxFeatureLevel()}
	return &runningNode{members: members, supported: supported, copyState: copyState, stateHash: self.StateHash, close: self.Close}, nil
}
