package eppcmd

import (
	"fmt"

	"github.com/spf13/cobra"

	"cadastre/cmd/cadastre/cli"
	"cadastre/epp/eppxml"
)

// transferVerb is one operation of <transfer>.
type transferVerb struct {
	op          eppxml.TransferOp
	short, long string
}

var transferVerbs = []transferVerb{
	{eppxml.TransferRequest, "Ask for a transfer", "Asks for the transfer of an object of another registrar, with the transfer code (authInfo) that its registrant gave you."},
	{eppxml.TransferQuery, "Show the state of a transfer", "Shows the state of the latest transfer of an object. Both registrars see it; others need --auth."},
	{eppxml.TransferApprove, "Approve a transfer", "Approves the transfer of an object of yours to the registrar that asked for it."},
	{eppxml.TransferReject, "Reject a transfer", "Rejects the transfer of an object of yours that another registrar asked for."},
	{eppxml.TransferCancel, "Cancel a transfer", "Cancels a transfer that you asked for."},
}

func newEPPTransferCommand(a *cli.App, flags *eppFlags) *cobra.Command {
	group := &cobra.Command{
		Use: "transfer", Short: "Move objects between registrars",
		Long: `Asks for the transfer of a domain or contact, answers such a request, or shows its state.
Without an answer the registry approves after the time that the TLD's policy sets.`,
		Example: `  cadastre epp --dev /tmp/cadastre -r registrar-b transfer request domain demo.example --auth SECRET --period 1y
  cadastre epp transfer approve domain demo.example`,
	}
	for _, verb := range transferVerbs {
		group.AddCommand(newEPPTransferVerb(a, flags, verb))
	}
	return group
}

func newEPPTransferVerb(a *cli.App, flags *eppFlags, verb transferVerb) *cobra.Command {
	var auth, roid, period string
	extras := &eppExtras{}
	example := fmt.Sprintf("  cadastre epp transfer %s domain demo.example", verb.op)
	group := &cobra.Command{Use: string(verb.op), Short: verb.short, Long: verb.long, Example: example}
	authInfo := func() *eppxml.AuthInfo {
		given := optionalAuthInfo(auth)
		if given != nil {
			given.ROID = roid
		}
		return given
	}
	domain := &cobra.Command{
		Use: "domain NAME", Short: verb.short + " (domain)", Long: verb.long, Example: example, Args: cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			p, err := parsePeriod(period)
			if err == nil && verb.op == eppxml.TransferRequest {
				err = requireFlags(cmd, "auth")
			}
			if err != nil {
				return err
			}
			return eppSend(cmd.Context(), a, flags, &eppxml.DomainTransfer{Op: verb.op, Name: args[0], Period: p, AuthInfo: authInfo()}, extras.common("transfer")...)
		},
	}
	contact := &cobra.Command{
		Use: "contact ID", Short: verb.short + " (contact)", Long: verb.long, Args: cobra.ExactArgs(1),
		Example: fmt.Sprintf("  cadastre epp transfer %s contact jd1", verb.op),
		RunE: func(cmd *cobra.Command, args []string) error {
			if verb.op == eppxml.TransferRequest {
				if err := requireFlags(cmd, "auth"); err != nil {
					return err
				}
			}
			return eppSend(cmd.Context(), a, flags, &eppxml.ContactTransfer{Op: verb.op, ID: args[0], AuthInfo: authInfo()})
		},
	}
	group.PersistentFlags().StringVar(&auth, "auth", "", "transfer code (authInfo) of the object, or of a contact of the domain")
	group.PersistentFlags().StringVar(&roid, "auth-roid", "", "with --auth: object identifier of the contact that it belongs to")
	if verb.op == eppxml.TransferRequest {
		extras.registerFee(domain.Flags())
		extras.registerToken(domain.Flags())
		domain.Flags().StringVar(&period, "period", "", "what to add to the registration, such as 1y (default: a year)")
	}
	group.AddCommand(domain, contact)
	return group
}
