package staffcmd

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"cadastre/cluster/clusterpb"
	"cadastre/cmd/cadastre/cli"
	"cadastre/fsm/fsmpb"
	"cadastre/registry"
)

// NewAPICommand returns the command "api".
func NewAPICommand(a *cli.App) *cobra.Command {
	flags := &cli.ConnFlags{}
	cmd := &cobra.Command{
		Use:     "api",
		Short:   "Manage access to the HTTP API",
		Long:    "The API runs on the nodes whose configuration has [api] listen. See docs/api.md.",
		Example: "  cadastre api token create --person accounting",
	}
	token := &cobra.Command{
		Use:   "token",
		Short: "Create, list and revoke API tokens",
		Long: `A token lets a program act as a person, with that person's present roles. Everybody manages their own
tokens. A keeper manages those of everybody, and a registrar's manager those of the colleagues.`,
		Example: "  cadastre api token list",
	}
	flags.AddFlags(cmd)
	token.AddCommand(newAPITokenCreateCommand(a, flags), newAPITokenListCommand(a, flags), newAPITokenRevokeCommand(a, flags), newAPITokenResumeCommand(a, flags))
	cmd.AddCommand(token)
	return cmd
}

func newAPITokenCreateCommand(a *cli.App, flags *cli.ConnFlags) *cobra.Command {
	var (
		create          fsmpb.APITokenCreate
		expires, reason string
		from            []string
	)
	cmd := &cobra.Command{
		Use:   "create --person NAME",
		Short: "Create an API token and print it once",
		Long: `Prints a token that a program sends as "Authorization: Bearer TOKEN". The cluster keeps only its hash.
It ends when it expires or is revoked, and when its person is removed or loses a certificate.

Give each program a person of its own, with only the roles that it needs: see "cadastre person set".
If the rule "people" asks for a second person, a token for somebody else works once it is approved.`,
		Example: "  cadastre api token create --person accounting --expires 1y --from 192.0.2.0/24\n  cadastre api token create --person monitor --read-only --json",
		Args:    cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			after, err := cli.ParseSpan(expires)
			if err != nil {
				return err
			}
			now := time.Now().UTC()
			create.LifetimeSeconds = uint64(after(now).Sub(now) / time.Second)
			if cmd.Flags().Changed("from") && len(from) == 0 {
				return &cli.UsageError{Reason: "--from is empty; leave it out to allow any address"}
			}
			if create.Networks, err = registry.ParseAPITokenNetworks(from); err != nil {
				return &cli.UsageError{Reason: "--from: " + err.Error()}
			}
			return flags.WithAdmin(cmd, func(ctx context.Context, client *cli.Client) error {
				if err := findTokenOwner(ctx, client, &create); err != nil {
					return err
				}
				return createAPIToken(ctx, a, client, &create, reason)
			})
		},
	}
	f := cmd.Flags()
	f.StringVar(&create.Name, "person", "", "the person as whom the token acts")
	f.StringVar(&create.Registrar, "registrar", "", "registrar for which the person works, if several people have the name")
	f.StringVar(&expires, "expires", fmt.Sprint(registry.DefaultAPITokenDays, "d"), "how long the token lasts, such as 12h, 90d or 1y; at most 5y")
	f.StringSliceVar(&from, "from", nil, "network or address from which the token may be used (repeatable; default: any)")
	f.BoolVar(&create.ReadOnly, "read-only", false, "allow only requests that change nothing")
	f.StringVar(&create.Label, "label", "", "what the token is for, shown in the list")
	f.StringVar(&reason, "reason", "", "reason, recorded in the history")
	return cmd
}

// findTokenOwner fills in the registrar of a person who is given by name alone. If a staff user and
// a registrar's user have the same name, the staff user is meant.
func findTokenOwner(ctx context.Context, client *cli.Client, create *fsmpb.APITokenCreate) error {
	listed, err := client.APITokens(ctx, &clusterpb.APITokensRequest{})
	switch {
	case err != nil:
		return cli.UserError(err)
	case create.GetName() == "":
		return &cli.UsageError{Reason: "--person is missing: say as whom the token acts; you are " + listed.GetCallerName()}
	case create.GetRegistrar() != "":
		return nil
	case listed.GetCallerRegistrar() != "" || create.GetName() == listed.GetCallerName():
		create.Registrar = listed.GetCallerRegistrar()
		return nil
	}
	people, err := client.ListPeople(ctx, &clusterpb.ListPeopleRequest{})
	if err != nil {
		return cli.UserError(err)
	}
	var employers []string
	for _, p := range people.GetPeople() {
		if p.GetName() == create.GetName() {
			employers = append(employers, p.GetRegistrar())
		}
	}
	if len(employers) > 1 && employers[0] != "" {
		return &cli.UsageError{Reason: fmt.Sprintf("%s each have a person %s: give --registrar", strings.Join(employers, " and "), create.GetName())}
	}
	if len(employers) > 0 {
		create.Registrar = employers[0]
	}
	return nil
}

// createAPIToken creates a token and prints it. It prints the token even if that still needs a
// second person's approval, because it cannot be printed later.
func createAPIToken(ctx context.Context, a *cli.App, client *cli.Client, create *fsmpb.APITokenCreate, reason string) error {
	var secret [registry.LoginSecretOctets]byte
	_, _ = rand.Read(secret[:]) // never fails: crypto/rand ends the process instead
	token, sum := registry.FormatAPIToken(registry.RegistrarID(create.GetRegistrar()), create.GetName(), secret)
	create.TokenSha256 = sum
	result, err := client.Commit(ctx, &fsmpb.Command{Reason: reason, Body: &fsmpb.Command_ApiTokenCreate{ApiTokenCreate: create}})
	if err != nil && !errors.Is(err, registry.CodeSecondPerson) {
		return err
	}
	return cmp.Or(a.PrintResult(map[string]any{
		"token": token, "id": registry.APITokenID(sum), "person": create.GetName(),
		"registrar": create.GetRegistrar(), "expires_at": cli.FormatTime(result.GetExpiresAtMs()),
	}, token), err)
}

