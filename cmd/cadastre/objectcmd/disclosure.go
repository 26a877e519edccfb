package objectcmd

import (
	"cmp"
	"context"
	"encoding/hex"
	"fmt"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"cadastre/cluster/clusterpb"
	"cadastre/cluster/identity"
	"cadastre/cmd/cadastre/cli"
	"cadastre/fsm/fsmpb"
	"cadastre/fsm/privacy"
	"cadastre/registry"
)

// NewDisclosureCommand returns the command "disclosure".
func NewDisclosureCommand(a *cli.App) *cobra.Command {
	flags := &cli.ConnFlags{}
	cmd := &cobra.Command{
		Use:   "disclosure",
		Short: "Grant access to personal data, and list who has seen it",
		Long: `The public does not see registrants' personal data. Somebody with a legitimate interest, such as the
police or a trademark owner, can get a grant for a stated purpose and a limited time. This
authorised RDAP user then sees the data over RDAP, with the certificate or OpenID account that the
grant specifies. Each answer is recorded before it is sent.`,
		Example: "  cadastre disclosure list",
	}
	flags.AddFlags(cmd)
	cmd.AddCommand(newDisclosureGrantCommand(a, flags), newDisclosureListCommand(a, flags), newDisclosureRevokeCommand(a, flags), newDisclosureLogCommand(a, flags),
		newDataRequestCommand(a, flags))
	return cmd
}

func newDisclosureGrantCommand(a *cli.App, flags *cli.ConnFlags) *cobra.Command {
	var (
		cert, purpose, reason string
		days                  uint32
		tlds                  []string
		openID                fsmpb.OpenIDRequester
	)
	cmd := &cobra.Command{
		Use:   "grant REQUESTER",
		Short: "Let an authorised RDAP user see personal data",
		Long: `Lets an authorised RDAP user see the full contacts of domains for --days days. The user is
identified by a personal certificate from "cadastre ca requester", or by an OpenID provider that the
nodes trust ([[rdap.openid]] in their configuration). With OpenID, give the user's subject or an
e-mail address that the provider has verified.`,
		Example: `  cadastre disclosure grant police --requester-cert police/police.crt --purpose 'case 2027-113' --days 30
  cadastre disclosure grant court --openid-issuer https://idp.example --openid-email clerk@court.example --purpose 'case 7'`,
		Args: cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			if days < 1 || days > privacy.MaxGrantDays {
				return &cli.UsageError{Reason: fmt.Sprintf("--days %d: a grant is for 1 to %d days", days, privacy.MaxGrantDays)}
			}
			grant := &fsmpb.DisclosureGrant{Id: cli.RandomID(), Requester: args[0], Purpose: purpose, Tlds: tlds}
			if err := setRequester(grant, cert, &openID); err != nil {
				return err
			}
			return flags.WithAdmin(cmd, func(ctx context.Context, client *cli.Client) error {
				clock, err := client.ClockGet(ctx, &clusterpb.ClockGetRequest{})
				if err != nil {
					return cli.UserError(err)
				}
				grant.ExpiresAtMs = time.UnixMilli(clock.GetTimeMs()).Add(time.Duration(days) * 24 * time.Hour).UnixMilli()
				result, err := client.Commit(ctx, &fsmpb.Command{Reason: reason, Body: &fsmpb.Command_DisclosureGrant{DisclosureGrant: grant}})
				if err != nil {
					return err
				}
				return a.PrintResult(map[string]any{"id": grant.GetId(), "expires_at": cli.FormatTime(grant.GetExpiresAtMs()), "raft_index": result.GetIndex()},
					fmt.Sprintf("Granted %s until %s.", grant.GetId(), cli.FormatTime(grant.GetExpiresAtMs())))
			})
		},
	}
	cmd.Flags().StringVar(&cert, "requester-cert", "", "the user's personal certificate, PEM")
	cmd.Flags().StringVar(&openID.Issuer, "openid-issuer", "", "OpenID provider that identifies the user, instead of a certificate")
	cmd.Flags().StringVar(&openID.Subject, "openid-subject", "", "the user's subject at the OpenID provider")
	cmd.Flags().StringVar(&openID.Email, "openid-email", "", "e-mail address that the provider has verified, instead of the subject")
	cmd.Flags().StringVar(&purpose, "purpose", "", "what the data are for")
	cmd.Flags().Uint32Var(&days, "days", 30, fmt.Sprintf("for how many days, at most %d", privacy.MaxGrantDays))
	cmd.Flags().StringSliceVar(&tlds, "tld", nil, "only data of this TLD (repeatable; default: all)")
	cmd.Flags().StringVar(&reason, "reason", "", "reason, shown by \"cadastre disclosure list --json\"")
	return cmd
}

