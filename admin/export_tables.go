package admin

import (
	"context"
	"time"

	"google.golang.org/grpc"

	"cadastre/cluster"
	"cadastre/cluster/clusterpb"
	"cadastre/query/export"
	"cadastre/registry"
	"cadastre/store"
)

const (
	// maxTableExports bounds the exports that a node writes at a time: each keeps a processor busy.
	maxTableExports = 1
	// maxTableExportTime bounds how long an export keeps old versions of rows on disk.
	maxTableExportTime = 6 * time.Hour
)

// ExportTables sends the files of an export of the newest state.
func (s *Service) ExportTables(req *clusterpb.ExportTablesRequest, stream grpc.ServerStreamingServer[clusterpb.ExportTablesChunk]) error {
	select {
	case s.tableExports <- struct{}{}:
		defer func() { <-s.tableExports }()
	default:
		return cluster.Refuse(registry.CodeUnavailable, "node", s.nodeID, "this node is writing an export already; ask another node, or try again later")
	}
	ctx, cancel := context.WithTimeout(stream.Context(), maxTableExportTime)
	defer cancel()
	if err := s.forwarder.Linearizable(ctx); err != nil {
		return err
	}
	return s.store.LongView(ctx, func(ctx context.Context, tx *store.ReadTx) error {
		if req.GetPersonal() {
			if err := s.recordTableExport(ctx, tx, req.GetReason()); err != nil {
				return err
			}
		}
		err := export.Write(ctx, tx, req.GetPersonal(), func(file string, data []byte, rows uint64) error {
			return stream.Send(&clusterpb.ExportTablesChunk{File: file, Data: data, Rows: rows})
		})
		if err != nil {
			return err
		}
		return stream.Send(&clusterpb.ExportTablesChunk{Done: true})
	})
}

// recordTableExport checks that the caller may export all personal data, and records the export in
// the disclosure log.
func (s *Service) recordTableExport(ctx context.Context, tx *store.ReadTx, reason string) error {
	if !cluster.CallerRoles(ctx).Has(registry.KeeperRole) {
		return cluster.Refuse(registry.CodeAuthorization, "personal", "", "an export with personal data needs the role keeper; see: cadastre person list")
	}
	if err := cluster.CheckReason(reason); err != nil {
		return err
	}
	reader := s.visibleTo(ctx, tx).Reader()
	reader.Purpose = reason
	return reader.Record(ctx, 0, "", registry.ViaTables)
}
