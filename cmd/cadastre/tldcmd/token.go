package tldcmd

import (
	"context"
	"crypto/rand"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"cadastre/admin/jsondoc"
	"cadastre/cluster/clusterpb"
	"cadastre/cmd/cadastre/cli"
	"cadastre/fsm/fsmpb"
	"cadastre/query/typed"
	"cadastre/registry/policy"
)

// NewTokenCommand returns the command "token".
func NewTokenCommand(a *cli.App) *cobra.Command {
	flags := &cli.ConnFlags{}
	cmd := &cobra.Command{
		Use:   "token",
		Short: "Create, list and revoke allocation tokens",
		Long: `An allocation token (RFC 8495) lets a registrar have a reserved name, or a name at another
price. It is shown once; the cluster keeps only its hash, and names it by the start of that.`,
		Example: "  cadastre token create --name nic.example --unlocks-reserved --registrar acme\n  cadastre token list",
	}
	flags.AddFlags(cmd)
	cmd.AddCommand(newTokenCreateCommand(a, flags), newTokenListCommand(a, flags), newTokenRevokeCommand(a, flags), newTokenAuctionsCommand(a, flags))
	return cmd
}

func newTokenCreateCommand(a *cli.App, flags *cli.ConnFlags) *cobra.Command {
	command := &fsmpb.AllocationTokenCreate{}
	var from, until, price, reason string
	cmd := &cobra.Command{
		Use:   "create",
		Short: "Create an allocation token",
		Long: `Creates an allocation token for one name or for a TLD, to be used once unless --unlimited is given.
Without --price or --discount the name costs its usual price. The price or discount of a token for
a whole TLD does not apply to premium names unless you give --premium. Below feature level 6 it
always does; "cadastre token list" shows it for each token.`,
		Example: "  cadastre token create --tld example --discount 50 --unlimited --until 2027-12-31",
		Args:    cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if (command.Name == "") == (command.Tld == "") {
				return &cli.UsageError{Reason: "give --name NAME or --tld TLD"}
			}
			name, err := cli.ParseKey(command.Name)
			if err != nil {
				return err
			}
			command.Name = name
			for _, bound := range []struct {
				flag, text string
				into       *int64
			}{{"from", from, &command.ValidFromMs}, {"until", until, &command.ValidUntilMs}} {
				if bound.text == "" {
					continue
				}
				at, err := typed.Instant(bound.text)
				if err != nil {
					return &cli.UsageError{Reason: fmt.Sprintf("--%s: %v", bound.flag, err)}
				}
				*bound.into = at.UnixMilli()
			}
			token := rand.Text() // 130 bits, beyond guessing
			sum := sha256.Sum256([]byte(token))
			command.TokenSha256 = sum[:]
			return flags.WithAdmin(cmd, func(ctx context.Context, client *cli.Client) error {
				if err := setTokenPrice(ctx, client, command, price); err != nil {
					return err
				}
				_, err := client.Commit(ctx, &fsmpb.Command{Reason: reason, Body: &fsmpb.Command_AllocationTokenCreate{AllocationTokenCreate: command}})
				if err != nil {
					return err
				}
				return a.PrintResult(map[string]any{"token": token, "id": policy.TokenID(sum[:])}, token)
			})
		},
	}
	f := cmd.Flags()
	f.StringVar(&command.Name, "name", "", "the one name that it is for")
	f.StringVar(&command.Tld, "tld", "", "the TLD that it is for")
	f.StringVar(&command.Registrar, "registrar", "", "the one registrar that may use it (default: any)")
	f.BoolVar(&command.Unlimited, "unlimited", false, "allow any number of uses")
	f.StringVar(&from, "from", "", "when it starts to be valid, such as 2027-03-01T12:00:00Z or a date")
	f.StringVar(&until, "until", "", "when it stops being valid")
	f.StringVar(&price, "price", "", "what a year costs with it")
	f.Uint32Var(&command.DiscountPercent, "discount", 0, "per cent off the price")
	f.BoolVar(&command.UnlocksReserved, "unlocks-reserved", false, "allow the registration of reserved labels")
	f.BoolVar(&command.IncludesPremium, "premium", false, "with --tld: apply the price or discount to premium names too")
	f.BoolVar(&command.Auction, "auction", false, "with --name: for the winner of a name that is held for an auction; it stays held until --until")
	f.StringVar(&reason, "reason", "", "why")
	return cmd
}