// apiTokenDocument is a row of "api token list".
type apiTokenDocument struct {
	ID        string   `json:"id"`
	Person    string   `json:"person"`
	Registrar string   `json:"registrar"`
	Label     string   `json:"label"`
	State     string   `json:"state"`
	ReadOnly  bool     `json:"read_only"`
	From      []string `json:"from"`
	CreatedBy string   `json:"created_by"`
	CreatedAt string   `json:"created_at"`
	ExpiresAt string   `json:"expires_at"`
}

func newAPITokenListCommand(a *cli.App, flags *cli.ConnFlags) *cobra.Command {
	return &cobra.Command{
		Use:     "list",
		Short:   "List the API tokens",
		Long:    "Lists the tokens without their secrets. Staff see all of them, a manager those of the registrar, and others their own.",
		Example: "  cadastre api token list",
		Args:    cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			listed, err := cli.Call(cmd, flags, (*cli.Client).APITokens, &clusterpb.APITokensRequest{})
			if err != nil {
				return err
			}
			rows := [][]string{{"ID", "PERSON", "REGISTRAR", "STATE", "MAY", "FROM", "EXPIRES", "CREATED BY", "LABEL"}}
			documents := []apiTokenDocument{}
			for _, t := range listed.GetTokens() {
				token := registry.APIToken{IsSuspended: t.GetSuspended(), ExpiresAt: time.UnixMilli(t.GetExpiresAtMs())}
				d := apiTokenDocument{
					ID: t.GetId(), Person: t.GetName(), Registrar: t.GetRegistrar(), Label: t.GetLabel(), State: token.State(time.Now()), ReadOnly: t.GetReadOnly(),
					From: cli.NonNil(t.GetNetworks()), CreatedBy: t.GetCreatedBy(),
					CreatedAt: cli.FormatTime(t.GetCreatedAtMs()), ExpiresAt: cli.FormatTime(t.GetExpiresAtMs()),
				}
				may := map[bool]string{true: "read", false: "read, write"}[d.ReadOnly]
				documents = append(documents, d)
				rows = append(rows, []string{d.ID, d.Person, d.Registrar, d.State, may, cmp.Or(strings.Join(d.From, ","), "anywhere"), d.ExpiresAt, d.CreatedBy, d.Label})
			}
			if len(documents) == 0 {
				return a.PrintList(documents, rows, "There are no API tokens.")
			}
			return a.PrintList(documents, rows, cli.FormatTable(rows))
		},
	}
}

func newAPITokenRevokeCommand(a *cli.App, flags *cli.ConnFlags) *cobra.Command {
	var reason string
	cmd := &cobra.Command{
		Use:     "revoke ID",
		Short:   "Revoke an API token",
		Long:    `Ends a token at once, on all nodes. ID is the id from "cadastre api token list", or the token itself.`,
		Example: "  cadastre api token revoke 5f16f4c7f149ac4f",
		Args:    cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			id := args[0]
			if _, sum, isToken := registry.ParseAPIToken(id); isToken {
				id = registry.APITokenID(sum)
			}
			return flags.WithAdmin(cmd, func(ctx context.Context, client *cli.Client) error {
				listed, err := client.APITokens(ctx, &clusterpb.APITokensRequest{})
				if err != nil {
					return cli.UserError(err)
				}
				at := slices.IndexFunc(listed.GetTokens(), func(t *clusterpb.APIToken) bool { return t.GetId() == id })
				if at < 0 {
					return errors.New("there is no such token; see: cadastre api token list")
				}
				t := listed.GetTokens()[at]
				revoke := &fsmpb.APITokenRevoke{Name: t.GetName(), Registrar: t.GetRegistrar(), Id: id}
				result, err := client.Commit(ctx, &fsmpb.Command{Reason: reason, Body: &fsmpb.Command_ApiTokenRevoke{ApiTokenRevoke: revoke}})
				if err != nil {
					return err
				}
				return a.PrintResult(map[string]any{"id": id, "raft_index": result.GetIndex()}, fmt.Sprintf("Revoked the token %s of %s.", id, t.GetName()))
			})
		},
	}
	cmd.Flags().StringVar(&reason, "reason", "", "reason, recorded in the history")
	return cmd
}

func newAPITokenResumeCommand(a *cli.App, flags *cli.ConnFlags) *cobra.Command {
	var reason string
	cmd := &cobra.Command{
		Use:   "resume",
		Short: "Let API tokens, logins of staff and grants work again after a restore",
		Long: `A restore or a recovery suspends all tokens, because it may bring back tokens that were revoked later.
A restore also holds the disclosure grants and the earlier logins of staff. Revoke again what you had revoked, and then
run this command for the rest. It needs the role keeper, and no second person.`,
		Example: "  cadastre api token resume",
		Args:    cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			command := &fsmpb.Command{Reason: reason, Body: &fsmpb.Command_ApiTokensResume{ApiTokensResume: &fsmpb.APITokensResume{}}}
			return flags.CommitAndPrint(a, cmd, command, map[string]any{}, "No API token, login or grant is suspended any more.")
		},
	}
	cmd.Flags().StringVar(&reason, "reason", "", "reason, recorded in the history")
	return cmd
}
