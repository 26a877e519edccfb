package nodecmd

import (
	"context"
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"cadastre/cmd/cadastre/cli"
	"cadastre/node"
	"cadastre/query/holds"
)

// NewNodeCommand returns the command "node".
func NewNodeCommand(a *cli.App) *cobra.Command {
	cmd := &cobra.Command{
		Use:     "node",
		Short:   "Drain a node, or verify or repair its data",
		Long:    "Works on the files of the node on this machine. Except for drain and undrain, the node must be stopped.",
		Example: "  cadastre node verify --config n1.toml",
	}
	cmd.AddCommand(newNodeDrainCommand(a), newNodeUndrainCommand(a), newNodeVerifyCommand(a), newNodeRebuildCommand(a), newNodeSkipEntryCommand(a))
	return cmd
}

func newNodeVerifyCommand(a *cli.App) *cobra.Command {
	var config string
	cmd := &cobra.Command{
		Use:   "verify --config FILE",
		Short: "Check the data of a stopped node",
		Long: `Recomputes the state hash from all rows and compares it with the stored hash. It also reads the
whole Raft log. It changes nothing. Two nodes with the same state hash at the same applied index
have the same data.`,
		Example: "  cadastre node verify --config n1.toml --json",
		Args:    cobra.NoArgs,
		RunE: func(*cobra.Command, []string) error {
			cfg, err := LoadConfig(config)
			if err != nil {
				return err
			}
			held, err := node.Inspect(cfg, a.Stderr)
			if err != nil {
				return err
			}
			return a.PrintResult(heldDocument(cfg, held), heldText(cfg, held)+"\nThe data is sound: its rows give its state hash, and the log is complete.")
		},
	}
	cmd.Flags().StringVar(&config, "config", "", "the node's configuration file")
	return cmd
}

// heldDocument is what a stopped node holds, for programs.
func heldDocument(cfg *node.Config, h *node.Held) map[string]any {
	term, index := h.Log.LastPosition()
	return map[string]any{
		"node": cfg.NodeID, "cluster_id": h.State.ClusterID, "applied_index": h.State.AppliedIndex, "applied_term": h.State.AppliedTerm,
		"state_hash": fmt.Sprintf("%x", h.State.StateHash), "log_first_index": h.Log.FirstLogIndex, "log_last_index": h.Log.LastLogIndex,
		"last_term": term, "last_index": index, "current_term": h.Log.CurrentTerm, "voters": cli.NonNil(h.Log.Voters()),
	}
}

// heldText is what a stopped node holds, for people.
func heldText(cfg *node.Config, h *node.Held) string {
	term, index := h.Log.LastPosition()
	return cli.FormatTable([][]string{
		{"node", cfg.NodeID},
		{"cluster", h.State.ClusterID},
		{"applied index", fmt.Sprintf("%d of term %d", h.State.AppliedIndex, h.State.AppliedTerm)},
		{"state hash", fmt.Sprintf("%x", h.State.StateHash)},
		{"log", fmt.Sprintf("entries %d to %d", h.Log.FirstLogIndex, h.Log.LastLogIndex)},
		{"last entry", fmt.Sprintf("term %d, index %d", term, index)},
		{"current term", fmt.Sprint(h.Log.CurrentTerm)},
		{"voters", strings.Join(h.Log.Voters(), ", ")},
	})
}

// NewClusterRecoverCommand returns the command "recover".
func NewClusterRecoverCommand(a *cli.App) *cobra.Command {
	var (
		config string
		yes    bool
		peers  []string
		flags  cli.ConnFlags
	)
	cmd := &cobra.Command{
		Use:   "recover --config FILE | --peer NODE=ADDR",
		Short: "Recover from a permanently lost majority, or after all addresses changed",
		Long: `Recovers a cluster after most voters were lost with their data. Without --yes, it only shows what
this stopped node holds. Run it on every surviving node and choose the one with the highest last
term, and among those the one with the highest last index.

With --yes, that node becomes the only member. All entries in its log become committed, even those
that the old cluster never committed. Changes that only the lost nodes held are lost. Empty the data
directories of the other nodes and join them again.

Never do this on two nodes, and never start the lost nodes on their old data. Either would run two
registries under one name.

With --peer, the command does something else. Use it when all nodes run but have new addresses and
cannot find each other. It gives the new addresses to the running node that you connect to, which
passes them on. It writes nothing and removes no node.`,
		Example: "  cadastre cluster recover --config n1.toml\n  cadastre cluster recover --config n1.toml --yes\n  cadastre cluster recover --peer n2=192.0.2.12:7947 --peer n3=192.0.2.13:7947 --context prod",
		Args:    cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if len(peers) > 0 && a.DryRun {
				return &cli.UsageError{Reason: "--peer has no dry run: it writes nothing and removes no node"}
			}
			if len(peers) > 0 {
				return findPeers(a, cmd, &flags, peers)
			}
			cfg, err := LoadConfig(config)
			if err != nil {
				return err
			}
			return recoverCluster(cmd.Context(), a, cfg, config, yes && !a.DryRun)
		},
	}
	cmd.Flags().StringVar(&config, "config", "", "the node's configuration file")
	cmd.Flags().BoolVar(&yes, "yes", false, "do it")
	cmd.Flags().StringArrayVar(&peers, "peer", nil, "NODE=ADDR: the new grpc address of another node, for a running node; once for each")
	flags.AddFlags(cmd)
	cmd.MarkFlagsMutuallyExclusive("peer", "yes")
	cmd.MarkFlagsMutuallyExclusive("peer", "config")
	return cmd
}

