package staffcmd

import (
	"cmp"

	"github.com/spf13/cobra"

	"cadastre/admin/jsondoc"
	"cadastre/cluster/clusterpb"
	"cadastre/cmd/cadastre/cli"
	"cadastre/fsm/fsmpb"
)

// NewSecretCommand returns the command "secret".
func NewSecretCommand(a *cli.App) *cobra.Command {
	flags := &cli.ConnFlags{}
	cmd := &cobra.Command{
		Use:   "secret",
		Short: "List and end links, invitations, tokens and transfer codes",
		Long: `Whoever knows one of these secrets has the right that it was made for. The registry keeps only their hashes,
and so cannot show them. See docs/reference/secrets.md.`,
		Example: "  cadastre secret list --about shop.example\n  cadastre secret end transfer-code:shop.example --reason 'sent to the wrong address'",
	}
	flags.AddFlags(cmd)
	cmd.AddCommand(newSecretListCommand(a, flags), newSecretEndCommand(a, flags))
	return cmd
}

func newSecretListCommand(a *cli.App, flags *cli.ConnFlags) *cobra.Command {
	var request clusterpb.SecretsRequest
	cmd := &cobra.Command{
		Use:   "list",
		Short: "List the secrets that still work",
		Long: `Lists who made each secret, for whom and for what. The kinds are token, console-link, invitation, login-link,
verification-link, application-link, offer, transfer-code and contact-code. Of transfer codes, it lists those of
the house registrar's names, and that of the domain or contact that --about names.`,
		Example: "  cadastre secret list --kind invitation\n  cadastre secret list --about shop.example",
		Args:    cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			listed, err := cli.Call(cmd, flags, (*cli.Client).Secrets, &request)
			if err != nil {
				return err
			}
			rows := [][]string{{"ID", "HOLDER", "REGISTRAR", "FOR", "CREATED BY", "CREATED", "EXPIRES"}}
			documents := []jsondoc.Secret{}
			for _, secret := range listed.GetSecrets() {
				d := jsondoc.SecretOf(secret)
				documents = append(documents, d)
				rows = append(rows, []string{d.ID, d.Holder, d.Registrar, d.Purpose, d.CreatedBy, d.CreatedAt, cmp.Or(d.ExpiresAt, "never")})
			}
			if len(documents) == 0 {
				return a.PrintList(documents, rows, "There are no such secrets.")
			}
			return a.PrintList(documents, rows, a.FormatNameTable(rows))
		},
	}
	cmd.Flags().StringVar(&request.Kind, "kind", "", "only secrets of this kind")
	cmd.Flags().StringVar(&request.About, "about", "", "only those of this person, contact, registrar or domain")
	return cmd
}

func newSecretEndCommand(a *cli.App, flags *cli.ConnFlags) *cobra.Command {
	var reason string
	cmd := &cobra.Command{
		Use:   "end ID",
		Short: "End a secret for good",
		Long: `Ends the secret with an id from "cadastre secret list", at once and on all nodes. Tokens, invitations and links to
the console need the role keeper, and all others the role support. The registrar is told when a transfer code ends.`,
		Example: "  cadastre secret end transfer-code:shop.example --reason 'sent to the wrong address'",
		Args:    cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			command := &fsmpb.Command{Reason: reason, Body: &fsmpb.Command_SecretEnd{SecretEnd: &fsmpb.SecretEnd{Id: args[0]}}}
			return flags.CommitAndPrint(a, cmd, command, map[string]any{"id": args[0]}, "Ended "+args[0]+".")
		},
	}
	cmd.Flags().StringVar(&reason, "reason", "", "reason, recorded in the history; of a transfer code, the registrar sees it")
	return cmd
}
