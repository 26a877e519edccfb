package admin

import (
	"context"

	"cadastre/cluster/clusterpb"
	"cadastre/registry"
	"cadastre/store"
)

// UnconfirmedContacts lists the unconfirmed contacts with the holder and the e-mail address of a contact.
func (s *Service) UnconfirmedContacts(
	ctx context.Context, req *clusterpb.UnconfirmedContactsRequest,
) (*clusterpb.UnconfirmedContactsResponse, error) {
	out := &clusterpb.UnconfirmedContactsResponse{}
	err := s.ReadNewest(ctx, func(tx *store.ReadTx) error {
		others, hasMore := s.visibleTo(ctx, tx).UnconfirmedLike(registry.ContactID(req.GetId()))
		out.More = hasMore
		for _, other := range others {
			out.Contacts = append(out.Contacts, &clusterpb.UnconfirmedContact{
				Id: string(other.Contact.ID), Names: other.Names, MoreNames: other.HasMoreNames,
			})
		}
		return nil
	})
	return out, err
}
