package admin

import (
	"context"

	"google.golang.org/grpc"

	"cadastre/cluster"
	"cadastre/cluster/clusterpb"
	"cadastre/query/listing"
	"cadastre/registry"
	"cadastre/store"
)

const (
	// maxLists bounds the lists that are made at a time. Each keeps a processor busy and keeps old
	// versions of rows on disk. Staff have a separate allowance of the same size, which registrars
	// cannot use up.
	maxLists = 4
	// maxListsOfRegistrar bounds the lists of one registrar, to leave room for other registrars.
	maxListsOfRegistrar = 2
	// maxListTime bounds the time for one list. It is the same as for an export of a zone.
	maxListTime = maxZoneExportTime
)

// ListObjects sends the objects that pass a filter.
func (s *Service) ListObjects(req *clusterpb.ListObjectsRequest, stream grpc.ServerStreamingServer[clusterpb.ListObjectsChunk]) error {
	kind := registry.ObjectKind(req.GetKind())
	filter, err := parseFilter(kind, req.GetParameters())
	if err != nil {
		return err
	}
	return s.overRegister(stream.Context(), func(ctx context.Context, tx *store.ReadTx) error {
		out := newRowSender(ctx, stream)
		out.chunk.Columns = filter.Columns()
		err := filter.Each(ctx, tx, func(cells []string) bool {
			object := &clusterpb.ListedObject{Cells: cells}
			chunk := out.chunkFor(object)
			chunk.Objects = append(chunk.Objects, object)
			return out.err == nil
		})
		if err != nil {
			return err
		}
		out.chunk.Done = true
		return out.flush()
	})
}

// CountDomains counts the domains that pass a filter.
func (s *Service) CountDomains(ctx context.Context, req *clusterpb.CountDomainsRequest) (*clusterpb.CountDomainsResponse, error) {
	filter, err := parseFilter(registry.KindDomain, req.GetParameters())
	if err != nil {
		return nil, err
	}
	out := &clusterpb.CountDomainsResponse{}
	err = s.overRegister(ctx, func(ctx context.Context, tx *store.ReadTx) error {
		counts, err := filter.Count(ctx, tx)
		for _, c := range counts {
			out.Counts = append(out.Counts, &clusterpb.DomainCount{Tld: string(c.TLD), Sponsor: string(c.Sponsor), Status: c.Status, Domains: c.Domains})
		}
		return err
	})
	return out, err
}

// overRegister runs fn, which may take minutes, on one snapshot of the state that holds everything
// acknowledged before the call. The call counts against maxLists, and is refused if that limit is
// reached.
func (s *Service) overRegister(ctx context.Context, fn func(ctx context.Context, tx *store.ReadTx) error) error {
	party := cluster.CallerRoles(ctx).Registrar
	if !s.lists.Take(party) {
		return cluster.Refuse(registry.CodeUnavailable, "", "", "this node is making as many lists as it can for you; ask another node, or try again later")
	}
	defer s.lists.Release(party)
	ctx, cancel := context.WithTimeout(ctx, maxListTime)
	defer cancel()
	if err := s.forwarder.Linearizable(ctx); err != nil {
		return err
	}
	return s.store.LongView(ctx, fn)
}

func parseFilter(kind registry.ObjectKind, parameters []*clusterpb.ListParameter) (*listing.Filter, error) {
	filter, err := listing.NewFilter(kind)
	if err != nil {
		return nil, err
	}
	for _, p := range parameters {
		if err := filter.Set(p.GetName(), p.GetValue()); err != nil {
			return nil, err
		}
	}
	return filter, nil
}
