package admin

import (
	"context"
	"encoding/json"

	"cadastre/cluster"
	"cadastre/cluster/clusterpb"
	"cadastre/query/contactcopy"
	"cadastre/store"
)

// ExportContact returns all that the registry holds about a contact, and records the export in the
// disclosure log.
func (s *Service) ExportContact(ctx context.Context, req *clusterpb.ExportContactRequest) (*clusterpb.ExportContactResponse, error) {
	if err := cluster.CheckReason(req.GetReason()); err != nil {
		return nil, err
	}
	out := &clusterpb.ExportContactResponse{}
	err := s.overRegister(ctx, func(ctx context.Context, tx *store.ReadTx) error {
		reader := s.visibleTo(ctx, tx).Reader()
		reader.Purpose = req.GetReason()
		made, err := contactcopy.Make(ctx, tx, req.GetId(), reader)
		if err != nil {
			return err
		}
		out.SecretRecords = uint32(made.SecretRecords)
		out.Document, err = json.Marshal(made)
		return err
	})
	return out, err
}