// setTokenPrice reads the price, if one was given, in the currency of the token's TLD.
func setTokenPrice(ctx context.Context, client *cli.Client, command *fsmpb.AllocationTokenCreate, price string) error {
	if price == "" {
		return nil
	}
	currency, err := client.CurrencyOfName(ctx, command.GetName()+command.GetTld())
	if err != nil {
		return err
	}
	minor, err := cli.ParseAmount(price, currency)
	if err != nil {
		return &cli.UsageError{Reason: fmt.Sprintf("--price: %v", err)}
	}
	command.PriceMinor = &minor
	return nil
}

func newTokenListCommand(a *cli.App, flags *cli.ConnFlags) *cobra.Command {
	return &cobra.Command{
		Use:     "list",
		Short:   "List the allocation tokens",
		Long:    "Lists what the allocation tokens are for and how often each was used; the tokens themselves are not kept.",
		Example: "  cadastre token list --json",
		Args:    cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			return flags.WithAdmin(cmd, func(ctx context.Context, client *cli.Client) error {
				documents, err := readTokens(ctx, client)
				if err != nil {
					return err
				}
				rows := [][]string{{"TOKEN", "FOR", "REGISTRAR", "STATE", "USES", "PRICE", "DISCOUNT", "RESERVED", "UNTIL", "PREMIUM"}}
				for _, d := range documents {
					rows = append(rows, []string{d.ID, d.Name + d.TLD, d.Registrar, d.State, fmt.Sprint(d.Uses), d.Price,
						cli.FormatNonZero(uint64(d.DiscountPercent)), fmt.Sprint(d.UnlocksReserved), d.ValidUntil, fmt.Sprint(d.Premium)})
				}
				return a.PrintList(documents, rows, a.FormatNameTable(rows))
			})
		},
	}
}

func readTokens(ctx context.Context, client *cli.Client) ([]jsondoc.AllocationToken, error) {
	stream, err := client.AllocationTokens(ctx, &clusterpb.AllocationTokensRequest{})
	if err != nil {
		return nil, cli.UserError(err)
	}
	documents := []jsondoc.AllocationToken{}
	for {
		chunk, err := cli.NextChunk(stream)
		if err != nil {
			return nil, err
		}
		for _, t := range chunk.GetTokens() {
			documents = append(documents, jsondoc.AllocationTokenOf(t))
		}
		if chunk.GetDone() {
			return documents, nil
		}
	}
}

func newTokenRevokeCommand(a *cli.App, flags *cli.ConnFlags) *cobra.Command {
	var reason string
	cmd := &cobra.Command{
		Use:   "revoke ID",
		Short: "Revoke an allocation token",
		Long: `Revokes an allocation token. ID is the id from "cadastre token list", or the allocation token
itself. Registrations that already used it are not affected.`,
		Example: "  cadastre token revoke 5f16f4c7f149ac4f",
		Args:    cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			return flags.WithAdmin(cmd, func(ctx context.Context, client *cli.Client) error {
				hash, err := findToken(ctx, client, args[0])
				if err != nil {
					return err
				}
				result, err := client.Commit(ctx, &fsmpb.Command{Reason: reason, Body: &fsmpb.Command_AllocationTokenRevoke{
					AllocationTokenRevoke: &fsmpb.AllocationTokenRevoke{TokenSha256: hash},
				}})
				if err != nil {
					return err
				}
				return a.PrintResult(map[string]any{"id": policy.TokenID(hash), "raft_index": result.GetIndex()}, fmt.Sprintf("Revoked token %s.", policy.TokenID(hash)))
			})
		},
	}
	cmd.Flags().StringVar(&reason, "reason", "", "why")
	return cmd
}

// findToken returns the hash of the token that id is, or is the start of the hash of.
func findToken(ctx context.Context, client *cli.Client, id string) ([]byte, error) {
	documents, err := readTokens(ctx, client)
	if err != nil {
		return nil, err
	}
	sum := sha256.Sum256([]byte(id))
	found := ""
	for _, d := range documents {
		if d.SHA256 != hex.EncodeToString(sum[:]) && (len(id) < policy.TokenIDChars || !strings.HasPrefix(d.SHA256, strings.ToLower(id))) {
			continue
		}
		if found != "" {
			return nil, fmt.Errorf("%s is the start of several tokens; give more of the hash", id)
		}
		found = d.SHA256
	}
	if found == "" {
		return nil, errors.New("there is no such token; see: cadastre token list")
	}
	return hex.DecodeString(found)
}
