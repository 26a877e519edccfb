package admin

import (
	"context"

	"google.golang.org/grpc"

	"cadastre/cluster"
	"cadastre/cluster/clusterpb"
	"cadastre/query/history"
	"cadastre/query/visible"
	"cadastre/registry"
	"cadastre/store"
)

// visibleTo returns the state as the caller may see it.
func (s *Service) visibleTo(ctx context.Context, tx *store.ReadTx) *visible.View {
	return visible.NewViewer(ctx, cluster.CallerRoles(ctx), s.forwarder, s.nodeID).In(tx)
}

// readVisible is ReadNewest for a call that reads only through package visible.
func (s *Service) readVisible(ctx context.Context, read func(*visible.View) error) error {
	return s.ReadNewest(ctx, func(tx *store.ReadTx) error { return read(s.visibleTo(ctx, tx)) })
}

// look records in the disclosure log that the caller reads a contact, and returns the Look that
// gives access to the contact's personal data. If recording fails, as it does without a leader, the
// Look gives access to nothing.
func (s *Service) look(ctx context.Context, tx *store.ReadTx, id registry.ContactID, via registry.Via) history.Look {
	return s.lookIn(s.visibleTo(ctx, tx), id, "", via)
}

func (s *Service) lookIn(v *visible.View, id registry.ContactID, roid registry.ROID, via registry.Via) history.Look {
	look, err := v.OpenContactOf(id, roid, via)
	if err != nil {
		s.log.Warn("personal data are withheld", "error", err)
	}
	return look
}

// recordBulk records in the disclosure log that the caller receives the personal data of many
// contacts.
func (s *Service) recordBulk(ctx context.Context, kind registry.ObjectKind, key string, via registry.Via) error {
	var reader *history.Reader
	if err := s.store.View(func(tx *store.ReadTx) error { reader = s.visibleTo(ctx, tx).Reader(); return nil }); err != nil {
		return err
	}
	return reader.Record(ctx, kind, key, via)
}

// Backup sends a backup, and records in the disclosure log who took it. A cluster without a leader
// cannot record that, but needs the backup most. In that case the backup is still sent, and the
// caller's name goes to the node's own log.
func (s *Service) Backup(req *clusterpb.BackupRequest, stream grpc.ServerStreamingServer[clusterpb.CheckpointChunk]) error {
	if err := s.recordBulk(stream.Context(), 0, "", registry.ViaBackup); err != nil {
		s.log.Warn("a backup is taken off the record of who saw personal data", "operator", cluster.Caller(stream.Context()).Name, "error", err)
	}
	return s.AdminService.Backup(req, stream)
}
