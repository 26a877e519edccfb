package admin

import (
	"cmp"
	"context"

	"cadastre/cluster"
	"cadastre/cluster/clusterpb"
	"cadastre/fsm/mail"
	"cadastre/query/listing"
	"cadastre/registry"
	"cadastre/store"
)

// MailNotices lists the latest notices, and counts all waiting and all failed notices.
func (s *Service) MailNotices(ctx context.Context, req *clusterpb.MailNoticesRequest) (*clusterpb.MailNoticesResponse, error) {
	out := &clusterpb.MailNoticesResponse{}
	err := s.ReadNewest(ctx, func(tx *store.ReadTx) error {
		out.Waiting, out.Failed = tx.CountNotices(store.OpenNotices), tx.CountNotices(store.FailedNotices)
		notices, hasMore, err := listing.Notices(tx, req.GetRecipient(), req.GetState(), int(req.GetLimit()))
		out.HasMore = hasMore
		for _, n := range notices {
			out.Notices = append(out.Notices, &clusterpb.MailNotice{
				Recipient: string(n.Recipient), Kind: n.Kind, Subject: n.Subject, State: string(n.State),
				QueuedAtMs: cluster.UnixMilli(n.QueuedAt), AtMs: cluster.UnixMilli(n.At),
				Attempts: n.Attempts, Code: n.ReplyCode(), Problem: n.Problem(), MessageId: n.MessageID,
			})
		}
		return err
	})
	return out, err
}

// MailSettings returns how a registrar or a member of staff gets mail.
func (s *Service) MailSettings(ctx context.Context, req *clusterpb.MailSettingsRequest) (*clusterpb.MailSettingsResponse, error) {
	to, err := registry.ParseRecipient(req.GetRecipient())
	if err != nil {
		return nil, err
	}
	kind, id := to.Parts()
	if person := cluster.CallerPerson(ctx); person != nil && to != registry.RegistrarRecipient(person.Registrar) {
		return nil, cluster.Refuse(registry.CodeAuthorization, "recipient", string(to), "you may see only the data of "+string(person.Registrar))
	}
	out := &clusterpb.MailSettingsResponse{}
	err = s.ReadNewest(ctx, func(tx *store.ReadTx) error {
		if (kind != registry.ToRegistrar && kind != registry.ToStaff) || !mail.RecipientExists(tx, to) {
			return cluster.Refuse(registry.CodeObjectDoesNotExist, "recipient", string(to), "there is no such registrar or member of staff")
		}
		settings := tx.MailSettings(to)
		out.Address, out.Language, out.Digest, out.SentTo = settings.Address, settings.Language, settings.WantsDigest, settings.Address
		if registrar, found := tx.Registrar(registry.RegistrarID(id)); found && kind == registry.ToRegistrar {
			out.SentTo = cmp.Or(settings.Address, registrar.Email)
		}
		return nil
	})
	return out, err
}

// MailTest sends a test mail from this node. It needs no leader.
func (s *Service) MailTest(ctx context.Context, req *clusterpb.MailTestRequest) (*clusterpb.MailTestResponse, error) {
	if s.testMail == nil {
		return nil, cluster.Refuse(registry.CodeParameterPolicy, "node", s.nodeID,
			"the node has no [mail] in its configuration: add it and restart the node, or ask another node")
	}
	via, err := s.testMail(ctx, req.GetAddress(), req.GetLanguage())
	if err != nil {
		return nil, err
	}
	s.log.Info("test mail sent", "operator", cluster.Caller(ctx).Name)
	return &clusterpb.MailTestResponse{NodeId: s.nodeID, Via: via}, nil
}
