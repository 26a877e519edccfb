// Command cadastre runs a top-level-domain registry on a cluster of nodes and is the
// operator's and registrar's command line to it: `cadastre server` is a node, `cadastre dev`
// a whole cluster on one machine, and the other verbs administer one.
//
// The commands are in the packages below this one. Start with rootcmd/root.go.
package main

import (
	"context"
	"os"
	"os/signal"
	"syscall"

	"cadastre/cmd/cadastre/rootcmd"
)

func main() {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	context.AfterFunc(ctx, stop) // a second signal ends the program at once
	code := rootcmd.Run(ctx, os.Args[1:], os.Stdin, os.Stdout, os.Stderr)
	stop()
	os.Exit(code)
}
