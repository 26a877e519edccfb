package zonecmd

import (
	"fmt"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"cadastre/cluster/clusterpb"
	"cadastre/cmd/cadastre/cli"
	"cadastre/registry"
	"cadastre/zone/dnssec/bindkey"
)

const keyImportHelp = `Reads BIND's key files, so that the zone is signed with the keys that it had and the DS record at the
parent stays. Name a key by its .key or .private file; the others beside it are found. The keys that sign
are a KSK and a ZSK, or a CSK, of algorithm 8, 13 or 15; "signing.layout" of the policy follows. The timing
fields in the files apply: a key that is not active is only published, and a deleted one is left out.
The voters keep the private keys sealed, even if they have an HSM. Importing a key again brings back
a private key that was lost.

With --public the files hold DNSKEY records, as .key files and the output of dig do. The zone publishes
them beside its own keys (RFC 6781 section 4.3.5.1) until "cadastre key retire".

See docs/migration/keys.md.`

func newKeyImportCommand(a *cli.App, flags *cli.ConnFlags) *cobra.Command {
	request := &clusterpb.KeyImportRequest{}
	isPublic := false
	cmd := &cobra.Command{
		Use:     "import TLD FILE...",
		Short:   "Import a zone's DNSSEC keys, or publish another signer's keys",
		Long:    keyImportHelp,
		Example: "  cadastre key import example Kexample.+013+*\n  cadastre key import example --public old.dnskey",
		Args:    cobra.MinimumNArgs(2),
		RunE: func(cmd *cobra.Command, args []string) error {
			tld, err := registry.ParseTypedName(args[0])
			if err != nil {
				return err
			}
			request.Tld = string(tld)
			if request.Keys, err = readKeyFiles(a, tld, args[1:], isPublic); err != nil {
				return err
			}
			response, err := cli.Call(cmd, flags, (*cli.Client).KeyImport, request)
			if err != nil {
				return err
			}
			documents, _ := keyTable(response.GetKeys())
			return a.PrintResult(map[string]any{"keys": documents}, importedKeysText(tld, documents, response.GetIsSigned()))
		},
	}
	cmd.Flags().BoolVar(&isPublic, "public", false, "only publish the keys: another signer has their private keys")
	cmd.Flags().BoolVar(&request.Replace, "replace", false, "delete the keys that the zone has here; refused once the parent is known to point to them")
	cmd.Flags().StringVar(&request.Reason, "reason", "", "reason, recorded in the log")
	cmd.MarkFlagsMutuallyExclusive("public", "replace")
	return cmd
}

func readKeyFiles(a *cli.App, tld registry.DomainName, paths []string, isPublic bool) (pairs []*clusterpb.KeyPair, err error) {
	var keys []bindkey.Key
	var unused []string
	if isPublic {
		keys, err = bindkey.ReadPublic(tld, paths)
	} else {
		keys, unused, err = bindkey.ReadPairs(tld, paths, time.Now())
	}
	for _, name := range unused {
		a.Printf("%s is left out: its timing fields say that it is not in the zone.\n", name)
	}
	for _, k := range keys {
		pairs = append(pairs, &clusterpb.KeyPair{IsEntryPoint: k.IsEntryPoint, Algorithm: uint32(k.Algorithm), PublicKey: k.Public, PrivateKey: k.Private})
	}
	return pairs, err
}

func importedKeysText(tld registry.DomainName, keys []KeyDocument, isSigned bool) string {
	var b strings.Builder
	for _, k := range keys {
		fmt.Fprintf(&b, "%s %d (algorithm %d) ", k.Role, k.Tag, k.Algorithm)
		switch {
		case k.State == registry.KeyForeign.String():
			fmt.Fprintf(&b, "is only published, until: cadastre key retire %s %d\n", tld, k.Tag)
		case k.DS != "":
			fmt.Fprintf(&b, "is a key of the zone. Check that the parent has its DS record:\n%s\n", k.DS)
		default:
			b.WriteString("is a key of the zone.\n")
		}
	}
	if !isSigned {
		b.WriteString(`The zone is not signed yet: set "signing.denial" in its policy.`)
	}
	return b.String()
}
