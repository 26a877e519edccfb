package clustercmd

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"time"

	"github.com/spf13/cobra"

	"cadastre/cluster/clusterpb"
	"cadastre/cluster/identity"
	"cadastre/cmd/cadastre/cli"
)

// renewal is one run of `ca renew`.
type renewal struct {
	app      *cli.App
	flags    cli.ConnFlags
	dir      string
	reason   string
	lifetime time.Duration

	ca     *identity.CA
	client *cli.Client
}

func newCARenewCommand(a *cli.App) *cobra.Command {
	r := &renewal{app: a}
	cmd := &cobra.Command{
		Use:   "renew",
		Short: "Renew your own certificate and those of all nodes",
		Long: `Run this on the machine that has the CA. It replaces the staff certificate and key with which you
connect, also if they have expired, but not if they were revoked.

Then it renews the certificate of every node, unless that lasts as long already. A node keeps its key
and its host names, and needs no restart. If one does not answer, the others are renewed and the
command fails: run it again later. While the CA is being replaced, the nodes are left to
"cadastre ca rotate --finish".

A certificate whose lifetime was chosen gets that lifetime again, but at least 90 days. Otherwise a
node's lasts until the CA ends.`,
		Example: "  cadastre ca renew\n  cadastre ca renew --dir ca",
		Args:    cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			ctx, cancel := context.WithTimeout(cmd.Context(), rotateTimeout)
			defer cancel()
			if err := r.loadCA(); err != nil {
				return err
			}
			if err := checkLifetimeFlag(cmd, r.ca, r.lifetime); err != nil {
				return err
			}
			return r.run(ctx)
		},
	}
	r.flags.AddFlags(cmd)
	cmd.Flags().StringVar(&r.dir, "dir", "", "directory of the CA (default: ca, beside your certificate or its directory)")
	cmd.Flags().StringVar(&r.reason, "reason", "", "reason, recorded in the history")
	cmd.Flags().DurationVar(&r.lifetime, "lifetime", 0, nodeLifetimeHelp)
	return cmd
}

func (r *renewal) loadCA() error {
	_, paths, err := r.flags.Resolve()
	if err != nil {
		return err
	}
	if _, err := os.Stat(paths.Certificate); err != nil {
		return fmt.Errorf("there is no certificate to renew: %w; issue one with cadastre ca operator", err)
	}
	if r.dir == "" {
		r.dir = filepath.Join(filepath.Dir(paths.Certificate), "ca")
		if _, err := os.Stat(r.dir); err != nil {
			r.dir = filepath.Join(filepath.Dir(paths.Certificate), "..", "ca")
		}
	}
	r.ca, err = identity.LoadCA(r.dir)
	if errors.Is(err, os.ErrNotExist) {
		return fmt.Errorf("%s holds no CA: run this where the CA is, and name it with --dir (%w)", r.dir, err)
	}
	return err
}

func (r *renewal) run(ctx context.Context) (err error) {
	if r.client, err = r.flags.DialRenewed(ctx, r.dir); err != nil {
		return err
	}
	defer r.client.Close()
	name := r.client.Credentials.Identity().Name
	end := r.client.Credentials.Certificate().NotAfter.UTC()
	r.app.Printf("Your certificate, that of %s, lasts until %s.\n", name, end.Format(time.DateOnly))
	document := map[string]any{"operator": name, "not_after": end.Format(time.RFC3339), "nodes": []any{}}
	if r.client.Credentials.TrustedAuthorities() > 1 {
		return r.app.PrintResult(document,
			"The CA is being replaced, so the nodes get their certificates from: cadastre ca rotate --dir CA --finish")
	}
	if document["nodes"], err = r.renewNodes(ctx); err != nil {
		return err
	}
	return r.app.PrintResult(document, "The CA ends on "+r.ca.Certificate().NotAfter.UTC().Format(time.DateOnly)+".")
}

func (r *renewal) renewNodes(ctx context.Context) (nodes []map[string]string, err error) {
	lifetimes, err := nodeLifetimes(ctx, r.app, r.client, r.ca, r.lifetime)
	if err != nil {
		return nil, err
	}
	members, err := askMembers(ctx, r.client)
	if err != nil {
		return nil, err
	}
	var failures []error
	for _, m := range members.GetMembers() {
		end, err := r.renewNode(ctx, m, lifetimes[m.GetId()])
		if err != nil {
			failures = append(failures, fmt.Errorf("node %s was not renewed: %w", m.GetId(), err))
			continue
		}
		nodes = append(nodes, map[string]string{"node": m.GetId(), "not_after": end.UTC().Format(time.RFC3339)})
	}
	return nodes, errors.Join(failures...)
}

// renewNode renews the certificate of a node, unless the present one lasts at least as long. It
// returns the expiry of the certificate that the node then has.
func (r *renewal) renewNode(ctx context.Context, m *clusterpb.Member, lifetime time.Duration) (time.Time, error) {
	request := &clusterpb.RenewCertificateRequest{NodeId: m.GetId(), Reason: r.reason}
	response, err := r.client.RenewCertificate(ctx, request)
	if err != nil {
		return time.Time{}, cli.UserError(err)
	}
	if lifetime == 0 {
		return time.Time{}, errors.New("it did not answer in time; run this again")
	}
	bundle, err := r.ca.RenewNode(m.GetId(), response.GetRequest(), nil, lifetime)
	if err != nil {
		return time.Time{}, err
	}
	end := bundle.Certificate.NotAfter.UTC()
	for _, present := range m.GetCertificates() {
		if present.GetService() != "node" || present.GetExpiresAtMs() < end.UnixMilli() {
			continue
		}
		end = time.UnixMilli(present.GetExpiresAtMs()).UTC()
		if r.lifetime != 0 && end.After(bundle.Certificate.NotAfter) {
			return end, fmt.Errorf("its key is certified until %s, and a renewal cannot shorten that; "+
				"give --lifetime to cadastre ca node, or to cadastre ca rotate --finish", end.Format(time.DateOnly))
		}
		r.app.Printf("Node %s keeps its certificate, which lasts until %s.\n",
			m.GetId(), end.Format(time.DateOnly))
		return end, nil
	}
	request.Certificate = bundle.CertificatePEM()
	if _, err := r.client.RenewCertificate(ctx, request); err != nil {
		return time.Time{}, cli.UserError(err)
	}
	r.app.Printf("Node %s has a new certificate, which lasts until %s.\n", m.GetId(), end.Format(time.DateOnly))
	return end, nil
}
