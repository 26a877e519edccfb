package tmch

import (
	"context"

	"cadastre/fsm/core"
	"cadastre/fsm/fsmpb"
)

// Loader brings a list into the state, for a node or for the command line.
type Loader struct {
	// Commit commits a step and returns the index of its entry.
	Commit func(ctx context.Context, step *fsmpb.TmchLoad) (uint64, error)
	// Page returns core.TrademarkEntries of a state that has all that was committed.
	Page func(ctx context.Context, list, after string) ([]*fsmpb.TmchEntry, error)
	// Force accepts a list that is older or much shorter than the loaded one.
	Force bool
}

// Changes counts what a load has done.
type Changes struct{ Put, Removed int }

// Load makes the state's list equal to the file. Only the differences go through the log.
func (l *Loader) Load(ctx context.Context, list *List) (Changes, error) {
	bound := func(step fsmpb.TmchLoad_Step, load uint64) *fsmpb.TmchLoad {
		return &fsmpb.TmchLoad{
			List: string(list.Name), Step: step, Load: load, Force: l.Force,
			CreatedAtMs: list.CreatedAt.UnixMilli(), Entries: uint64(len(list.Entries)), Signed: list.IsSigned,
		}
	}
	load, err := l.Commit(ctx, bound(fsmpb.TmchLoad_BEGIN, 0))
	if err != nil {
		return Changes{}, err
	}
	b := &batch{loader: l, list: string(list.Name), load: load}
	if err := b.merge(ctx, list.Entries); err != nil {
		return b.done, err
	}
	_, err = l.Commit(ctx, bound(fsmpb.TmchLoad_END, load))
	return b.done, err
}

// batch gathers changes until they fill a command.
type batch struct {
	loader *Loader
	list   string
	load   uint64
	put    []*fsmpb.TmchEntry
	remove []string
	done   Changes
}

// merge walks the sorted entries of the file and of the state side by side, and commits the
// differences. Its changes all lie before the next page, so they do not affect what it reads.
func (b *batch) merge(ctx context.Context, wanted []*fsmpb.TmchEntry) (err error) {
	var page []*fsmpb.TmchEntry
	for after, hasMore := "", true; hasMore || len(wanted) > 0; {
		if hasMore && len(page) == 0 {
			if page, err = b.loader.Page(ctx, b.list, after); err != nil {
				return err
			}
			if hasMore = len(page) > 0; hasMore {
				after = page[len(page)-1].GetKey()
			}
			continue
		}
		switch {
		case !hasMore || (len(wanted) > 0 && wanted[0].GetKey() < page[0].GetKey()):
			b.put, wanted = append(b.put, wanted[0]), wanted[1:]
		case len(wanted) == 0 || page[0].GetKey() < wanted[0].GetKey():
			b.remove, page = append(b.remove, page[0].GetKey()), page[1:]
		default:
			if wanted[0].GetLookupKey() != page[0].GetLookupKey() || wanted[0].GetListedAtMs() != page[0].GetListedAtMs() {
				b.put = append(b.put, wanted[0])
			}
			wanted = wanted[1:]
			page = page[1:]
		}
		if len(b.put)+len(b.remove) == core.MaxTrademarkChanges {
			if err := b.flush(ctx); err != nil {
				return err
			}
		}
	}
	return b.flush(ctx)
}

func (b *batch) flush(ctx context.Context) error {
	if len(b.put)+len(b.remove) == 0 {
		return nil
	}
	if _, err := b.loader.Commit(ctx, &fsmpb.TmchLoad{List: b.list, Step: fsmpb.TmchLoad_CHANGE, Load: b.load, Put: b.put, Remove: b.remove}); err != nil {
		return err
	}
	b.done.Put, b.done.Removed = b.done.Put+len(b.put), b.done.Removed+len(b.remove)
	b.put = nil
	b.remove = nil
	return nil
}
