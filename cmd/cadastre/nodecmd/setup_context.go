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
	"cadastre/registry"
)

// errNoNodeAnswers is returned by logIn if no other login can help.
var errNoNodeAnswers = errors.New("no node answers")

// login is a staff user's certificate.
type login struct {
	name  string
	paths identity.Paths
}

// firstLogin returns the login of the first staff user, which lies beside the CA.
func (w *workstation) firstLogin() login {
	return login{setupOperatorName, identity.PathsIn(w.path(setupOperatorDir), setupOperatorName)}
}

// ownLogin returns the caller's login if it is for this cluster, and otherwise that of the first staff user.
func (w *workstation) ownLogin() login {
	flags := &cli.ConnFlags{Addr: strings.Join(w.file.AdminAddresses(), ",")}
	if _, paths, err := flags.Resolve(); err == nil {
		creds, err := identity.LoadCredentials(paths, slog.New(slog.DiscardHandler))
		if err == nil && creds.ClusterID() == w.ca.ClusterID() && creds.Identity().Kind == identity.KindOperator {
			return login{creds.Identity().Name, paths}
		}
	}
	return w.firstLogin()
}

// withLogin does the work with the caller's login. If that cannot log in or lacks a role, it does
// the work again with the login beside the CA. The caller closes the client that has succeeded.
func (w *workstation) withLogin(ctx context.Context, work func(*cli.Client) error) (*cli.Client, error) {
	try := func(as login) (_ *cli.Client, isRefused bool, _ error) {
		client, err := w.logIn(ctx, as)
		if err != nil {
			return nil, !errors.Is(err, errNoNodeAnswers), err
		}
		if err := work(client); err != nil {
			client.Close()
			return nil, errors.Is(err, registry.CodeAuthorization) || errors.Is(err, registry.CodeAuthentication), err
		}
		return client, false, nil
	}
	own := w.ownLogin()
	first := w.firstLogin()
	client, isRefused, err := try(own)
	if !isRefused || own == first {
		return client, err
	}
	w.app.Printf("Warning: the login of %s is not enough (%s), so that of %s beside the CA is tried.\n", own.name, cli.OneLine(err), first.name)
	client, _, err = try(first)
	return client, err
}

// logIn renews a certificate, which may have expired or be missing, and connects to the cluster. If
// the renewal fails, it tries the existing certificate.
func (w *workstation) logIn(ctx context.Context, as login) (*cli.Client, error) {
	addresses := w.file.AdminAddresses()
	flags := &cli.ConnFlags{Addr: strings.Join(addresses, ","), CA: as.paths.CA, Cert: as.paths.Certificate, Key: as.paths.Key}
	client, notRenewed := flags.DialRenewed(ctx, w.path(setupCADir))
	if notRenewed == nil {
		w.app.Printf("Renewed the login of %s.\n", as.name)
		return client, nil
	}
	if !slices.ContainsFunc(addresses, func(address string) bool { return cluster.TryPort(ctx, address) == nil }) {
		w.app.Printf("%s has the CA of cluster %s, so this run needs one of its nodes.\n"+
			"Start one, and open its port 7947/tcp to this machine.\n"+
			"Only if no node was ever set up with it, delete %s, %s and %s there to begin again.\n",
			w.dir, w.ca.ClusterID(), setupCADir, setupOperatorDir, cli.ContextsFileName)
		return nil, fmt.Errorf("%w: %w", errNoNodeAnswers, notRenewed)
	}
	client, err := flags.Dial(ctx)
	if err != nil {
		return nil, notRenewed
	}
	w.app.Printf("Warning: the login of %s was not renewed: %s.\n", as.name, cli.OneLine(notRenewed))
	return client, nil
}

// completeContext creates the context file on a new workstation. If setup has written a context
// before, it adds the addresses of new nodes to that context.
func (w *workstation) completeContext() error {
	path := w.path(cli.ContextsFileName)
	addresses := w.file.AdminAddresses()
	text, err := textfile.ReadFile(path)
	if errors.Is(err, fs.ErrNotExist) {
		if w.ownLogin() != w.firstLogin() {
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
