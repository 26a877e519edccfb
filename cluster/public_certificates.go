package cluster

import (
	"context"
	"time"

	"google.golang.org/grpc"

	"cadastre/cluster/clusterpb"
)

const (
	// publicCertificateTimeout is short, because an ACME server may be waiting for the answer.
	publicCertificateTimeout = 2 * time.Second
	// maxPublicCertificateBytes is many times a usual chain with its keys.
	maxPublicCertificateBytes = 256 << 10
)

// PublicCertificate tells another node what this one has from an ACME server.
func (s *peerService) PublicCertificate(_ context.Context, req *clusterpb.PublicCertificateRequest) (*clusterpb.PublicCertificateResponse, error) {
	if s.publicCertificate == nil {
		return &clusterpb.PublicCertificateResponse{}, nil
	}
	return s.publicCertificate(req)
}

// PublicCertificates sends the request to each of the nodes. The answer is nil for a node that does
// not respond.
func (p *Peers) PublicCertificates(ctx context.Context, nodeIDs []string, req *clusterpb.PublicCertificateRequest) []*clusterpb.PublicCertificateResponse {
	return askEach(nodeIDs, func(id string) *clusterpb.PublicCertificateResponse {
		ctx, cancel := p.withTimeout(ctx, publicCertificateTimeout, id)
		defer cancel()
		client, err := p.Client(ctx, id)
		if err != nil {
			return nil
		}
		answer, _ := client.PublicCertificate(ctx, req, grpc.MaxCallRecvMsgSize(maxPublicCertificateBytes)) // nil after an error
		return answer
	})
}
