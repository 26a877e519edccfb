package eppcmd

import (
	"github.com/spf13/cobra"

	"cadastre/cmd/cadastre/cli"
	"cadastre/epp/eppxml"
)

func newEPPRestoreCommand(a *cli.App, flags *eppFlags) *cobra.Command {
	cmd := &cobra.Command{
		Use:   "restore",
		Short: "Restore a deleted domain",
		Long: `Restores a domain in its redemption period (RFC 3915): a request, which costs the price
of a restore, and then the report that explains it.`,
		Example: "  cadastre epp restore request domain demo.example --fee 40.00",
	}
	cmd.AddCommand(newEPPRestoreRequestCommand(a, flags), newEPPRestoreReportCommand(a, flags))
	return cmd
}

func newEPPRestoreRequestCommand(a *cli.App, flags *eppFlags) *cobra.Command {
	extras := &eppExtras{}
	group := &cobra.Command{
		Use: "request", Short: "Ask for a restore", Long: "Asks for the restore of a domain in its redemption period.",
		Example: "  cadastre epp restore request domain demo.example",
	}
	domain := &cobra.Command{
		Use: "domain NAME", Short: "Ask for the restore of a domain", Long: group.Long, Example: group.Example, Args: cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			elements := append([][]byte{eppxml.AppendRGPUpdate(nil, &eppxml.RGPRestore{Op: eppxml.RestoreRequest})}, extras.common("update")...)
			return eppSend(cmd.Context(), a, flags, &eppxml.DomainUpdate{Name: args[0], Chg: &eppxml.DomainChg{}}, elements...)
		},
	}
	extras.registerFee(domain.Flags())
	group.AddCommand(domain)
	return group
}

func newEPPRestoreReportCommand(a *cli.App, flags *eppFlags) *cobra.Command {
	var deleted, restored string
	report := &eppxml.RGPReport{}
	group := &cobra.Command{
		Use: "report", Short: "Send the report of a restore", Long: "Sends the report that a restore needs. Without it the domain is deleted after all.",
		Example: `  cadastre epp restore report domain demo.example --deleted 2027-03-01 --restored 2027-03-05 \
    --reason 'deleted by mistake' --pre 'ns1.host.invalid' --post 'ns1.host.invalid' --statement 'The registrant asked for it.'`,
	}
	domain := &cobra.Command{
		Use: "domain NAME", Short: "Send the report of a domain's restore", Long: group.Long, Example: group.Example, Args: cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) (err error) {
			if err := requireFlags(cmd, "deleted", "restored", "reason", "pre", "post", "statement"); err != nil {
				return err
			}
			if report.DelTime, err = parseInstant("deleted", deleted); err != nil {
				return err
			}
			if report.ResTime, err = parseInstant("restored", restored); err != nil {
				return err
			}
			element := eppxml.AppendRGPUpdate(nil, &eppxml.RGPRestore{Op: eppxml.RestoreReport, Report: report})
			return eppSend(cmd.Context(), a, flags, &eppxml.DomainUpdate{Name: args[0], Chg: &eppxml.DomainChg{}}, element)
		},
	}
	f := domain.Flags()
	f.StringVar(&deleted, "deleted", "", "when the domain was deleted, such as 2027-03-01T12:00:00Z or a date (required)")
	f.StringVar(&restored, "restored", "", "when the restore was requested (required)")
	f.StringVar(&report.ResReason, "reason", "", "why it is restored (required)")
	f.StringVar(&report.PreData, "pre", "", "registration data before the deletion (required)")
	f.StringVar(&report.PostData, "post", "", "registration data after the restore (required)")
	f.StringArrayVar(&report.Statements, "statement", nil, "what you state to the registry (required, repeatable)")
	f.StringVar(&report.Other, "other", "", "anything else")
	group.AddCommand(domain)
	return group
}
