package admin

import (
	"context"
	"slices"
	"time"

	"cadastre/cluster"
	"cadastre/cluster/clusterpb"
	"cadastre/fsm"
	"cadastre/fsm/fsmpb"
	"cadastre/fsm/mail"
	"cadastre/internal/pause"
	"cadastre/outbox/webhook"
	"cadastre/query/events"
	"cadastre/query/visible"
	"cadastre/registry"
	"cadastre/store"
)

const (
	// maxTestWait is a little longer than a receiver may take to answer.
	maxTestWait      = 20 * time.Second
	testPollInterval = 200 * time.Millisecond
)

// Webhooks lists the webhooks of an owner or of all, or shows one with its delivery log.
func (s *Service) Webhooks(ctx context.Context, req *clusterpb.WebhooksRequest) (*clusterpb.WebhooksResponse, error) {
	for until := time.Now().Add(maxTestWait); ; {
		out, err := s.webhooks(ctx, req)
		// With AwaitTest, poll until the named webhook's test delivery is over, the time is up, or
		// the node stops.
		if err != nil || !req.GetAwaitTest() || req.GetName() == "" || !out.GetWebhooks()[0].GetTestWaits() || time.Now().After(until) || s.isStopping.Load() {
			return out, err
		}
		if err := pause.For(ctx, testPollInterval); err != nil {
			return nil, err
		}
	}
}

func (s *Service) webhooks(ctx context.Context, req *clusterpb.WebhooksRequest) (*clusterpb.WebhooksResponse, error) {
	out := &clusterpb.WebhooksResponse{}
	owner := registry.RegistrarID(req.GetRegistrarId())
	return out, s.ReadNewest(ctx, func(tx *store.ReadTx) error {
		out.Held = tx.Outbox().IsHeld()
		v := s.visibleTo(ctx, tx)
		hooks, err := v.Webhooks(visible.WebhookFilter{Owner: owner, WithRegistrars: req.GetAll()})
		if err == nil && req.GetName() != "" {
			w, err := webhookWithLog(tx, v, owner, req.GetName())
			out.Webhooks = []*clusterpb.Webhook{w}
			return err
		}
		for _, w := range hooks {
			out.Webhooks = append(out.Webhooks, webhookMessage(tx, w))
		}
		return err
	})
}

func noSuchWebhook(name string) error {
	return cluster.Refuse(registry.CodeObjectDoesNotExist, "name", name, "there is no such webhook; see: cadastre webhook list")
}

func webhookWithLog(tx *store.ReadTx, v *visible.View, owner registry.RegistrarID, name string) (*clusterpb.Webhook, error) {
	w, found := v.Webhook(owner, name)
	if !found {
		return nil, noSuchWebhook(name)
	}
	out := webhookMessage(tx, w)
	for _, a := range v.Deliveries(w) {
		out.Log = append(out.Log, &fsmpb.WebhookAttempt{
			Number: a.Number, AtMs: cluster.UnixMilli(a.At), EventId: a.EventID, EventType: a.EventType,
			Status: a.Status, Problem: uint32(a.Problem), Milliseconds: a.Milliseconds,
		})
	}
	return out, nil
}

func webhookMessage(tx *store.ReadTx, w *registry.Webhook) *clusterpb.Webhook {
	return &clusterpb.Webhook{
		Name: w.Name, Registrar: string(w.Registrar), Url: w.URL, Types: w.Types, State: w.State(), Cursor: events.Cursor(tx, w.After),
		CreatedAtMs: cluster.UnixMilli(w.CreatedAt), CreatedBy: w.CreatedBy, Failures: w.Failures, Problem: uint32(w.Problem),
		FailingSinceMs: cluster.UnixMilli(w.FailingSince), RetryAtMs: cluster.UnixMilli(w.RetryAt), TestWaits: w.TestAsked != 0,
	}
}

// SetWebhook creates or changes a webhook. If the webhook gets a new secret, the response contains
// the secret.
func (s *Service) SetWebhook(ctx context.Context, req *clusterpb.SetWebhookRequest) (*clusterpb.SetWebhookResponse, error) {
	set, err := s.webhookSet(ctx, req)
	if err != nil {
		return nil, err
	}
	result, err := s.forwarder.Propose(ctx,
		&fsmpb.Command{Actor: cluster.CallerActor(ctx), Reason: req.GetReason(), Body: &fsmpb.Command_WebhookSet{WebhookSet: set}})
	if err != nil {
		return nil, err
	}
	if err := fsm.ResultError(result); err != nil {
		return nil, err
	}
	if err := s.CatchUp(ctx, result.GetIndex()); err != nil {
		return nil, err
	}
	out := &clusterpb.SetWebhookResponse{}
	return out, s.store.View(func(tx *store.ReadTx) error {
		w, found := s.visibleTo(ctx, tx).Webhook(registry.RegistrarID(set.GetRegistrar()), set.GetName())
		if !found {
			return noSuchWebhook(set.GetName())
		}
		out.Webhook = webhookMessage(tx, w)
		// A repeated request gets the result of the first request, so the webhook then has the
		// first request's salt.
		isOwn := slices.Equal(w.Secret.Salt, set.GetSalt()) || w.Revision == registry.EventPlace{Index: result.GetIndex(), Count: result.GetPosition()}
		if len(set.GetSalt()) > 0 && isOwn {
			out.Secret = s.webhookKey.Text(w.Secret)
		}
		return nil
	})
}

// webhookSet checks a request and builds the command for it.
func (s *Service) webhookSet(ctx context.Context, req *clusterpb.SetWebhookRequest) (*fsmpb.WebhookSet, error) {
	set := &fsmpb.WebhookSet{Name: req.GetName(), Registrar: req.GetRegistrarId(), Create: req.GetCreate(), Url: req.Url, Types: req.GetTypes(), Off: req.Off}
	if err := cluster.CheckReason(req.GetReason()); err != nil {
		return nil, err
	}
	if req.Url != nil || req.GetCreate() {
		if err := webhook.CheckURL(req.GetUrl()); err != nil {
			return nil, err
		}
	}
	if err := events.CheckTypes(req.GetTypes().GetTypes(), events.Types()); err != nil {
		return nil, err
	}
	if req.GetCreate() || req.GetNewSecret() {
		secret := s.webhookKey.NewSecret()
		set.Salt = secret.Salt
		set.KeyId = secret.KeyID
	}
	if req.GetAfter() == "" {
		return set, nil
	}
	return set, s.ReadNewest(ctx, func(tx *store.ReadTx) error {
		place, err := events.PlaceOf(tx, req.GetAfter())
		set.After = mail.EventPlaceToProto(place)
		return err
	})
}

// OutboxStatus reports whether webhooks and mail are sent, and by which nodes.
func (s *Service) OutboxStatus(ctx context.Context, _ *clusterpb.OutboxStatusRequest) (*clusterpb.OutboxStatusResponse, error) {
	out := &clusterpb.OutboxStatusResponse{}
	return out, s.ReadNewest(ctx, func(tx *store.ReadTx) error {
		out.HeldAtMs, out.HeldBy = cluster.UnixMilli(tx.Outbox().HeldAt), tx.Outbox().HeldBy
		tx.EachOutboxLease(func(job string, lease registry.Lease) {
			if tx.LeaderNow().Before(lease.Until) && !tx.Outbox().IsHeld() {
				out.Senders = append(out.Senders, &fsmpb.OutboxLease{Job: job, Node: lease.Node})
			}
		})
		return nil
	})
}
