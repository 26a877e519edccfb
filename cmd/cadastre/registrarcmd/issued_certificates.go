package registrarcmd

import (
	"context"
	"fmt"

	"cadastre/cluster/clusterpb"
	"cadastre/cluster/identity"
	"cadastre/cmd/cadastre/cli"
	"cadastre/fsm/fsmpb"
	"cadastre/internal/smallfile"
	"cadastre/registry"
)

// readIssuedCertificates reads files with certificates that the cluster's CA has issued to the
// registrar. sums are their fingerprints, and ends pairs each fingerprint with its expiry time.
func readIssuedCertificates(files []string, id string) (sums [][]byte, ends []*fsmpb.PinnedCertificate, _ error) {
	for _, file := range files {
		content, err := smallfile.Read(file)
		if err != nil {
			return nil, nil, fmt.Errorf("read the certificate: %w", err)
		}
		cert, err := identity.ReadClientCertificate(file, content, identity.AdmitRegistrar(id))
		if err != nil {
			return nil, nil, err
		}
		sum := identity.Fingerprint(cert)
		sums = append(sums, sum)
		ends = append(ends, &fsmpb.PinnedCertificate{Sha256: sum, ExpiresAtMs: cert.NotAfter.UnixMilli()})
	}
	return sums, ends, nil
}

// endsToSend returns the expiry times of certificates if the cluster's feature level is known to
// store them, and otherwise nil. Pinning works without them. That matters for a registrar's
// employees, who may not ask for the feature level.
func endsToSend(ctx context.Context, client *cli.Client, ends []*fsmpb.PinnedCertificate) []*fsmpb.PinnedCertificate {
	if len(ends) == 0 {
		return nil
	}
	features, err := client.Features(ctx, &clusterpb.FeaturesRequest{})
	if err != nil || features.GetLevel() < registry.LevelEndReminders {
		return nil
	}
	return ends
}
