package clustercmd

import (
	"bytes"
	"context"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"cadastre/cluster/clusterpb"
	"cadastre/cluster/identity"
	"cadastre/cmd/cadastre/cli"
	"cadastre/cmd/cadastre/nodecmd"
	"cadastre/internal/pause"
	"cadastre/internal/shellword"
	"cadastre/registry"
)

const (
	// rotateTimeout bounds one run of a rotation: a few calls to each node.
	rotateTimeout = 5 * time.Minute
	// rotatePoll is how often the nodes are asked whether they follow.
	rotatePoll = 200 * time.Millisecond
)

func newCARotateCommand(a *cli.App) *cobra.Command {
	var (
		flags       cli.ConnFlags
		dir, reason string
		finish      bool
		lifetime    time.Duration
	)
	cmd := &cobra.Command{
		Use:   "rotate --dir CA",
		Short: "Replace the CA of a running cluster",
		Long: `Replaces the CA in two runs while the cluster keeps working. All nodes must be up. If a run is
interrupted, repeat it.

The first run creates a new CA in the directory and makes every node trust both CAs. The new CA
issues all certificates from then on. Nodes keep their certificates, so clients with the old ca.crt
can still connect.

Next, issue a new certificate for every staff user, registrar and holder of a personal certificate,
and give them the new ca.crt, which has both CAs. --finish --dry-run lists whom the second run will
or may lock out.

The second run, with --finish, gives every node a certificate from the new CA. Each node creates its
own key. From then on, certificates from the old CA are refused. The staff's passkeys end, and so do
the API tokens that staff have made.`,
		Example: "  cadastre ca rotate --dir ca\n  cadastre ca rotate --dir ca --finish",
		Args:    cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if dir == "" {
				return &cli.UsageError{Reason: "--dir CA is required"}
			}
			if a.DryRun && !finish {
				return &cli.UsageError{Reason: "--dry-run goes with --finish: the first run only adds a CA, and locks nobody out"}
			}
			ctx, cancel := context.WithTimeout(cmd.Context(), rotateTimeout)
			defer cancel()
			client, err := dialTrusting(ctx, &flags, dir)
			if err != nil {
				return err
			}
			defer client.Close()
			r := &rotation{app: a, client: client, dir: dir, reason: reason, lifetime: lifetime}
			if finish {
				return r.finish(ctx)
			}
			return r.begin(ctx)
		},
	}
	flags.AddFlags(cmd)
	cmd.Flags().StringVar(&dir, "dir", "", "directory of the CA")
	cmd.Flags().StringVar(&reason, "reason", "", "reason, recorded in the history")
	cmd.Flags().BoolVar(&finish, "finish", false, "drop the old CA; its certificates are refused from then on")
	cmd.Flags().DurationVar(&lifetime, "lifetime", 0, nodeLifetimeHelp)
	return cmd
}

// dialTrusting connects to the first node that answers and trusts, besides what the flags
// say, the authorities in the folder: while a rotation is finished, nodes get certificates of the new one.
func dialTrusting(ctx context.Context, flags *cli.ConnFlags, dir string) (*cli.Client, error) {
	addresses, paths, err := flags.Resolve()
	if err != nil {
		return nil, err
	}
	creds, err := identity.LoadCredentials(paths, slog.New(slog.DiscardHandler))
	if err != nil {
		return nil, err
	}
	authorities, err := identity.FolderAuthorities(dir)
	if err != nil {
		return nil, err
	}
	if err := creds.Trust(authorities); err != nil {
		return nil, err
	}
	return flags.DialFirst(ctx, creds, addresses)
}

// rotation is one run of `ca rotate`.
type rotation struct {
	app         *cli.App
	client      *cli.Client
	dir, reason string
	lifetime    time.Duration
	lifetimes   map[string]time.Duration // by node
	steps       []string
}

func (r *rotation) step(format string, args ...any) {
	r.steps = append(r.steps, fmt.Sprintf(format, args...))
	r.app.Printf("%s\n", r.steps[len(r.steps)-1])
}

