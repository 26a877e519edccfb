package clustercmd

import (
	"cmp"
	"context"
	"encoding/hex"
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"cadastre/cluster/clusterpb"
	"cadastre/cmd/cadastre/cli"
)

// NewOperatorCommand returns the command "operator".
func NewOperatorCommand(a *cli.App) *cobra.Command {
	cmd := &cobra.Command{
		Use:   "operator",
		Short: "Revoke the certificates of staff users",
		Long: `Staff users identify themselves with certificates from "cadastre ca operator". These commands revoke
such certificates and list the revoked ones.`,
		Example: "  cadastre operator revoke bob --reason 'left the company'",
	}
	cmd.AddCommand(newOperatorRevokeCommand(a), newOperatorRevokedCommand(a))
	return cmd
}

func newOperatorRevokeCommand(a *cli.App) *cobra.Command {
	var (
		flags       cli.ConnFlags
		sum, reason string
	)
	cmd := &cobra.Command{
		Use:   "revoke NAME",
		Short: "Revoke a staff user's certificates",
		Long: `Revokes all certificates that were issued for the staff user so far, or the one with the SHA-256
fingerprint given. Every node refuses calls with them from then on, even on open connections. A
certificate issued afterwards is accepted. Revoking all also removes the address for the person's notices.`,
		Example: "  cadastre operator revoke bob --reason 'left the company'",
		Args:    cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			fingerprint, err := hex.DecodeString(strings.ReplaceAll(sum, ":", ""))
			if err != nil || (len(fingerprint) != 0 && len(fingerprint) != 32) {
				return &cli.UsageError{Reason: fmt.Sprintf("--sha256 %q: want the 64 hexadecimal digits of a fingerprint", sum)}
			}
			return flags.WithAdmin(cmd, func(ctx context.Context, client *cli.Client) error {
				request := &clusterpb.RevokeOperatorRequest{Name: args[0], Sha256: fingerprint, Reason: reason}
				if a.DryRun {
					return client.TryCall(ctx, &clusterpb.DryRunCallRequest{Call: &clusterpb.DryRunCallRequest_RevokeOperator{RevokeOperator: request}})
				}
				_, err := client.RevokeOperator(ctx, request)
				if err != nil {
					return cli.UserError(err)
				}
				return a.PrintResult(map[string]string{"revoked": args[0], "sha256": hex.EncodeToString(fingerprint)},
					fmt.Sprintf("Revoked %s of operator %s.", map[bool]string{true: "all certificates so far", false: "the certificate"}[sum == ""], args[0]))
			})
		},
	}
	flags.AddFlags(cmd)
	cmd.Flags().StringVar(&sum, "sha256", "", "fingerprint of the one certificate (default: all so far)")
	cmd.Flags().StringVar(&reason, "reason", "", "reason, recorded in the history")
	return cmd
}

func newOperatorRevokedCommand(a *cli.App) *cobra.Command {
	var flags cli.ConnFlags
	cmd := &cobra.Command{
		Use:     "revoked",
		Short:   "List the revoked certificates of staff users",
		Long:    "Lists what was revoked and when. An empty fingerprint stands for all certificates up to then.",
		Example: "  cadastre operator revoked",
		Args:    cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			response, err := cli.Call(cmd, &flags, (*cli.Client).ListRevoked, &clusterpb.ListRevokedRequest{})
			if err != nil {
				return err
			}
			rows, document := [][]string{{"OPERATOR", "REVOKED", "CERTIFICATE"}}, []map[string]string{}
			for _, r := range response.GetRevoked() {
				what := cmp.Or(hex.EncodeToString(r.GetSha256()), "all up to then")
				rows = append(rows, []string{r.GetName(), cli.FormatTime(r.GetRevokedAtMs()), what})
				document = append(document, map[string]string{"operator": r.GetName(), "revoked_at": cli.FormatTime(r.GetRevokedAtMs()), "sha256": hex.EncodeToString(r.GetSha256())})
			}
			return a.PrintList(map[string]any{"revoked": document}, rows, cli.FormatTable(rows))
		},
	}
	flags.AddFlags(cmd)
	return cmd
}
