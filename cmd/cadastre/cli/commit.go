package cli

import (
	"context"

	"github.com/spf13/cobra"

	"cadastre/fsm/fsmpb"
)

// CommitAndPrint connects, commits the command and prints the text. With --json it prints the
// document instead, and adds "raft_index" to it.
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
