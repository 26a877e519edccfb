package nodecmd

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"slices"
	"strings"

	"cadastre/cluster"
	"cadastre/cluster/identity"
	"cadastre/cmd/cadastre/cli"
	"cadastre/internal/shellword"
	"cadastre/internal/textfile"
	"cadastre/internal/tomlfile"
)

// ownLogin returns the caller's certificate if it is for this cluster, and otherwise that of the first staff user.
func (w *workstation) ownLogin() (name string, paths identity.Paths) {
	flags := &cli.ConnFlags{Addr: strings.Join(w.file.AdminAddresses(), ",")}
	if _, paths, err := flags.Resolve(); err == nil {
		creds, err := identity.LoadCredentials(paths, slog.New(slog.DiscardHandler))
		if err == nil && creds.ClusterID() == w.ca.ClusterID() && creds.Identity().Kind == identity.KindOperator {
			return creds.Identity().Name, paths
		}
	}
	return setupOperatorName, identity.PathsIn(w.path(setupOperatorDir), setupOperatorName)
}

// logIn renews the caller's certificate, which may have expired or be missing, and connects to the
// cluster. If the renewal fails, it tries the existing certificate.
func (w *workstation) logIn(ctx context.Context) (*cli.Client, error) {
	addresses := w.file.AdminAddresses()
	name, paths := w.ownLogin()
	flags := &cli.ConnFlags{Addr: strings.Join(addresses, ","), CA: paths.CA, Cert: paths.Certificate, Key: paths.Key}
	client, notRenewed := flags.DialRenewed(ctx, w.path(setupCADir))
	if notRenewed == nil {
		w.app.Printf("Renewed the login of %s.\n", name)
		return client, nil
	}
	if !slices.ContainsFunc(addresses, func(address string) bool { return cluster.TryPort(ctx, address) == nil }) {
		w.app.Printf("%s has the CA of cluster %s, so this run needs one of its nodes.\n"+
			"Start one, and open its port 7947/tcp to this machine.\n"+
			"Only if no node was ever set up with it, delete %s, %s and %s there to begin again.\n",
			w.dir, w.ca.ClusterID(), setupCADir, setupOperatorDir, cli.ContextsFileName)
		return nil, notRenewed
	}
	client, err := flags.Dial(ctx)
	if err != nil {
		return nil, notRenewed
	}
	w.app.Printf("Warning: the login of %s was not renewed: %s.\n", name, cli.OneLine(notRenewed))
	return client, nil
}

// completeContext creates the context file on a new workstation. If setup has written a context
// before, it adds the addresses of new nodes to that context.
func (w *workstation) completeContext() error {
	path := w.path(cli.ContextsFileName)
	addresses := w.file.AdminAddresses()
	text, err := textfile.ReadFile(path)
	if errors.Is(err, fs.ErrNotExist) {
		if _, paths := w.ownLogin(); paths != identity.PathsIn(w.path(setupOperatorDir), setupOperatorName) {
			return nil // the caller's login is configured elsewhere
		}
		w.app.Printf("Created your context. If commands do not find it: export %s=%s\n",
			cli.ContextsVariable, shellword.Quote(path))
		return cli.WriteAtomic(path, contextsText("registry", tomlfile.Format(addresses)), 0o644)
	}
	if err != nil {
		return err
	}
	settings, _ := tomlfile.ParseSettings(text) // the other commands report errors in this file
	known, _ := settings["context.registry.addr"].([]any)
	for _, address := range known {
		if !slices.Contains(addresses, fmt.Sprint(address)) {
			addresses = append(addresses, fmt.Sprint(address))
		}
	}
	if len(addresses) == len(known) || len(known) == 0 {
		return nil
	}
	const start = "[context.registry]\naddr = "
	changed := strings.Replace(text, start+tomlfile.Format(known), start+tomlfile.Format(addresses), 1)
	if changed == text {
		w.app.Printf("Your context in %s lacks a node. Set addr = %s there.\n", path, tomlfile.Format(addresses))
		return nil
	}
	w.app.Printf("Added the new addresses to your context in %s.\n", path)
	return cli.WriteAtomic(path, changed, 0o644)
}
