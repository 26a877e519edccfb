package admin

import (
	"context"

	"google.golang.org/grpc"

	"cadastre/cluster"
	"cadastre/cluster/clusterpb"
	"cadastre/query/history"
	"cadastre/registry"
	"cadastre/store"
)

// reader returns the caller as somebody who reads personal data.
func (s *Service) reader(ctx context.Context, tx *store.ReadTx) *history.Reader {
	return &history.Reader{Cluster: s.forwarder, Node: s.nodeID, Staff: cluster.Caller(ctx).Name, Level: tx.FeatureLevel()}
}

// look records that the caller reads a contact. If that fails, as it does without a leader, the look
// opens nothing.
func (s *Service) look(ctx context.Context, tx *store.ReadTx, id registry.ContactID, via registry.Via) history.Look {
	if person := cluster.CallerPerson(ctx); person != nil {
		return history.SponsorLook(person.Registrar)
	}
	look, err := s.reader(ctx, tx).Open(ctx, id, via)
	if err != nil {
		s.log.Warn("personal data are withheld", "error", err)
	}
	return look
}

// texts returns what gives the caller notes, reasons and references.
func (s *Service) texts(ctx context.Context, tx *store.ReadTx) *history.Texts {
	if cluster.CallerPerson(ctx) != nil {
		return nil
	}
	return s.reader(ctx, tx).Texts(ctx)
}

// recordBulk records that the caller takes the personal data of many contacts away.
func (s *Service) recordBulk(ctx context.Context, kind registry.ObjectKind, key string, via registry.Via) error {
	var reader *history.Reader
	if err := s.store.View(func(tx *store.ReadTx) error { reader = s.reader(ctx, tx); return nil }); err != nil {
		return err
	}
	return reader.Record(ctx, kind, key, via)
}

// Backup sends a backup, and records who took it. A cluster without a leader cannot record that, and
// needs the backup most, so the node's log has it then.
func (s *Service) Backup(req *clusterpb.BackupRequest, stream grpc.ServerStreamingServer[clusterpb.CheckpointChunk]) error {
	if err := s.recordBulk(stream.Context(), 0, "", registry.ViaBackup); err != nil {
		s.log.Warn("a backup is taken off the record of who saw personal data", "operator", cluster.Caller(stream.Context()).Name, "error", err)
	}
	return s.AdminService.Backup(req, stream)
}
