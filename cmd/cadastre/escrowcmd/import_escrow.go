package escrowcmd

import (
	"github.com/spf13/cobra"

	"cadastre/cmd/cadastre/cli"
	"cadastre/escrow/migration"
	"cadastre/escrow/sealed"
)

func newImportEscrowCommand(a *cli.App, flags *cli.ConnFlags) *cobra.Command {
	o := &objectImport{}
	source := &migration.Deposits{}
	var keyFile, signerFile string
	cmd := &cobra.Command{
		Use:   "escrow FILE...",
		Short: "Rebuild a registry from its deposits",
		Long: `Takes over the registrars, contacts, hosts, domains and reserved names of a full deposit and of
the differential or incremental ones after it, named in any order (RFC 8909, RFC 9022). A FILE is
the XML document, with the files of the CSV model beside it, a .tar, or a .ryde with all its parts.
A directory stands for the deposits in it. A following TLD also takes differential deposits alone, if
they continue the last one.

` + objectImportHelp,
		Example: "  cadastre import escrow example_2027-03-07_full_S1_R0.xml --dry-run\n" +
			"  cadastre import escrow deposits/*.ryde --pgp-key agent-private.asc --registrars ids.csv --compare-zone example.zone",
		Args: cobra.MinimumNArgs(1),
		RunE: func(cmd *cobra.Command, args []string) (err error) {
			source.Files = expandDirs(args)
			if keyFile != "" {
				source.Key, err = sealed.ReadPrivateKeys(keyFile)
			}
			if err == nil && signerFile != "" {
				source.Signer, err = sealed.ReadKeys(signerFile)
			}
			if err != nil {
				return err
			}
			source.Encoding = a.Encoding
			return o.run(cmd.Context(), a, flags, source, source.Files[0])
		},
	}
	o.register(cmd)
	cmd.Flags().StringVar(&keyFile, "pgp-key", "", "file with the private OpenPGP key for which the deposits are encrypted")
	cmd.Flags().StringVar(&signerFile, "signer", "", "file with the OpenPGP key that must have signed each file (.sig beside it)")
	cmd.Flags().StringVar(&source.RegistrarIDs, "registrars", "", "file with rows old,new: the ids that registrars have here")
	a.AddEncodingFlag(cmd.Flags())
	return cmd
}
