package admin

import (
	"bufio"
	"context"
	"io"
	"slices"

	"google.golang.org/grpc"

	"cadastre/cluster"
	"cadastre/cluster/clusterpb"
	"cadastre/query/invoice"
	"cadastre/registry"
)

// Billing streams the answer to a request about invoices or closed months. An empty summary follows
// the answer and tells the caller that the answer is complete.
func (s *Service) Billing(req *clusterpb.BillingRequest, stream grpc.ServerStreamingServer[clusterpb.ReportChunk]) (err error) {
	r := &invoice.Request{What: req.GetWhat(), Number: req.GetNumber(), IsEarlierInvoicedElsewhere: req.GetEarlierInvoicedElsewhere()}
	if req.GetRegistrarId() != "" {
		r.Registrar, err = registry.ParseRegistrarID(req.GetRegistrarId())
	}
	if err == nil && req.GetMonth() != "" {
		r.Month, err = registry.ParseMonth(req.GetMonth())
	}
	if err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(stream.Context(), maxReportTime) // the caller may draw each invoice as it comes
	defer cancel()
	if err := s.forwarder.Linearizable(ctx); err != nil {
		return err
	}
	out := bufio.NewWriterSize(inParts{reportStream{stream}}, cluster.PartBytes)
	if err := s.writeBilling(ctx, req, r, out); err != nil {
		return err
	}
	if err := out.Flush(); err != nil {
		return err
	}
	return stream.Send(&clusterpb.ReportChunk{Summary: &clusterpb.ReportSummary{}})
}

// inParts is a writer that splits each write into parts that fit into one message.
type inParts struct{ w io.Writer }

func (p inParts) Write(data []byte) (int, error) {
	for part := range slices.Chunk(data, cluster.PartBytes) {
		if _, err := p.w.Write(part); err != nil {
			return 0, err
		}
	}
	return len(data), nil
}
