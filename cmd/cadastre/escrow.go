package main

import (
	"github.com/spf13/cobra"
)

func newEscrowCommand(a *app) *cobra.Command {
	cmd := &cobra.Command{
		Use:   "escrow",
		Short: "Write, check and send a TLD's escrow deposits",
		Long: `Deposits (RFC 8909, RFC 9022) hold the names of a TLD with all that they use, for escrow agents and for whoever has to rebuild the registry.
They have no passwords, authorisation information or private keys.`,
		Example: "  cadastre escrow write example --dev /tmp/cadastre --out /tmp --plain\n  cadastre escrow verify /tmp/example_2027-03-01_full_S1_R0.xml",
	}
	cmd.AddCommand(newEscrowWriteCommand(a), newEscrowVerifyCommand(a), newEscrowStatusCommand(a), newEscrowSendCommand(a))
	return cmd
}
