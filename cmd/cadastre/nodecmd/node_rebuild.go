package nodecmd

import (
	"context"
	"fmt"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"cadastre/cmd/cadastre/cli"
	"cadastre/node"
)

// RebuildOptions are the flags of `node rebuild`.
type RebuildOptions struct {
	Conn                 cli.ConnFlags
	config, role, reason string
	dryRun, keep         bool
}

func newNodeRebuildCommand(a *cli.App) *cobra.Command {
	var o RebuildOptions
	cmd := &cobra.Command{
		Use:   "rebuild --config FILE --addr PEER",
		Short: "Rebuild a stopped node from the other nodes",
		Long: `Rebuilds a node whose disk failed, whose data is damaged, or that stopped because its data differs
from the others' (it is "fenced"). Run it on that node's machine, with a staff certificate and the
address of any other node. The node keeps its id, certificate, addresses and role. Only after
"cadastre cluster remove" does it need a new certificate, and the command then says how to issue it.

The command removes the node from the cluster, moves its database and log aside, joins again, copies
the database from the nearest node and verifies every row. Only then does it delete the old data, so
the data directory needs space for twice the database. With --dry-run, it only shows the plan.

It is refused while the node runs, if the node is the only voter, or if the other reachable voters
are not a majority. If it is interrupted, run it again. The node does not start until the rebuild is
complete.`,
		Example: "  cadastre node rebuild --config n3.toml --addr 192.0.2.10:7947 --ca alice/ca.crt --cert alice/alice.crt --key alice/alice.key --dry-run",
		Args:    cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			cfg, err := LoadConfig(o.config)
			if err != nil {
				return err
			}
			return rebuildNode(cmd.Context(), a, cfg, &o)
		},
	}
	o.Conn.AddFlags(cmd)
	cmd.Flags().StringVar(&o.config, "config", "", "the node's configuration file")
	cmd.Flags().BoolVar(&o.dryRun, "dry-run", false, "only show the plan, and whether it would be refused")
	cmd.Flags().BoolVar(&o.keep, "keep-damaged", false, "keep the old data in the data directory for inspection")
	cmd.Flags().StringVar(&o.role, "role", "", "voter or replica, if the cluster does not know the node any more (default: what it was)")
	cmd.Flags().StringVar(&o.reason, "reason", "", "reason, recorded in the history")
	return cmd
}

func rebuildNode(ctx context.Context, a *cli.App, cfg *node.Config, o *RebuildOptions) error {
	r, done, err := PrepareRebuild(ctx, a, cfg, o)
	if err != nil {
		return err
	}
	defer done()
	document := map[string]any{
		"node": cfg.NodeID, "role": r.Journal.Role, "aside": r.Journal.Aside, "from": r.peer, "step": string(r.Journal.Step), "rebuilt": false,
	}
	if o.dryRun {
		found, err := r.look(ctx)
		if err != nil {
			return err
		}
		return a.PrintResult(document, r.explain(found))
	}
	if r.Journal.Step == node.RebuildPlanned {
		if err := r.Journal.Write(cfg); err != nil {
			return err
		}
	}
	if err := r.Run(ctx); err != nil {
		return err
	}
	if err := r.Journal.Finish(cfg, o.keep); err != nil {
		return err
	}
	document["step"], document["rebuilt"] = string(node.RebuildVerified), true
	kept := ""
	if o.keep {
		kept = fmt.Sprintf(" What was damaged is in %s.", r.Journal.Aside)
	}
	return a.PrintResult(document, fmt.Sprintf("Node %s has a new, verified state and is a %s again; a voter gets its vote once it is well.%s Start it: %s",
		cfg.NodeID, r.Journal.Role, kept, StartCommand(o.config, cfg)))
}

// PrepareRebuild connects, locks the folder, and finds what an earlier attempt left or
// whether a new one may begin.
func PrepareRebuild(ctx context.Context, a *cli.App, cfg *node.Config, o *RebuildOptions) (_ *rebuild, done func(), err error) {
	stopped, err := node.HoldStopped(ctx, cfg, a.Stderr, o.dryRun)
	if err != nil {
		return nil, nil, err
	}
	client, err := o.Conn.Dial(ctx)
	if err != nil {
		stopped.Release()
		return nil, nil, err
	}
	done = func() {
		client.Close()
		stopped.Release()
	}
	if err := stopped.CheckCertificate(ctx, client.Address); err != nil {
		done()
		return nil, nil, err
	}
	r := &rebuild{cfg: cfg, node: stopped, client: client, peer: client.Address, reason: o.reason, progress: a.ShowSeed}
	if r.reason == "" {
		r.reason = "rebuilt from its peers"
	}
	if r.Journal, err = node.ReadRebuild(cfg); err == nil && (r.Journal == nil || r.Journal.Step == node.RebuildPlanned) {
		err = r.begin(ctx, o.role)
	}
	if err != nil {
		done()
		return nil, nil, err
	}
	return r, done, nil
}

// begin makes a new journal if the cluster can do without the node. A journal of a removal
// that may or may not have happened keeps the role that the node had.
func (r *rebuild) begin(ctx context.Context, role string) error {
	found, err := r.look(ctx)
	if err != nil {
		return err
	}
	if err := found.refuse(r.cfg.NodeID); err != nil {
		return err
	}
	if r.Journal != nil {
		return nil
	}
	if role == "" {
		role = found.role
	}
	if role == "" {
		return &cli.UsageError{Reason: fmt.Sprintf("the cluster does not know node %s any more: give --role voter or --role replica", r.cfg.NodeID)}
	}
	if _, err := cli.ParseRole(role); err != nil {
		return err
	}
	r.Journal = &node.RebuildJournal{
		Node: r.cfg.NodeID, Role: role, Step: node.RebuildPlanned, Aside: "damaged-" + time.Now().UTC().Format("20060102T150405Z"),
	}
	return nil
}

// explain tells what would be done.
func (r *rebuild) explain(found *rebuildFindings) string {
	marks := func(step node.RebuildStep) string {
		if rebuildIsDone(r.Journal.Step, step) {
			return "[done]"
		}
		return "[    ]"
	}
	lines := []string{
		fmt.Sprintf("Node %s is to be rebuilt as a %s, from the nearest of %s. %s leads; %d of the %d other voters answer.",
			r.cfg.NodeID, r.Journal.Role, strings.Join(found.sources, ", "), found.leader, found.answer, found.voters),
		fmt.Sprintf("  1. %s the cluster removes it, so that its old votes and log no longer count", marks(node.RebuildRemoved)),
		fmt.Sprintf("  2. %s the cluster makes a token for it", marks(node.RebuildInvited)),
		fmt.Sprintf("  3. %s its state and log in %s are moved to the subdirectory %s", marks(node.RebuildAside), r.cfg.DataDir, r.Journal.Aside),
		fmt.Sprintf("  4. %s it joins under its id and fetches the state; what arrives is checked against its hash", marks(node.RebuildFetched)),
		fmt.Sprintf("  5. %s the new state is read back from the disk and verified row by row", marks(node.RebuildVerified)),
		fmt.Sprintf("  6. [    ] %s is removed", r.Journal.Aside),
		"Nothing was changed.",
	}
	return strings.Join(lines, "\n")
}