func recoverCluster(ctx context.Context, a *cli.App, cfg *node.Config, configPath string, yes bool) error {
	if !yes {
		held, err := node.Inspect(cfg, a.Stderr)
		if err != nil {
			return err
		}
		document := heldDocument(cfg, held)
		document["recovered"] = false
		return a.PrintResult(document, heldText(cfg, held)+fmt.Sprintf(`
Nothing was changed. Run this on every survivor; the highest last term, then the highest last
index, marks the best one. With --yes, this node becomes the only one, and the %d entries of its
log after the applied index become committed, whether the cluster had committed them or not.`, held.BeyondState()))
	}
	held, report, err := node.Recover(ctx, cfg, a.Stderr)
	if err != nil {
		return err
	}
	document := heldDocument(cfg, held)
	document["recovered"] = true
	addSole(document, report)
	return a.PrintResult(document, heldText(cfg, held)+fmt.Sprintf("\nNode %s is the only member now; %d entries of its log beyond its state became committed.\n%sStart it: %s",
		cfg.NodeID, report.Committed, soleText(a, cfg, report), StartCommand(configPath, cfg)))
}

// soleText is what the operator has to know and do before the node is started.
func soleText(a *cli.App, cfg *node.Config, r *node.RecoveryReport) string {
	text := ""
	if len(r.Removed) > 0 {
		text += fmt.Sprintf("No longer members: %s. On each, empty the data directory and join again with a new token.\n", strings.Join(r.Removed, ", "))
	}
	if r.RepeatedErasures > 0 {
		text += fmt.Sprintf("Erasures of personal data that were repeated: %d, from %s.\n", r.RepeatedErasures, strings.Join(r.ErasureLists, ", "))
	}
	if len(r.UnknownErased) > 0 {
		text += fmt.Sprintf("These erased contacts are newer than the data, so older texts that quote their people are back: %s. Remove such texts with `cadastre note erase`.\n",
			strings.Join(r.UnknownErased, ", "))
	}
	text += holdsText(a, *r.Periods) + describeLostTime(a, r)
	if r.HoldsLogins {
		text += "Staff now need a new login from the CA, which \"cadastre setup --recover\", \"cadastre ca renew\" and \"cadastre ca operator\" make.\n"
	}
	if r.HoldsLogins && len(r.Administrators) > 0 {
		text += fmt.Sprintf("One of these administrators can then let the others in again: %s.\n", cli.Printable(strings.Join(r.Administrators, ", ")))
	}
	for _, number := range r.StoppedPlans {
		text += fmt.Sprintf("Plan %d was running and is now stopped. Look at `cadastre plan show %[1]d`, and repeat its command if it is to go on.\n", number)
	}
	if r.Trusted > 0 {
		text += fmt.Sprintf("The cluster now trusts the CAs in %s, which differ from those it trusted before.\n", cfg.TLS.CA)
	}
	if r.Trusted > 1 {
		text += "One of them predates the last rotation: if you had finished that rotation, run `cadastre ca rotate --finish` again.\n"
	}
	for _, k := range r.AdoptedKeys {
		text += fmt.Sprintf("%s %d of %s is now %s.\n", k.Role, k.Tag, k.TLD, k.State)
	}
	for _, zone := range r.SignedZones {
		text += fmt.Sprintf("The data has %s unsigned, but the parent may point to its keys. It is now signed, with NSEC3 and opt-out: apply your policy again if its [signing] differs.\n", zone)
	}
	for _, problem := range r.KeyProblems {
		text += problem + "\n"
	}
	if len(r.MissingKeys) > 0 {
		text += fmt.Sprintf("Keys of zones that are not here: %s. Restore your copy of the keys directory to %s before you start the node, or these zones are not published.\n"+
			"If a key was rolled after the backup, the copy must be in place before this command runs: run it again.\n",
			strings.Join(r.MissingKeys, ", "), cfg.KeysDir())
		if cfg.Keys.PKCS11.Module != "" {
			text += "The HSM does not have these keys. If they were kept there, restore them from the HSM's own backup.\n"
		}
	}
	return text
}

// addSole adds to the answer for programs what became of the state.
func addSole(document map[string]any, r *node.RecoveryReport) {
	document["repeated_erasures"], document["erasure_lists"] = r.RepeatedErasures, cli.NonNil(r.ErasureLists)
	document["removed"], document["trusted_authorities"], document["missing_keys"] = cli.NonNil(r.Removed), r.Trusted, cli.NonNil(r.MissingKeys)
	document["adopted_keys"], document["key_problems"] = append([]node.AdoptedKey{}, r.AdoptedKeys...), cli.NonNil(r.KeyProblems)
	document["stopped_plans"] = append([]uint64{}, r.StoppedPlans...)
	document["unknown_erased_contacts"] = cli.NonNil(r.UnknownErased)
	document["signed_zones"] = cli.NonNil(r.SignedZones)
	document["holds"], document["periods"] = holds.All(), r.Periods
	document["lost_time"] = r.LostTime
}