// setRequester says in the grant by what the requester is known.
func setRequester(grant *fsmpb.DisclosureGrant, cert string, openID *fsmpb.OpenIDRequester) error {
	isOpenID := openID.GetIssuer() != "" && (openID.GetSubject() == "") != (openID.GetEmail() == "")
	switch {
	case grant.GetPurpose() == "":
		return &cli.UsageError{Reason: "--purpose is required"}
	case cert == "" && isOpenID:
		grant.Openid = openID
		return nil
	case cert == "" || openID.GetIssuer()+openID.GetSubject()+openID.GetEmail() != "":
		return &cli.UsageError{Reason: "give either --requester-cert, or --openid-issuer with --openid-subject or --openid-email"}
	}
	fingerprints, err := cli.ReadFingerprints([]string{cert}, func(id identity.Identity) error {
		if id.Kind != identity.KindRequester || id.Name != grant.GetRequester() {
			return fmt.Errorf("it is of the %s %s, not of the requester %s (\"cadastre ca requester %[3]s\" issues one)", id.Kind, id.Name, grant.GetRequester())
		}
		return nil
	})
	if err != nil {
		return err
	}
	grant.CertificateSha256 = fingerprints[0]
	return nil
}

func newDisclosureRevokeCommand(a *cli.App, flags *cli.ConnFlags) *cobra.Command {
	var reason string
	cmd := &cobra.Command{
		Use:     "revoke ID",
		Short:   "End a grant at once",
		Long:    "Ends a grant at once. It stays on record, with what was disclosed under it.",
		Example: "  cadastre disclosure revoke ABCDEFGHIJKLMNOPQ",
		Args:    cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			command := &fsmpb.Command{Reason: reason, Body: &fsmpb.Command_DisclosureRevoke{DisclosureRevoke: &fsmpb.DisclosureRevoke{Id: args[0]}}}
			return flags.CommitAndPrint(a, cmd, command, map[string]any{"id": args[0]}, fmt.Sprintf("Revoked %s.", args[0]))
		},
	}
	cmd.Flags().StringVar(&reason, "reason", "", "reason, shown by \"cadastre disclosure list --json\"")
	return cmd
}

// GrantDocument is a grant for machines.
type GrantDocument struct {
	ID          string   `json:"id"`
	Requester   string   `json:"requester"`
	Purpose     string   `json:"purpose"`
	TLDs        []string `json:"tlds"`
	Certificate string   `json:"certificate_sha256"`
	Issuer      string   `json:"openid_issuer"`
	Subject     string   `json:"openid_subject"`
	Email       string   `json:"openid_email"`
	CreatedAt   string   `json:"created_at"`
	CreatedBy   string   `json:"created_by"`
	ExpiresAt   string   `json:"expires_at"`
	Reason      string   `json:"reason"`
	RevokedAt   string   `json:"revoked_at"`
	RevokedBy   string   `json:"revoked_by"`
	RevokedFor  string   `json:"revoked_for"`
	Disclosures uint64   `json:"disclosures"`
	IsSuspended bool     `json:"suspended"`
}

// knownBy says how the requester proves who he is.
func (d *GrantDocument) knownBy() string {
	if d.Issuer == "" {
		return "certificate " + d.Certificate[:min(len(d.Certificate), 12)]
	}
	return d.Subject + d.Email + " at " + d.Issuer
}

