package escrowcmd

import (
	"github.com/spf13/cobra"

	"cadastre/cmd/cadastre/cli"
)

// NewEscrowCommand returns the command "escrow".
func NewEscrowCommand(a *cli.App) *cobra.Command {
	cmd := &cobra.Command{
		Use:   "escrow",
		Short: "Write, check and send a TLD's escrow deposits",
		Long: `A deposit (RFC 8909, RFC 9022) holds a TLD's domains and all objects that they use, so that an
escrow agent or a successor can rebuild the registry. It contains no passwords, transfer codes or
private keys.`,
		Example: "  cadastre escrow write example --out /tmp --plain --all-registrars\n  cadastre escrow verify /tmp/example_2027-03-01_full_S1_R0.xml",
	}
	cmd.AddCommand(newEscrowWriteCommand(a), newEscrowVerifyCommand(a), newEscrowStatusCommand(a), newEscrowSendCommand(a))
	return cmd
}
