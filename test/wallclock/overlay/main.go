// Overlay prepares an empty directory for builds with a shifted wall clock, and prints the commands
// with which a shell turns those on. `make later` uses it.
package main

import (
	"context"
	"fmt"
	"os"

	"cadastre/internal/shellword"
	"cadastre/test/wallclock"
)

func main() {
	if len(os.Args) != 2 {
		fmt.Fprintln(os.Stderr, "usage: overlay DIRECTORY")
		os.Exit(2)
	}
	overlay, err := wallclock.WriteOverlay(context.Background(), os.Args[1])
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
	root := shellword.Quote(overlay.GOROOT)
	// Another toolchain would build without the overlay.
	fmt.Printf("export GOROOT=%s PATH=%[1]s/bin:\"$PATH\" GOTOOLCHAIN=local\n", root)
	fmt.Printf("export GOFLAGS=\"$GOFLAGS \"%s\n", shellword.Quote(`"-overlay=`+overlay.File+`"`))
}
