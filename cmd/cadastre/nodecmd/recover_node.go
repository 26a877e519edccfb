package nodecmd

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/dustin/go-humanize"

	"cadastre/backup/offsite"
	"cadastre/cmd/cadastre/cli"
	"cadastre/fsm/fsmpb"
	"cadastre/internal/durable"
	"cadastre/internal/smallfile"
	"cadastre/node"
)

// refuseOldNodes keeps a node file of a recovery from starting a node of the old cluster, and from
// restoring while an old node still runs. A node that was set up from this same file is accepted,
// and is recognised by its private key.
func (s *setup) refuseOldNodes(ctx context.Context) error {
	_, err := os.Lstat(s.path(setupConfigFile))
	hasNode := err == nil
	if !hasNode && s.file.Restore != nil {
		return refuseWhileAlive(ctx, s.file.ClusterID, oldAddresses(s.file.Restore))
	}
	if !hasNode || !s.file.IsRecovery {
		return nil
	}
	// if the key is missing, this file did not set up the node
	key, _ := smallfile.Read(filepath.Join(s.tlsDir(), s.node+".key"))
	if slices.ContainsFunc(s.file.Credentials, func(f durable.File) bool { return bytes.Equal(f.Content, key) }) {
		return nil
	}
	return fmt.Errorf("a restore needs an empty machine, but this one has a node: stop it, and move %s and %s aside", s.dir, s.data)
}

// restoreCluster creates the state from the copy that the workstation has chosen.
func (s *setup) restoreCluster(ctx context.Context, commands []*fsmpb.Command) error {
	for _, command := range commands {
		command.Actor = nil // the restore's own actor needs no role and no second person
	}
	plan := s.file.Restore
	s.app.Printf("Fetching %s from %s.\n", humanize.Bytes(uint64(plan.Bytes())), plan.Storage.Destination)
	return s.withLog(func(cfg *node.Config, log io.Writer) error {
		report, err := node.RestoreCopy(ctx, cfg, plan, log, commands...)
		if err != nil {
			return err
		}
		report.Removed = nil // the other nodes have their own node files
		s.app.Printf("%s%s", restoredText(plan), soleText(s.app, cfg, report))
		return nil
	})
}

func restoredText(plan *offsite.Plan) string {
	info := &plan.Copy.Info
	return fmt.Sprintf("Restored cluster %s as it was at %s.\n", info.ClusterID, info.StateAt.UTC().Format(time.RFC3339))
}

// restoreFromStorage implements "restore --recover", which is for a node whose configuration is
// written by hand.
func restoreFromStorage(ctx context.Context, a *cli.App, from *recoverFlags, config string) error {
	cfg, err := LoadConfig(config)
	if err != nil {
		return err
	}
	file, err := offsite.ReadRecoveryFile(from.file)
	if err != nil {
		return err
	}
	found, err := from.find(ctx, a, *file)
	if err != nil {
		return err
	}
	if err := refuseWhileAlive(ctx, file.ClusterID, oldAddresses(&found.Plan)); err != nil {
		return err
	}
	report, err := node.RestoreCopy(ctx, cfg, &found.Plan, a.Stderr)
	if err != nil {
		return err
	}
	document := map[string]any{
		"cluster_id": file.ClusterID, "node": cfg.NodeID,
		"backup_index": found.Copy.Info.AppliedIndex, "state_at": found.Copy.Info.StateAt,
	}
	addSole(document, report)
	return a.PrintResult(document, restoredText(&found.Plan)+soleText(a, cfg, report)+
		"Take the recovery file off this machine.\nStart it: "+StartCommand(config, cfg))
}