func newDisclosureListCommand(a *cli.App, flags *cli.ConnFlags) *cobra.Command {
	return &cobra.Command{
		Use:   "list",
		Short: "List the grants",
		Long: `Lists all grants, including those that have ended. With --json, it also shows who gave and revoked
each grant, and why.`,
		Example: "  cadastre disclosure list --json",
		Args:    cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			response, err := cli.Call(cmd, flags, (*cli.Client).DisclosureGrants, &clusterpb.DisclosureGrantsRequest{})
			if err != nil {
				return err
			}
			rows := [][]string{{"ID", "REQUESTER", "KNOWN BY", "PURPOSE", "TLDS", "EXPIRES", "REVOKED", "DISCLOSURES", "NOTE"}}
			documents := []GrantDocument{}
			for _, record := range response.GetGrants() {
				g := record.GetGrant()
				d := GrantDocument{
					ID: g.GetId(), Requester: g.GetRequester(), Purpose: g.GetPurpose(), TLDs: append([]string{}, g.GetTlds()...),
					Certificate: hex.EncodeToString(g.GetCertificateSha256()), CreatedAt: cli.FormatTime(record.GetCreatedAtMs()), CreatedBy: record.GetCreatedBy(),
					ExpiresAt: cli.FormatTime(g.GetExpiresAtMs()), RevokedAt: cli.FormatTime(record.GetRevokedAtMs()),
					Reason: record.GetReason(), RevokedBy: record.GetRevokedBy(), RevokedFor: record.GetRevokedFor(), Disclosures: record.GetDisclosures(),
					Issuer: g.GetOpenid().GetIssuer(), Subject: g.GetOpenid().GetSubject(), Email: g.GetOpenid().GetEmail(),
					IsSuspended: record.GetIsSuspended(),
				}
				documents = append(documents, d)
				note := ""
				if d.IsSuspended {
					note = "held since a restore"
				}
				tlds := cmp.Or(strings.Join(d.TLDs, ","), "all")
				rows = append(rows, []string{d.ID, d.Requester, d.knownBy(), d.Purpose, tlds, d.ExpiresAt, d.RevokedAt, fmt.Sprint(d.Disclosures), note})
			}
			return a.PrintList(documents, rows, a.FormatNameTable(rows))
		},
	}
}

// DisclosureDocument is an answer on record for machines.
type DisclosureDocument struct {
	Number    uint64 `json:"number"`
	At        string `json:"at"`
	Grant     string `json:"grant"`
	Requester string `json:"requester"`
	Purpose   string `json:"purpose"`
	Kind      string `json:"kind"`
	Object    string `json:"object"`
	Node      string `json:"node"`
	Address   string `json:"address"`
	// QueryPurpose is what the requester said that the query was for.
	QueryPurpose string `json:"query_purpose"`
	// Via is how somebody without a grant got the data: a registry.Via.
	Via string `json:"via"`
}

func newDisclosureLogCommand(a *cli.App, flags *cli.ConnFlags) *cobra.Command {
	request := &clusterpb.DisclosuresRequest{}
	cmd := &cobra.Command{
		Use:   "log",
		Short: "Show who has seen which personal data, and why",
		Long: `Lists who got personal data, staff and others, newest first, 500 at a time. The latest
million are kept. An answer is recorded before it is sent, so the list can include answers that
never arrived.`,
		Example: "  cadastre disclosure log --grant ABCDEFGHIJKLMNOPQ",
		Args:    cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			response, err := cli.Call(cmd, flags, (*cli.Client).Disclosures, request)
			if err != nil {
				return err
			}
			rows := [][]string{{"NUMBER", "AT", "REQUESTER", "PURPOSE", "OBJECT", "NODE", "FROM", "GRANT", "VIA"}}
			documents := []DisclosureDocument{}
			for _, e := range response.GetEntries() {
				d := DisclosureDocument{
					Number: e.GetNumber(), At: cli.FormatTime(e.GetAtMs()), Grant: e.GetGrantId(), Requester: e.GetRequester(), Purpose: e.GetPurpose(),
					Kind: registry.ObjectKind(e.GetKind()).String(), Object: e.GetKey(), Node: e.GetNode(), Address: e.GetAddress(), QueryPurpose: e.GetQueryPurpose(),
					Via: e.GetVia(),
				}
				documents = append(documents, d)
				purpose := d.Purpose
				if d.QueryPurpose != "" {
					purpose += " (" + d.QueryPurpose + ")"
				}
				object := d.Kind + " " + d.Object
				if d.Object == "" {
					object = "all"
				}
				rows = append(rows, []string{fmt.Sprint(d.Number), d.At, d.Requester, purpose, object, d.Node, d.Address, d.Grant, d.Via})
			}
			return a.PrintResult(documents, a.FormatNameTable(rows))
		},
	}
	cmd.Flags().StringVar(&request.GrantId, "grant", "", "only of this grant")
	cmd.Flags().Uint64Var(&request.Before, "before", 0, "only entries before this entry number")
	return cmd
}
