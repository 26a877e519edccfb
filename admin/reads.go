package admin

import (
	"context"
	"slices"
	"time"

	"cadastre/cluster"
	"cadastre/cluster/clusterpb"
	"cadastre/fsm"
	"cadastre/fsm/core"
	"cadastre/fsm/fsmpb"
	"cadastre/internal/pause"
	"cadastre/query/history"
	"cadastre/query/visible"
	"cadastre/registry"
	"cadastre/store"
)

// Reads for operators are linearizable, except those that ask about one node.

// GetTLD returns one TLD with its policy.
func (s *Service) GetTLD(ctx context.Context, req *clusterpb.GetTLDRequest) (*clusterpb.TLD, error) {
	name, err := registry.ParseDomainName(req.GetName())
	if err != nil {
		return nil, err
	}
	var out *clusterpb.TLD
	err = s.ReadNewest(ctx, func(tx *store.ReadTx) error {
		tld, ok := tx.TLD(name)
		if !ok {
			return cluster.Refuse(registry.CodeObjectDoesNotExist, "tld", string(name), "there is no such TLD here")
		}
		out = tldMessage(tld)
		if tx.FeatureLevel() >= registry.LevelTLDRevision {
			out.Revision = &tld.Revision
		}
		return nil
	})
	return out, err
}

// ListTLDs returns all TLDs.
func (s *Service) ListTLDs(ctx context.Context, _ *clusterpb.ListTLDsRequest) (*clusterpb.ListTLDsResponse, error) {
	out := &clusterpb.ListTLDsResponse{}
	err := s.ReadNewest(ctx, func(tx *store.ReadTx) error {
		out.FeatureLevel = tx.FeatureLevel()
		for _, tld := range tx.TLDs() {
			if own := cluster.CallerTLDs(ctx); len(own) > 0 && !slices.Contains(own, tld.Name) {
				continue
			}
			listed := tldMessage(tld)
			for _, freeze := range tx.Freezes() {
				switch {
				case freeze.TLD != tld.Name || !freeze.Until.IsZero():
				case freeze.With != "":
					listed.FrozenWith = string(freeze.With)
				default:
					listed.FrozenSinceMs = cluster.UnixMilli(freeze.From)
				}
			}
			out.Tlds = append(out.Tlds, listed)
		}
		return nil
	})
	return out, err
}

// GetRegistrar returns one registrar with its balance.
func (s *Service) GetRegistrar(ctx context.Context, req *clusterpb.GetRegistrarRequest) (*clusterpb.Registrar, error) {
	id, err := registry.ParseRegistrarID(req.GetId())
	if err != nil {
		return nil, err
	}
	var out *clusterpb.Registrar
	err = s.ReadNewest(ctx, func(tx *store.ReadTx) error {
		r, ok := tx.Registrar(id)
		if !ok {
			return cluster.Refuse(registry.CodeObjectDoesNotExist, "registrar", string(id), "there is no such registrar")
		}
		out = registrarMessage(tx, r)
		addChecklist(tx, r, out)
		return nil
	})
	return out, err
}

// ListRegistrars returns all registrars with their balances.
func (s *Service) ListRegistrars(ctx context.Context, _ *clusterpb.ListRegistrarsRequest) (*clusterpb.ListRegistrarsResponse, error) {
	out := &clusterpb.ListRegistrarsResponse{}
	err := s.ReadNewest(ctx, func(tx *store.ReadTx) error {
		for _, r := range tx.Registrars() {
			out.Registrars = append(out.Registrars, registrarMessage(tx, r))
		}
		return nil
	})
	return out, err
}

// ClockGet returns registry time.
func (s *Service) ClockGet(ctx context.Context, _ *clusterpb.ClockGetRequest) (*clusterpb.ClockGetResponse, error) {
	out := &clusterpb.ClockGetResponse{}
	err := s.ReadNewest(ctx, func(tx *store.ReadTx) error {
		out.Mode, out.TimeMs = uint32(tx.ClockMode()), tx.Now().UnixMilli()
		return nil
	})
	return out, err
}

// WaitSettled waits until this node's state has nothing due and nothing unpublished. It ends with
// an error if a zone cannot be published without an operator.
func (s *Service) WaitSettled(ctx context.Context, req *clusterpb.WaitSettledRequest) (*clusterpb.WaitSettledResponse, error) {
	ctx, cancel := context.WithTimeout(ctx, maxSettleWait)
	defer cancel()
	if err := s.CatchUp(ctx, req.GetIndex()); err != nil {
		return nil, err
	}
	var where *keyLocations // of the keys, asked for when it takes long
	for asked := time.Now(); ; {
		out := &clusterpb.WaitSettledResponse{}
		settled, began := false, time.Now()
		err := s.store.View(func(tx *store.ReadTx) error {
			isSigned, err := zonesSettled(tx, where)
			if err != nil {
				return err
			}
			settled = fsm.Rules().IsSettled(tx) && !awaitsPublication(tx) && isSigned
			out.AppliedIndex, _ = tx.Applied()
			out.TimeMs = tx.Now().UnixMilli()
			return nil
		})
		if err != nil {
			return nil, err
		}
		if settled {
			return out, nil
		}
		// While a large zone is renewed, a look steps over many deleted rows.
		rest := min(max(settlePollInterval, settleRest*time.Since(began)), maxSettlePause)
		if time.Since(asked) > settleCheckDelay {
			now, err := s.lookForKeys(ctx)
			if err != nil {
				return nil, err
			}
			where, asked = &now, time.Now()
		}
		if err := pause.For(ctx, rest); err != nil {
			return nil, err
		}
	}
}

