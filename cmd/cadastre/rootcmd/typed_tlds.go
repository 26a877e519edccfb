package rootcmd

import (
	"fmt"
	"strings"
	"unicode/utf8"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"cadastre/cmd/cadastre/cli"
)

// tldFlags are the flags that take TLDs, in every command that has them.
var tldFlags = []string{"tld", "add-tld", "remove-tld"}

// encodeTLDs replaces the TLDs that were typed in their own script by their ASCII form: in tldFlags,
// and in the arguments that the command's usage line calls TLD.
func encodeTLDs(cmd *cobra.Command, args []string) error {
	for _, name := range tldFlags {
		if cmd.Flags().Changed(name) {
			if err := encodeTLDFlag(cmd.Flags().Lookup(name).Value); err != nil {
				return &cli.UsageError{Reason: fmt.Sprintf("--%s: %v", name, err)}
			}
		}
	}
	beforeFlags, _, _ := strings.Cut(cmd.Use, " -")
	for i, word := range strings.Fields(beforeFlags)[1:] {
		if i < len(args) && strings.Trim(word, "[]") == "TLD" {
			if err := encodeTLD(&args[i]); err != nil {
				return &cli.UsageError{Reason: err.Error()}
			}
		}
	}
	return nil
}

func encodeTLDFlag(value pflag.Value) error {
	if list, isList := value.(pflag.SliceValue); isList {
		tlds := list.GetSlice()
		for i := range tlds {
			if err := encodeTLD(&tlds[i]); err != nil {
				return err
			}
		}
		return list.Replace(tlds)
	}
	tld := value.String()
	if err := encodeTLD(&tld); err != nil {
		return err
	}
	return value.Set(tld)
}

// encodeTLD converts a TLD with non-ASCII characters to its ASCII form. An ASCII value is left as
// it is, for the command to validate.
func encodeTLD(tld *string) (err error) {
	if strings.ContainsFunc(*tld, func(r rune) bool { return r >= utf8.RuneSelf }) {
		*tld, err = cli.ParseName(strings.TrimPrefix(*tld, "."))
	}
	return err
}
