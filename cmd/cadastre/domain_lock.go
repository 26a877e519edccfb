package main

import (
	"fmt"
	"time"

	"github.com/spf13/cobra"

	"cadastre/fsm/fsmpb"
)

func newDomainLockCommand(a *app, flags *connFlags) *cobra.Command {
	var why decision
	cmd := &cobra.Command{
		Use:   "lock NAME",
		Short: "Put a domain under registry lock",
		Long: `Under registry lock no command of its registrar changes, deletes or transfers a domain, nor changes the hosts below it, which
server statuses alone would leave open. Renewal goes on. EPP and RDAP show the usual server statuses.`,
		Example: "  cadastre domain lock bank.example --reason 'contract 12' --dev /tmp/cadastre",
		Args:    cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			return a.decide(cmd, flags, &why, args[0], func(name string) (*fsmpb.Command, string, error) {
				return &fsmpb.Command{Body: &fsmpb.Command_DomainLock{DomainLock: &fsmpb.DomainLock{Name: name}}}, fmt.Sprintf("%s is under registry lock.", name), nil
			})
		},
	}
	cmd.Flags().StringVar(&why.reason, "reason", "", "why; the registrar is told")
	return cmd
}

func newDomainUnlockCommand(a *app, flags *connFlags) *cobra.Command {
	var (
		why  decision
		span string
	)
	cmd := &cobra.Command{
		Use:   "unlock NAME",
		Short: "Lift a registry lock, for a while or for good",
		Long: `Lifts the registry lock of a domain. With --for it comes back after that time. "approval rules" can ask a second person for it, as for
other locks. Two people of its registrar can lift it too, each with the same command and --for, within 24 hours.`,
		Example: "  cadastre domain unlock bank.example --for 2h --reason 'call back to the number on file' --dev /tmp/cadastre",
		Args:    cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			hours := time.Duration(0)
			if span != "" {
				after, err := parseSpan(span)
				if err != nil {
					return err
				}
				hours = after(time.Time{}).Sub(time.Time{})
			}
			return a.decide(cmd, flags, &why, args[0], func(name string) (*fsmpb.Command, string, error) {
				text := fmt.Sprintf("%s is not under registry lock any more.", name)
				if hours > 0 {
					text = fmt.Sprintf("The registry lock of %s comes back in %s.", name, hours)
				}
				c := &fsmpb.DomainUnlock{Name: name, Seconds: uint32(hours / time.Second)}
				return &fsmpb.Command{Body: &fsmpb.Command_DomainUnlock{DomainUnlock: c}}, text, nil
			})
		},
	}
	cmd.Flags().StringVar(&span, "for", "", "how long until the lock comes back, such as 2h or 1d (default: never)")
	cmd.Flags().StringVar(&why.reason, "reason", "", "why; the registrar is told")
	return cmd
}
