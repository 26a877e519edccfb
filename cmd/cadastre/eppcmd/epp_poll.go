package eppcmd

import (
	"github.com/spf13/cobra"

	"cadastre/cmd/cadastre/cli"
	"cadastre/epp/eppxml"
)

func newEPPPollCommand(a *cli.App, flags *eppFlags) *cobra.Command {
	cmd := &cobra.Command{
		Use: "poll", Short: "Read the first message of the queue",
		Long: `Shows the first message that waits for you: a change to your objects by others or by the registry. It stays first
until you acknowledge it with its number.`,
		Example: `  cadastre epp poll
  cadastre epp poll ack 1`,
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			return eppSend(cmd.Context(), a, flags, &eppxml.Poll{Op: eppxml.PollRequest})
		},
	}
	cmd.AddCommand(&cobra.Command{
		Use: "ack ID", Short: "Take the first message out of the queue",
		Long:    "Removes the first message from the queue. ID is its number.",
		Example: "  cadastre epp poll ack 1",
		Args:    cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			return eppSend(cmd.Context(), a, flags, &eppxml.Poll{Op: eppxml.PollAck, MsgID: args[0]})
		},
	})
	return cmd
}
