package objectcmd

import (
	"github.com/spf13/cobra"

	"cadastre/admin/diagnose"
	"cadastre/cluster/clusterpb"
	"cadastre/cmd/cadastre/cli"
	"cadastre/query/typed"
)

func newDomainTestCommand(a *cli.App, flags *cli.ConnFlags) *cobra.Command {
	var servers, ds []string
	cmd := &cobra.Command{
		Use:   "test NAME",
		Short: "Test the name servers and DS records of a domain",
		Long: `Has a node with a prober ask every name server of the domain, over UDP and TCP. It tests that they
serve the domain, that they agree with each other and with the registry, and that the DS records
lead to valid signatures. Each finding has a code, a sentence and the evidence.

With --ns or --ds it tests those instead of what the domain has. So you can test a change before you
make it, or a name that is not registered yet. The command changes nothing.

Exits with status 0 if nothing fails, and 3 if something fails or the test could not be completed.`,
		Example: `  cadastre domain test shop.example
  cadastre domain test new.example --ns ns1.new.example/192.0.2.53 --ns ns2.host.invalid
  cadastre domain test shop.example --ds ''`,
		Args: cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			name, err := typed.Name(args[0])
			if err != nil {
				return err
			}
			req := &clusterpb.TestDelegationRequest{Name: string(name)}
			if req.Servers, err = diagnose.ParseServers(servers); err != nil {
				return &cli.UsageError{Reason: "--ns: " + err.Error()}
			}
			records, err := ParseDelegationSigners(string(name), ds)
			if err != nil {
				return err
			}
			req.Ds = records.GetRecords()
			req.Unsigned = len(ds) > 0 && len(records.GetRecords()) == 0
			response, err := cli.Call(cmd, flags, (*cli.Client).TestDelegation, req)
			if err != nil {
				return err
			}
			out := diagnose.NewTestResult(response)
			if err := a.PrintResult(out, out.Text()); err != nil || out.Passed {
				return err
			}
			return &cli.ExitStatusError{Status: cli.ExitAttention}
		},
	}
	cmd.Flags().StringSliceVar(&servers, "ns", nil, "name server to test, as HOST or HOST/ADDRESS (repeatable)")
	cmd.Flags().StringArrayVar(&ds, "ds", nil, "DS record to test, as "+cli.DSFormat+", or '' for none (repeatable)")
	return cmd
}