func (r *rotation) result(text string) error {
	if err := nodecmd.RenewRecoveryFile(r.app, r.dir); err != nil {
		return fmt.Errorf("this run is done, but the recovery file is out of date: %w; then run \"cadastre setup -f\"", err)
	}
	return r.app.PrintResult(map[string]any{"steps": cli.NonNil(r.steps)}, text)
}

// begin does everything up to the new authority's issuing.
func (r *rotation) begin(ctx context.Context) error {
	if err := identity.FinishPromotion(r.dir); err != nil {
		return err
	}
	present, err := identity.LoadCA(r.dir)
	if err != nil {
		return err
	}
	trusted, err := present.Trusted()
	if err != nil {
		return err
	}
	if len(trusted) > 1 && !identity.IsRotating(r.dir) {
		if err := r.listLockouts(ctx); err != nil {
			return err
		}
		return errors.New("a rotation is under way and the new CA is already in use: issue new certificates for staff users and registrars, then run this with --finish")
	}
	next, made, err := identity.NextCA(r.dir)
	if err != nil {
		return err
	}
	if made {
		r.step("made a new CA in %s/next, SHA-256 %x", r.dir, identity.Fingerprint(next.Certificate()))
	}
	both := []*x509.Certificate{next.Certificate(), present.Certificate()}
	if err := r.trust(ctx, both); err != nil {
		return err
	}
	if err := identity.PromoteNext(r.dir); err != nil {
		return err
	}
	r.step("the new CA issues from %s", r.dir)
	return r.result(`Every node trusts both CAs. Now issue a new certificate for every staff user, registrar and RDAP user
(cadastre ca operator|registrar|requester). Give the new ca.crt to them, and to registrars with their own certificates.
With --dry-run, the last step lists whom it will or may lock out. Finish with:
cadastre ca rotate --dir ` + shellword.Quote(r.dir) + " --finish")
}

// finish makes the new authority the only one.
func (r *rotation) finish(ctx context.Context) error {
	if identity.IsRotating(r.dir) {
		return errors.New("the nodes do not all trust the new CA yet: run this without --finish first")
	}
	present, err := identity.LoadCA(r.dir)
	if err != nil {
		return err
	}
	if !r.client.Credentials.IssuedBy(present.Certificate()) {
		return fmt.Errorf("the certificate that you use is from the old CA and would lock you out: issue a new one with `cadastre ca operator --dir %s`", shellword.Quote(r.dir))
	}
	if r.lifetimes, err = nodeLifetimes(ctx, r.app, r.client, present, r.lifetime); err != nil {
		return err
	}
	status, err := r.status(ctx)
	if err != nil {
		return err
	}
	for _, m := range status.GetMembers() {
		if m.GetProblem() != "" {
			return fmt.Errorf("node %s does not answer, so nothing was changed: %s", m.GetNodeId(), m.GetProblem())
		}
	}
	if err := r.listLockouts(ctx); err != nil {
		return err
	}
	if r.app.DryRun {
		return cli.EndDryRun("All nodes answer. They would then trust only the CA with the SHA-256 %x.", identity.Fingerprint(present.Certificate()))
	}
	if err := r.reissue(ctx, present); err != nil {
		return err
	}
	if err := r.trust(ctx, []*x509.Certificate{present.Certificate()}); err != nil {
		return err
	}
	if err := present.DropOld(r.dir); err != nil {
		return err
	}
	return r.result("The old CA is no longer trusted.")
}

func (r *rotation) status(ctx context.Context) (*clusterpb.TrustResponse, error) {
	status, err := r.client.Trust(ctx, &clusterpb.TrustRequest{})
	if err != nil {
		return nil, cli.UserError(err)
	}
	return status, nil
}

