package load

import (
	"flag"
	"fmt"
)

// ParseFlags parses the arguments of a benchmark, which must all be flags.
func ParseFlags(flags *flag.FlagSet, args []string) error {
	if err := flags.Parse(args); err != nil {
		return err
	}
	if flags.NArg() > 0 {
		return fmt.Errorf("unexpected argument %q: -h lists the flags", flags.Arg(0))
	}
	return nil
}