// awaitsPublication reports whether names wait that will be published without an operator: those of a held zone will not.
func awaitsPublication(tx *store.ReadTx) bool {
	for _, tld := range tx.TLDs() {
		if len(tx.Dirty(tld.Name, 1)) > 0 && !tx.ZoneGuard(tld.Name).KeepsContent() {
			return true
		}
	}
	return false
}

// wasOpened reports whether a registrar has a password, or has not always been disabled.
func wasOpened(tx *store.ReadTx, r *registry.Registrar) bool {
	opened := r.PasswordHash != "" || r.State != registry.RegistrarDisabled
	if !opened {
		tx.History(r.ROID, func(v *store.Version) bool {
			opened = !v.Deleted && v.Registrar().State != registry.RegistrarDisabled
			return !opened
		})
	}
	return opened
}

func registrarMessage(tx *store.ReadTx, r *registry.Registrar) *clusterpb.Registrar {
	out := &clusterpb.Registrar{
		Id: string(r.ID), Roid: string(r.ROID), Name: r.Name, Email: r.Email, Url: r.URL, IanaId: r.IANAID,
		State: uint32(r.State), CertificateSha256: r.CertificateSHA256, Tlds: names(r.TLDs),
		Currency: r.Currency, CreditLimitMinor: r.CreditLimit, BalanceMinor: tx.AccountBalance(store.RegistrarAccount(r.ID), r.Currency).Minor(),
		CreatedAtMs: cluster.UnixMilli(r.CreatedAt), UpdatedAtMs: cluster.UnixMilli(r.UpdatedAt), LowBalanceMinor: r.LowBalanceMinor,
		PinsCertificates: r.PinsCertificates, House: r.House, WasOpened: wasOpened(tx, r), IsAccessHeld: r.IsAccessHeld(),
		ThinTlds: names(r.ThinTLDs), QueryRate: r.QueryRate, TransformRate: r.TransformRate, ChangeLimit: r.ChangeLimit, NoAutomation: r.NoAutomation,
	}
	for _, a := range r.OtherAccounts {
		out.OtherAccounts = append(out.OtherAccounts, &fsmpb.Account{
			Currency: a.Currency, CreditLimitMinor: a.CreditLimitMinor, BalanceMinor: tx.AccountBalance(store.RegistrarAccount(r.ID), a.Currency).Minor(),
		})
	}
	for i := range r.OwnCertificates {
		out.OwnCertificates = append(out.OwnCertificates, core.CertificateToProto(&r.OwnCertificates[i]))
	}
	out.Public = core.PublicToProto(&r.Public)
	for _, source := range r.Sources {
		out.Sources = append(out.Sources, source.String())
	}
	return out
}

func tldMessage(t *registry.TLD) *clusterpb.TLD {
	return &clusterpb.TLD{
		Name: string(t.Name), Roid: string(t.ROID), Policy: core.PolicyToProto(&t.Policy),
		CreatedAtMs: cluster.UnixMilli(t.CreatedAt), UpdatedAtMs: cluster.UnixMilli(t.UpdatedAt), Following: followingMessage(t.Following),
		FollowedUntilMs: cluster.UnixMilli(t.FollowedUntil),
	}
}

func names(list []registry.DomainName) []string {
	out := make([]string, 0, len(list))
	for _, n := range list {
		out = append(out, string(n))
	}
	return out
}

// maxSettleWait bounds WaitSettled; moving a large registry by a year takes a while.
const maxSettleWait = 10 * time.Minute

// settleCheckDelay is how long WaitSettled waits before it checks for missing keys.
const settleCheckDelay = 2 * time.Second

// Between two looks at the state, WaitSettled pauses settleRest times as long as the first took, but
// at least settlePollInterval and at most maxSettlePause.
const (
	settlePollInterval = 10 * time.Millisecond
	maxSettlePause     = 500 * time.Millisecond
	settleRest         = 20
)

// ReadObject reads one object, as fresh as asked.
func (s *Service) ReadObject(ctx context.Context, req *clusterpb.ReadObjectRequest) (*clusterpb.ReadObjectResponse, error) {
	want, err := cluster.ToFreshness(req.GetConsistency())
	if err != nil {
		return nil, err
	}
	if err := s.forwarder.Fresh(ctx, want); err != nil {
		return nil, err
	}
	out := &clusterpb.ReadObjectResponse{Kind: req.GetKind(), NodeId: s.nodeID}
	err = s.store.View(func(tx *store.ReadTx) error {
		out.AppliedIndex, _ = tx.Applied()
		var look history.Look
		if id := registry.ContactID(req.GetName()); req.GetKind() == uint32(registry.KindContact) && tx.HasContact(id) {
			look = s.look(ctx, tx, id, registry.ViaStatus)
		}
		return readObject(s.visibleTo(ctx, tx), req, look, out)
	})
	if err != nil {
		return nil, err
	}
	return out, nil
}

func readObject(v *visible.View, req *clusterpb.ReadObjectRequest, look history.Look, out *clusterpb.ReadObjectResponse) error {
	name, roid, facts, err := v.Present(registry.ObjectKind(req.GetKind()), req.GetName(), look)
	out.Name, out.Roid, out.Facts = name, string(roid), factMessages(facts)
	return err
}