// trust has the cluster trust the authorities and waits until every member does.
func (r *rotation) trust(ctx context.Context, authorities []*x509.Certificate) error {
	var list, sums [][]byte
	for _, ca := range authorities {
		list, sums = append(list, ca.Raw), append(sums, identity.Fingerprint(ca))
	}
	if err := r.putTrust(ctx, list); err != nil {
		return err
	}
	if err := r.client.Credentials.Trust(list); err != nil {
		return err
	}
	for {
		waiting := ""
		status, err := r.status(ctx)
		if err == nil {
			for _, m := range status.GetMembers() {
				if !slices.EqualFunc(sums, m.GetTrustedSha256(), bytes.Equal) {
					waiting = strings.TrimSpace(m.GetNodeId() + " " + m.GetProblem())
				}
			}
			if waiting == "" {
				r.step("every node trusts %d of 2 CAs", len(list))
				return nil
			}
		}
		if pause.For(ctx, rotatePoll) != nil {
			return fmt.Errorf("node %s has not confirmed the list of trusted CAs yet; run this again (%w)", waiting, errors.Join(err, context.Cause(ctx)))
		}
	}
}

// listLockouts names those who lose their access, or may, with the old authority.
func (r *rotation) listLockouts(ctx context.Context) error {
	members, err := r.client.Members(ctx, &clusterpb.MembersRequest{})
	if err != nil {
		return cli.UserError(err)
	}
	status, err := r.status(ctx)
	if err != nil {
		return err
	}
	for _, line := range lockouts(members.GetMembers(), status.GetDependents()) {
		r.step("%s", line)
	}
	r.step("no node can see which ca.crt a client has: whoever has kept the old one will refuse the nodes")
	return nil
}

// putTrust has the state say that the authorities are trusted, unless it does.
func (r *rotation) putTrust(ctx context.Context, list [][]byte) error {
	status, err := r.status(ctx)
	if err != nil || slices.EqualFunc(list, status.GetAuthorities(), bytes.Equal) {
		return err
	}
	for _, m := range status.GetMembers() {
		if m.GetProblem() != "" {
			return fmt.Errorf("node %s does not answer, so nothing was changed: %s", m.GetNodeId(), m.GetProblem())
		}
	}
	_, err = r.client.PutTrust(ctx, &clusterpb.PutTrustRequest{ExpectedVersion: status.GetVersion(), Authorities: list, Reason: r.reason})
	if err == nil {
		return nil
	}
	refusal := cli.UserError(err)
	if !errors.Is(refusal, registry.CodeConflict) {
		return refusal
	}
	// An earlier run that was interrupted may have asked for the same a moment before.
	if status, err = r.status(ctx); err == nil && slices.EqualFunc(list, status.GetAuthorities(), bytes.Equal) {
		return nil
	}
	return refusal
}

// reissue gives every member a certificate of the new authority, unless it has one.
func (r *rotation) reissue(ctx context.Context, next *identity.CA) error {
	status, err := r.status(ctx)
	if err != nil {
		return err
	}
	for _, m := range status.GetMembers() {
		if bytes.Equal(m.GetIssuerSha256(), identity.Fingerprint(next.Certificate())) {
			continue
		}
		if err := r.reissueNode(ctx, next, m); err != nil {
			return fmt.Errorf("give node %s a new certificate: %w", m.GetNodeId(), err)
		}
		r.step("node %s has a certificate of the new CA", m.GetNodeId())
	}
	return nil
}

func (r *rotation) reissueNode(ctx context.Context, next *identity.CA, m *clusterpb.MemberTrust) error {
	if r.lifetimes[m.GetNodeId()] == 0 {
		return errors.New("it did not answer in time; run this again")
	}
	node, err := cli.DialNode(ctx, r.client.Credentials, m.GetNodeId(), m.GetGrpcAddress())
	if err != nil {
		return err
	}
	defer node.Close()
	requested, err := node.RequestCertificate(ctx, &clusterpb.RequestCertificateRequest{})
	if err != nil {
		return cli.UserError(err)
	}
	certificate, err := next.SignRequest(requested.GetRequest(), m.GetNodeId(), r.lifetimes[m.GetNodeId()])
	if err != nil {
		return err
	}
	var authorities []byte
	trusted, err := next.Trusted()
	if err != nil {
		return err
	}
	for _, ca := range trusted {
		authorities = append(authorities, pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: ca.Raw})...)
	}
	_, err = node.InstallCertificate(ctx, &clusterpb.InstallCertificateRequest{Certificate: certificate, Authorities: authorities})
	if err != nil {
		return cli.UserError(err)
	}
	return nil
}
