package rootcmd

import (
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
)

// inputFlags are the flags that name one file to read, in every command that has them.
var inputFlags = []string{
	"ca", "cert", "compare-zone", "config", "contacts", "crl", "dnl", "domains", "erasures", "evidence", "file", "hosts", "key", "map",
	"password-file", "pgp-key", "recover", "registrars", "requester-cert", "script", "sign-key", "signer", "smd", "smdrl",
	"storage-login", "surl", "tld-file", "token-file",
}

// inputFlagsOf has the flags that name such a file only in some commands, by command or group.
var inputFlagsOf = map[string]string{
	"billing resume": "from",
	"check":          "backup",
	"domain":         "names",
	"escrow verify":  "policy",
	"export":         "backup",
	"rehearse":       "backup",
	"restore":        "from",
	"setup":          "from",
}

// refuseSecondFiles makes the flags that name an input file refuse another one, which would
// otherwise replace the first without a word. In all other flags the last value counts.
func refuseSecondFiles(cmd *cobra.Command) {
	guard := func(flag *pflag.Flag) {
		_, isGuarded := flag.Value.(*oneFile)
		if !isGuarded && flag.Value.Type() == "string" && namesInputFile(cmd, flag.Name) {
			flag.Value = &oneFile{Value: flag.Value}
		}
	}
	cmd.Flags().VisitAll(guard)
	cmd.PersistentFlags().VisitAll(guard)
	for _, child := range cmd.Commands() {
		refuseSecondFiles(child)
	}
}

func namesInputFile(cmd *cobra.Command, flag string) bool {
	for ; cmd.HasParent(); cmd = cmd.Parent() {
		if inputFlagsOf[strings.TrimPrefix(cmd.CommandPath(), "cadastre ")] == flag {
			return true
		}
	}
	return slices.Contains(inputFlags, flag)
}

// oneFile is the value of a flag that names a file.
type oneFile struct {
	pflag.Value
	given string
}

// Set implements pflag.Value.
func (f *oneFile) Set(file string) error {
	if f.given != "" && file != f.given {
		return fmt.Errorf("it takes one file, and already has %q: leave one out, or join them", f.given)
	}
	f.given = file
	return f.Value.Set(file)
}
