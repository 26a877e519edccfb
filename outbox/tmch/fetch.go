package tmch

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"time"

	"cadastre/fsm/core"
	"cadastre/fsm/fsmpb"
	"cadastre/outbox"
	"cadastre/registry"
	"cadastre/store"
)

const (
	// The clearinghouse publishes new lists by 00:00 and 12:00 UTC. They are fetched fetchDelay
	// later.
	fetchInterval, fetchDelay = 12 * time.Hour, 15 * time.Minute
	// maxSmallFileBytes bounds a signature and a CRL, which have some kilobytes.
	maxSmallFileBytes = 4 << 20
)

// fetcher keeps the lists current.
type fetcher struct {
	*Client
	sender *outbox.Sender
}

// FetchJob returns the job that fetches each list twice a day.
func (c *Client) FetchJob(sender *outbox.Sender) outbox.Job {
	f := &fetcher{c, sender}
	return job("tmch-lists", sender, func(tx *store.ReadTx) bool { return f.due(tx) != "" }, f.step)
}

// due returns the list to fetch now, or "" if none is due. If several are due, it returns the one
// that has failed least often.
func (f *fetcher) due(tx *store.ReadTx) (due registry.TrademarkList) {
	now := tx.Now()
	failures := uint32(0)
	published := now.Add(-fetchDelay).Truncate(fetchInterval).Add(fetchDelay)
	for _, list := range registry.TrademarkLists() {
		hasAddress := f.URL != ""
		if list == registry.RevokedSigners {
			hasAddress = f.CRLURL != ""
		}
		if s := tx.TrademarkList(list); hasAddress && s.FetchedAt.Before(published) && !now.Before(s.RetryAt) && (due == "" || s.Failures < failures) {
			due = list
			failures = s.Failures
		}
	}
	return due
}

func (f *fetcher) step(ctx context.Context, turn *outbox.Turn) error {
	var name registry.TrademarkList
	var tlds []*registry.TLD
	var authority []byte
	var now, loadedOf time.Time
	err := f.sender.Store.View(func(tx *store.ReadTx) error {
		name, tlds, authority = f.due(tx), tx.TLDs(), tx.TrademarkAuthority()
		now, loadedOf = tx.Now(), tx.TrademarkList(name).CreatedAt
		return nil
	})
	if err != nil || name == "" {
		return err
	}
	loader := &Loader{Page: f.page, Commit: func(ctx context.Context, step *fsmpb.TmchLoad) (uint64, error) {
		step.Lease = turn.Lease()
		return f.sender.Commit(ctx, &fsmpb.Command{Body: &fsmpb.Command_TmchLoad{TmchLoad: step}})
	}}
	var list *List
	if name == registry.RevokedSigners {
		list, err = f.fetchCRL(ctx, authority)
	} else {
		list, err = f.fetchList(ctx, name, tlds)
	}
	// The CRL comes over plain HTTP. Loading an expired one again would keep it current for ever.
	if err == nil && !list.NextUpdate.IsZero() && now.After(list.NextUpdate) && list.CreatedAt.Equal(loadedOf) {
		err = &failure{registry.ClearinghouseExpiredCRL, fmt.Errorf("the CRL was to be replaced by %s", list.NextUpdate.Format(time.RFC3339))}
	}
	if err == nil {
		err = f.load(ctx, loader, list)
	}
	if fault, isFault := errors.AsType[*failure](err); isFault && ctx.Err() == nil {
		f.sender.Log.Error("trademark list not fetched", "list", string(name), "error", err)
		_, err = loader.Commit(ctx, &fsmpb.TmchLoad{List: string(name), Step: fsmpb.TmchLoad_FAILED, Problem: uint32(fault.problem)})
	}
	return err
}

func (f *fetcher) load(ctx context.Context, loader *Loader, list *List) error {
	changes, err := loader.Load(ctx, list)
	switch {
	case err == nil:
		f.sender.Log.Info("trademark list loaded", "list", string(list.Name), "entries", len(list.Entries), "put", changes.Put, "removed", changes.Removed)
	case errors.Is(err, registry.CodeDataPolicy):
		return &failure{registry.ClearinghouseShrunken, err}
	case errors.Is(err, registry.CodeParameterSyntax):
		return &failure{registry.ClearinghouseBroken, err}
	}
	return err
}

func (f *fetcher) page(ctx context.Context, list, after string) (page []*fsmpb.TmchEntry, err error) {
	if after == "" { // Only the first page needs this: later pages lie beyond what this load has written.
		if err := f.sender.Cluster.Linearizable(ctx); err != nil {
			return nil, err
		}
	}
	err = f.sender.Store.View(func(tx *store.ReadTx) error {
		page = core.TrademarkEntries(tx, registry.TrademarkList(list), after)
		return nil
	})
	return page, err
}

func (f *fetcher) download(ctx context.Context, q *request) ([]byte, error) {
	a, err := f.exchange(ctx, q)
	if err != nil {
		return nil, err
	}
	if a.status != http.StatusOK {
		return nil, fmt.Errorf("fetch %s: %w", q.address, a.unexpected())
	}
	return a.body, nil
}

func (f *fetcher) fetchCRL(ctx context.Context, authority []byte) (*List, error) {
	ca, err := ParseAuthority(authority)
	if err != nil {
		return nil, &failure{registry.ClearinghouseNoAuthority, errors.New("load the CA's certificate first: cadastre tmch load --ca FILE")}
	}
	file, err := f.download(ctx, &request{address: f.CRLURL, maxBytes: maxSmallFileBytes})
	if err != nil {
		return nil, err
	}
	list, err := ParseCRL(file, ca)
	switch {
	case errors.Is(err, ErrCRLSignature):
		return nil, &failure{registry.ClearinghouseSignature, err}
	case err != nil:
		return nil, &failure{registry.ClearinghouseBroken, err}
	}
	return list, nil
}

// fetchList downloads and verifies a list. It logs in as the first TLD that has a login, because
// the lists are the same for all TLDs.
func (f *fetcher) fetchList(ctx context.Context, name registry.TrademarkList, tlds []*registry.TLD) (*List, error) {
	var as *login
	for i := 0; as == nil && i < len(tlds); i++ {
		as, _ = f.login(tlds[i].Name) // most TLDs have none
	}
	if as == nil {
		return nil, &failure{registry.ClearinghouseLogin, fmt.Errorf("no TLD has a file with USER:PASSWORD in %s", f.LoginDir)}
	}
	dir := "dnl"
	if name == registry.RevokedMarks {
		dir = "smdrl"
	}
	address := f.address(fmt.Sprintf("/%s/%s-latest", dir, name))
	file, err := f.download(ctx, &request{address: address + ".csv", login: as, maxBytes: MaxListBytes})
	if err != nil {
		return nil, err
	}
	signature, err := f.download(ctx, &request{address: address + ".sig", login: as, maxBytes: maxSmallFileBytes})
	if err != nil {
		return nil, err
	}
	if err := f.CheckSignature(file, signature); err != nil {
		return nil, &failure{registry.ClearinghouseSignature, err}
	}
	list, err := ParseList(name, file)
	if err != nil {
		return nil, &failure{registry.ClearinghouseBroken, err}
	}
	list.IsSigned = true
	return list, nil
}
