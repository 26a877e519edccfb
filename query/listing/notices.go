package listing

import (
	"cmp"
	"fmt"
	"slices"

	"cadastre/registry"
	"cadastre/store"
)

// A list has usualNotices unless more are asked for. MaxNotices keeps an answer within one message.
const usualNotices, MaxNotices = 100, 1000

// Notices returns the latest notices, and whether there are more. recipient and state may be empty
// for all; the state "done" stands for sent and dropped notices.
func Notices(tx *store.ReadTx, recipient, state string, limit int) (notices []*registry.Notice, hasMore bool, err error) {
	queues, isKnown := map[string][]store.NoticeQueue{
		"": {store.OpenNotices, store.FailedNotices, store.DoneNotices}, "waiting": {store.OpenNotices}, "failed": {store.FailedNotices}, "done": {store.DoneNotices},
	}[state]
	if !isKnown {
		return nil, false, &registry.Error{Code: registry.CodeParameterSyntax, Field: "state", Value: state, Reason: "want waiting, failed or done"}
	}
	if limit = cmp.Or(limit, usualNotices); limit > MaxNotices {
		return nil, false, &registry.Error{Code: registry.CodeParameterRange, Field: "limit", Value: fmt.Sprint(limit), Reason: fmt.Sprintf("want at most %d", MaxNotices)}
	}
	if recipient == "" {
		for _, queue := range queues {
			end := len(notices) + limit + 1
			tx.EachNoticeBack(queue, func(n *registry.Notice) bool {
				notices = append(notices, n)
				return len(notices) < end
			})
		}
	} else {
		to, err := registry.ParseRecipient(recipient)
		if err != nil {
			return nil, false, err
		}
		add := func(n *registry.Notice) bool {
			if slices.Contains(queues, store.QueueOfNotice(n)) {
				notices = append(notices, n)
			}
			return true
		}
		tx.EachNoticeOf(to, add)
		if kind, id := to.Parts(); kind == registry.ToContact {
			tx.EachLoginNoticeOf(registry.ContactID(id), add)
		}
	}
	slices.SortStableFunc(notices, func(a, b *registry.Notice) int { return b.At.Compare(a.At) })
	return notices[:min(len(notices), limit)], len(notices) > limit, nil
}
