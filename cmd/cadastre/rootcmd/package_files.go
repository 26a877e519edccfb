package rootcmd

import (
	"errors"
	"fmt"
	"net/netip"
	"os"
	"path/filepath"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/cobra/doc"

	"cadastre/cluster/identity"
	"cadastre/cmd/cadastre/cli"
	"cadastre/cmd/cadastre/nodecmd"
	"cadastre/node"
)

// newPackageFilesCommand returns a hidden command for `make package` and `make install`. The
// program writes these files because only it knows its commands.
func newPackageFilesCommand(a *cli.App) *cobra.Command {
	var date string
	cmd := &cobra.Command{
		Use:     "package-files DIR",
		Short:   "Write manual pages, shell completion and an example configuration",
		Long:    "Writes what packages hold beside the program: manual pages, completion for shells and an example configuration.",
		Example: "  cadastre package-files build",
		Hidden:  true,
		Args:    cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			builtAt, err := time.Parse(time.DateOnly, date)
			if err != nil {
				return &cli.UsageError{Reason: fmt.Sprintf("--date %s: want a date such as 2026-12-31", date)}
			}
			return writePackageFiles(cmd.Root(), args[0], builtAt)
		},
	}
	cmd.Flags().StringVar(&date, "date", time.Now().UTC().Format(time.DateOnly), "date of the manual pages")
	return cmd
}

func writePackageFiles(root *cobra.Command, dir string, builtAt time.Time) error {
	root.InitDefaultCompletionCmd()
	root.DisableAutoGenTag = true
	pages := filepath.Join(dir, "man")
	if err := errors.Join(os.MkdirAll(pages, 0o755), os.MkdirAll(filepath.Join(dir, "completion"), 0o755)); err != nil {
		return err
	}
	header := &doc.GenManHeader{Title: "CADASTRE", Section: "1", Date: &builtAt, Source: "Cadastre " + node.Version, Manual: "Cadastre"}
	if err := doc.GenManTree(root, header, pages); err != nil {
		return fmt.Errorf("write the manual pages: %w", err)
	}
	example := nodecmd.ConfigText(&nodecmd.ConfigValues{
		Node: "n1", Address: netip.AddrFrom4([4]byte{192, 0, 2, 1}), State: nodecmd.SetupDataDir + "/state", TLS: identity.PathsIn(nodecmd.SetupDataDir+"/tls", "n1"),
		GossipKey: filepath.Join(nodecmd.SetupDataDir, "tls", identity.GossipKeyFile), Seal: filepath.Join(nodecmd.SetupConfigDir, nodecmd.SetupSealFile),
	})
	return errors.Join(
		root.GenBashCompletionFileV2(filepath.Join(dir, "completion", "cadastre.bash"), true),
		root.GenZshCompletionFile(filepath.Join(dir, "completion", "_cadastre")),
		root.GenFishCompletionFile(filepath.Join(dir, "completion", "cadastre.fish"), true),
		os.WriteFile(filepath.Join(dir, "node.toml"), []byte(example), 0o644),
	)
}
