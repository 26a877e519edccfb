package cli

import (
	"bytes"
	"context"
	"crypto/x509"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"cadastre/cluster/clusterpb"
	"cadastre/cluster/identity"
)

// DialRenewed is Dial with a new staff certificate from the CA in caDir. The present certificate
// may have expired, so DialRenewed connects with the new one and asks the cluster whether the
// present one was revoked. It replaces the certificate's files only if it was not. If the
// certificate file is missing, the user's name is taken from the file's name, and no certificate of
// that user must have been revoked.
func (f *ConnFlags) DialRenewed(ctx context.Context, caDir string) (*Client, error) {
	addresses, paths, err := f.Resolve()
	if err != nil {
		return nil, err
	}
	bundle, present, err := issueSuccessor(paths, caDir)
	if err != nil {
		return nil, err
	}
	next, err := bundle.Credentials()
	if err != nil {
		return nil, err
	}
	client, err := f.DialFirst(ctx, next, addresses)
	if err != nil {
		return nil, err
	}
	if err = client.requireNotRevoked(ctx, present); err == nil {
		err = bundle.ReplaceFiles(paths)
	}
	if err != nil {
		client.Close()
		return nil, err
	}
	return client, nil
}

// issueSuccessor issues the next certificate of a staff user. The new certificate gets the lifetime
// of the present one, or the default lifetime if that is longer. present is nil if the present
// certificate's file is missing.
func issueSuccessor(paths identity.Paths, caDir string) (next *identity.Bundle, present *x509.Certificate, err error) {
	ca, err := identity.LoadCA(caDir)
	if err != nil {
		return nil, nil, err
	}
	if _, err := os.Stat(paths.Certificate); errors.Is(err, os.ErrNotExist) {
		name := strings.TrimSuffix(filepath.Base(paths.Certificate), ".crt")
		next, err = ca.Issue(identity.KindOperator, name, nil, identity.DefaultOperatorLifetime)
		return next, nil, err
	}
	creds, err := identity.LoadCredentials(paths, slog.New(slog.DiscardHandler))
	if err != nil {
		return nil, nil, err
	}
	authorities, err := ca.Trusted()
	if err != nil {
		return nil, nil, err
	}
	id := creds.Identity()
	if id.Kind != identity.KindOperator {
		return nil, nil, fmt.Errorf("the certificate is of the %s %s, and not of a staff user", id.Kind, id.Name)
	}
	if !slices.ContainsFunc(authorities, creds.IssuedBy) {
		return nil, nil, fmt.Errorf("your certificate is not from the CA in %s: name the right CA, or issue one with: %s",
			caDir, id.IssueCommand())
	}
	present = creds.Certificate()
	lifetime := max(present.NotAfter.Sub(identity.IssuedAt(present)), identity.DefaultOperatorLifetime)
	next, err = ca.Issue(id.Kind, id.Name, nil, lifetime)
	return next, present, err
}

// revokes reports whether a revocation covers a certificate of the revocation's user. If the
// certificate is unknown (nil), it may be covered, so the result is true.
func revokes(r *clusterpb.RevokedCertificate, cert *x509.Certificate) bool {
	switch {
	case cert == nil:
		return true
	case len(r.GetSha256()) > 0:
		return bytes.Equal(r.GetSha256(), identity.Fingerprint(cert))
	default:
		return identity.IssuedAt(cert).UnixMilli() <= r.GetRevokedAtMs()
	}
}

func (c *Client) requireNotRevoked(ctx context.Context, cert *x509.Certificate) error {
	// Trust is called only because it makes the node catch up with the leader, which ListRevoked
	// does not.
	if _, err := c.Trust(ctx, &clusterpb.TrustRequest{}); err != nil {
		return UserError(err)
	}
	list, err := c.ListRevoked(ctx, &clusterpb.ListRevokedRequest{})
	if err != nil {
		return UserError(err)
	}
	id := c.Credentials.Identity()
	for _, r := range list.GetRevoked() {
		if r.GetName() == id.Name && revokes(r, cert) {
			return fmt.Errorf("the certificate of %s was revoked at %s, so nothing was renewed; "+
				"only if that user is to have access again: %s", id.Name, FormatTime(r.GetRevokedAtMs()), id.IssueCommand())
		}
	}
	return nil
}
