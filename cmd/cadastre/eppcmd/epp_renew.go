package eppcmd

import (
	"context"
	"fmt"
	"time"

	"github.com/spf13/cobra"

	"cadastre/cmd/cadastre/cli"
	"cadastre/epp/eppclient"
	"cadastre/epp/eppxml"
)

func newEPPRenewCommand(a *cli.App, flags *eppFlags) *cobra.Command {
	group := &cobra.Command{
		Use: "renew", Short: "Renew domains", Long: "Extends the registration of a domain, or of many.",
		Example: "  cadastre epp renew domain demo.example --period 1y\n" +
			"  cadastre epp renew domain -f expiring.csv --results renewed.csv --period 1y",
	}
	var expires, period string
	extras := &eppExtras{}
	many := &eppMany{}
	cmd := &cobra.Command{
		Use: "domain NAME", Short: "Renew a domain, or many", Args: many.args, Example: group.Example,
		Long: `Extends the registration of a domain. --expires is the expiry that you know of, so that sending it twice renews once; without it,
the present one is looked up, and shown.` + manyHelp,
		RunE: func(cmd *cobra.Command, args []string) error {
			p, err := parsePeriod(period)
			if err != nil {
				return err
			}
			day := time.Time{}
			if expires != "" {
				if day, err = cli.ParseDay("expires", expires); err != nil {
					return err
				}
			}
			body := func(name string, expires time.Time) eppxml.Body {
				return &eppxml.DomainRenew{Name: name, CurExpDate: expires, Period: p}
			}
			if many.file != "" {
				return eppSendMany(a, cmd, flags, many, manyCommand{verb: "renew", done: "renewed", body: body, expires: day, extensions: extras.common("renew")})
			}
			return eppSendMade(cmd.Context(), a, flags, func(ctx context.Context, client *eppclient.Client) (eppxml.Body, error) {
				if day.IsZero() {
					var err error
					if day, err = lookUpExpiry(ctx, a, client, args[0]); err != nil {
						return nil, err
					}
				}
				return body(args[0], day), nil
			}, extras.common("renew")...)
		},
	}
	extras.registerFee(cmd.Flags())
	cmd.Flags().StringVar(&expires, "expires", "", "present expiry date, YYYY-MM-DD (default: looked up)")
	cmd.Flags().StringVar(&period, "period", "", "by how long, such as 1y (default: the TLD's)")
	many.register(a, cmd.Flags())
	group.AddCommand(cmd)
	return group
}

// lookUpExpiry asks the server when a domain expires. It also prints the date, so that the user can
// repeat the renewal without renewing twice.
func lookUpExpiry(ctx context.Context, a *cli.App, client *eppclient.Client, name string) (time.Time, error) {
	info := &eppxml.DomainInfo{Name: name}
	if err := withASCIINames(info); err != nil {
		return time.Time{}, err
	}
	response, err := client.Must(ctx, info, NewClTRID())
	if err != nil {
		return time.Time{}, err
	}
	at := responseExpiry(response)
	if at.IsZero() {
		return time.Time{}, fmt.Errorf("the server does not say when %s expires: give --expires", name)
	}
	a.Printf("%s expires on %s. If no answer comes, repeat the command with --expires %[2]s: it renews once.\n", name, at.UTC().Format(time.DateOnly))
	return at, nil
}

// printExpiry prints the domain's real expiry date if a refused renewal gave a different date.
func printExpiry(ctx context.Context, a *cli.App, client *eppclient.Client, renewal *eppxml.DomainRenew) {
	response, err := client.Do(ctx, &eppxml.DomainInfo{Name: renewal.Name}, NewClTRID())
	if err != nil || !response.OK() {
		return // the refusal was printed
	}
	day := responseExpiry(response).UTC().Format(time.DateOnly)
	if !responseExpiry(response).IsZero() && day != renewal.CurExpDate.Format(time.DateOnly) {
		_, _ = fmt.Fprintf(a.Stderr, "%s expires on %s: renew it with --expires %s\n", renewal.Name, day, day) // the refusal was printed
	}
}
