package nodecmd

import (
	"fmt"

	"github.com/spf13/cobra"

	"cadastre/cmd/cadastre/cli"
	"cadastre/fsm/core"
	"cadastre/node"
	"cadastre/raftnode"
)

// maxListedCommands is the number of an entry's commands in text output; JSON has them all.
const maxListedCommands = 20

func newNodeSkipEntryCommand(a *cli.App) *cobra.Command {
	var (
		config string
		skip   raftnode.Skip
	)
	cmd := &cobra.Command{
		Use:   "skip-entry --config FILE --index N [--digest D]",
		Short: "Make a stopped node skip a log entry that crashes it",
		Long: `For a Raft log entry that triggers a bug, so that most nodes crash on it, and crash again at each
start. The last line of a node's log names the entry and its digest. Without --digest
this shows what the entry holds and changes nothing.

Go node by node, replicas too: stop one, run this, start it, and wait until it answers DNS. None of the
entry's commands takes effect. Afterwards periods stand still, and the entry's registrars and any job
that fails are stopped, until you run "cadastre periods resume". A node that has applied the entry refuses: rebuild it from
the others once they run. If most nodes have applied it, do not skip it: run their version of the program on the others.`,
		Example: "  cadastre node skip-entry --config n1.toml --index 81234\n  cadastre node skip-entry --config n1.toml --index 81234 --digest 90f3b1c2d4e5a687",
		Args:    cobra.NoArgs,
		RunE: func(*cobra.Command, []string) error {
			if skip.Index == 0 {
				return &cli.UsageError{Reason: "--index is required: the number of the entry to skip"}
			}
			cfg, err := LoadConfig(config)
			if err != nil {
				return err
			}
			return skipEntry(a, cfg, skip)
		},
	}
	cmd.Flags().StringVar(&config, "config", "", "the node's configuration file")
	cmd.Flags().Uint64Var(&skip.Index, "index", 0, "the index of the entry in the log")
	cmd.Flags().StringVar(&skip.Digest, "digest", "", "the digest of the entry, as logged by the node that crashed on it")
	return cmd
}

// skippedCommand is a command of an entry, without its content.
type skippedCommand struct {
	Verb   string `json:"verb"`
	Actor  string `json:"actor"`
	CLTRID string `json:"cltrid"`
}

func skipEntry(a *cli.App, cfg *node.Config, skip raftnode.Skip) error {
	digest := skip.Digest
	if a.DryRun {
		skip.Digest = "" // without it, the entry is only read
	}
	entry, err := node.SkipEntry(cfg, skip)
	if err != nil {
		return err
	}
	if a.DryRun && digest != "" && digest != entry.Digest && !entry.WasSkipped {
		return fmt.Errorf("--digest %s: entry %d has the digest %s here; check the index", digest, skip.Index, entry.Digest)
	}
	document := map[string]any{"node": cfg.NodeID, "index": skip.Index, "digest": entry.Digest, "skipped": entry.IsSkipped}
	if entry.WasSkipped {
		return a.PrintResult(document, fmt.Sprintf("Node %s has skipped entry %d already.", cfg.NodeID, skip.Index))
	}
	commands := []skippedCommand{}
	for _, c := range entry.Commands {
		commands = append(commands, skippedCommand{Verb: core.Verb(c), Actor: c.GetActor().GetId(), CLTRID: c.GetCltrid()})
	}
	document["commands"] = commands
	if !entry.IsSkipped {
		return a.PrintResult(document,
			fmt.Sprintf("Entry %d holds:\n%s\nNothing was changed. To skip it, add --digest %s", skip.Index, commandsText(commands), entry.Digest))
	}
	return a.PrintResult(document,
		fmt.Sprintf("Node %s skips entry %d. Start it, wait until it answers DNS, and go on with the next node. After the last, see: cadastre periods status",
			cfg.NodeID, skip.Index))
}

func commandsText(commands []skippedCommand) string {
	rows := [][]string{{"COMMAND", "BY", "CLTRID"}}
	for _, c := range commands[:min(len(commands), maxListedCommands)] {
		rows = append(rows, []string{c.Verb, c.Actor, c.CLTRID})
	}
	text := cli.FormatTable(rows)
	if more := len(commands) - maxListedCommands; more > 0 {
		text += fmt.Sprintf("\nand %d more", more)
	}
	return text
}
