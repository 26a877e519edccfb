package admin

import (
	"context"
	"encoding/json"

	"cadastre/cluster"
	"cadastre/cluster/clusterpb"
	"cadastre/query/search"
	"cadastre/registry"
	"cadastre/store"
)

// Search finds domains, contacts and free names with the caller's rights.
func (s *Service) Search(ctx context.Context, req *clusterpb.SearchRequest) (*clusterpb.SearchResponse, error) {
	out := &clusterpb.SearchResponse{}
	err := s.overRegister(ctx, func(ctx context.Context, tx *store.ReadTx) error {
		q := &search.Query{Text: req.GetText(), After: req.GetAfter(), Person: cluster.CallerPerson(ctx)}
		q.Reader = s.visibleTo(ctx, tx).Reader()
		if q.Person == nil {
			var isLimited bool
			if q.Person, isLimited = tx.StaffPerson(cluster.Caller(ctx).Name); !isLimited {
				q.Person = &registry.Person{Roles: []registry.PersonRole{registry.SupportRole}}
			}
		}
		result, err := q.Run(ctx, tx)
		if err == nil {
			out.Document, err = json.Marshal(result)
		}
		return err
	})
	return out, err
}
