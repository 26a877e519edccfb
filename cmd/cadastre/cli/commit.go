package cli

import (
	"context"

	"github.com/spf13/cobra"

	"cadastre/fsm/fsmpb"
)

// CommitAndPrint connects, commits the command and prints the text, or for --json the document, to
// which it adds "raft_index".
func (f *ConnFlags) CommitAndPrint(a *App, cmd *cobra.Command, command *fsmpb.Command, document map[string]any, text string) error {
	return f.WithAdmin(cmd, func(ctx context.Context, client *Client) error {
		result, err := client.Commit(ctx, command)
		if err != nil {
			return err
		}
		document["raft_index"] = result.GetIndex()
		return a.PrintResult(document, text)
	})
}
